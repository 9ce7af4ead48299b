package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.reports.ReplicaIndex;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The groups that {@link ReplicaMover} has to examine. Those that have changed are due at once, and
 * so are those of a node that needs a failover, is dead or drained, or is back. A background scan
 * visits all groups at a constant rate, and finds what has become possible for another reason.
 */
final class ReplicaMoveQueue {
    /** How many groups one step of the scan takes. */
    static final int SCAN_GROUPS_MAX = 1_024;

    private final ReplicaIndex replicas;
    private final NavigableSet<GroupId> changed = new TreeSet<>();

    /** The nodes whose groups are due, and the last group of each that was taken. */
    private final NavigableMap<NodeId, GroupId> dueNodes = new TreeMap<>();

    /** The due nodes that get another pass, because a node has changed during theirs. */
    private final Set<NodeId> dueAgain = new TreeSet<>();

    private Map<NodeId, NodeState> states = Collections.emptyMap();
    private GroupId scanCursor = ReplicaIndex.START;

    private record NodeState(boolean isDown, boolean needsFailover, boolean isDeadOrDrained) {
        boolean needsMoves() {
            return needsFailover || isDeadOrDrained;
        }
    }

    ReplicaMoveQueue(ReplicaIndex replicas) {
        this.replicas = replicas;
    }

    void add(GroupId group) {
        changed.add(group);
    }

    /**
     * Makes groups due after any node has changed its state. That node may be the successor for
     * which the groups of another node wait.
     */
    void updateNodeStates(SuccessorSelector.NodeStates nodes) {
        Map<NodeId, NodeState> before = states;
        states = new LinkedHashMap<>();
        for (ClusterNode each : nodes.all()) {
            NodeId node = each.node();
            states.put(
                    node,
                    new NodeState(
                            nodes.isDown(node),
                            nodes.needsFailover(node),
                            nodes.isDeadOrDrained(node)));
        }
        if (states.equals(before)) {
            return;
        }
        states.forEach((node, state) -> {
            NodeState was = before.getOrDefault(node, state);
            if (!was.equals(state) && (was.needsMoves() || state.needsMoves())) {
                dueNodes.put(node, ReplicaIndex.START);
            } else if (state.needsMoves()
                    && dueNodes.putIfAbsent(node, ReplicaIndex.START) != null) {
                dueAgain.add(node);
            }
        });
    }

    boolean hasDue() {
        return !changed.isEmpty() || !dueNodes.isEmpty();
    }

    /** Takes a due group. Nodes come first, since their groups may lack a vote. */
    Optional<GroupId> nextDue() {
        while (!dueNodes.isEmpty()) {
            Map.Entry<NodeId, GroupId> due = dueNodes.pollFirstEntry();
            GroupId next = replicas.on(due.getKey()).higher(due.getValue());
            if (next != null) {
                dueNodes.put(due.getKey(), next);
                changed.remove(next);
                return Optional.of(next);
            }
            if (dueAgain.remove(due.getKey())) {
                dueNodes.put(due.getKey(), ReplicaIndex.START);
            }
        }
        return Optional.ofNullable(changed.pollFirst());
    }

    List<GroupId> nextScanned() {
        List<GroupId> page = replicas.all().after(scanCursor).limit(SCAN_GROUPS_MAX).toList();
        boolean isLast = page.isEmpty() || replicas.all().higher(page.getLast()) == null;
        scanCursor = isLast ? ReplicaIndex.START : page.getLast();
        return page;
    }
}
