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
 * The groups that {@link Relocation} has to examine. Those that have changed are due at once, and
 * so are those of a node that is absent, given up, or back. A sweep passes all groups at a constant
 * rate, and finds what has become possible for another reason.
 */
final class RelocationQueue {
    /** How many groups one step of the sweep takes. */
    static final int SWEPT_MAX = 1_024;

    private final ReplicaIndex replicas;
    private final NavigableSet<GroupId> changed = new TreeSet<>();

    /** The nodes whose groups are due, and the last group of each that was taken. */
    private final NavigableMap<NodeId, GroupId> dueNodes = new TreeMap<>();

    /** The due nodes that get another pass, because a node has changed during theirs. */
    private final Set<NodeId> dueAgain = new TreeSet<>();

    private Map<NodeId, State> states = Collections.emptyMap();
    private GroupId swept = ReplicaIndex.START;

    private record State(boolean isAway, boolean isAbsent, boolean isGivenUp) {
        boolean needsMoves() {
            return isAbsent || isGivenUp;
        }
    }

    RelocationQueue(ReplicaIndex replicas) {
        this.replicas = replicas;
    }

    void add(GroupId group) {
        changed.add(group);
    }

    /** Any node that has changed may be the successor for which the groups of another one wait. */
    void watch(Succession.Nodes nodes) {
        Map<NodeId, State> before = states;
        states = new LinkedHashMap<>();
        for (ClusterNode each : nodes.all()) {
            NodeId node = each.node();
            states.put(
                    node,
                    new State(nodes.isAway(node), nodes.isAbsent(node), nodes.isGivenUp(node)));
        }
        if (states.equals(before)) {
            return;
        }
        states.forEach((node, state) -> {
            State was = before.getOrDefault(node, state);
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

    List<GroupId> nextSwept() {
        List<GroupId> slice = replicas.all().after(swept).limit(SWEPT_MAX).toList();
        boolean isLast = slice.isEmpty() || replicas.all().higher(slice.getLast()) == null;
        swept = isLast ? ReplicaIndex.START : slice.getLast();
        return slice;
    }
}
