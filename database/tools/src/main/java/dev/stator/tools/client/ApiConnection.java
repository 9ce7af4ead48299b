package dev.stator.tools.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A connection with at most one request in flight. Everything happens on its event loop's thread.
 *
 * <p>States: not connected, idle, waiting for an answer, closed. The listener is notified once for
 * each request, by {@link ConnectionListener#answered} or {@link ConnectionListener#failed}, and
 * once when the connection closes.
 */
public final class ApiConnection extends ChannelInboundHandlerAdapter {
    private final ConnectionListener listener;
    private final ResponseParser answer = new ResponseParser();
    private @Nullable ChannelHandlerContext context;
    private boolean waiting;
    private String refusal = "cannot connect";

    /** Receives a connection's events. */
    public interface ConnectionListener {
        /** The connection can take a request: it has just connected, or has read a response. */
        void idle(ApiConnection connection);

        /**
         * A response has arrived. It is valid only during this call, which must not send a request.
         */
        void answered(ApiConnection connection, ResponseParser answer);

        /** The request in flight will have no answer; {@link #closed} follows. */
        void failed(ApiConnection connection, String errorType);

        /** The connection is closed, or could not be opened. */
        void closed(ApiConnection connection);
    }

    ApiConnection(ConnectionListener listener) {
        this.listener = listener;
    }

    /** Records why the connection could not be established. */
    void refused(String reason) {
        refusal = reason;
    }

    /** Returns why a connection was closed before it could be used. */
    String refusal() {
        return refusal;
    }

    /** Sends a request; none may be in flight. */
    public void send(RequestSigner signer, String operation, byte[] body, int bodyLength) {
        send(signer, operation, "", body, bodyLength);
    }

    /**
     * Sends a request with further headers, which are not signed.
     *
     * @param headers each begins with CR LF
     */
    public void send(
            RequestSigner signer, String operation, String headers, byte[] body, int bodyLength) {
        if (waiting) {
            throw new IllegalStateException("a request is under way");
        }
        ChannelHandlerContext channel = Objects.requireNonNull(context, "not connected");
        waiting = true;
        ByteBuf request = channel.alloc().directBuffer(RequestSigner.sizeBytesMax(bodyLength));
        signer.write(operation, headers, body, bodyLength, request);
        channel.writeAndFlush(request, channel.voidPromise());
    }

    /** Closes the connection, and fails the request in flight with that error. */
    public void abandon(String errorType) {
        fail(errorType);
        close();
    }

    public void close() {
        if (context != null) {
            context.close();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        listener.idle(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf read = (ByteBuf) message;
        try {
            int length = read.readableBytes();
            read.readBytes(answer.reserve(length), answer.writeIndex(), length);
            if (!waiting) {
                throw new MalformedAnswerException("an answer to nothing");
            }
            if (answer.advance(length)) {
                complete();
            }
        } catch (MalformedAnswerException e) {
            abandon("MalformedAnswer");
        } finally {
            read.release();
        }
    }

    private void complete() {
        waiting = false;
        boolean last = answer.isLastOfConnection();
        listener.answered(this, answer);
        answer.clear();
        if (last) {
            close();
        } else {
            listener.idle(this);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        fail("ConnectionClosed");
        listener.closed(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(
                cause.getCause() instanceof SSLException tls
                        ? "no TLS: " + tls.getMessage()
                        : "ConnectionFailed");
        ctx.close();
    }

    private void fail(String errorType) {
        if (waiting) {
            waiting = false;
            listener.failed(this, errorType);
        }
    }
}
