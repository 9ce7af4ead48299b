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

/** Tracks how long each node has been away, and derives from that which are absent or given up. */
final class Presence implements Succession.Nodes {
    private final AdminContext context;
    private final Map<NodeId, Long> awaySinceNanos = new HashMap<>();

    /** The nodes that have been away long enough to get stand-ins. */
    private final Set<NodeId> absent = new HashSet<>();

    /** The nodes that are not drained, as of {@link #stayingVersion}. The set is never iterated. */
    private final Set<NodeId> staying = new HashSet<>();

    private long stayingVersion = -1;

    Presence(AdminContext context) {
        this.context = context;
    }

    /**
     * Takes over the failure detector's verdicts and notes changes in the journal. It is called
     * with every tick.
     *
     * @return whether a node has become {@linkplain #isAbsent absent} since the last call
     */
    boolean watch() {
        awaySinceNanos
                .keySet()
                .removeIf(node ->
                        !staying().contains(node)
                                && context.records().nodes().find(node).isEmpty());
        for (ClusterNode node : all()) {
            if (context.failures().isAway(node.node())) {
                if (awaySinceNanos.putIfAbsent(node.node(), context.nowNanos()) == null) {
                    context.journal().note(ListedEvent.ofNodeAway(node.name()));
                }
            } else if (awaySinceNanos.remove(node.node()) != null) {
                context.journal().note("node '%s' is back".formatted(node.name()));
            }
        }
        absent.removeIf(node -> !isAbsent(node));
        return absent.addAll(awaySinceNanos.keySet().stream().filter(this::isAbsent).toList());
    }

    @Override
    public List<ClusterNode> all() {
        return context.records().nodes().nodes();
    }

    @Override
    public boolean isAway(NodeId node) {
        return awaySinceNanos.containsKey(node);
    }

    private boolean isAwayFor(NodeId node, long nanos) {
        Long since = awaySinceNanos.get(node);
        return since != null && context.nowNanos() - since >= nanos;
    }

    @Override
    public boolean isGivenUp(NodeId node) {
        return !staying().contains(node) || isAwayFor(node, context.periods().replaceAfterNanos());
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
                    .filter(node -> !node.leaves())
                    .forEach(node -> staying.add(node.node()));
        }
        return staying;
    }

    @Override
    public String reasonOfEnd(NodeId node) {
        return context.records().nodes().find(node).filter(ClusterNode::leaves).isPresent()
                ? isAway(node) ? "an operator has given it up" : "it is drained"
                : "it has been down for long";
    }

    @Override
    public String name(NodeId node) {
        return context.name(node);
    }

    /** A node that is given up is absent as soon as it is away. */
    @Override
    public boolean isAbsent(NodeId node) {
        return isAwayFor(node, isGivenUp(node) ? 0 : context.periods().standInAfterNanos());
    }

    @Override
    public boolean mayTake(NodeId node) {
        return !isAway(node) && !isGivenUp(node);
    }
}
