package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.admin.ControlCall.ListedEvent;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks how long each node has been down. After a short time a node needs a failover, in which log
 * replicas take over its votes. After a long time it is dead, and its replicas move. The same holds
 * for a slow node that {@link SlowNodes} lets be replaced.
 */
final class NodeLiveness implements SuccessorSelector.NodeStates {
    private final AdminContext context;
    private final SlowNodes slow;
    private final Map<NodeId, Long> downSinceNanos = new HashMap<>();

    /** The nodes that have been down long enough for log replicas to take over their votes. */
    private final Set<NodeId> failedOver = new HashSet<>();

    /** The nodes that are not drained, as of {@link #stayingVersion}. The set is never iterated. */
    private final Set<NodeId> staying = new HashSet<>();

    private long stayingVersion = -1;

    NodeLiveness(AdminContext context) {
        this.context = context;
        this.slow = new SlowNodes(context);
    }

    /**
     * Applies the failure detector's verdicts and writes changes to the event log. It is called
     * with every tick.
     *
     * @return whether a node has come to {@linkplain #needsFailover need a failover} since the last
     *     call
     */
    boolean update() {
        downSinceNanos
                .keySet()
                .removeIf(node ->
                        !staying().contains(node)
                                && context.records().nodes().find(node).isEmpty());
        for (ClusterNode node : all()) {
            if (context.failures().isDown(node.node())) {
                if (downSinceNanos.putIfAbsent(node.node(), context.nowNanos()) == null) {
                    context.eventLog().log(ListedEvent.ofNodeDown(node.name()));
                }
            } else if (downSinceNanos.remove(node.node()) != null) {
                context.eventLog().log("node '%s' is back".formatted(node.name()));
            }
        }
        slow.update(
                downSinceNanos.keySet().stream()
                        .anyMatch(node ->
                                isDownFor(node, context.periods().logReplicaAfterNanos())
                                        && context.replicas().on(node).size() > 0));
        failedOver.removeIf(node -> !needsFailover(node));
        return failedOver.addAll(
                Stream.concat(downSinceNanos.keySet().stream(), slow.replaced().stream())
                        .filter(this::needsFailover)
                        .toList());
    }

    /** Returns whether the node is being replaced for its slowness. */
    boolean isReplacedAsSlow(NodeId node) {
        return slow.replaced().contains(node);
    }

    @Override
    public boolean isSlow(NodeId node) {
        return slow.contains(node) || context.host().speeds().isSlow(node);
    }

    @Override
    public String failure(NodeId node) {
        return isReplacedAsSlow(node) ? "slow" : "down";
    }

    @Override
    public List<ClusterNode> all() {
        return context.records().nodes().nodes();
    }

    @Override
    public boolean isDown(NodeId node) {
        return downSinceNanos.containsKey(node);
    }

    private boolean isDownFor(NodeId node, long nanos) {
        Long since = downSinceNanos.get(node);
        return since != null && context.nowNanos() - since >= nanos;
    }

    @Override
    public boolean isDeadOrDrained(NodeId node) {
        return !staying().contains(node)
                || isDownFor(node, context.periods().replaceAfterNanos())
                || slow.isReplacedForGood(node);
    }

    /**
     * Caches the set for each list of nodes, because it is needed for every member of every group.
     */
    private Set<NodeId> staying() {
        NodeList nodes = context.records().nodes();
        if (nodes.version() != stayingVersion) {
            stayingVersion = nodes.version();
            staying.clear();
            nodes.nodes().stream()
                    .filter(node -> !node.isDraining())
                    .forEach(node -> staying.add(node.node()));
        }
        return staying;
    }

    @Override
    public String replacementReason(NodeId node) {
        return context.records().nodes().find(node).filter(ClusterNode::isDraining).isPresent()
                ? isDown(node) ? "an operator has given it up" : "it is drained"
                : "it has been %s for long".formatted(failure(node));
    }

    @Override
    public String name(NodeId node) {
        return context.name(node);
    }

    /** A dead or drained node needs a failover as soon as it is down. */
    @Override
    public boolean needsFailover(NodeId node) {
        return isReplacedAsSlow(node)
                || isDownFor(
                        node, isDeadOrDrained(node) ? 0 : context.periods().logReplicaAfterNanos());
    }

    @Override
    public boolean mayHost(NodeId node) {
        return !isDown(node) && !isReplacedAsSlow(node) && !isDeadOrDrained(node);
    }
}
