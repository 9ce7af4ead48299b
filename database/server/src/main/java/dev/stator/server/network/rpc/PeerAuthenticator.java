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
 * Follows TLS in a new connection's pipeline, and passes nothing on until the other end has
 * presented its certificate. It then removes itself.
 */
final class PeerAuthenticator extends ChannelInboundHandlerAdapter {
    // Texts of the JDK's exceptions.
    private static final String ALERT = "Received fatal alert: ";
    private static final String NO_CERTIFICATE = "Empty client certificate chain";

    private final RpcTls tls;
    private final Optional<Supplier<Optional<String>>> expectedName;
    private boolean isRefused;

    /** Notifies the later handlers that TLS has failed. The connection is then closed. */
    record TlsFailed() {}

    /**
     * @param expectedName supplies the name of the node that was dialed; empty on the accepting
     *     end, where the handshake names the peer
     */
    PeerAuthenticator(RpcTls tls, Optional<Supplier<Optional<String>>> expectedName) {
        this.tls = tls;
        this.expectedName = expectedName;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        // The event is fired once the peer is authenticated.
    }

    /**
     * Handles data that arrives before authentication. That is valid only on a plain connection, if
     * TLS is optional.
     */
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

    /** Describes a TLS failure for operators. */
    static String reason(Throwable cause) {
        Throwable innermost = cause; // It is the most specific.
        while (innermost.getCause() != null) {
            innermost = innermost.getCause();
        }
        String detail = String.valueOf(innermost.getMessage());
        int alert = detail.indexOf(ALERT);
        if (innermost instanceof NotSslRecordException) {
            return "it does not speak TLS";
        } else if (innermost instanceof ClosedChannelException) {
            return "it was closed before it was authenticated";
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
        ctx.close(); // A failed TLS handshake is reported already. Otherwise the connection broke.
    }
}
