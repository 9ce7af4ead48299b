package dev.stator.simulator.fault;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import dev.stator.simulator.cluster.NetworkConditions;
import dev.stator.simulator.cluster.NodeConditions;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Makes things go wrong, one after the other and several at a time: which, where and how badly
 * follows from the seed and the {@link Swarm} drawn from it.
 */
public final class Nemesis {
    private static final long MILLIS = 1_000_000;

    /** Longer than a lease and a restart. */
    private static final long HELD_MICROS_MAX = 10_000_000;

    /** No partition splits while a member is away: where they are to, other faults are rarer. */
    private static final int CALMER_WHERE_SPLITTING = 5;

    private static final long CHANGE_LOG_EVERY_MILLIS_MAX = 20_000;
    private static final int SPLIT_STRUCK_ONE_IN = 5;
    private static final long SPLIT_DOWN_MILLIS_MAX = 4_000;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final Swarm swarm;
    private final Machines machines;
    private final Partitions partitions;
    private final Sieves sieves;
    private final Hunt hunt;
    private final Map<Fault, Long> counts = new EnumMap<>(Fault.class);

    /** The kinds that come first: a large cluster has few histories, and each is to have all. */
    private final Deque<Fault> opening = new ArrayDeque<>();

    private long strikesLeft;
    private long changeLogStrikes;
    private long splitStruckNanos;
    private boolean active;

    /** Rises when the network's state is changed, so that an earlier change is not undone twice. */
    private long networkChange;

    /**
     * @param strikesMax faults at most; the history goes on without more
     */
    public Nemesis(SimulatedCluster cluster, Swarm swarm, long strikesMax) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.random = simulation.split();
        this.swarm = swarm;
        this.strikesLeft = strikesMax;
        this.machines = new Machines(cluster, simulation.split());
        this.partitions = new Partitions(cluster, simulation.split(), () -> active);
        this.sieves = new Sieves(cluster, simulation.split(), () -> active, swarm.indexed());
        this.hunt = new Hunt(cluster, swarm, machines, partitions, () -> active);
    }

    /**
     * @param bulkGroups the groups whose items are large
     */
    public void start(List<GroupId> bulkGroups) {
        hunt.bulkGroups(bulkGroups);
        if (swarm.lots().isEmpty()) {
            return;
        }
        active = true;
        if (cluster.setup().isLarge()) {
            swarm.lots().stream().distinct().sorted().forEach(opening::add);
        }
        cluster.onSplit(this::aimAtSplit);
        cluster.onEntry(this::aimAtEntry);
        if (swarm.brings(Fault.CLOCK)) {
            cluster.nodes().forEach(machines::changeRateWithinBound);
        }
        planNext();
    }

    /**
     * Also damages the files of one machine's change log and backlog, from the start until the
     * stop. Only from feature level 11 on does a node know where its change log should end.
     */
    public void damageChangeLogs() {
        if (!cluster.versions().isUpgrade()
                && cluster.setup().usual().snapshotLevel() >= FeatureLevel.CHANGE_LOG_ENDS) {
            planChangeLogDamage(simulation.split());
        }
    }

    /** Lets some sieves leave a router with old metadata, and so with old policies. */
    public void aimAtMetadata() {
        sieves.aimAtMetadata();
    }

    private void planChangeLogDamage(SplittableRandom choices) {
        simulation.after(
                choices.nextLong(CHANGE_LOG_EVERY_MILLIS_MAX) * MILLIS,
                () -> {
                    if (active && strikesLeft > 0) {
                        strikesLeft--;
                        changeLogStrikes++;
                        machines.damageChangeLog(choices);
                        planChangeLogDamage(choices);
                    }
                });
    }

    /**
     * Undoes everything: from now on all machines run that are not lost for good, and all reach
     * each other.
     */
    public void stop() {
        active = false;
        networkChange++;
        cluster.network().heal();
        cluster.mendFiles();
        machines.mend(swarm.usual().machines(), swarm.brings(Fault.DRIFT));
    }

    public Map<Fault, Long> counts() {
        return counts;
    }

    /** How many faults there were. */
    public long strikes() {
        return counts.values().stream().mapToLong(Long::longValue).sum() + changeLogStrikes;
    }

    private void planNext() {
        simulation.after(
                random.nextLong(
                        swarm.everyNanosMax()
                                * (cluster.setup().usual().areSplitsFrequent()
                                        ? CALMER_WHERE_SPLITTING
                                        : 1)),
                () -> {
                    if (active && strikesLeft > 0) {
                        strikesLeft--;
                        machines.restartThoseDown();
                        strike(
                                opening.isEmpty()
                                        ? swarm.lots().get(random.nextInt(swarm.lots().size()))
                                        : opening.removeFirst());
                        planNext();
                    }
                });
    }

    /** A split takes a few syncs: faults that come at any time would hardly ever meet one. */
    private void aimAtSplit(SimulatedNode node) {
        if (simulation.nowNanos() - splitStruckNanos < swarm.everyNanosMax()
                || random.nextInt(SPLIT_STRUCK_ONE_IN) != 0) {
            return;
        }
        splitStruckNanos = simulation.nowNanos();
        NodeConditions usual = swarm.usual().machines();
        long stepNanos =
                usual.sync().maxNanos()
                        + usual.apply().maxNanos()
                        + swarm.usual().network().latency().maxNanos();
        simulation.after(
                random.nextLong(3 * stepNanos),
                () -> {
                    if (active && strikesLeft > 0) {
                        strikesLeft--;
                        simulation.happened(RareEvent.SPLIT_STRUCK);
                        Fault kind = swarm.lots().get(random.nextInt(swarm.lots().size()));
                        if (swarm.brings(Fault.CRASH) && random.nextInt(3) == 0) {
                            counts.merge(Fault.CRASH, 1L, Long::sum);
                            machines.kill(node, SPLIT_DOWN_MILLIS_MAX);
                        } else {
                            strike(kind);
                        }
                    }
                });
    }

    private void aimAtEntry(SimulatedNode node) {
        if (active && strikesLeft > 0 && swarm.brings(Fault.CRASH) && random.nextBoolean()) {
            strikesLeft--;
            counts.merge(Fault.CRASH, 1L, Long::sum);
            EntryCrashes.aimAt(node, random, () -> active);
        }
    }

    private void strike(Fault kind) {
        counts.merge(kind, 1L, Long::sum);
        switch (kind) {
            case CRASH -> machines.crash();
            case PARTITION -> partitions.strike();
            case HUNT -> hunt.strike();
            case STORM -> storm();
            case SIEVE -> sieves.strike();
            case CORRUPT -> corrupt();
            case PAUSE -> machines.pause();
            case CLOCK -> machines.changeClock();
            case SLOW -> machines.slow(swarm.usual().machines());
            case DISK -> machines.failDisk();
            case JUMP -> machines.jumpWallClocks();
            case FULL -> machines.fillDisks();
            case DAMAGE -> machines.damage();
            case DRIFT -> {
                if (random.nextBoolean()) {
                    hunt.slowLeader();
                } else {
                    machines.drift();
                }
            }
        }
    }

    // ---- The network

    private void calmNetworkLater(long millis) {
        long change = ++networkChange;
        simulation.after(millis * MILLIS, () -> calmNetwork(change));
    }

    private void calmNetwork(long change) {
        if (active && change == networkChange) {
            simulation.note("the network is calm");
            cluster.network().calm();
        }
    }

    private void storm() {
        double loss = random.nextInt(3) == 0 ? 0 : random.nextDouble() * 0.4;
        double repeats = random.nextInt(3) == 0 ? 0 : random.nextDouble() * 0.3;
        long slowest = 1_000 + random.nextLong(random.nextInt(3) == 0 ? 400_000 : 20_000);
        double tail = random.nextInt(2) == 0 ? 0 : 0.02;
        boolean held = random.nextInt(4) == 0;
        Latency late = Latency.micros(100, slowest);
        NetworkConditions storm =
                new NetworkConditions(
                        held
                                ? late.withTail(0.01, HELD_MICROS_MAX)
                                : late.withTail(tail, 2_000_000),
                        loss,
                        repeats,
                        0);
        simulation.note(
                "storm: %.0f %% lost, %.0f %% repeated, up to %d ms late%s"
                        .formatted(
                                loss * 100,
                                repeats * 100,
                                slowest / 1_000,
                                held
                                        ? ", some ten seconds"
                                        : tail > 0 ? ", some two seconds" : ""));
        cluster.network().setConditions(storm);
        calmNetworkLater(300 + random.nextLong(5_000));
    }

    private void corrupt() {
        double rate = random.nextDouble() * (random.nextInt(4) == 0 ? 0.2 : 0.01);
        NetworkConditions usual = swarm.usual().network();
        simulation.note("frames are corrupted: %.2f %%".formatted(rate * 100));
        cluster.network().setConditions(new NetworkConditions(usual.latency(), 0, 0, rate));
        calmNetworkLater(300 + random.nextLong(5_000));
    }
}
