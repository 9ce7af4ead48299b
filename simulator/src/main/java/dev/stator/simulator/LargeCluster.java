package dev.stator.simulator;

import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violations;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.fault.LostNode;
import dev.stator.simulator.workload.ManyPartitions;
import dev.stator.simulator.workload.Workload;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The additional steps of a history with a given {@link ClusterSize}. They create many partitions,
 * destroy a node, wait until its replicas are rebuilt, and measure all this.
 */
final class LargeCluster {
    private static final long SECOND = 1_000_000_000L;

    /** The time to create and fill one partition. The next constant is for one lost replica. */
    private static final long CREATION_NANOS_MAX = SECOND / 20;

    private static final long REBUILD_NANOS_MAX = SECOND;

    /** This is added once to each of the timeouts above. */
    private static final long BASE_TIMEOUT_NANOS = 60 * SECOND;

    private final ClusterSize size;
    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final Violations violations;
    private final List<String> figures = new ArrayList<>();
    private @Nullable LostNode lost;
    private long lostAtNanos;

    LargeCluster(ClusterSize size, SimulatedCluster cluster, Violations violations) {
        this.size = size;
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.violations = violations;
    }

    /** Creates the partitions, and writes an item to each. */
    void build(Workload workload) {
        long begunNanos = simulation.nowNanos();
        long nanosMax = BASE_TIMEOUT_NANOS + size.partitions() * CREATION_NANOS_MAX;
        ManyPartitions partitions = new ManyPartitions(workload, size.partitions());
        simulation.runUntil(workload::tablesReady, nanosMax);
        if (!workload.tablesReady()) {
            violations.add(Property.PROGRESS, "the many tables are not created");
            return;
        }
        simulation.note("%d partitions are there".formatted(size.partitions()));
        IntSummaryStatistics replicas =
                cluster.nodes().stream()
                        .mapToInt(node -> node.replicas().size())
                        .summaryStatistics();
        figures.add(
                String.format(
                        Locale.ROOT,
                        "size       %d nodes with %d to %d replicas, %d in all, made in %.1f s",
                        size.nodes(),
                        replicas.getMin(),
                        replicas.getMax(),
                        replicas.getSum(),
                        secondsSince(begunNanos)));
        partitions.fill();
        simulation.runUntil(partitions::isFilled, nanosMax);
        if (!partitions.isFilled()) {
            violations.add(Property.PROGRESS, "not all partitions take a write");
        }
    }

    /** Destroys a node permanently. */
    void loseNode() {
        lost = new LostNode(cluster);
        lostAtNanos = simulation.nowNanos();
    }

    /** Waits until the lost node's replicas are rebuilt on other nodes. */
    void awaitRebuild() {
        LostNode node = lost;
        if (node == null) {
            return;
        }
        simulation.runUntil(
                () -> node.firstDegraded().isEmpty(),
                BASE_TIMEOUT_NANOS + node.replicas() * REBUILD_NANOS_MAX);
        if (simulation.stopped()) {
            return;
        }
        node.firstDegraded()
                .ifPresentOrElse(
                        group ->
                                violations.add(
                                        Property.HEALING, "group " + group + " lacks a replica"),
                        () -> {
                            simulation.note("the lost node's replicas are rebuilt");
                            figures.add(
                                    String.format(
                                            Locale.ROOT,
                                            "healed     %d replicas of a lost node, %.0f s after its loss",
                                            node.replicas(),
                                            secondsSince(lostAtNanos)));
                        });
    }

    /** Counts the messages of a cluster that has come to rest. */
    void measureRest() {
        long before = cluster.network().sent();
        simulation.runFor(SECOND);
        if (!simulation.stopped()) {
            long running = cluster.nodes().stream().filter(SimulatedNode::isUp).count();
            figures.add(
                    String.format(
                            Locale.ROOT,
                            "at rest    %d messages a second from each node",
                            (cluster.network().sent() - before) / running));
        }
    }

    /** Returns the lines for the summary. */
    List<String> figures() {
        return figures;
    }

    private double secondsSince(long nanos) {
        return (simulation.nowNanos() - nanos) / (double) SECOND;
    }
}
