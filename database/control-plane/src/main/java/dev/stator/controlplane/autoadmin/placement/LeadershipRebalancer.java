package dev.stator.controlplane.autoadmin.placement;

import dev.stator.controlplane.autoadmin.placement.Rebalancer.SizedGroup;
import dev.stator.controlplane.autoadmin.reports.Provisioning;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Chooses a leadership to move off a node on which more is provisioned than it can serve. Reads
 * count for the preferred leader, so this relieves the node without a copy, and without another
 * node in its zone. The target can serve what it gets, so no move undoes another.
 */
final class LeadershipRebalancer {
    /** How many nodes one plan examines. Each costs a pass over its groups. */
    private static final int NODES_MAX = 8;

    /**
     * The transfer of a leadership.
     *
     * @param units the provisioned units that go with it
     */
    record LeadershipMove(SizedGroup group, NodeId from, NodeId to, long units) {
        List<Member> members() {
            return ledBy(to, group.members());
        }
    }

    private final SequencedSet<NodeId> nodes;
    private final Provisioning provisioning;
    private final Function<NodeId, Stream<SizedGroup>> groupsOn;

    /**
     * @param nodes the storage nodes that are not down, slow or drained
     */
    LeadershipRebalancer(
            SequencedSet<NodeId> nodes,
            Provisioning provisioning,
            Function<NodeId, Stream<SizedGroup>> groupsOn) {
        this.nodes = nodes;
        this.provisioning = provisioning;
        this.groupsOn = groupsOn;
    }

    /** Returns the members with another preferred leader. */
    static List<Member> ledBy(NodeId leader, List<Member> members) {
        return members.stream()
                .sorted(Comparator.comparing(member -> !member.node().equals(leader)))
                .toList();
    }

    Optional<LeadershipMove> plan() {
        return nodes.stream()
                .filter(node -> provisioning.freeUnits(node) < 0)
                .sorted(Comparator.comparingLong(provisioning::freeUnits))
                .limit(NODES_MAX)
                .flatMap(from -> largest(from).stream())
                .findFirst();
    }

    private Optional<LeadershipMove> largest(NodeId from) {
        return groupsOn.apply(from)
                .filter(group -> group.members().getFirst().node().equals(from) && isHealthy(group))
                .flatMap(group ->
                        group.members().stream().map(member -> move(group, from, member.node())))
                .filter(move -> move.units() > 0 && provisioning.fits(move.to(), move.units()))
                .max(
                        Comparator.comparingLong(LeadershipMove::units)
                                .thenComparingLong(move -> provisioning.freeUnits(move.to())));
    }

    private boolean isHealthy(SizedGroup group) {
        return group.members().stream()
                .allMatch(member ->
                        member.role() == Member.Role.STORAGE && nodes.contains(member.node()));
    }

    private LeadershipMove move(SizedGroup group, NodeId from, NodeId to) {
        return new LeadershipMove(
                group,
                from,
                to,
                provisioning.units(group.id(), from) - provisioning.units(group.id(), to));
    }
}
