package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.controlplane.autoadmin.reports.Provisioning;
import dev.stator.model.table.InitialPartitions;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Chooses a leadership or a replica to move off a hot node.
 *
 * <p>A node's heat is the heat of the groups whose preferred leader it is, plus half of the write
 * heat of its other groups. A move goes to a node with at least a fifth less heat, and leaves both
 * nodes below the source's former heat, so no move undoes another. Moving a leadership is
 * preferred, because it copies nothing.
 */
final class HeatRebalancer {
    /** The pause between two moves, so that the next reports show the effect of the last one. */
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** A node with less heat gives nothing away. It is the load that one partition should serve. */
    static final long HOT_LOAD = InitialPartitions.READ_UNITS_EACH;

    private static final int GAP_DIVISOR = 5;

    /** A move must lower the heat of the hotter of its two nodes by at least this much. */
    private static final long GAIN_MIN = HOT_LOAD / 20;

    /** How many of the hottest nodes one plan examines. */
    private static final int NODES_MAX = 6;

    /** A group with its heat. */
    record HotGroup(GroupId id, List<Member> members, long sizeBytes, SplitFinding heat) {
        private long loadOn(NodeId node) {
            if (members.getFirst().node().equals(node)) {
                return heat.load();
            }
            return has(node) ? SplitFinding.WRITE_WEIGHT * heat.writesPerSecond() / 2 : 0;
        }

        private boolean has(NodeId node) {
            return members.stream().anyMatch(member -> member.node().equals(node));
        }

        private HotGroup with(List<Member> others) {
            return new HotGroup(id, others, sizeBytes, heat);
        }
    }

    /**
     * The move of a leadership or a replica.
     *
     * @param group the group with the members that it has after the move
     */
    record HeatMove(HotGroup group, NodeId from, NodeId to, boolean copies) {}

    private final List<ClusterNode> nodes;
    private final FreeCapacity freeCapacity;
    private final List<HotGroup> groups;
    private final Map<NodeId, Long> loads = new HashMap<>();

    /**
     * @param nodes the storage nodes that are not down, slow or drained
     * @param groups the groups that have had requests recently
     */
    HeatRebalancer(List<ClusterNode> nodes, FreeCapacity freeCapacity, List<HotGroup> groups) {
        this.nodes = nodes;
        this.freeCapacity = freeCapacity;
        this.groups = groups;
        groups.forEach(group ->
                group.members()
                        .forEach(member ->
                                loads.merge(
                                        member.node(), group.loadOn(member.node()), Long::sum)));
    }

    private long load(NodeId node) {
        return loads.getOrDefault(node, 0L);
    }

    Optional<HeatMove> plan() {
        return nodes.stream()
                .filter(node -> load(node.node()) >= HOT_LOAD)
                .sorted(Comparator.comparingLong(node -> -load(node.node())))
                .limit(NODES_MAX)
                .flatMap(hot -> best(hot, false).or(() -> best(hot, true)).stream())
                .findFirst();
    }

    private Optional<HeatMove> best(ClusterNode from, boolean copies) {
        Optional<HeatMove> best = Optional.empty();
        long heat = load(from.node());
        List<ClusterNode> cooler =
                nodes.stream()
                        .filter(node -> load(node.node()) <= heat - heat / GAP_DIVISOR)
                        .toList();
        long least = heat - GAIN_MIN;
        for (HotGroup group : groups) {
            for (ClusterNode to :
                    group.has(from.node()) && isHealthy(group) ? cooler : List.<ClusterNode>of()) {
                Optional<HotGroup> after =
                        copies
                                ? withReplicaMoved(group, from, to)
                                : withLeaderTransferred(group, from.node(), to.node());
                long left =
                        after.map(moved ->
                                        Math.max(
                                                loadAfter(from.node(), group, moved),
                                                loadAfter(to.node(), group, moved)))
                                .orElse(least);
                if (left < least) {
                    least = left;
                    best =
                            Optional.of(
                                    new HeatMove(
                                            after.orElseThrow(), from.node(), to.node(), copies));
                }
            }
        }
        return best;
    }

    private boolean isHealthy(HotGroup group) {
        return group.members().stream()
                .allMatch(member ->
                        member.role() == Member.Role.STORAGE
                                && nodes.stream()
                                        .anyMatch(node -> node.node().equals(member.node())));
    }

    private long loadAfter(NodeId node, HotGroup before, HotGroup after) {
        return load(node) - before.loadOn(node) + after.loadOn(node);
    }

    private Optional<HotGroup> withLeaderTransferred(HotGroup group, NodeId from, NodeId to) {
        Provisioning provisioning = freeCapacity.provisioning();
        return group.members().getFirst().node().equals(from)
                        && group.has(to)
                        && provisioning.fits(
                                to,
                                provisioning.units(group.id(), from)
                                        - provisioning.units(group.id(), to))
                ? Optional.of(group.with(LeadershipRebalancer.ledBy(to, group.members())))
                : Optional.empty();
    }

    private Optional<HotGroup> withReplicaMoved(HotGroup group, ClusterNode from, ClusterNode to) {
        Provisioning provisioning = freeCapacity.provisioning();
        return from.zone().equals(to.zone())
                        && !group.has(to.node())
                        && freeCapacity.isKnown(to.node())
                        && provisioning.fits(to.node(), provisioning.units(group.id(), from.node()))
                        && freeCapacity.mayRelieve(to.node(), from.node(), group.sizeBytes())
                ? Optional.of(
                        group.with(
                                group.members().stream()
                                        .map(member ->
                                                member.node().equals(from.node())
                                                        ? new Member(to.node(), member.role())
                                                        : member)
                                        .toList()))
                : Optional.empty();
    }
}
