package dev.stator.server.rpc;

import dev.stator.server.transport.SocketTransport;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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
        run(errand, tls);
    }

    private void run(Errand errand, Optional<RpcTls> secured) {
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
                                                        new Speaker(errand, secured));
                                    }
                                })
                        .connect(errand.to());
        attempt.addListener(done -> {
            if (!attempt.isSuccess()) {
                runNext(errand.name());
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
        next.ifPresent(errand -> run(errand, tls));
    }

    /**
     * Says one thing. The other end hangs up when it has heard it; if this one did, the other might
     * still be looking at its certificate.
     */
    private final class Speaker extends ChannelInboundHandlerAdapter {
        private final Errand errand;
        private final Optional<RpcTls> secured;
        private boolean tlsFailed;

        Speaker(Errand errand, Optional<RpcTls> secured) {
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
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            tlsFailed |= event instanceof ProofOfPeer.Failed;
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (tlsFailed && secured.filter(RpcTls::mayBePlain).isPresent()) {
                run(errand, Optional.empty());
            } else {
                runNext(errand.name());
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }
}
