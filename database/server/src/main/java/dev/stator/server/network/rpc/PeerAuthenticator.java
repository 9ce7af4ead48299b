package dev.stator.server.network.rpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stands behind TLS on a new connection and lets nothing through before the other end has shown its
 * certificate. Then it goes.
 */
final class PeerAuthenticator extends ChannelInboundHandlerAdapter {
    // As the JDK says it.
    private static final String ALERT = "Received fatal alert: ";
    private static final String NO_CERTIFICATE = "Empty client certificate chain";

    private final RpcTls tls;
    private final Optional<Supplier<Optional<String>>> expectedName;
    private boolean isRefused;

    /** Tells the handlers behind that TLS has failed; the connection is closed. */
    record TlsFailed() {}

    /**
     * @param expectedName asks for the name of the node that was looked for; empty where this end
     *     was connected to, and a greeting will say who it is
     */
    PeerAuthenticator(RpcTls tls, Optional<Supplier<Optional<String>>> expectedName) {
        this.tls = tls;
        this.expectedName = expectedName;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        // Told when there is proof.
    }

    /** Only a connection without TLS, where that is not required, has anything to say before. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (RpcTls.isSecured(ctx.channel())) {
            ReferenceCountUtil.release(message);
            ctx.close();
        } else {
            removeSelf(ctx);
            ctx.fireChannelRead(message);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
            ctx.fireUserEventTriggered(event);
            return;
        }
        if (!handshake.isSuccess()) {
            refuse(ctx, reason(handshake.cause()));
            return;
        }
        String identityError =
                expectedName.map(name -> RpcTls.identityError(ctx.channel(), name)).orElse("");
        if (identityError.isEmpty()) {
            removeSelf(ctx);
            ctx.fireChannelActive();
        } else {
            refuse(ctx, identityError);
            ctx.close();
        }
    }

    private void refuse(ChannelHandlerContext ctx, String reason) {
        if (isRefused) {
            return;
        }
        isRefused = true;
        if (expectedName.isPresent()) {
            tls.failed(ctx.channel().remoteAddress(), reason);
        } else {
            tls.refused().add(ctx.channel().remoteAddress(), reason);
        }
        ctx.fireUserEventTriggered(new TlsFailed());
    }

    /** In words for whoever has to mend it. */
    static String reason(Throwable cause) {
        Throwable innermost = cause; // It says most.
        while (innermost.getCause() != null) {
            innermost = innermost.getCause();
        }
        String detail = String.valueOf(innermost.getMessage());
        int alert = detail.indexOf(ALERT);
        if (innermost instanceof NotSslRecordException) {
            return "it does not speak TLS";
        } else if (innermost instanceof ClosedChannelException) {
            return "it was closed before it had proven anything";
        } else if (alert >= 0) {
            return "it refuses the certificate of this node: "
                    + detail.substring(alert + ALERT.length());
        } else if (detail.contains(NO_CERTIFICATE)) {
            return "it has no certificate of this cluster's authority";
        }
        return detail;
    }

    private void removeSelf(ChannelHandlerContext ctx) {
        tls.untrack(ctx.channel());
        ctx.pipeline().remove(this);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        tls.untrack(ctx.channel());
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close(); // The handshake has failed, which was told, or the connection has.
    }
}
