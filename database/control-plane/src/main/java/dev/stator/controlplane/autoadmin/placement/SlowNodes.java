package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.replication.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Tracks how long each node has been slow, and decides which are replaced like nodes that are down.
 *
 * <p>A slow member still votes and has the items, so it is better than none. It is replaced only
 * while a spare node exists, no other node needs its own replacement, and no node of another zone
 * has been slow for longer.
 */
final class SlowNodes {
    /** A slow node keeps its votes this many times as long as one that is down. */
    private static final int PATIENCE = 3;

    private final AdminContext context;

    /** The node that has been slow longest comes first. */
    private final SequencedMap<NodeId, Long> sinceNanos = new LinkedHashMap<>();

    private final Set<NodeId> replaced = new TreeSet<>();

    SlowNodes(AdminContext context) {
        this.context = context;
    }

    /**
     * Applies the nodes' verdicts, and writes changes to the event log.
     *
     * @param hasFailover whether a node that has replicas is down, and needs a failover
     */
    void update(boolean hasFailover) {
        NodeSpeeds speeds = context.host().speeds();
        for (NodeId node : List.copyOf(sinceNanos.keySet())) {
            if (!speeds.isSlow(node)) {
                sinceNanos.remove(node);
                if (!context.failures().isDown(node)) {
                    context.eventLog()
                            .log("node '%s' is no longer slow".formatted(context.name(node)));
                }
            }
        }
        speeds.slow()
                .forEach((node, slowness) -> {
                    if (sinceNanos.putIfAbsent(node, context.nowNanos()) == null) {
                        context.eventLog()
                                .log(
                                        "node '%s' gives up its leaderships, since %s"
                                                .formatted(
                                                        context.name(node),
                                                        slowness.description()));
                    }
                });
        replaced.clear();
        List<ClusterNode> slow =
                sinceNanos.keySet().stream()
                        .flatMap(node -> context.records().nodes().find(node).stream())
                        .toList();
        for (ClusterNode node : hasFailover ? List.<ClusterNode>of() : slow) {
            if (node.zone().equals(slow.getFirst().zone())
                    && isSlowFor(node.node(), PATIENCE * context.periods().logReplicaAfterNanos())
                    && !context.failures().isDown(node.node())
                    && hasSpare(node)) {
                replaced.add(node.node());
            }
        }
    }

    private boolean isSlowFor(NodeId node, long nanos) {
        Long since = sinceNanos.get(node);
        return since != null && context.nowNanos() - since >= nanos;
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
                                        && !sinceNanos.containsKey(node.node())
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
