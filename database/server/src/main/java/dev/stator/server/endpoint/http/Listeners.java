package dev.stator.server.endpoint.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The sockets that a server listens on. A host name stands for one address, but localhost for both
 * loopback addresses: some clients go to ::1 first and do not try the other one.
 */
final class Listeners {
    private static final String IPV4 = "127.0.0.1";
    private static final String IPV6 = "::1";

    /**
     * Bounds the search for a port: one that the system chooses for IPv4 may be in use for IPv6.
     */
    private static final int ATTEMPTS_MAX = 20;

    private final List<Channel> channels;

    private Listeners(List<Channel> channels) {
        this.channels = channels;
    }

    static Listeners open(ServerBootstrap bootstrap, String host, int port) throws IOException {
        if (!host.equalsIgnoreCase("localhost")) {
            return new Listeners(List.of(bind(bootstrap, host, port)));
        }
        IOException taken = new IOException("no port is free on both " + IPV4 + " and " + IPV6);
        for (int i = 0; i < (port == 0 ? ATTEMPTS_MAX : 1); i++) {
            Channel first = bind(bootstrap, IPV4, port);
            int chosen = ((InetSocketAddress) first.localAddress()).getPort();
            ChannelFuture second = bootstrap.bind(IPV6, chosen).awaitUninterruptibly();
            if (second.isSuccess()) {
                return new Listeners(List.of(first, second.channel()));
            }
            if (!isInUse(second.cause())) {
                return new Listeners(List.of(first)); // This machine has no IPv6.
            }
            first.close().awaitUninterruptibly();
            taken = bindFailure(IPV6, chosen, second.cause());
        }
        throw taken;
    }

    private static Channel bind(ServerBootstrap bootstrap, String host, int port)
            throws IOException {
        ChannelFuture bound = bootstrap.bind(host, port).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw bindFailure(host, port, bound.cause());
        }
        return bound.channel();
    }

    private static boolean isInUse(Throwable cause) {
        return String.valueOf(cause.getMessage()).contains("in use");
    }

    private static IOException bindFailure(String host, int port, Throwable cause) {
        return new IOException(
                "cannot listen on " + host + ":" + port + ": " + cause.getMessage(), cause);
    }

    /** Returns the bound address. For localhost it is the IPv4 address. */
    InetSocketAddress address() {
        return (InetSocketAddress) channels.getFirst().localAddress();
    }

    boolean areOpen() {
        return channels.getFirst().isOpen();
    }

    void close() {
        channels.forEach(channel -> channel.close().awaitUninterruptibly());
    }
}
