package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.NetworkConditions;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Latency;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Nodes whose endpoints fail their canaries. A probe is a write through the node's router. */
class WithdrawalTest {
    private static final long SECOND = FaultFreeCluster.SECOND;
    private static final int PARTITIONS = 4;

    private static final class Watched extends FaultFreeCluster {
        /** Their port for clients is broken. All else of them works. */
        final Set<SimulatedNode> sick = new HashSet<>();

        private final long seed;
        private int probes;
        int stepsWithWithdrawal;

        Watched(int nodes, long seed) {
            super(nodes, 0, seed);
            this.seed = seed;
            cluster.addCanaries(
                    (from, to, then) -> probe(cluster.node(from), cluster.node(to), then));
            createTable(PARTITIONS);
        }

        private void probe(SimulatedNode from, SimulatedNode to, Consumer<String> then) {
            Probing call = new Probing(then);
            simulation.after(5 * SECOND, () -> call.end("no answer"));
            SimulatedNetwork network = cluster.network();
            if (!sick.contains(to)
                    && network.reaches(from.id(), to.id())
                    && network.reaches(to.id(), from.id())
                    && !to.request(call, put(probes++ % 31))) {
                call.end("refused");
            }
        }

        /** Lets time pass, and checks all the while that one zone at most has withdrawn. */
        void runFor(long seconds) {
            for (long step = 0; step < seconds * 10; step++) {
                simulation.runFor(SECOND / 10);
                List<String> zones =
                        withdrawn().stream()
                                .map(node -> node.descriptor().zone())
                                .distinct()
                                .toList();
                assertThat(zones).as("seed %d (-Dseed)", seed).hasSizeLessThan(2);
                stepsWithWithdrawal += zones.size();
            }
        }

        List<SimulatedNode> withdrawn() {
            return cluster.nodes().stream().filter(SimulatedNode::isWithdrawn).toList();
        }

        SimulatedNode busiest() {
            return cluster.nodes().stream()
                    .max((one, other) -> Long.compare(leads(one), leads(other)))
                    .orElseThrow();
        }
    }

    private static final class Probing implements ClientCall {
        private final Consumer<String> then;
        private boolean hasEnded;

        Probing(Consumer<String> then) {
            this.then = then;
        }

        void end(String problem) {
            if (!hasEnded) {
                hasEnded = true;
                then.accept(problem);
            }
        }

        @Override
        public void answered(ApiResponse response) {
            end("");
        }

        @Override
        public void failed(ApiError error) {
            end(error.toString());
        }

        @Override
        public void lost() {
            end("lost");
        }
    }

    private static long leads(SimulatedNode node) {
        return node.replicas().stream().filter(ReplicaStatus::leads).count();
    }

    @Test
    void leadersLeaveAFailingNodeWithoutAFailedWrite() {
        Watched world = new Watched(3, 1);
        world.runFor(12);
        SimulatedNode node = world.busiest();
        SimulatedNode other =
                world.cluster.nodes().stream()
                        .filter(each -> each != node)
                        .findFirst()
                        .orElseThrow();
        world.sick.add(node);
        for (int second = 0; second < 25; second++) {
            for (int item = 0; item < PARTITIONS; item++) {
                world.write(other, second * PARTITIONS + item);
            }
            world.runFor(1);
        }
        assertThat(world.withdrawn()).containsExactly(node);
        assertThat(leads(node)).isZero();
        assertThat(world.leaders()).hasSize(PARTITIONS + 1);
        assertThat(world.failures).isEmpty();
        assertThat(world.inFlight).isZero();

        // The last member that can lead does so, and the withdrawal ends.
        other.crash(SimulatedNode.Crash.POWER);
        world.runFor(6);
        assertThat(world.leaders()).hasSize(PARTITIONS + 1);
        world.runFor(12);
        assertThat(world.withdrawn()).isEmpty();
    }

    @Test
    void amidFaultsOneZoneAtMostWithdrawsAndAllEndsWithThem() {
        long first = Long.getLong("seed", 1);
        int steps =
                LongStream.range(first, first + Long.getLong("seeds", 1))
                        .mapToInt(WithdrawalTest::history)
                        .sum();
        assertThat(steps).as("moments with a withdrawn node").isPositive();
    }

    private static int history(long seed) {
        Watched world = new Watched(seed % 2 == 0 ? 6 : 3, seed);
        SplittableRandom random = new SplittableRandom(seed);
        List<SimulatedNode> nodes = world.cluster.nodes();
        nodes.forEach(node -> node.clock().setRate(random.nextDouble(0.98, 1.02)));
        world.runFor(10);
        for (int phase = 0; phase < 8; phase++) {
            world.sick.clear();
            for (int count = random.nextInt(4) == 0 ? 2 : 1; count > 0; count--) {
                world.sick.add(nodes.get(random.nextInt(nodes.size())));
            }
            world.runFor(random.nextInt(5, 30));
            strike(world, random);
        }
        world.sick.clear();
        world.runFor(40);
        assertThat(world.withdrawn()).as("seed %d", seed).isEmpty();
        assertThat(world.leaders()).as("seed %d", seed).hasSize(PARTITIONS + 1);
        assertThat(world.failures).as("seed %d", seed).isEmpty();
        return world.stepsWithWithdrawal;
    }

    private static void strike(Watched world, SplittableRandom random) {
        List<SimulatedNode> nodes = world.cluster.nodes();
        SimulatedNode node = nodes.get(random.nextInt(nodes.size()));
        SimulatedNetwork network = world.cluster.network();
        int seconds = random.nextInt(1, 15);
        switch (random.nextInt(4)) {
            case 0 -> node.crash(SimulatedNode.Crash.POWER);
            case 1 -> node.pause(seconds * SECOND);
            case 2 -> network.cut().link(node.id(), nodes.get(random.nextInt(nodes.size())).id());
            default ->
                    network.setConditions(
                            new NetworkConditions(Latency.micros(100, 300_000), 0.1, 0.1, 0));
        }
        world.runFor(seconds);
        node.start();
        network.heal();
        network.setConditions(FaultFreeCluster.USUAL.network());
    }
}
