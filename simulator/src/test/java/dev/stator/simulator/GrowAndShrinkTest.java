package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.model.admin.NodeCall.RemoveNode;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Three nodes become six, and six three, while clients write. */
class GrowAndShrinkTest {
    private static final long SECOND = FaultFreeCluster.SECOND;
    private static final int PARTITIONS = 12;

    private static final class Busy extends FaultFreeCluster {
        private static final int ITEMS = 100;
        private static final long TIMEOUT_NANOS = 120 * SECOND;

        /** The nodes whose routers take the writes, in turn. */
        private List<SimulatedNode> routers = cluster.nodes();

        private int written;

        /** Of the four machines that may join, one is in a fourth zone. */
        Busy() {
            super(3, 4);
            cluster.setLowUsage();
            createTable(PARTITIONS);
        }

        void writeUntil(String what, BooleanSupplier done) {
            long endNanos = simulation.nowNanos() + TIMEOUT_NANOS;
            while (!done.getAsBoolean()) {
                assertThat(simulation.nowNanos()).as(what).isLessThan(endNanos);
                write(routers.get(written % routers.size()), written / routers.size() % ITEMS);
                written++;
                simulation.runFor(20 * MILLIS);
                assertThat(failures).isEmpty();
            }
        }

        void writeEachItemByEachRouter() {
            int enough = written + ITEMS * routers.size();
            writeUntil("all items are written", () -> written >= enough);
        }

        AdminResponse administer(AdminRequest request) {
            List<AdminResponse> answers = new ArrayList<>();
            routers.getFirst().administer(request, answers::add);
            writeUntil(request.toString(), () -> !answers.isEmpty());
            return answers.getFirst();
        }

        void join(SimulatedNode node) {
            cluster.join(node);
            writeUntil(node.name() + " has started", node::isRunning);
        }
    }

    private static long wholeReplicas(SimulatedNode node) {
        return node.replicas().stream().filter(ReplicaStatus::hasItems).count();
    }

    @Test
    void replicasSpreadOverNewNodesAndLeaveDrainedOnesAndNoWriteFails() {
        Busy busy = new Busy();
        List<SimulatedNode> initialNodes = busy.cluster.nodes();
        List<String> zones = initialNodes.stream().map(node -> node.descriptor().zone()).toList();
        List<SimulatedNode> joiningNodes =
                busy.cluster.nonMembers().stream()
                        .filter(node -> zones.contains(node.descriptor().zone()))
                        .toList();
        int groups = busy.leaders().size();
        assertThat(groups).isGreaterThan(PARTITIONS);

        joiningNodes.forEach(busy::join);
        busy.routers = busy.cluster.nodes();
        assertThat(busy.routers).hasSize(6);
        busy.writeUntil(
                "each node has half of the replicas of its zone",
                () ->
                        busy.routers.stream()
                                .allMatch(node -> Math.abs(2 * wholeReplicas(node) - groups) <= 1));

        busy.routers = joiningNodes;
        for (SimulatedNode node : initialNodes) {
            busy.administer(new ForwardedWrite(new DrainNode(node.name(), true)));
            busy.writeUntil(node.name() + " has no replica", () -> node.replicas().isEmpty());
            // Auto-admin's records may name the node a little longer than it has replicas.
            busy.writeUntil(
                    node.name() + " is removed",
                    () ->
                            busy.administer(new ForwardedWrite(new RemoveNode(node.name())))
                                    instanceof AdminResponse.Nodes);
            busy.writeUntil(node.name() + " has left", () -> !busy.cluster.nodes().contains(node));
        }
        busy.writeEachItemByEachRouter();
        busy.simulation.runFor(SECOND);

        assertThat(busy.cluster.nodes()).isEqualTo(joiningNodes);
        assertThat(joiningNodes).allMatch(node -> wholeReplicas(node) == groups);
        assertThat(busy.leaders()).hasSize(groups);
        assertThat(busy.failures).isEmpty();
        assertThat(busy.inFlight).isZero();
    }
}
