package dev.stator.server.node;

import dev.stator.replication.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Which nodes of other processes say nothing any more: the process hangs, or its machine is gone
 * without a word. The connection to such a node stays open for long, but nodes send each other
 * heartbeats all the time, so that silence tells.
 *
 * <p>Silence is counted in ticks of this process, not in time: a process that was held up itself
 * has not heard the others either, and one late tick is no silence of theirs.
 */
final class SilentNodes {
    static final long TICK_MILLIS = 100;

    /** More than two heartbeats. A request that is not sent to the node can do well elsewhere. */
    static final int TICKS_UNTIL_SILENT = 5;

    /**
     * Somewhat more than a lease: the node leads nothing any more, and what it was asked is not
     * waited for.
     */
    static final int TICKS_UNTIL_LOST = 12;

    /** Of each node that was ever heard: how long it has been silent. */
    private final Map<NodeId, AtomicInteger> silentTicks = new ConcurrentHashMap<>();

    private final Consumer<NodeId> lost;

    /**
     * @param lost told of each silence once
     */
    SilentNodes(Consumer<NodeId> lost) {
        this.lost = lost;
    }

    /** A message of the node has come; from any thread. */
    void heard(NodeId node) {
        AtomicInteger ticks = silentTicks.computeIfAbsent(node, _ -> new AtomicInteger());
        if (ticks.get() != 0) {
            ticks.set(0);
        }
    }

    /** Whether nothing is to be sent to the node that another one can do; from any thread. */
    boolean isSilent(NodeId node) {
        AtomicInteger ticks = silentTicks.get(node);
        return ticks != null && ticks.get() >= TICKS_UNTIL_SILENT;
    }

    /** Whether the node has been heard within about a lease; from any thread. */
    boolean hears(NodeId node) {
        AtomicInteger ticks = silentTicks.get(node);
        return ticks != null && ticks.get() < TICKS_UNTIL_LOST;
    }

    /** Another {@link #TICK_MILLIS} have passed; from one thread. */
    void tick() {
        silentTicks.forEach((node, ticks) -> {
            if (ticks.get() < TICKS_UNTIL_LOST && ticks.incrementAndGet() == TICKS_UNTIL_LOST) {
                lost.accept(node);
            }
        });
    }
}
