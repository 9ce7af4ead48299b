package dev.stator.simulator.recovery;

import dev.stator.archive.objects.ArchiveKey;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.Timing;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violation;
import dev.stator.simulator.check.Violations;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.SimulatedArchive;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.SimulatedObjectStore;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** The history of a small cluster over days or weeks, with a few {@link RecoveryIncident}s. */
public final class RecoveryHistory {
    private static final List<RecoveryIncident> KINDS = List.of(RecoveryIncident.values());
    private static final int INCIDENTS = 3;
    private static final int NODES = 3;
    private static final int TABLES = 2;

    /** The writes of an outage overflow it. */
    private static final long SMALL_SPOOL_BYTES = 200_000;

    private final Optional<RecoveryIncident> first;
    private final boolean splits;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final Violations violations;
    private final List<RecoveryIncident> begun = new ArrayList<>();

    /**
     * @param first empty where the seed decides
     */
    public RecoveryHistory(
            Simulation simulation, Optional<RecoveryIncident> first, boolean splits) {
        this.first = first;
        this.splits = splits;
        this.simulation = simulation;
        this.random = simulation.split();
        this.violations = new Violations(simulation);
    }

    /** Returns the incidents that have begun. */
    public List<RecoveryIncident> incidents() {
        return List.copyOf(begun);
    }

    /** Runs the history to its end or its first violation. */
    public List<Violation> run(PlantedBug bug, long incidentsMax) {
        UsualConditions plain = UsualConditions.DEFAULT.withBacklogs();
        UsualConditions usual = splits ? plain.withSplits(TimeUnit.SECONDS.toNanos(5)) : plain;
        SimulatedCluster.Setup setup =
                new SimulatedCluster.Setup(NODES, 0, false, 1, Timing.DEFAULT, usual, bug);
        Site site =
                new Site(
                        "first",
                        new SimulatedCluster(simulation, setup, new Observer()),
                        drawArchive());

        try {
            site.start();
            for (int i = 0; i < TABLES; i++) {
                site.createTable();
            }
            IncidentRunner incidents = new IncidentRunner(site);
            while (begun.size() < Math.min(INCIDENTS, incidentsMax)) {
                RecoveryIncident drawn = KINDS.get(random.nextInt(KINDS.size()));
                begun.add(begun.isEmpty() ? first.orElse(drawn) : drawn);
                incidents = incidents.run(begun.getLast());
            }
        } catch (ViolationException e) {
            if (violations.isEmpty()) {
                violations.add(e.property(), "after %s, %s".formatted(begun, e.getMessage()));
            }
        }
        return violations.found();
    }

    private SimulatedArchive drawArchive() {
        byte[] secret = new byte[ArchiveKey.BYTES];
        random.nextBytes(secret);
        SimulatedArchive.StorageOptions usual = SimulatedArchive.StorageOptions.USUAL;
        // In a third of the histories, manifests have sections and pauses.
        int sectionGroups = secret[0] % 3 == 0 ? 2 : usual.sectionGroups();
        return new SimulatedArchive(
                new SimulatedObjectStore(simulation),
                new UUID(random.nextLong(), random.nextLong()),
                random.nextInt(8) == 0
                        ? new BlockSeal(List.of(new ArchiveKey(secret)))
                        : BlockSeal.PLAIN,
                random.nextBoolean(),
                1_000 + random.nextLong(2_000),
                random.nextInt(3) * 500L,
                random.nextBoolean() ? SMALL_SPOOL_BYTES : Long.MAX_VALUE / 4,
                new SimulatedArchive.StorageOptions(
                        usual.location(),
                        0,
                        random.nextBoolean() ? usual.periodMicros() : TimeUnit.DAYS.toMicros(1),
                        sectionGroups));
    }

    /** Reports failures of the code. Other histories check the replicas. */
    private final class Observer implements ClusterObserver {
        @Override
        public void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas) {}

        @Override
        public void applied(SimulatedNode node, StoreBatch batch) {}

        @Override
        public void crashed(SimulatedNode node) {}

        @Override
        public void replicaStopped(SimulatedNode node, GroupId group, String reason) {
            violations.add(
                    Property.INVARIANTS,
                    "the replica of %s on %s stopped: %s".formatted(group, node.name(), reason));
        }

        @Override
        public void failed(SimulatedNode node, Throwable cause) {
            violations.add(
                    Property.INVARIANTS,
                    "on node " + node.name() + ": " + Checkers.describe(cause));
        }

        @Override
        public void cannotStart(SimulatedNode node, Throwable cause) {
            failed(node, cause);
        }
    }
}
