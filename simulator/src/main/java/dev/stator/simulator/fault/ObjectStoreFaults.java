package dev.stator.simulator.fault;

import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.SimulatedArchive;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedLocation;
import dev.stator.simulator.cluster.SimulatedObjectStore;
import dev.stator.simulator.cluster.SimulatedObjectStore.Conditions;
import dev.stator.simulator.engine.Simulation;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Makes the object store fail, beside the {@link Nemesis}. */
public final class ObjectStoreFaults {
    private static final long EVERY_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final long SLOW_CALL_NANOS = TimeUnit.MILLISECONDS.toNanos(600);
    private static final double UNANSWERED_RATE_MAX = 0.3;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SimulatedObjectStore store;
    private final SimulatedLocation location;
    private final SplittableRandom random;
    private final boolean damages;
    private boolean isActive;
    private boolean hasDamaged;

    /**
     * @param damages whether objects may be lost or altered
     */
    public ObjectStoreFaults(SimulatedCluster cluster, SimulatedArchive archive, boolean damages) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.store = archive.store();
        this.location = archive.location();
        this.random = simulation.split();
        this.damages = damages;
    }

    public void start() {
        isActive = true;
        planNext();
    }

    public void stop() {
        isActive = false;
        location.answerWronglyOnce(0);
        if (random.nextBoolean()) {
            location.repair();
        }
        store.setConditions(Conditions.HEALTHY);
    }

    public boolean hasDamaged() {
        return hasDamaged;
    }

    private void planNext() {
        simulation.after(
                random.nextLong(EVERY_NANOS_MAX),
                () -> {
                    if (isActive) {
                        inject();
                        planNext();
                    }
                });
    }

    private void inject() {
        long usualNanos = Conditions.HEALTHY.callNanosMax();
        List<NodeId> nodes = cluster.nodeIds();
        switch (random.nextInt(damages ? 13 : 9)) {
            case 0 -> become("is unreachable", new Conditions(usualNanos, 0, Set.copyOf(nodes)));
            case 1 -> {
                NodeId node = nodes.get(random.nextInt(nodes.size()));
                become(
                        "is unreachable for " + cluster.node(node).name(),
                        new Conditions(usualNanos, 0, Set.of(node)));
            }
            case 2 -> become("is slow", new Conditions(SLOW_CALL_NANOS, 0, Set.of()));
            case 3, 4 ->
                    become(
                            "loses answers",
                            new Conditions(
                                    usualNanos, random.nextDouble(UNANSWERED_RATE_MAX), Set.of()));
            case 5, 6 -> become("is healthy", Conditions.HEALTHY);
            case 7, 8 -> location.answerWronglyOnce(random.nextDouble());
            case 9 -> location.repair();
            default -> damage();
        }
    }

    private void become(String how, Conditions conditions) {
        simulation.note("the object store " + how);
        store.setConditions(conditions);
    }

    private void damage() {
        List<String> names = location.names();
        if (names.isEmpty()) {
            return;
        }
        String name = names.get(random.nextInt(names.size()));
        hasDamaged = true;
        if (random.nextBoolean()) {
            location.lose(name);
        } else {
            location.alter(name);
        }
    }
}
