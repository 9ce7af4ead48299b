package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.replication.Member;
import dev.stator.simulator.cluster.SimulatedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node dies for good among nodes that have had new disks, are drained and restart. Every group
 * comes back to three storage replicas in three zones, although the dead one confirms nothing.
 */
class HealingTest {
    private static final int SEEDS = Integer.getInteger("stator.seeds", 30);
    private static final long SECOND = CalmCluster.SECOND;

    private static final class SixNodes extends CalmCluster {
        private static final long PATIENCE_NANOS = 180 * SECOND;

        private final Random random;
        private final int groups;

        /** Of the four machines that may join, one is in a fourth zone. */
        SixNodes(long seed) {
            super(3, 4, seed);
            random = new Random(seed);
            cluster.putAtEase();
            createTable(8);
            groups = leaders().size();
            List<String> zones = cluster.nodes().stream().map(HealingTest::zone).toList();
            for (SimulatedNode node : cluster.apart()) {
                if (zones.contains(zone(node))) {
                    cluster.join(
                            node,
                            administer(
                                            new AdminRequest.AddNode(node.place()),
                                            AdminResponse.NodeAdded.class)
                                    .nodes());
                }
            }
            simulation.runFor(10 * SECOND);
        }

        SimulatedNode any() {
            List<SimulatedNode> running =
                    cluster.nodes().stream().filter(SimulatedNode::isRunning).toList();
            return running.get(random.nextInt(running.size()));
        }

        void await(String what, BooleanSupplier done) {
            long endNanos = simulation.nowNanos() + PATIENCE_NANOS;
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
        boolean isWholeWithout(List<SimulatedNode> gone) {
            return cluster.nodes().stream()
                            .flatMap(node -> node.replicas().stream())
                            .filter(leader -> leader.serves() && isWhole(leader, gone))
                            .count()
                    == groups;
        }

        private boolean isWhole(ReplicaStatus leader, List<SimulatedNode> gone) {
            List<Member> members = leader.configuration().all();
            return members.size() == 3
                    && members.stream()
                                    .filter(member -> member.role() == Member.Role.STORAGE)
                                    .map(member -> cluster.node(member.node()))
                                    .filter(node -> !gone.contains(node))
                                    .filter(node ->
                                            node.replica(leader.group())
                                                    .filter(ReplicaStatus::whole)
                                                    .isPresent())
                                    .map(HealingTest::zone)
                                    .distinct()
                                    .count()
                            == 3;
        }

        void replaceDisk(SimulatedNode node) {
            node.crash(SimulatedNode.Crash.POWER);
            node.wipe();
            assertThat(node.replaceDisk()).isTrue();
            node.start();
            await("the disk is filled", () -> node.isRunning() && isWholeWithout(List.of()));
        }

        void restart(SimulatedNode node) {
            node.crash(SimulatedNode.Crash.POWER);
            passUpTo(3 * SECOND);
            node.start();
            await("it has started", node::isRunning);
        }

        /** Short times are as likely as long ones. */
        void passUpTo(long nanos) {
            simulation.runFor(nanos >> random.nextInt(10));
        }
    }

    private static String zone(SimulatedNode node) {
        return node.place().zone();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyGroupGetsThreeStorageReplicasAgain(long seed) {
        SixNodes six = new SixNodes(seed);
        for (int i = 0; i < 5; i++) {
            six.replaceDisk(six.any());
        }
        List<SimulatedNode> gone = new ArrayList<>();
        SimulatedNode dead = six.any();
        gone.add(dead);
        SimulatedNode drained = six.any();
        if (drained == dead || !zone(drained).equals(zone(dead))) {
            six.administer(
                    new AdminRequest.DrainNode(drained.name(), true), AdminResponse.Nodes.class);
            gone.add(drained);
        }

        six.passUpTo(3 * SECOND);
        dead.crash(SimulatedNode.Crash.POWER);
        six.passUpTo(30 * SECOND);
        six.administer(new AdminRequest.ReplaceNode(dead.name()), AdminResponse.Nodes.class);
        for (int i = six.random.nextInt(4); i > 0; i--) {
            six.passUpTo(4 * SECOND);
            six.restart(six.any());
        }

        six.await("all groups are whole", () -> six.isWholeWithout(gone));
        assertThat(six.failures).isEmpty();
    }
}
