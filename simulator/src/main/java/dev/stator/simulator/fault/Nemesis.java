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
 * Injects faults at random intervals between {@link #start} and {@link #stop}. Faults may overlap.
 * The seed and its {@link Swarm} decide their kinds, targets and severity.
 */
public final class Nemesis {
    private static final long MILLIS = 1_000_000;

    /** This delay is longer than a lease and a restart. */
    private static final long HELD_MICROS_MAX = 10_000_000;

    /** No partition splits while a member is down, so histories with splits have fewer faults. */
    private static final int SPLIT_INTERVAL_FACTOR = 5;

    private static final long CHANGE_LOG_EVERY_MILLIS_MAX = 20_000;
    private static final int SPLIT_FAULT_ONE_IN = 5;
    private static final long SPLIT_DOWN_MILLIS_MAX = 4_000;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final Swarm swarm;
    private final MachineFaults machines;
    private final NetworkPartitions partitions;
    private final MessageFaults filters;
    private final TargetedFaults targeted;
    private final Map<Fault, Long> counts = new EnumMap<>(Fault.class);

    /** The kinds that come first: a large cluster has few histories, and each is to have all. */
    private final Deque<Fault> firstFaults = new ArrayDeque<>();

    private long faultsLeft;
    private long changeLogFaults;
    private long splitFaultNanos;
    private boolean active;

    /** Rises when the network's state is changed, so that an earlier change is not undone twice. */
    private long networkChange;

    /**
     * @param faultsMax limits the number of faults; the history continues after the last one
     */
    public Nemesis(SimulatedCluster cluster, Swarm swarm, long faultsMax) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.random = simulation.split();
        this.swarm = swarm;
        this.faultsLeft = faultsMax;
        this.machines = new MachineFaults(cluster, simulation.split());
        this.partitions = new NetworkPartitions(cluster, simulation.split(), () -> active);
        this.filters =
                new MessageFaults(cluster, simulation.split(), () -> active, swarm.indexed());
        this.targeted = new TargetedFaults(cluster, swarm, machines, partitions, () -> active);
    }

    /**
     * @param bulkGroups the groups whose items are large
     */
    public void start(List<GroupId> bulkGroups) {
        targeted.bulkGroups(bulkGroups);
        if (swarm.weightedFaults().isEmpty()) {
            return;
        }
        active = true;
        if (cluster.setup().isLarge()) {
            swarm.weightedFaults().stream().distinct().sorted().forEach(firstFaults::add);
        }
        cluster.onSplit(this::aimAtSplit);
        cluster.onEntry(this::aimAtEntry);
        if (swarm.includes(Fault.CLOCK)) {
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
                && cluster.setup().usual().shardLevel() >= FeatureLevel.CHANGE_LOG_ENDS) {
            planChangeLogDamage(simulation.split());
        }
    }

    /** Lets some message filters leave a router with old metadata, and so with old policies. */
    public void aimAtMetadata() {
        filters.aimAtMetadata();
    }

    private void planChangeLogDamage(SplittableRandom choices) {
        simulation.after(
                choices.nextLong(CHANGE_LOG_EVERY_MILLIS_MAX) * MILLIS,
                () -> {
                    if (active && faultsLeft > 0) {
                        faultsLeft--;
                        changeLogFaults++;
                        machines.damageChangeLog(choices);
                        planChangeLogDamage(choices);
                    }
                });
    }

    /**
     * Ends all faults. Every machine that is not permanently lost runs again, and reaches all
     * others.
     */
    public void stop() {
        active = false;
        networkChange++;
        cluster.network().heal();
        cluster.stopFileFaults();
        machines.repair(swarm.usual().machines(), swarm.includes(Fault.DRIFT));
    }

    public Map<Fault, Long> counts() {
        return counts;
    }

    public long faultCount() {
        return counts.values().stream().mapToLong(Long::longValue).sum() + changeLogFaults;
    }

    private void planNext() {
        simulation.after(
                random.nextLong(
                        swarm.intervalNanosMax()
                                * (cluster.setup().usual().areSplitsFrequent()
                                        ? SPLIT_INTERVAL_FACTOR
                                        : 1)),
                () -> {
                    if (active && faultsLeft > 0) {
                        faultsLeft--;
                        machines.restartThoseDown();
                        inject(
                                firstFaults.isEmpty()
                                        ? swarm.weightedFaults()
                                                .get(random.nextInt(swarm.weightedFaults().size()))
                                        : firstFaults.removeFirst());
                        planNext();
                    }
                });
    }

    /**
     * Injects a fault during some splits. A split takes only a few syncs, so random faults would
     * seldom hit one.
     */
    private void aimAtSplit(SimulatedNode node) {
        if (simulation.nowNanos() - splitFaultNanos < swarm.intervalNanosMax()
                || random.nextInt(SPLIT_FAULT_ONE_IN) != 0) {
            return;
        }
        splitFaultNanos = simulation.nowNanos();
        NodeConditions usual = swarm.usual().machines();
        long stepNanos =
                usual.sync().maxNanos()
                        + usual.apply().maxNanos()
                        + swarm.usual().network().latency().maxNanos();
        simulation.after(
                random.nextLong(3 * stepNanos),
                () -> {
                    if (active && faultsLeft > 0) {
                        faultsLeft--;
                        simulation.happened(RareEvent.SPLIT_STRUCK);
                        Fault kind =
                                swarm.weightedFaults()
                                        .get(random.nextInt(swarm.weightedFaults().size()));
                        if (swarm.includes(Fault.CRASH) && random.nextInt(3) == 0) {
                            counts.merge(Fault.CRASH, 1L, Long::sum);
                            machines.kill(node, SPLIT_DOWN_MILLIS_MAX);
                        } else {
                            inject(kind);
                        }
                    }
                });
    }

    private void aimAtEntry(SimulatedNode node) {
        if (active && faultsLeft > 0 && swarm.includes(Fault.CRASH) && random.nextBoolean()) {
            faultsLeft--;
            counts.merge(Fault.CRASH, 1L, Long::sum);
            EntryCrashes.aimAt(node, random, () -> active);
        }
    }

    private void inject(Fault kind) {
        counts.merge(kind, 1L, Long::sum);
        switch (kind) {
            case CRASH -> machines.crash();
            case PARTITION -> partitions.inject();
            case HUNT -> targeted.inject();
            case STORM -> storm();
            case SIEVE -> filters.inject();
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
                    targeted.slowLeader();
                } else {
                    machines.drift();
                }
            }
        }
    }

    // ---- The network

    private void resetNetworkLater(long millis) {
        long change = ++networkChange;
        simulation.after(millis * MILLIS, () -> resetNetwork(change));
    }

    private void resetNetwork(long change) {
        if (active && change == networkChange) {
            simulation.note("the network is healthy");
            cluster.network().resetConditions();
        }
    }

    private void storm() {
        double loss = random.nextInt(3) == 0 ? 0 : random.nextDouble() * 0.4;
        double duplicates = random.nextInt(3) == 0 ? 0 : random.nextDouble() * 0.3;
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
                        duplicates,
                        0);
        simulation.note(
                "storm: %.0f %% lost, %.0f %% repeated, up to %d ms late%s"
                        .formatted(
                                loss * 100,
                                duplicates * 100,
                                slowest / 1_000,
                                held
                                        ? ", some ten seconds"
                                        : tail > 0 ? ", some two seconds" : ""));
        cluster.network().setConditions(storm);
        resetNetworkLater(300 + random.nextLong(5_000));
    }

    private void corrupt() {
        double rate = random.nextDouble() * (random.nextInt(4) == 0 ? 0.2 : 0.01);
        NetworkConditions usual = swarm.usual().network();
        simulation.note("frames are corrupted: %.2f %%".formatted(rate * 100));
        cluster.network().setConditions(new NetworkConditions(usual.latency(), 0, 0, rate));
        resetNetworkLater(300 + random.nextLong(5_000));
    }
}
