package dev.stator.simulator.fault;

import dev.stator.replication.GroupId;
import dev.stator.simulator.cluster.NetworkConditions;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Forms a cluster among faults. The initial nodes start at different times, crash, and are cut off,
 * while messages are lost, duplicated and late. One of them may lose its disk. If it is refused
 * then, the operator starts it with {@code --disk-replaced}, as the refusal advises.
 */
public final class FormationFaults {
    private static final long MILLIS = 1_000_000;
    private static final long FAULTS_NANOS = 3_000 * MILLIS;
    private static final long STEP_NANOS_MAX = 200 * MILLIS;
    private static final long LATE_MICROS_MAX = 2_000_000;
    private static final long FORMING_NANOS_MAX = 20_000 * MILLIS;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final List<Fault> kinds;

    /**
     * The initial node that may lose its disk. Most often it is the first, which writes the initial
     * cluster.
     */
    private final SimulatedNode victim;

    private long victimStartsAtNanos;

    public FormationFaults(SimulatedCluster cluster, List<Fault> kinds) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.random = simulation.split();
        this.kinds = kinds.stream().filter(_ -> random.nextInt(4) != 0).toList();
        this.victim = random.nextBoolean() ? cluster.nodes().getFirst() : anyNode();
    }

    /** Starts all initial nodes, and describes the violation if they do not form a cluster. */
    public Optional<String> form() {
        simulation.note("the cluster forms among faults");
        if (kinds.contains(Fault.STORM)) {
            Latency late =
                    Latency.micros(100, 1_000 + random.nextLong(100_000))
                            .withTail(0.02, LATE_MICROS_MAX);
            cluster.network()
                    .setConditions(
                            new NetworkConditions(
                                    late, random.nextDouble(0.3), random.nextDouble(0.3), 0));
        }
        long endNanos = simulation.nowNanos() + FAULTS_NANOS;
        while (!simulation.stopped() && simulation.nowNanos() < endNanos) {
            step();
            simulation.runFor(STEP_NANOS_MAX >> random.nextInt(8));
        }
        cluster.network().heal();
        simulation.runUntil(
                () -> {
                    cluster.nodes().forEach(this::start);
                    return unfinished().isEmpty();
                },
                FORMING_NANOS_MAX);
        return unfinished()
                .filter(_ -> !simulation.stopped())
                .map(node ->
                        "a cluster must form once faults have stopped, but %s has no part in it after %d s"
                                .formatted(node.name(), FORMING_NANOS_MAX / (1_000 * MILLIS)));
    }

    private void step() {
        SimulatedNode node = anyNode();
        int dice = random.nextInt(40);
        if (dice == 0 && kinds.contains(Fault.PARTITION)) {
            SimulatedNetwork.Cut cut = cluster.network().cut().link(node.id(), anyNode().id());
            simulation.after(random.nextLong(FAULTS_NANOS / 2), cut::repair);
        } else if (dice == 1 && kinds.contains(Fault.CRASH)) {
            node.crash(
                    random.nextBoolean() ? SimulatedNode.Crash.POWER : SimulatedNode.Crash.PROCESS);
        } else if (dice == 2 && kinds.contains(Fault.DAMAGE) && mayLoseDisk()) {
            loseDisk();
        } else if (dice > 20 && !node.isUp() && !node.isEntering()) {
            start(node);
            if (kinds.contains(Fault.CRASH) && random.nextInt(3) == 0) {
                EntryCrashes.aimAt(node, random, () -> true); // A later step restarts the node.
            }
        }
    }

    /** A cluster that is to be upgraded reaches its first level only with all its initial nodes. */
    private boolean mayLoseDisk() {
        return victim.starts() > 0 && !cluster.versions().isUpgrade();
    }

    /**
     * The formation assumes that no handshake with an initial cluster outlasts the replacement of
     * the only disk that has it.
     */
    private void loseDisk() {
        simulation.note("the initial node " + victim.name() + " loses its disk");
        simulation.happened(RareEvent.FOUNDER_LOST_DISK);
        victim.crash(SimulatedNode.Crash.POWER);
        victim.wipe();
        if (cluster.nodes().stream()
                .allMatch(node -> node.launcher().hasEntered() == (node == victim))) {
            victimStartsAtNanos =
                    simulation.nowNanos() + TimeUnit.MICROSECONDS.toNanos(LATE_MICROS_MAX);
        }
    }

    private void start(SimulatedNode node) {
        if (node == victim && simulation.nowNanos() < victimStartsAtNanos) {
            return;
        }
        if (node.lost()) {
            node.replaceDisk();
        }
        node.start();
    }

    /**
     * Returns an initial node that does not run, or has not filled its replica of the system group.
     */
    private Optional<SimulatedNode> unfinished() {
        return cluster.nodes().stream()
                .filter(node ->
                        !node.isRunning()
                                || (node.beganSystemGroup()
                                        && node.replica(GroupId.SYSTEM)
                                                .filter(ReplicaStatus::hasItems)
                                                .isEmpty()))
                .findFirst();
    }

    private SimulatedNode anyNode() {
        return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    }
}
