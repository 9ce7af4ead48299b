package dev.stator.server.startup.process;

import dev.stator.replication.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Detects nodes of other processes that have fallen silent, because the process hangs or its
 * machine is gone. The connection to such a node stays open for a long time, but its heartbeats
 * stop.
 *
 * <p>Silence is counted in ticks of this process, not in elapsed time. So a pause of this process
 * counts as one tick, and does not make the other nodes look silent.
 */
final class SilentNodes {
    static final long TICK_MILLIS = 100;

    /** After more than two missed heartbeats, routers send their requests to other nodes. */
    static final int TICKS_UNTIL_SILENT = 5;

    /**
     * After somewhat more than a lease, the node leads nothing, and routers stop waiting for its
     * answers.
     */
    static final int TICKS_UNTIL_LOST = 12;

    /** The ticks since the last message, for each node that was ever heard. */
    private final Map<NodeId, AtomicInteger> silentTicks = new ConcurrentHashMap<>();

    private final Consumer<NodeId> lost;
    private final Runnable failover;
    private long tickedAtNanos;

    /**
     * @param lost is called once each time that a node counts as lost
     * @param failover is called then too, and after a pause for which the others count this node as
     *     lost
     */
    SilentNodes(Consumer<NodeId> lost, Runnable failover) {
        this.lost = lost;
        this.failover = failover;
    }

    /** Records a message from a node. Any thread may call it. */
    void heard(NodeId node) {
        AtomicInteger ticks = silentTicks.computeIfAbsent(node, _ -> new AtomicInteger());
        if (ticks.get() != 0) {
            ticks.set(0);
        }
    }

    /** Returns whether routers should avoid the node. Any thread may call it. */
    boolean isSilent(NodeId node) {
        AtomicInteger ticks = silentTicks.get(node);
        return ticks != null && ticks.get() >= TICKS_UNTIL_SILENT;
    }

    /** Returns whether the node was heard within about a lease. Any thread may call it. */
    boolean hears(NodeId node) {
        AtomicInteger ticks = silentTicks.get(node);
        return ticks != null && ticks.get() < TICKS_UNTIL_LOST;
    }

    /** Counts another {@link #TICK_MILLIS}. Only one thread may call it. */
    void tick(long nowNanos) {
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - tickedAtNanos);
        if (tickedAtNanos != 0 && passedMillis >= TICKS_UNTIL_LOST * TICK_MILLIS) {
            failover.run();
        }
        tickedAtNanos = nowNanos;
        silentTicks.forEach((node, ticks) -> {
            if (ticks.get() < TICKS_UNTIL_LOST && ticks.incrementAndGet() == TICKS_UNTIL_LOST) {
                failover.run();
                lost.accept(node);
            }
        });
    }
}
