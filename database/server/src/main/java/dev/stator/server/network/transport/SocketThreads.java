package dev.stator.server.network.transport;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;

/** Creates the threads that serve the sockets of clients and of other nodes. */
public final class SocketThreads extends DefaultThreadFactory {
    /**
     * The recursive parser needs this stack for an expression of 4 KiB that has only parentheses.
     */
    private static final long STACK_BYTES = 8L << 20;

    private SocketThreads(String name) {
        super(name);
    }

    /** Starts a group of threads with the fastest {@link SocketTransport} that this system has. */
    public static MultiThreadIoEventLoopGroup start(String name, int count) {
        return new MultiThreadIoEventLoopGroup(
                count, new SocketThreads(name), SocketTransport.best().ioHandler());
    }

    @Override
    protected Thread newThread(Runnable task, String name) {
        return new FastThreadLocalThread(threadGroup, task, name, STACK_BYTES);
    }
}
