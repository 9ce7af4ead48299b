package dev.stator.protocol.canary;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.NodeId;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a zone's canary votes for a node's withdrawal. It does if all of this holds:
 *
 * <ul>
 *   <li>The node has passed before, and fails now.
 *   <li>Every node of the other zones is reachable, and each of their routers has passed meanwhile.
 *   <li>No vote of this voter against another zone can still be valid. A new voter assumes one.
 * </ul>
 */
final class Voter {
    private final CanaryTiming timing;

    /** The zone of the last vote; empty if a previous voter may have cast it. */
    private Optional<String> heldZone = Optional.empty();

    private long heldSinceNanos;

    Voter(CanaryTiming timing, long nowNanos) {
        this.timing = timing;
        heldSinceNanos = nowNanos;
    }

    /** Returns the node's problem if the voter votes against it. The vote then counts as sent. */
    Optional<String> vote(
            ClusterNode node, Zones zones, Map<NodeId, MonitoredNode> monitored, long nowNanos) {
        MonitoredNode suspect = monitored.get(node.node());
        long freshSinceNanos = nowNanos - timing.freshNanos(zones.size());
        if (suspect == null
                || suspect.failure().isEmpty()
                || !suspect.hasPassed()
                || !suspect.wasProbedSince(freshSinceNanos)
                || !isFreeFor(node.zone(), nowNanos)) {
            return Optional.empty();
        }
        for (ClusterNode other : zones.nodes()) {
            if (other.zone().equals(node.zone()) || other.isDraining()) {
                continue;
            }
            MonitoredNode known = monitored.get(other.node());
            if (known == null || !known.isReachable(nowNanos)) {
                return Optional.empty();
            }
            if (other.has(NodeRole.ROUTER)
                    && !(known.passesSince(suspect.failsSinceNanos())
                            && known.passesSince(freshSinceNanos))) {
                return Optional.empty();
            }
        }
        heldZone = Optional.of(node.zone());
        heldSinceNanos = nowNanos;
        return suspect.failure();
    }

    private boolean isFreeFor(String zone, long nowNanos) {
        return heldZone.equals(Optional.of(zone))
                || nowNanos - heldSinceNanos >= timing.holdNanos();
    }
}
