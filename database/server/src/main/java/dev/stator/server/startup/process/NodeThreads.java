package dev.stator.server.startup.process;

import dev.stator.server.network.transport.SocketThreads;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.runtime.LoopHost;
import dev.stator.server.roles.runtime.LoopThread;
import dev.stator.server.roles.runtime.SocketLoopHost;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Assigns threads to the loops of one node of a cluster. Half of the processors are left to the
 * WAL, the store and the garbage collector.
 *
 * <p>If the other half is one processor, the thread of the connections between nodes also runs
 * HTTP, the shards and the control loop. Several threads would only take turns there, and waking
 * each other would cost a third of the time of a write.
 */
final class NodeThreads implements AutoCloseable {
    private static final long CLOSE_MILLIS_MAX = 2_000;

    private final String node;
    private final int processorsOfLoops;
    private final MultiThreadIoEventLoopGroup rpc;

    NodeThreads(String node, int processors) {
        this.node = node;
        this.processorsOfLoops = Math.max(1, processors / 2);
        this.rpc = SocketThreads.start(isSingleThreaded() ? node + "-node" : node + "-rpc", 1);
    }

    private boolean isSingleThreaded() {
        return processorsOfLoops == 1;
    }

    /** Returns the thread of the connections between nodes. */
    MultiThreadIoEventLoopGroup rpc() {
        return rpc;
    }

    /** Returns the thread that HTTP shares, or empty if HTTP gets threads of its own. */
    Optional<MultiThreadIoEventLoopGroup> http() {
        return isSingleThreaded() ? Optional.of(rpc) : Optional.empty();
    }

    /** Returns a function from the name of a {@link NodeRuntime}'s loop to its thread. */
    Function<String, LoopHost> loopHosts() {
        if (isSingleThreaded()) {
            LoopHost only = new SocketLoopHost(rpc.next());
            return _ -> only;
        }
        List<LoopHost> shardThreads = new ArrayList<>();
        return loop -> {
            if (loop.equals(NodeRuntime.CONTROL_LOOP)) {
                return new LoopThread(node + "-" + loop);
            }
            shardThreads.add(
                    shardThreads.size() < processorsOfLoops
                            ? new LoopThread(node + "-" + loop)
                            : shardThreads.get(shardThreads.size() % processorsOfLoops));
            return shardThreads.getLast();
        };
    }

    @Override
    public void close() {
        rpc.shutdownGracefully(0, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS).syncUninterruptibly();
    }
}
