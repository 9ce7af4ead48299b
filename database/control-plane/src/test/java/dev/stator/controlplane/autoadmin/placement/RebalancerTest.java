package dev.stator.controlplane.autoadmin.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.placement.Rebalancer.ReplicaMove;
import dev.stator.controlplane.autoadmin.placement.Rebalancer.SizedGroup;
import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The nodes of one zone, whose disks fill with the replicas that they get. */
class RebalancerTest {
    private static final long DISK_BYTES = 1_000;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final List<ClusterNode> nodes = new ArrayList<>();
    private final List<SizedGroup> groups = new ArrayList<>();
    private final Map<NodeId, Long> foreignBytes = new HashMap<>();
    private final Map<NodeId, Integer> loads = new HashMap<>();
    private final Set<NodeId> down = new HashSet<>();
    private final Rebalancer rebalancer = new Rebalancer();
    private long nowNanos;

    private NodeId node(String rack, long foreign, int replicas, long sizeBytes) {
        NodeId node = new NodeId(0, nodes.size() + 1L);
        nodes.add(new ClusterNode(node, "a").inRack(rack));
        foreignBytes.put(node, foreign);
        for (int i = 0; i < replicas; i++) {
            host(node, sizeBytes);
        }
        return node;
    }

    private void host(NodeId node, long sizeBytes) {
        groups.add(
                new SizedGroup(
                        new GroupId(groups.size() + 2L),
                        List.of(new Member(node, Member.Role.STORAGE)),
                        sizeBytes));
    }

    private List<SizedGroup> on(NodeId node) {
        return groups.stream()
                .filter(group -> group.members().getFirst().node().equals(node))
                .toList();
    }

    private FreeCapacity freeCapacity() {
        Map<NodeId, NodeUsage> usages = new HashMap<>();
        foreignBytes.forEach((node, foreign) ->
                usages.put(
                        node,
                        new NodeUsage(
                                DISK_BYTES
                                        - foreign
                                        - on(node).stream().mapToLong(SizedGroup::sizeBytes).sum(),
                                DISK_BYTES,
                                loads.getOrDefault(node, 0))));
        return new FreeCapacity(usages, true);
    }

    private final class Nodes implements SuccessorSelector.NodeStates {
        @Override
        public List<ClusterNode> all() {
            return nodes;
        }

        @Override
        public boolean isDeadOrDrained(NodeId node) {
            return false;
        }

        @Override
        public boolean isDown(NodeId node) {
            return down.contains(node);
        }

        @Override
        public boolean needsFailover(NodeId node) {
            return false;
        }

        @Override
        public boolean mayHost(NodeId node) {
            return !isDown(node);
        }
    }

    /** Makes the moves of one look, and lets time pass. */
    private List<ReplicaMove> look(long thenNanos) {
        ReplicaCounts counts = new ReplicaCounts();
        groups.forEach(group -> counts.add(group.members().getFirst().node()));
        List<ReplicaMove> moves =
                rebalancer.plan(
                        new Rebalancer.ClusterView(
                                new Nodes(), freeCapacity(), counts, _ -> groups.stream()),
                        nowNanos);
        for (ReplicaMove move : moves) {
            groups.set(
                    groups.indexOf(move.group()),
                    new SizedGroup(move.group().id(), move.members(), move.group().sizeBytes()));
        }
        nowNanos += thenNanos;
        return moves;
    }

    @Test
    void withoutNodesOrGroupsNothingIsPlanned() {
        assertThat(look(0)).isEmpty();
        node("", 990, 0, 0);
        node("", 0, 0, 0);
        assertThat(look(0)).isEmpty();
    }

    @Test
    void aFullDiskShedsItsLargestReplicaOnceAMinute() {
        NodeId full = node("", 900, 3, 10);
        host(full, 20);
        node("", 0, 9, 10);

        assertThat(look(MINUTE_NANOS - 1))
                .singleElement()
                .matches(move -> move.from().equals(full) && move.group().sizeBytes() == 20);
        assertThat(look(1)).isEmpty();
        assertThat(look(0)).hasSize(1);
    }

    @Test
    void aNodeThatWasFullGetsNothingForAnHour() {
        NodeId full = node("", 950, 1, 1);
        node("", 0, 1, 1);
        assertThat(look(Rebalancer.COOLDOWN_NANOS - 1)).hasSize(1);
        foreignBytes.put(full, 0L);
        assertThat(look(1)).isEmpty();
        assertThat(look(0)).extracting(ReplicaMove::to).containsExactly(full);
    }

    @Test
    void noMoveMakesADiskNearlyFull() {
        node("", 0, 8, 40);
        NodeId small = node("", 750, 0, 0);
        look(0);
        assertThat(look(0)).isEmpty();
        assertThat(on(small)).hasSize(2);
    }

    @Test
    void nodesThatAreEquallyFullAndBusyShareTheirReplicas() {
        loads.put(node("", 950, 4, 0), 90);
        loads.put(node("", 950, 0, 0), 95);
        assertThat(look(0)).hasSize(2);
    }

    @Test
    void loadDelaysMovesAndCausesNone() {
        NodeId old = node("", 0, 4, 1);
        NodeId added = node("", 0, 0, 0);
        loads.put(added, FreeCapacity.BUSY_PERCENT);
        assertThat(look(0)).isEmpty();

        loads.clear();
        assertThat(look(0)).hasSize(2);
        loads.put(old, 100);
        assertThat(look(0)).isEmpty();
    }

    @Test
    void aZoneRestsWhileOneOfItsNodesIsDown() {
        node("", 0, 6, 1);
        node("", 0, 0, 0);
        down.add(node("", 0, 1, 1));
        assertThat(look(0)).isEmpty();
    }

    @Test
    void ofTwoEmptyNodesTheOneInTheEmptierRackTakesFirst() {
        node("r1", 0, 2, 1);
        node("r1", 0, 0, 0);
        NodeId apart = node("r2", 0, 0, 0);
        assertThat(look(0)).extracting(ReplicaMove::to).containsExactly(apart);
    }

    /**
     * Each look is two hours after the last, so that no rest hides a replica that goes to and fro.
     */
    @Test
    void anyZoneComesToRest() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            nodes.clear();
            groups.clear();
            foreignBytes.clear();
            for (int i = 2 + random.nextInt(4); i > 0; i--) {
                NodeId node = node("", random.nextInt(950), 0, 0);
                for (int k = random.nextInt(10); k > 0; k--) {
                    host(node, random.nextInt(100));
                }
            }
            int moves = 0;
            for (List<ReplicaMove> made = look(2 * Rebalancer.COOLDOWN_NANOS);
                    !made.isEmpty();
                    made = look(2 * Rebalancer.COOLDOWN_NANOS)) {
                moves += made.size();
                assertThat(moves).as("seed %d", seed).isLessThanOrEqualTo(2 * groups.size());
            }
        }
    }
}
