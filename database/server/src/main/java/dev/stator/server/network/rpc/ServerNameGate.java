package dev.stator.server.network.rpc;

import dev.stator.server.security.tls.NodeCertificate;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Precedes TLS in a new connection's pipeline, and checks that the ClientHello has {@linkplain
 * NodeCertificate#isKnownServerName a server name that only nodes know}. It then removes itself.
 * Any other client is disconnected without a byte: TLS would show it the certificate before it asks
 * for one.
 */
final class ServerNameGate extends AbstractSniHandler<Boolean> {
    /** One record of TLS (RFC 8446, section 5.1). */
    private static final int HELLO_BYTES_MAX = 1 << 14;

    /** The gate needs no timeout, because the TLS handler after it has one. */
    private static final long NO_TIMEOUT = 0;

    static final String REFUSAL =
            "it does not ask for this cluster: it has no TLS, another authority, or an old version";

    private final NodeCertificate certificate;

    ServerNameGate(NodeCertificate certificate) {
        super(HELLO_BYTES_MAX, NO_TIMEOUT);
        this.certificate = certificate;
    }

    @Override
    protected Future<Boolean> lookup(ChannelHandlerContext ctx, @Nullable String name) {
        return ctx.executor()
                .newSucceededFuture(name != null && certificate.isKnownServerName(name));
    }

    @Override
    protected void onLookupComplete(
            ChannelHandlerContext ctx, @Nullable String name, Future<Boolean> isKnown) {
        if (isKnown.getNow()) {
            ctx.pipeline().remove(this);
        } else {
            ctx.fireUserEventTriggered(
                    new SslHandshakeCompletionEvent(new SSLHandshakeException(REFUSAL)));
            ctx.close();
        }
    }

    /** Discards all output, even the alert of a failed TLS handshake. */
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ReferenceCountUtil.release(message);
        promise.trySuccess();
    }
}
