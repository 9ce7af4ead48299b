package dev.stator.controlplane.autoadmin.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeatRebalancerTest {
    /** Two nodes in each of three zones: 0 and 3, 1 and 4, 2 and 5. */
    private static final List<ClusterNode> NODES =
            IntStream.range(0, 6)
                    .mapToObj(i ->
                            new ClusterNode(
                                    new NodeId(1, i),
                                    "zone" + i % 3,
                                    "n" + i,
                                    "",
                                    false,
                                    NodeRoles.ALL))
                    .toList();

    private final List<HeatRebalancer.HotGroup> groups = new ArrayList<>();

    private void add(int count, long writesPerSecond) {
        List<Member> members =
                NODES.stream()
                        .limit(3)
                        .map(node -> new Member(node.node(), Member.Role.STORAGE))
                        .toList();
        for (int i = 0; i < count; i++) {
            GroupId id = new GroupId(groups.size());
            groups.add(
                    new HeatRebalancer.HotGroup(
                            id,
                            members,
                            0,
                            new SplitFinding(
                                    id, 0, writesPerSecond, SplitVerdict.CALM, Optional.empty())));
        }
    }

    /** Makes all moves; they come to an end. */
    private List<HeatRebalancer.HeatMove> settle(int nodes) {
        List<HeatRebalancer.HeatMove> moves = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Optional<HeatRebalancer.HeatMove> move =
                    new HeatRebalancer(NODES.subList(0, nodes), FreeCapacity.NOT_POLLED, groups)
                            .plan();
            if (move.isEmpty()) {
                return moves;
            }
            moves.add(move.get());
            groups.set((int) move.get().group().id().value(), move.get().group());
        }
        throw new AssertionError("moves without end: " + moves);
    }

    @Test
    void leadershipsSpreadOverThreeNodes() {
        add(3, 1_000);
        assertThat(settle(3)).hasSize(2).noneMatch(HeatRebalancer.HeatMove::copies);
        assertThat(groups).extracting(group -> group.members().getFirst()).doesNotHaveDuplicates();
    }

    @Test
    void replicasSpreadOverSixNodesWithinTheirZones() {
        add(6, 1_000);
        settle(6);
        assertThat(groups.stream().flatMap(group -> group.members().stream()).distinct())
                .hasSize(6);
        assertThat(groups)
                .allSatisfy(group ->
                        assertThat(group.members())
                                .extracting(member -> member.node().low() % 3)
                                .doesNotHaveDuplicates());
    }

    @Test
    void oneHotGroupStaysWhereItIs() {
        add(1, 10_000);
        assertThat(settle(6)).isEmpty();
    }

    @Test
    void littleHeatMovesNothing() {
        add(9, 100);
        assertThat(settle(6)).isEmpty();
    }
}
