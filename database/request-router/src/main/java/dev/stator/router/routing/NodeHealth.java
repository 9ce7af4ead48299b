package dev.stator.router.routing;

import dev.stator.replication.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Which nodes did not answer lately, in one role. Such a node comes last for a while; then a single
 * request may try it, and if that fails too, it comes last again: a dead node costs one request in
 * a while its time, not all of them.
 */
final class NodeHealth {
    private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final long suspicionNanos;

    /** When each node has last served a page late. Never iterated. */
    private final Map<NodeId, Long> latePageNanos = new HashMap<>();

    /** Never iterated. */
    private final Map<NodeId, Suspicion> suspects = new HashMap<>();

    /**
     * @param sinceNanos when the node first did not answer
     * @param untilNanos until when it comes last
     */
    private record Suspicion(long sinceNanos, long untilNanos) {}

    NodeHealth(long suspicionNanos) {
        this.suspicionNanos = suspicionNanos;
    }

    void answered(NodeId node) {
        if (!suspects.isEmpty()) {
            suspects.remove(node);
        }
    }

    void failed(NodeId node, long nowNanos) {
        Suspicion before = suspects.get(node);
        long since = before == null ? nowNanos : before.sinceNanos();
        suspects.put(node, new Suspicion(since, nowNanos + suspicionNanos));
    }

    void servedPageLate(NodeId node, long nowNanos) {
        latePageNanos.put(node, nowNanos);
    }

    /** Whether the node has lately served pages late, which a node that hangs does not. */
    boolean hasBacklog(NodeId node, long nowNanos) {
        Long lateNanos = latePageNanos.get(node);
        return lateNanos != null && nowNanos - lateNanos < BACKLOG_NANOS;
    }

    /** How long the node has not answered, whenever it was asked. */
    long unresponsiveNanos(NodeId node, long nowNanos) {
        Suspicion suspicion = suspects.get(node);
        return suspicion == null ? 0 : nowNanos - suspicion.sinceNanos();
    }

    /** Whether the node may come before suspects; true for a suspect once in a while. */
    boolean mayTry(NodeId node, long nowNanos) {
        Suspicion suspicion = suspects.isEmpty() ? null : suspects.get(node);
        if (suspicion == null) {
            return true;
        }
        if (suspicion.untilNanos() - nowNanos > 0) {
            return false;
        }
        failed(node, nowNanos);
        return true;
    }
}
