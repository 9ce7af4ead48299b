package dev.stator.simulator.slow;

import dev.stator.protocol.nodes.Slowness;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * What is ten times slower for a long time, and where.
 *
 * @param cause for a distant zone always the network
 * @param hasSpare whether the cluster has a fourth node
 */
public record Slowdown(Extent extent, Slowness.Cause cause, boolean hasSpare) {
    private static final int FACTOR = 10;

    /** A starved process runs once in this time, for a tenth of it. */
    private static final long SLICE_NANOS = 20_000_000;

    private static final int DISTANCE_MILLIS = 30;

    /** Which nodes are slow. */
    public enum Extent {
        ONE_NODE(RareEvent.NODE_SLOW),
        ALL_NODES(RareEvent.ALL_NODES_SLOW),
        /** One node is as far away as {@code zoneRoundTrip} allows. */
        DISTANT_ZONE(RareEvent.ZONE_DISTANT);

        private final RareEvent event;

        Extent(RareEvent event) {
            this.event = event;
        }
    }

    public static Slowdown draw(SplittableRandom random) {
        Extent extent =
                List.of(Extent.ONE_NODE, Extent.ONE_NODE, Extent.ALL_NODES, Extent.DISTANT_ZONE)
                        .get(random.nextInt(4));
        List<Slowness.Cause> causes = List.of(Slowness.Cause.values());
        Slowness.Cause cause = causes.get(random.nextInt(causes.size()));
        return new Slowdown(
                extent,
                extent == Extent.DISTANT_ZONE ? Slowness.Cause.NETWORK : cause,
                random.nextBoolean());
    }

    Timing timing() {
        return Timing.across(extent == Extent.DISTANT_ZONE ? DISTANCE_MILLIS : 0);
    }

    /** Begins, at this node if it is not at all of them. Returns what ends it. */
    Runnable begin(SimulatedCluster cluster, SimulatedNode one) {
        cluster.simulation().note(toString());
        cluster.simulation().happened(extent.event);
        List<SimulatedNode> slow = extent == Extent.ALL_NODES ? cluster.nodes() : List.of(one);
        UsualConditions usual = cluster.setup().usual();
        AtomicBoolean lasts = new AtomicBoolean(true);
        for (SimulatedNode node : slow) {
            switch (cause) {
                case PROCESSOR -> starve(node, lasts::get);
                case DISK -> {
                    Latency sync = usual.machines().sync();
                    node.setConditions(
                            usual.machines()
                                    .withSync(
                                            new Latency(
                                                    FACTOR * sync.minNanos(),
                                                    FACTOR * sync.maxNanos(),
                                                    0,
                                                    0)));
                }
                case NETWORK -> delayLinks(cluster, node);
            }
        }
        return () -> {
            cluster.simulation().note("nothing is slow any more");
            lasts.set(false);
            slow.forEach(node -> node.setConditions(usual.machines()));
            cluster.network().heal();
        };
    }

    private static void starve(SimulatedNode node, BooleanSupplier lasts) {
        if (lasts.getAsBoolean()) {
            node.pause(SLICE_NANOS - SLICE_NANOS / FACTOR, () -> {});
            node.simulation().after(SLICE_NANOS, () -> starve(node, lasts));
        }
    }

    private void delayLinks(SimulatedCluster cluster, SimulatedNode node) {
        Latency usual = cluster.setup().usual().network().latency();
        long nanos =
                extent == Extent.DISTANT_ZONE
                        ? timing().roundTripNanos() / 2 - usual.maxNanos()
                        : (FACTOR - 1) * (usual.minNanos() + usual.maxNanos()) / 2;
        for (NodeId other : cluster.nodeIds()) {
            cluster.network().delay(node.id(), other, nanos);
            cluster.network().delay(other, node.id(), nanos);
        }
    }

    @Override
    public String toString() {
        return switch (extent) {
            case ONE_NODE -> "the %s of one node is slow".formatted(cause.word());
            case ALL_NODES -> "the %s of all nodes is slow".formatted(cause.word());
            case DISTANT_ZONE -> "one zone is far away";
        };
    }
}
