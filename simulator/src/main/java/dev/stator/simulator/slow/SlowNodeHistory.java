package dev.stator.simulator.slow;

import dev.stator.protocol.nodes.Slowness;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.workload.TableCreation;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * A cluster under a steady load, to which nothing happens but a {@link Slowdown}. Its machines are
 * always the same, so that latencies can be compared.
 *
 * <p>One slow node must lose its leaderships and, if there is a spare, its replicas. The p99
 * through the other nodes is then at most twice the usual. Otherwise nothing may move.
 */
public final class SlowNodeHistory {
    private static final long SECOND = 1_000_000_000L;
    private static final int PARTITIONS = 12;
    private static final int MEASURED_RATE = 300;
    private static final int LOW_RATE = 20;

    /** The nodes are no longer cold after this time without load. */
    private static final long START_NANOS = 10 * SECOND;

    private static final long MEASURED_NANOS = 3 * SECOND;
    private static final long LEAVE_NANOS_MAX = 6 * SECOND;
    private static final long REPLACE_NANOS_MAX = 30 * SECOND;

    /** The time for which a node is still avoided, and the longest that its steps take. */
    private static final long RETURN_NANOS_MAX = 80 * SECOND;

    private static final long WATCHED_NANOS = 12 * SECOND;

    private final Simulation simulation;
    private final Slowdown slowdown;
    private final MoveChecker moves = new MoveChecker(this::violated);
    private final SimulatedCluster cluster;
    private final SimulatedNode slow;
    private final SteadyLoad load;
    private Optional<String> violation = Optional.empty();

    public SlowNodeHistory(Simulation simulation, Slowdown slowdown, PlantedBug bug) {
        this.simulation = simulation;
        this.slowdown = slowdown;
        int nodes = slowdown.hasSpare() ? 4 : 3;
        this.cluster =
                new SimulatedCluster(
                        simulation,
                        new SimulatedCluster.Setup(
                                nodes,
                                0,
                                false,
                                1,
                                slowdown.timing(),
                                UsualConditions.DEFAULT,
                                bug),
                        moves);
        cluster.compareSpeeds();
        cluster.setLowUsage();
        this.slow = cluster.nodes().get(simulation.split().nextInt(nodes));
        this.load =
                new SteadyLoad(
                        simulation,
                        cluster.nodes().stream().filter(node -> !node.equals(slow)).toList(),
                        this::violated);
    }

    /** Returns the first violation. */
    public Optional<String> run() {
        cluster.nodes().forEach(SimulatedNode::start);
        simulation.runFor(2 * SECOND);
        var _ =
                slow.request(
                        ClientCall.of(
                                ClientCall.ACCOUNT,
                                _ -> {},
                                error -> violated("the table is not created: " + error.message())),
                        TableCreation.wide(SteadyLoad.TABLE, PARTITIONS, false));
        simulation.runFor(START_NANOS);
        if (slowdown.extent() == Slowdown.Extent.ONE_NODE) {
            checkOneSlowNode();
        } else {
            checkThatNothingMoves();
        }
        return violation;
    }

    private void checkThatNothingMoves() {
        moves.allowTransfers(_ -> false);
        moves.allowMemberChanges(false);
        load.setRate(LOW_RATE);
        simulation.runFor(MEASURED_NANOS);
        Runnable end = slowdown.begin(cluster, slow);
        simulation.runFor(WATCHED_NANOS);
        end.run();
        simulation.runFor(WATCHED_NANOS / 2);
    }

    private void checkOneSlowNode() {
        moves.allowTransfers(slow.id()::equals);
        moves.allowMemberChanges(false);
        load.setRate(MEASURED_RATE);
        long usualNanos = load.measureP99Nanos(MEASURED_NANOS);
        Set<GroupId> led = new TreeSet<>(ledBySlowNode());
        led.remove(GroupId.SYSTEM); // It does not return, since auto-admin would move with it.

        Runnable end = slowdown.begin(cluster, slow);
        moves.allowMemberChanges(slowdown.hasSpare());
        await(() -> ledBySlowNode().isEmpty(), LEAVE_NANOS_MAX, "it still leads");
        // A move may give a group another preferred leader.
        moves.allowTransfers(node -> slowdown.hasSpare() || node.equals(slow.id()));
        simulation.runFor(SECOND / 2);
        checkVerdicts();
        checkLatency(usualNanos);

        load.setRate(LOW_RATE);
        if (slowdown.hasSpare()) {
            await(() -> !isMemberOfAnyGroup(), REPLACE_NANOS_MAX, "it still has replicas");
        } else {
            simulation.runFor(WATCHED_NANOS);
            end.run();
            moves.allowTransfers(node -> !node.equals(slow.id()));
            await(
                    () -> ledBySlowNode().containsAll(led),
                    RETURN_NANOS_MAX,
                    "its leaderships have not returned after its recovery");
        }
    }

    private void checkVerdicts() {
        for (SimulatedNode node : cluster.nodes()) {
            Map<NodeId, Slowness> named = node.speeds().slow();
            Slowness ofSlow = named.get(slow.id());
            if (named.size() != 1 || ofSlow == null || ofSlow.cause() != slowdown.cause()) {
                violated("%s finds these nodes slow: %s".formatted(node.name(), named));
            }
        }
    }

    private void checkLatency(long usualNanos) {
        long nanos = load.measureP99Nanos(MEASURED_NANOS);
        simulation.note("p99 is %d µs, and was %d µs".formatted(nanos / 1_000, usualNanos / 1_000));
        if (nanos > 2 * usualNanos) {
            violated(
                    "p99 through the other nodes is %d µs, and usually %d µs"
                            .formatted(nanos / 1_000, usualNanos / 1_000));
        }
    }

    private Set<GroupId> ledBySlowNode() {
        return slow.replicas().stream()
                .filter(ReplicaStatus::leads)
                .map(ReplicaStatus::group)
                .collect(Collectors.toSet());
    }

    private boolean isMemberOfAnyGroup() {
        return slow.replicas().stream()
                .flatMap(replica -> replica.configuration().all().stream())
                .anyMatch(member -> member.node().equals(slow.id()));
    }

    private void await(BooleanSupplier reached, long nanosMax, String otherwise) {
        simulation.runUntil(reached, nanosMax);
        if (!reached.getAsBoolean()) {
            violated("%s after %d s".formatted(otherwise, nanosMax / SECOND));
        }
    }

    private void violated(String what) {
        if (violation.isEmpty()) {
            violation = Optional.of("while " + slowdown + ", " + what);
            simulation.stop();
        }
    }
}
