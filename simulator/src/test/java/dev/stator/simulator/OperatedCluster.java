package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.replication.Member;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** A simulated cluster that an operator changes, and whose groups are to become whole again. */
abstract class OperatedCluster extends FaultFreeCluster {
    private static final long TIMEOUT_NANOS = 180 * SECOND;

    final Random random;
    private final int groups;

    OperatedCluster(int nodes, int latecomers, int partitions, long seed) {
        super(nodes, latecomers, seed);
        random = new Random(seed);
        cluster.setLowUsage();
        createTable(partitions);
        groups = leaders().size();
    }

    static String zone(SimulatedNode node) {
        return node.descriptor().zone();
    }

    void join(SimulatedNode node) {
        cluster.join(node);
        await(node.name() + " has joined", node::isUp);
    }

    SimulatedNode any() {
        List<SimulatedNode> running =
                cluster.nodes().stream().filter(SimulatedNode::isRunning).toList();
        return running.get(random.nextInt(running.size()));
    }

    void await(String what, BooleanSupplier done) {
        long endNanos = simulation.nowNanos() + TIMEOUT_NANOS;
        while (!done.getAsBoolean()) {
            assertThat(simulation.nowNanos())
                    .as(() -> what + ": " + members())
                    .isLessThan(endNanos);
            simulation.runFor(20 * MILLIS);
        }
    }

    /** Asks until the answer is of that kind. */
    <T extends AdminResponse> T administer(AdminRequest request, Class<T> kind) {
        for (int asked = 0; ; asked++) {
            List<AdminResponse> answers = new ArrayList<>();
            any().administer(request, answers::add);
            await(request.toString(), () -> !answers.isEmpty());
            if (kind.isInstance(answers.getFirst()) || asked == 10) {
                assertThat(answers.getFirst()).isInstanceOf(kind);
                return kind.cast(answers.getFirst());
            }
            simulation.runFor(SECOND);
        }
    }

    List<List<Member>> members() {
        return cluster.nodes().stream()
                .flatMap(node -> node.replicas().stream())
                .filter(ReplicaStatus::serves)
                .map(leader -> leader.configuration().all())
                .toList();
    }

    /** Whether all groups have their items in three zones, on none of these nodes. */
    boolean isIntactWithout(List<SimulatedNode> gone) {
        return cluster.nodes().stream()
                        .flatMap(node -> node.replicas().stream())
                        .filter(leader -> leader.serves() && isIntact(leader, gone))
                        .count()
                == groups;
    }

    private boolean isIntact(ReplicaStatus leader, List<SimulatedNode> gone) {
        List<Member> members = leader.configuration().all();
        return members.size() == 3
                && members.stream()
                                .filter(member -> member.role() == Member.Role.STORAGE)
                                .map(member -> cluster.node(member.node()))
                                .filter(node -> !gone.contains(node))
                                .filter(node ->
                                        node.replica(leader.group())
                                                .filter(ReplicaStatus::hasItems)
                                                .isPresent())
                                .map(OperatedCluster::zone)
                                .distinct()
                                .count()
                        == 3;
    }

    /** Short times are as likely as long ones. */
    void passUpTo(long nanos) {
        simulation.runFor(nanos >> random.nextInt(10));
    }
}
