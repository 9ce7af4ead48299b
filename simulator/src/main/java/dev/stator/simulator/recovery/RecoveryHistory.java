package dev.stator.simulator.recovery;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.Timing;
import dev.stator.simulator.check.Checkers;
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
import dev.stator.storage.archive.objects.ArchiveKey;
import dev.stator.storage.archive.objects.BlockSeal;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * The history of a small cluster over days or weeks, with a few {@link Incident}s. Consecutive
 * seeds begin with one kind after the other.
 */
public final class RecoveryHistory {
    public static final long FIRST_SEED = 3_000_000;

    private static final long SEEDS = 1_000_000;

    /** A long run begins at a far higher seed, and is to have these histories too. */
    private static final int LATER_ONE_IN = 7;

    private static final List<Incident> KINDS = List.of(Incident.values());

    /** Lower seeds lack these kinds, so that they keep their histories. */
    private static final long RUN_BEHIND_FROM = FIRST_SEED + 170;

    private static final long RUN_AHEAD_FROM = FIRST_SEED + 300;
    private static final int INCIDENTS = 3;
    private static final int NODES = 3;
    private static final int TABLES = 2;

    /** The writes of an outage overflow it. */
    private static final long SMALL_SPOOL_BYTES = 200_000;

    private final long seed;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final Violations violations;
    private final List<Incident> begun = new ArrayList<>();

    public RecoveryHistory(long seed, Simulation simulation) {
        this.seed = seed;
        this.simulation = simulation;
        this.random = simulation.split();
        this.violations = new Violations(simulation);
    }

    public static boolean has(long seed) {
        return FIRST_SEED <= seed && (seed < FIRST_SEED + SEEDS || seed % LATER_ONE_IN == 0);
    }

    /** Returns one of the seeds that begin with an incident; rounds count from zero. */
    public static long seedOf(Incident first, long round) {
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
                .filter(seed -> firstOf(seed) == first)
                .skip(round)
                .findFirst()
                .orElseThrow();
    }

    private static List<Incident> kindsOf(long seed) {
        return seed >= RUN_AHEAD_FROM
                ? KINDS
                : KINDS.subList(
                        0,
                        KINDS.indexOf(
                                seed >= RUN_BEHIND_FROM
                                        ? Incident.RUN_AHEAD
                                        : Incident.RUN_BEHIND));
    }

    private static Incident firstOf(long seed) {
        return kindsOf(seed).get(Math.floorMod(seed - FIRST_SEED, kindsOf(seed).size()));
    }

    /** Returns the incidents that have begun. */
    public List<Incident> incidents() {
        return List.copyOf(begun);
    }

    /** Runs the history to its end or its first violation. */
    public List<Violation> run(PlantedBug bug, long incidentsMax) {
        UsualConditions calm = UsualConditions.CALM.withBacklogs();
        UsualConditions usual =
                random.nextInt(4) == 0 ? calm.withSplits(TimeUnit.SECONDS.toNanos(5)) : calm;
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
            Incidents incidents = new Incidents(site);
            while (begun.size() < Math.min(INCIDENTS, incidentsMax)) {
                List<Incident> kinds = kindsOf(seed);
                begun.add(
                        begun.isEmpty() ? firstOf(seed) : kinds.get(random.nextInt(kinds.size())));
                incidents = incidents.run(begun.getLast());
            }
        } catch (BrokenPromise e) {
            if (violations.isEmpty()) {
                violations.add(e.rule(), "after %s, %s".formatted(begun, e.getMessage()));
            }
        }
        return violations.found();
    }

    private SimulatedArchive drawArchive() {
        byte[] secret = new byte[ArchiveKey.BYTES];
        random.nextBytes(secret);
        SimulatedArchive.Keeping usual = SimulatedArchive.Keeping.USUAL;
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
                new SimulatedArchive.Keeping(
                        usual.place(),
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
            if (!reason.equals("dropped")) {
                violations.add(
                        "invariants",
                        "the replica of %s on %s stopped: %s"
                                .formatted(group, node.name(), reason));
            }
        }

        @Override
        public void failed(SimulatedNode node, Throwable cause) {
            violations.add(
                    "invariants", "on node " + node.name() + ": " + Checkers.describe(cause));
        }

        @Override
        public void cannotStart(SimulatedNode node, Throwable cause) {
            failed(node, cause);
        }
    }
}
