package dev.stator.tools.floor;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.stator.tools.client.SocketTransport;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The baseline for a server on Netty, with which a real server's processor time and tail latency
 * are compared.
 *
 * <p>It reads HTTP requests on one event loop, finds the key in the body, and answers with the
 * bytes of a benchmark item. It parses, checks and stores nothing. With a {@link BareLog} it
 * answers a write once the body is durable there, as the baseline for a replicating server.
 */
public final class BareServer implements AutoCloseable {
    /** What makes writes durable. */
    public interface Log {
        void append(byte[] payload, BareLog.WriteCallback callback);
    }

    private final EventLoopGroup group;
    private final Channel listener;

    private BareServer(EventLoopGroup group, Channel listener) {
        this.group = group;
        this.listener = listener;
    }

    /**
     * Listens on the loopback address.
     *
     * @param port 0 takes any free one
     * @param log where writes go before they are answered, as {@link BareLog#append}
     */
    public static BareServer start(int port, Optional<Log> log) throws IOException {
        SocketTransport transport = SocketTransport.best();
        EventLoopGroup group =
                new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory("bare", true), transport.ioHandler());
        byte[] item = BareHandler.item().getBytes(US_ASCII);
        var bound =
                new ServerBootstrap()
                        .group(group)
                        .channel(transport.serverChannel())
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        channel.pipeline()
                                                .addLast(new HttpRequestDecoder())
                                                .addLast(new BareHandler(item, log));
                                    }
                                })
                        .bind("127.0.0.1", port)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            throw new IOException("cannot listen on port " + port, bound.cause());
        }
        return new BareServer(group, bound.channel());
    }

    /** The address that is listened on. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /** Returns when the server has been closed. */
    public void awaitClose() throws InterruptedException {
        listener.closeFuture().sync();
    }

    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
