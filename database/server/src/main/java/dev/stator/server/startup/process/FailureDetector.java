package dev.stator.server.startup.process;

import dev.stator.replication.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Detects other nodes that have stopped answering, because their process hangs or their machine is
 * gone. The connection to such a node stays open for a long time, but its heartbeats stop.
 *
 * <p>A node is unresponsive after {@link #TICKS_UNTIL_UNRESPONSIVE} ticks without a message, and
 * down after {@link #TICKS_UNTIL_DOWN}. Any message resets the count. A node that has never sent
 * one is neither reachable nor unresponsive.
 *
 * <p>The detector counts ticks of this process, not elapsed time. So a pause of this process counts
 * as one tick, and does not make the other nodes look unresponsive.
 */
final class FailureDetector {
    static final long TICK_MILLIS = 100;

    /** After more than two missed heartbeats, routers send their requests to other nodes. */
    static final int TICKS_UNTIL_UNRESPONSIVE = 5;

    /**
     * After somewhat more than a lease, the node leads nothing, and routers stop waiting for its
     * answers.
     */
    static final int TICKS_UNTIL_DOWN = 12;

    /** The ticks since the last message, for each node that has ever sent one. */
    private final Map<NodeId, AtomicInteger> ticksSinceContact = new ConcurrentHashMap<>();

    private final Consumer<NodeId> onDown;
    private final Runnable onFailover;
    private long tickedAtNanos;

    /**
     * Creates a detector.
     *
     * @param onDown is called once each time that a node goes down
     * @param onFailover is called then too, and after a pause so long that the others count this
     *     node as down
     */
    FailureDetector(Consumer<NodeId> onDown, Runnable onFailover) {
        this.onDown = onDown;
        this.onFailover = onFailover;
    }

    /** Records a message from a node. Any thread may call it. */
    void onContact(NodeId node) {
        AtomicInteger ticks = ticksSinceContact.computeIfAbsent(node, _ -> new AtomicInteger());
        if (ticks.get() != 0) {
            ticks.set(0);
        }
    }

    /** Returns whether routers should avoid the node. Any thread may call it. */
    boolean isUnresponsive(NodeId node) {
        AtomicInteger ticks = ticksSinceContact.get(node);
        return ticks != null && ticks.get() >= TICKS_UNTIL_UNRESPONSIVE;
    }

    /** Returns whether the node has sent a message within about a lease. Any thread may call it. */
    boolean isReachable(NodeId node) {
        AtomicInteger ticks = ticksSinceContact.get(node);
        return ticks != null && ticks.get() < TICKS_UNTIL_DOWN;
    }

    /** Counts another {@link #TICK_MILLIS}. Only one thread may call it. */
    void tick(long nowNanos) {
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - tickedAtNanos);
        if (tickedAtNanos != 0 && passedMillis >= TICKS_UNTIL_DOWN * TICK_MILLIS) {
            onFailover.run();
        }
        tickedAtNanos = nowNanos;
        ticksSinceContact.forEach((node, ticks) -> {
            if (ticks.get() < TICKS_UNTIL_DOWN && ticks.incrementAndGet() == TICKS_UNTIL_DOWN) {
                onFailover.run();
                onDown.accept(node);
            }
        });
    }
}
