package dev.stator.controlplane.autoadmin.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.controlplane.autoadmin.reports.ProvisionedShare;
import dev.stator.controlplane.autoadmin.reports.Provisioning;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** New groups in a cluster that has four nodes in zone a, and one in each other zone. */
class PlacementTest {
    private static final List<ClusterNode> NODES =
            List.of(
                    node(1, "a", "r1"),
                    node(2, "a", "r1"),
                    node(3, "a", "r2"),
                    node(4, "a", "r2"),
                    node(5, "b", ""),
                    node(6, "c", ""));

    private final Map<NodeId, NodeUsage> usages = new HashMap<>();
    private final Set<NodeId> down = new HashSet<>();

    private static NodeId id(long number) {
        return new NodeId(0, number);
    }

    private static ClusterNode node(long number, String zone, String rack) {
        return new ClusterNode(id(number), zone).inRack(rack);
    }

    /** The members of twelve groups in zone a; each has one in both other zones. */
    private List<Long> chosen() {
        Placement placement =
                Placement.among(NODES, down::contains, new FreeCapacity(usages, true));
        List<Long> chosen = new ArrayList<>();
        for (int turn = 12; turn < 24; turn++) {
            List<Long> members =
                    placement.members(turn).stream()
                            .map(member -> member.node().low())
                            .sorted()
                            .toList();
            assertThat(members).hasSize(3).endsWith(5L, 6L);
            chosen.add(members.getFirst());
        }
        return chosen;
    }

    @Test
    void racksAndTheirNodesTakeTurns() {
        assertThat(chosen()).containsExactly(3L, 2L, 4L, 1L, 3L, 2L, 4L, 1L, 3L, 2L, 4L, 1L);
    }

    @Test
    void allNodesAreFirstEquallyOften() {
        for (int count = 3; count <= 18; count += 3) {
            List<ClusterNode> nodes =
                    IntStream.range(0, count).mapToObj(i -> node(i, "zone-" + i % 3, "")).toList();
            Placement placement = Placement.among(nodes, down::contains, FreeCapacity.NOT_POLLED);
            assertThat(
                            IntStream.range(0, count)
                                    .mapToObj(turn -> placement.members(turn).getFirst()))
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void nodesThatAreDownNearlyFullOrBusyAreLeftOut() {
        down.add(id(1));
        usages.put(id(2), new NodeUsage(14, 100, 0));
        usages.put(id(3), new NodeUsage(50, 100, 70));
        usages.put(id(4), new NodeUsage(15, 100, 69));
        assertThat(chosen()).containsOnly(4L);

        down.add(id(4));
        assertThat(chosen()).as("busy rather than full").containsOnly(3L);
    }

    @Test
    void theOnlyNodeOfAZoneIsAMemberInAnyCase() {
        down.add(id(5));
        usages.put(id(6), new NodeUsage(0, 100, 100));
        assertThat(chosen()).hasSize(12);
    }

    @Test
    void partitionsGoWhereTheSmallestPartOfTheCapacityIsProvisioned() {
        Provisioning provisioning =
                new Provisioning(
                        node -> node.equals(id(4)) ? 90_000 : 30_000,
                        node -> node.equals(id(1)) ? 29_000 : 0,
                        (_, _) -> 0);
        Placement placement =
                Placement.among(
                        NODES, down::contains, new FreeCapacity(usages, true, provisioning));

        List<Long> inZoneA =
                IntStream.range(0, 10)
                        .mapToObj(turn -> placement.members(turn, new ProvisionedShare(0, 1_000)))
                        .map(members ->
                                members.stream()
                                        .map(member -> member.node().low())
                                        .sorted()
                                        .toList()
                                        .getFirst())
                        .toList();

        assertThat(inZoneA).containsExactlyInAnyOrder(2L, 2L, 3L, 3L, 4L, 4L, 4L, 4L, 4L, 4L);
    }
}
