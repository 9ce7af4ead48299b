package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.controlplane.autoadmin.reports.Provisioning;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses replicas to move between healthy nodes of one zone: first off a full disk, then off a
 * node on which more is provisioned than it can serve, otherwise from a node with many replicas to
 * a node with few.
 *
 * <p>No move undoes another. A move for balance makes the counts more even, and never leaves the
 * target nearly full and fuller than the source. A move for space goes only to a node with free
 * space, and its source receives no replica for a while. Only a move for space may provision more
 * on its target than that can serve. A busy node delays moves but causes none.
 */
final class Rebalancer {
    /** The pause between two moves off one full disk. A store frees space only when it compacts. */
    static final long SHED_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** After a move for space, the source receives no replica for balance for this long. */
    static final long COOLDOWN_NANOS = TimeUnit.HOURS.toNanos(1);

    /**
     * How many pairs of nodes one plan examines. Each pair costs a pass over the groups of its
     * source.
     */
    private static final int PAIRS_MAX = 8;

    private final Map<NodeId, Long> shedAtNanos = new HashMap<>();

    /**
     * A group as its leader has reported it.
     *
     * @param sizeBytes the size of its items when they were last counted
     */
    record SizedGroup(GroupId id, List<Member> members, long sizeBytes) {
        /**
         * Returns whether the source is a member, the target is not, and all members store items.
         */
        boolean mayMove(NodeId from, NodeId to) {
            return members.stream().anyMatch(member -> member.node().equals(from))
                    && members.stream()
                            .allMatch(member ->
                                    member.role() == Member.Role.STORAGE
                                            && !member.node().equals(to));
        }
    }

    /** Why a replica moves. */
    enum Reason {
        SPACE("room on its disk"),
        CAPACITY("capacity that is not provisioned"),
        BALANCE("fewer");

        /** What the target has, as operators see it. */
        final String advantage;

        Reason(String advantage) {
            this.advantage = advantage;
        }
    }

    /** The move of one replica to another node. */
    record ReplicaMove(SizedGroup group, NodeId from, NodeId to, Reason reason) {
        List<Member> members() {
            return group.members().stream()
                    .map(member ->
                            member.node().equals(from) ? new Member(to, member.role()) : member)
                    .toList();
        }
    }

    /**
     * The state of the cluster on which one plan is based.
     *
     * @param groupsOn returns the groups of a node, in the order in which they should move
     */
    record ClusterView(
            SuccessorSelector.NodeStates nodes,
            FreeCapacity freeCapacity,
            ReplicaCounts replicaCounts,
            Function<NodeId, Stream<SizedGroup>> groupsOn) {}

    /** Returns the next moves, which may run together. It counts them into the view's load. */
    List<ReplicaMove> plan(ClusterView view, long nowNanos) {
        shedAtNanos.values().removeIf(atNanos -> nowNanos - atNanos >= COOLDOWN_NANOS);
        List<ClusterNode> eligible = eligible(view);
        Optional<ReplicaMove> shed = shed(view, eligible, nowNanos);
        shed.ifPresent(move -> shedAtNanos.put(move.from(), nowNanos));
        return shed.or(() -> relieve(view, eligible))
                .map(List::of)
                .orElseGet(() -> evenOut(view, eligible));
    }

    /**
     * Returns the nodes that may give and receive replicas, those with the fewest first. It leaves
     * out every zone in which a node with replicas is down, because the counts there change again
     * when that node returns or is replaced.
     */
    private static List<ClusterNode> eligible(ClusterView view) {
        List<ClusterNode> storing = NodeList.with(NodeRole.STORAGE, view.nodes().all());
        List<String> degradedZones =
                storing.stream()
                        .filter(node ->
                                view.nodes().isDown(node.node())
                                        && view.replicaCounts().of(node.node()) > 0)
                        .map(ClusterNode::zone)
                        .toList();
        return storing.stream()
                .filter(node -> !degradedZones.contains(node.zone()))
                .filter(node ->
                        view.nodes().mayHost(node.node())
                                && !view.nodes().isSlow(node.node())
                                && view.freeCapacity().isKnown(node.node()))
                .sorted(view.replicaCounts().fewestFirst(storing))
                .toList();
    }

    private Optional<ReplicaMove> shed(
            ClusterView view, List<ClusterNode> eligible, long nowNanos) {
        return pairs(eligible, from -> view.freeCapacity().isFull(from.node()))
                .filter(pair -> view.freeCapacity().hasFreeSpace(pair.to(), 0))
                .filter(pair ->
                        !shedAtNanos.containsKey(pair.from())
                                || nowNanos - shedAtNanos.get(pair.from()) >= SHED_INTERVAL_NANOS)
                .filter(pair -> view.replicaCounts().of(pair.from()) > 0)
                .sorted(Comparator.comparing(pair -> view.freeCapacity().pressure(pair.to())))
                .limit(PAIRS_MAX)
                .flatMap(pair -> largest(view, pair).stream())
                .findFirst();
    }

    private static Optional<ReplicaMove> largest(ClusterView view, NodePair pair) {
        return view.groupsOn()
                .apply(pair.from())
                .filter(group ->
                        group.mayMove(pair.from(), pair.to())
                                && view.freeCapacity().hasFreeSpace(pair.to(), group.sizeBytes()))
                .max(Comparator.comparingLong(SizedGroup::sizeBytes))
                .map(group -> new ReplicaMove(group, pair.from(), pair.to(), Reason.SPACE));
    }

    private Optional<ReplicaMove> relieve(ClusterView view, List<ClusterNode> eligible) {
        Provisioning provisioning = view.freeCapacity().provisioning();
        return pairs(eligible, from -> provisioning.freeUnits(from.node()) < 0)
                .filter(pair ->
                        provisioning.freeUnits(pair.to()) > 0
                                && !shedAtNanos.containsKey(pair.to()))
                .sorted(Comparator.comparingLong(pair -> -provisioning.freeUnits(pair.to())))
                .limit(PAIRS_MAX)
                .flatMap(pair -> mostProvisioned(view, pair).stream())
                .findFirst();
    }

    private static Optional<ReplicaMove> mostProvisioned(ClusterView view, NodePair pair) {
        Provisioning provisioning = view.freeCapacity().provisioning();
        ToLongFunction<SizedGroup> units = group -> provisioning.units(group.id(), pair.from());
        return view.groupsOn()
                .apply(pair.from())
                .filter(group ->
                        units.applyAsLong(group) > 0
                                && provisioning.fits(pair.to(), units.applyAsLong(group))
                                && group.mayMove(pair.from(), pair.to())
                                && view.freeCapacity()
                                        .mayRelieve(pair.to(), pair.from(), group.sizeBytes()))
                .max(Comparator.comparingLong(units))
                .map(group -> new ReplicaMove(group, pair.from(), pair.to(), Reason.CAPACITY));
    }

    private List<ReplicaMove> evenOut(ClusterView view, List<ClusterNode> eligible) {
        Map<String, Integer> fewest = new HashMap<>();
        eligible.forEach(
                node -> fewest.putIfAbsent(node.zone(), view.replicaCounts().of(node.node())));
        List<NodePair> widest =
                pairs(
                                eligible,
                                from ->
                                        view.replicaCounts().of(from.node())
                                                > fewest.getOrDefault(from.zone(), 0) + 1)
                        .filter(pair ->
                                pair.isUneven(view.replicaCounts())
                                        && !shedAtNanos.containsKey(pair.to()))
                        .filter(pair -> view.freeCapacity().mayRelieve(pair.to(), pair.from(), 0))
                        .sorted(Comparator.comparingInt(pair -> -pair.gap(view.replicaCounts())))
                        .limit(PAIRS_MAX)
                        .toList();
        for (NodePair pair : widest) {
            List<ReplicaMove> moves = evenOut(view, pair);
            if (!moves.isEmpty()) {
                return moves;
            }
        }
        return List.of();
    }

    private static List<ReplicaMove> evenOut(ClusterView view, NodePair pair) {
        List<ReplicaMove> moves = new ArrayList<>();
        long bytes = 0;
        long movedUnits = 0;
        Provisioning provisioning = view.freeCapacity().provisioning();
        Iterator<SizedGroup> groups = view.groupsOn().apply(pair.from()).iterator();
        while (moves.size() < ReplicaMover.MOVES_MAX
                && pair.isUneven(view.replicaCounts())
                && groups.hasNext()) {
            SizedGroup group = groups.next();
            long units = provisioning.units(group.id(), pair.from());
            if (group.mayMove(pair.from(), pair.to())
                    && (units == 0 || provisioning.fits(pair.to(), movedUnits + units))
                    && view.freeCapacity()
                            .mayRelieve(pair.to(), pair.from(), bytes + group.sizeBytes())) {
                moves.add(new ReplicaMove(group, pair.from(), pair.to(), Reason.BALANCE));
                view.replicaCounts().move(pair.from(), pair.to());
                bytes += group.sizeBytes();
                movedUnits += units;
            }
        }
        return moves;
    }

    /** Two nodes of one zone. */
    private record NodePair(NodeId from, NodeId to) {
        int gap(ReplicaCounts replicaCounts) {
            return replicaCounts.of(from) - replicaCounts.of(to);
        }

        /** Returns whether moving one replica would make the two counts more even. */
        boolean isUneven(ReplicaCounts replicaCounts) {
            return gap(replicaCounts) > 1;
        }
    }

    /** Returns all pairs within a zone, in the order of their targets. */
    private static Stream<NodePair> pairs(
            List<ClusterNode> nodes, Predicate<ClusterNode> isSource) {
        Map<String, List<ClusterNode>> sources =
                nodes.reversed().stream()
                        .filter(isSource)
                        .collect(Collectors.groupingBy(ClusterNode::zone));
        return nodes.stream()
                .flatMap(to ->
                        sources.getOrDefault(to.zone(), List.of()).stream()
                                .filter(from -> !from.equals(to))
                                .map(from -> new NodePair(from.node(), to.node())));
    }
}
