package dev.stator.server.network.rpc;

import dev.stator.server.network.transport.SocketTransport;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends bootstrap handshakes to nodes that may belong to no cluster yet. Each handshake has its own
 * connection, and at most one is in flight to each node. Any thread may use it.
 */
public final class HandshakeSender {
    private static final int CONNECT_MILLIS_MAX = 1_000;
    private static final int ANSWER_MILLIS_MAX = 5_000;

    private final EventLoopGroup group;
    private final Optional<RpcTls> tls;

    /**
     * The nodes with a send in flight, each with the handshake to send next. Only the latest is
     * kept, because it supersedes the earlier ones. Setting up a connection may take longer than
     * the time between two sends.
     */
    private final Map<String, Optional<Outgoing>> inFlight = new HashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // Sent, never compared.
    private record Outgoing(String name, InetSocketAddress to, byte[] content) {}

    public HandshakeSender(EventLoopGroup group, Optional<RpcTls> tls) {
        this.group = group;
        this.tls = tls;
    }

    /**
     * Sends a handshake without waiting for an answer. The caller resends it if it is lost.
     *
     * @param name the receiving node's name
     */
    public void send(String name, InetSocketAddress to, byte[] handshake) {
        Outgoing outgoing = new Outgoing(name, to, handshake);
        synchronized (inFlight) {
            if (inFlight.containsKey(name)) {
                inFlight.put(name, Optional.of(outgoing));
                return;
            }
            inFlight.put(name, Optional.empty());
        }
        run(outgoing);
    }

    /**
     * Sends a request that is answered on the same connection.
     *
     * @return the answer; empty if the other end closes without one; failed if it is unreachable or
     *     times out
     */
    public CompletableFuture<Optional<byte[]>> ask(
            String name, InetSocketAddress to, byte[] request) {
        CompletableFuture<Optional<byte[]>> answer = new CompletableFuture<>();
        connect(new Outgoing(name, to, request), tls, answer);
        return answer;
    }

    private void run(Outgoing outgoing) {
        CompletableFuture<Optional<byte[]>> ended = new CompletableFuture<>();
        var _ = ended.whenComplete((_, _) -> runNext(outgoing.name()));
        connect(outgoing, tls, ended);
    }

    private void connect(
            Outgoing outgoing,
            Optional<RpcTls> secured,
            CompletableFuture<Optional<byte[]>> answer) {
        ChannelFuture attempt =
                new Bootstrap()
                        .group(group)
                        .channel(SocketTransport.of(group).clientChannel())
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                        .handler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        secured.ifPresent(security ->
                                                security.connect(
                                                        channel.pipeline(),
                                                        () -> Optional.of(outgoing.name())));
                                        channel.pipeline()
                                                .addLast(
                                                        new ReadTimeoutHandler(
                                                                ANSWER_MILLIS_MAX,
                                                                TimeUnit.MILLISECONDS),
                                                        new RpcFrames.Decoder(),
                                                        new SendHandler(outgoing, secured, answer));
                                    }
                                })
                        .connect(outgoing.to());
        attempt.addListener(done -> {
            if (!attempt.isSuccess()) {
                answer.completeExceptionally(attempt.cause());
            }
        });
    }

    private void runNext(String name) {
        Optional<Outgoing> next;
        synchronized (inFlight) {
            next = inFlight.getOrDefault(name, Optional.empty());
            if (next.isPresent()) {
                inFlight.put(name, Optional.empty());
            } else {
                inFlight.remove(name);
            }
        }
        next.ifPresent(this::run);
    }

    /**
     * Sends one message, and waits for the other end to close the connection. If this end closed
     * first, the other might still be verifying the certificate.
     */
    private final class SendHandler extends ChannelInboundHandlerAdapter {
        private final Outgoing outgoing;
        private final Optional<RpcTls> secured;
        private final CompletableFuture<Optional<byte[]>> answer;
        private boolean tlsFailed;
        private boolean timedOut;

        SendHandler(
                Outgoing outgoing,
                Optional<RpcTls> secured,
                CompletableFuture<Optional<byte[]>> answer) {
            this.answer = answer;
            this.outgoing = outgoing;
            this.secured = secured;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            ByteBuf frames = ctx.alloc().buffer();
            RpcFrames.append(frames, RpcFrames.WHOLE, new RpcHandshake.ForBootstrap().encode());
            RpcFrames.append(frames, RpcFrames.WHOLE, outgoing.content());
            ctx.writeAndFlush(frames);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof RpcFrames.Frame(int kind, byte[] content)
                    && kind == RpcFrames.WHOLE) {
                answer.complete(Optional.of(content));
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            tlsFailed |= event instanceof PeerAuthenticator.TlsFailed;
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (tlsFailed && secured.filter(RpcTls::mayBePlain).isPresent()) {
                connect(outgoing, Optional.empty(), answer);
            } else if (timedOut) {
                answer.completeExceptionally(ReadTimeoutException.INSTANCE);
            } else {
                answer.complete(Optional.empty());
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            timedOut |= cause instanceof ReadTimeoutException;
            ctx.close();
        }
    }
}
