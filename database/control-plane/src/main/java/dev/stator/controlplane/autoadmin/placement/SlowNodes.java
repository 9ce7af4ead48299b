package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.Slowness;
import dev.stator.replication.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Tracks how long each node has been slow, and decides which are replaced like nodes that are down.
 *
 * <p>A slow member still votes and has the items, so it is better than none. It is replaced only
 * while a spare node exists, no other node needs its own replacement, and no node of another zone
 * has been waiting for it longer.
 */
final class SlowNodes {
    /** A slow node keeps its votes this many times as long as one that is down. */
    private static final int PATIENCE = 3;

    /**
     * A node stays slow here until it has been up and fast for this long. A stall or a restart
     * interrupts its verdicts, and a new process judges itself only after a while.
     */
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final AdminContext context;

    /** The node that has been slow longest comes first. */
    private final SequencedMap<NodeId, SlowPeriod> periods = new LinkedHashMap<>();

    private final Set<NodeId> replaced = new TreeSet<>();

    /** The time from a node's first verdict until it has recovered. */
    private static final class SlowPeriod {
        /** A gap in the verdicts counts only as far as a recovery would have lasted. */
        private long slowNanos;

        private long lastVerdictNanos;
        private long lastSlowOrDownNanos;

        SlowPeriod(long nowNanos) {
            lastVerdictNanos = nowNanos;
        }
    }

    SlowNodes(AdminContext context) {
        this.context = context;
    }

    /**
     * Applies the nodes' verdicts, and writes changes to the event log.
     *
     * @param hasFailover whether a node that has replicas is down, and needs a failover
     */
    void update(boolean hasFailover) {
        context.host().speeds().slow().forEach(this::onVerdict);
        List.copyOf(periods.keySet()).forEach(this::endIfRecovered);
        replaced.clear();
        List<ClusterNode> slow =
                periods.keySet().stream()
                        .flatMap(node -> context.records().nodes().find(node).stream())
                        .filter(node -> !hasFailover && hasSpare(node))
                        .toList();
        Optional<String> zone =
                slow.stream().filter(this::hasReplicas).map(ClusterNode::zone).findFirst();
        for (ClusterNode node : slow) {
            if ((!hasReplicas(node) || zone.equals(Optional.of(node.zone())))
                    && isSlowFor(
                            node.node(), PATIENCE * context.periods().logReplicaAfterNanos())) {
                replaced.add(node.node());
            }
        }
    }

    private boolean hasReplicas(ClusterNode node) {
        return context.replicas().on(node.node()).size() > 0;
    }

    private void onVerdict(NodeId node, Slowness slowness) {
        SlowPeriod period = periods.get(node);
        if (period == null) {
            period = new SlowPeriod(context.nowNanos());
            periods.put(node, period);
            context.eventLog()
                    .log(
                            "node '%s' gives up its leaderships, since %s"
                                    .formatted(context.name(node), slowness.description()));
        }
        period.slowNanos += Math.min(RECOVERY_NANOS, context.nowNanos() - period.lastVerdictNanos);
        period.lastVerdictNanos = context.nowNanos();
        period.lastSlowOrDownNanos = context.nowNanos();
    }

    private void endIfRecovered(NodeId node) {
        SlowPeriod period = Objects.requireNonNull(periods.get(node));
        if (context.nowNanos() - period.lastVerdictNanos
                        >= context.periods().replaceAfterNanos() + RECOVERY_NANOS
                || context.records().nodes().find(node).isEmpty()) {
            periods.remove(node); // It is dead or gone, and must not hold up nodes of other zones.
        } else if (context.failures().isDown(node)) {
            period.lastSlowOrDownNanos = context.nowNanos();
        } else if (context.nowNanos() - period.lastSlowOrDownNanos >= RECOVERY_NANOS) {
            periods.remove(node);
            context.eventLog().log("node '%s' is no longer slow".formatted(context.name(node)));
        }
    }

    /** Returns whether the node is slow, or has not recovered from that yet. */
    boolean contains(NodeId node) {
        return periods.containsKey(node);
    }

    private boolean isSlowFor(NodeId node, long nanos) {
        SlowPeriod period = periods.get(node);
        return period != null && period.slowNanos >= nanos;
    }

    /**
     * A spare node is in the same zone, unless more zones have healthy nodes than a group needs.
     */
    private boolean hasSpare(ClusterNode slow) {
        Set<String> zones =
                context.records().nodes().nodes().stream()
                        .filter(node ->
                                node.roles().hostReplicas()
                                        && !node.isDraining()
                                        && !contains(node.node())
                                        && !context.failures().isDown(node.node()))
                        .map(ClusterNode::zone)
                        .collect(Collectors.toSet());
        return zones.contains(slow.zone()) || zones.size() >= Placement.REPLICAS;
    }

    /** Returns the nodes whose votes go to log replicas. */
    Set<NodeId> replaced() {
        return replaced;
    }

    /** Returns whether the node's replicas move to other nodes. */
    boolean isReplacedForGood(NodeId node) {
        return replaced.contains(node) && isSlowFor(node, context.periods().replaceAfterNanos());
    }
}
