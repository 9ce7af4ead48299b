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
 * Sends single hellos to nodes that may belong to no cluster yet, each over a connection of its
 * own, and one at a time to each node. Used by any thread.
 */
public final class HelloSender {
    private static final int CONNECT_MILLIS_MAX = 1_000;
    private static final int ANSWER_MILLIS_MAX = 5_000;

    private final EventLoopGroup group;
    private final Optional<RpcTls> tls;

    /**
     * The nodes that are being told something, with what they are to be told next: the latest
     * alone, which says all that the ones before did. Handshakes may take longer than the time
     * between two hellos.
     */
    private final Map<String, Optional<Errand>> underWay = new HashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // Sent, never compared.
    private record Errand(String name, InetSocketAddress to, byte[] hello) {}

    public HelloSender(EventLoopGroup group, Optional<RpcTls> tls) {
        this.group = group;
        this.tls = tls;
    }

    /**
     * Sends, and forgets: a lost hello is sent again by whoever wants an answer.
     *
     * @param name of the node that is to hear it
     */
    public void send(String name, InetSocketAddress to, byte[] hello) {
        Errand errand = new Errand(name, to, hello);
        synchronized (underWay) {
            if (underWay.containsKey(name)) {
                underWay.put(name, Optional.of(errand));
                return;
            }
            underWay.put(name, Optional.empty());
        }
        run(errand);
    }

    /**
     * Sends a question that is answered on the same connection.
     *
     * @return the answer; empty where the other end hangs up without one, and failed where it
     *     cannot be reached or says nothing
     */
    public CompletableFuture<Optional<byte[]>> ask(
            String name, InetSocketAddress to, byte[] question) {
        CompletableFuture<Optional<byte[]>> answer = new CompletableFuture<>();
        connect(new Errand(name, to, question), tls, answer);
        return answer;
    }

    private void run(Errand errand) {
        CompletableFuture<Optional<byte[]>> ended = new CompletableFuture<>();
        var _ = ended.whenComplete((_, _) -> runNext(errand.name()));
        connect(errand, tls, ended);
    }

    private void connect(
            Errand errand, Optional<RpcTls> secured, CompletableFuture<Optional<byte[]>> answer) {
        ChannelFuture attempt =
                new Bootstrap()
                        .group(group)
                        .channel(SocketTransport.of(group).clientChannel())
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                        .handler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        secured.ifPresent(by ->
                                                by.connect(
                                                        channel.pipeline(),
                                                        () -> Optional.of(errand.name())));
                                        channel.pipeline()
                                                .addLast(
                                                        new ReadTimeoutHandler(
                                                                ANSWER_MILLIS_MAX,
                                                                TimeUnit.MILLISECONDS),
                                                        new Frames.Decoder(),
                                                        new Speaker(errand, secured, answer));
                                    }
                                })
                        .connect(errand.to());
        attempt.addListener(done -> {
            if (!attempt.isSuccess()) {
                answer.completeExceptionally(attempt.cause());
            }
        });
    }

    private void runNext(String name) {
        Optional<Errand> next;
        synchronized (underWay) {
            next = underWay.getOrDefault(name, Optional.empty());
            if (next.isPresent()) {
                underWay.put(name, Optional.empty());
            } else {
                underWay.remove(name);
            }
        }
        next.ifPresent(this::run);
    }

    /**
     * Says one thing. The other end hangs up when it has heard it; if this one did, the other might
     * still be looking at its certificate.
     */
    private final class Speaker extends ChannelInboundHandlerAdapter {
        private final Errand errand;
        private final Optional<RpcTls> secured;
        private final CompletableFuture<Optional<byte[]>> answer;
        private boolean tlsFailed;
        private boolean timedOut;

        Speaker(
                Errand errand,
                Optional<RpcTls> secured,
                CompletableFuture<Optional<byte[]>> answer) {
            this.answer = answer;
            this.errand = errand;
            this.secured = secured;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            ByteBuf frames = ctx.alloc().buffer();
            Frames.append(frames, Frames.WHOLE, new Greeting.Formation().encode());
            Frames.append(frames, Frames.WHOLE, errand.hello());
            ctx.writeAndFlush(frames);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof Frames.Frame(int kind, byte[] content) && kind == Frames.WHOLE) {
                answer.complete(Optional.of(content));
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            tlsFailed |= event instanceof ProofOfPeer.Failed;
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (tlsFailed && secured.filter(RpcTls::mayBePlain).isPresent()) {
                connect(errand, Optional.empty(), answer);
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
