package dev.stator.router.routing;

import dev.stator.replication.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the nodes of one role that recently failed to answer. Such a <i>suspect</i> is tried last
 * for a while. Then a single request probes it, and another failure renews the suspicion. So a dead
 * node delays only an occasional request.
 */
final class NodeHealth {
    private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A node without spare capacity says so every second. */
    private static final long AT_CAPACITY_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private final long suspicionNanos;

    /** When each node has last served a page late. Never iterated. */
    private final Map<NodeId, Long> latePageNanos = new HashMap<>();

    /** When each node has last reported that it has no spare capacity. Never iterated. */
    private final Map<NodeId, Long> atCapacityNanos = new HashMap<>();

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

    void onNoSpareCapacity(NodeId node, long nowNanos) {
        atCapacityNanos.put(node, nowNanos);
    }

    boolean lacksSpareCapacity(NodeId node, long nowNanos) {
        Long reportedNanos = atCapacityNanos.isEmpty() ? null : atCapacityNanos.get(node);
        return reportedNanos != null && nowNanos - reportedNanos < AT_CAPACITY_NANOS;
    }

    void servedPageLate(NodeId node, long nowNanos) {
        latePageNanos.put(node, nowNanos);
    }

    /**
     * Returns whether the node has recently served a page late. That shows that it is busy, not
     * hung.
     */
    boolean hasBacklog(NodeId node, long nowNanos) {
        Long lateNanos = latePageNanos.get(node);
        return lateNanos != null && nowNanos - lateNanos < BACKLOG_NANOS;
    }

    /** Returns for how long the node has failed every call. */
    long unresponsiveNanos(NodeId node, long nowNanos) {
        Suspicion suspicion = suspects.get(node);
        return suspicion == null ? 0 : nowNanos - suspicion.sinceNanos();
    }

    /**
     * Returns whether to try the node in its normal order. A suspect passes once per period, as a
     * probe.
     */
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
