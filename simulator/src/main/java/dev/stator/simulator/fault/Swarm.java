package dev.stator.simulator.fault;

import dev.stator.controlplane.autoadmin.context.StreamPeriods;
import dev.stator.generator.Withers;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.Limits;
import dev.stator.simulator.cluster.NetworkConditions;
import dev.stator.simulator.cluster.NodeConditions;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.feature.Feature;
import dev.stator.storagenode.shard.port.SplitLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The configuration that a seed draws: which kinds of faults, how often each of them, and on which
 * machines. No history tries everything, so that no fault always hides what another one would show
 * (Groce et al., "Swarm Testing", 2012).
 *
 * @param weightedFaults the kinds of faults, each listed in proportion to its frequency
 * @param intervalNanosMax between one fault and the next
 * @param shards of each node
 * @param widePartitions of a table that has many; zero where there is none
 * @param bulk whether large items are written, so that members which are down need snapshots
 * @param indexed whether a table has global secondary indexes, which are read, created and dropped
 * @param rolling whether shards of streams become old within seconds, and are read while clients
 *     write
 * @param specialized whether each node has one role only
 * @param backlogs whether members that lag catch up from files
 */
@Withers
public record Swarm(
        List<Fault> weightedFaults,
        long intervalNanosMax,
        int shards,
        int widePartitions,
        boolean bulk,
        boolean indexed,
        boolean rolling,
        boolean specialized,
        UsualConditions usual,
        boolean backlogs)
        implements SwarmWithers {
    private static final long MILLIS = 1_000_000;
    private static final int WEIGHT_MAX = 4;

    /** If all kinds are allowed, one in this many histories has such faults. */
    private static final int DAMAGED_ONE_IN = 3;

    private static final int DRIFTING_ONE_IN = 8;
    private static final int ENCODED_ONE_IN = 4;
    private static final int WIDE_ONE_IN = 6;
    private static final int BULK_ONE_IN = 5;
    private static final int ROLLING_ONE_IN = 2;
    private static final int SPECIALIZED_ONE_IN = 4;
    private static final int EARLIER_LEVEL_ONE_IN = 8;
    private static final int MANY_SNAPSHOTS_ONE_IN = 6;
    private static final int BACKLOGS_ONE_IN = 3;
    private static final int SPLIT_WINDOWS = 4;
    private static final int SPLIT_WINDOW_MILLIS = 300;
    private static final int SMALL_LIMITS_ONE_IN = 3;
    private static final int WIDE_MORE_MAX = 40;
    private static final int SHARD_MILLIS_MIN = 3_000;
    private static final int SHARD_MILLIS_MORE = 5_000;

    /** These are drawn after all else, and each comes in one history of so many. */
    private static final List<Fault> RARE = List.of(Fault.FULL, Fault.JUMP);

    private static final int RARE_ONE_IN = 6;

    /** The sync latencies, from an almost instant disk to a shared spinning one. */
    private static final List<Latency> SYNCS =
            List.of(
                    Latency.micros(1, 20),
                    Latency.micros(50, 300),
                    Latency.micros(200, 2_000),
                    Latency.micros(2_000, 10_000),
                    Latency.micros(4_000, 40_000));

    private static final List<Latency> APPLIES =
            List.of(
                    Latency.micros(5, 50),
                    Latency.micros(20, 500),
                    Latency.micros(500, 8_000),
                    Latency.micros(20_000, 400_000));

    private static final List<Latency> READS =
            List.of(
                    Latency.micros(1, 30),
                    Latency.micros(5, 300),
                    Latency.micros(50, 4_000).withTail(0.02, 60_000));

    private static final List<Latency> FLUSHES =
            List.of(
                    Latency.micros(50_000, 600_000),
                    Latency.micros(300_000, 4_000_000),
                    Latency.micros(4_000_000, 20_000_000));

    private static final List<Latency> NETWORKS =
            List.of(
                    Latency.micros(30, 200),
                    Latency.micros(100, 1_000),
                    Latency.micros(500, 6_000).withTail(0.005, 50_000));

    /**
     * The cache sizes: only items that are not yet stored; a few items, which causes evictions; all
     * items.
     */
    private static final List<Long> ITEM_CACHES = List.of(0L, 2_000L, 64L << 20);

    public Swarm {
        weightedFaults = List.copyOf(weightedFaults);
    }

    /**
     * Draws a configuration.
     *
     * @param kinds the allowed faults. Each gets a random weight, which may be zero
     */
    public static Swarm draw(SplittableRandom random, List<Fault> kinds, Set<Feature> features) {
        Swarm usual = drawUsual(random, kinds, features);
        List<Fault> weightedFaults = new ArrayList<>(usual.weightedFaults);
        for (Fault kind : RARE) {
            if (random.nextInt(RARE_ONE_IN) == 0 && kinds.contains(kind)) {
                weightedFaults.addAll(List.of(kind, kind));
            }
        }
        return usual.withWeightedFaults(weightedFaults);
    }

    /**
     * Draws a configuration without the rare faults, which would displace those that reveal a
     * planted bug.
     */
    public static Swarm drawUsual(
            SplittableRandom random, List<Fault> kinds, Set<Feature> features) {
        List<Fault> weightedFaults = new ArrayList<>();
        for (Fault kind : kinds) {
            int weight = weight(kind, random);
            for (int i = 0; i < weight; i++) {
                weightedFaults.add(kind);
            }
        }
        if (weightedFaults.isEmpty()) {
            weightedFaults.addAll(kinds);
        }
        boolean bulk = random.nextInt(BULK_ONE_IN) == 0;
        NodeConditions machines =
                new NodeConditions(
                        any(SYNCS, random),
                        any(APPLIES, random),
                        any(READS, random),
                        // Only flushed entries are truncated, and only then are snapshots needed.
                        bulk ? FLUSHES.getFirst() : any(FLUSHES, random),
                        ITEM_CACHES.get(random.nextInt(ITEM_CACHES.size())));
        NetworkConditions network = NetworkConditions.healthy(any(NETWORKS, random));
        boolean encoded = random.nextInt(ENCODED_ONE_IN) == 0;
        long intervalNanosMax = (400 + random.nextLong(3_000)) * MILLIS;
        int shards = 1 + random.nextInt(2);
        int partitions = random.nextInt(WIDE_ONE_IN) == 0 ? 8 + random.nextInt(WIDE_MORE_MAX) : 0;

        Limits limits = limits(random, features.contains(Feature.GRAY_FAILURE));
        boolean sharesTableChanges = random.nextBoolean();
        boolean rolling = random.nextInt(ROLLING_ONE_IN) == 0;
        long shardMillis =
                rolling
                        ? SHARD_MILLIS_MIN + random.nextInt(SHARD_MILLIS_MORE)
                        : StreamPeriods.DEFAULT.shardMillis();
        boolean specialized = random.nextInt(SPECIALIZED_ONE_IN) == 0;
        int level =
                random.nextInt(EARLIER_LEVEL_ONE_IN) == 0
                        ? FeatureLevel.NODES_JOIN
                        : FeatureLevel.HIGHEST;
        UsualConditions usual =
                new UsualConditions(
                        machines,
                        network,
                        limits,
                        encoded,
                        sharesTableChanges,
                        shardMillis,
                        level,
                        SplitLimits.DEFAULT);
        return new Swarm(
                weightedFaults,
                intervalNanosMax,
                shards,
                partitions,
                bulk,
                features.contains(Feature.INDEXES),
                rolling,
                specialized,
                varied(usual, random, features.contains(Feature.SPLITS)),
                random.nextInt(BACKLOGS_ONE_IN) == 0);
    }

    /**
     * Adapts this configuration to a large cluster, in which all nodes store. Such histories are
     * few, so each has every kind of fault that leaves all checks in force.
     *
     * @param kinds the allowed faults
     */
    public Swarm large(List<Fault> kinds) {
        List<Fault> all = new ArrayList<>(weightedFaults);
        all.addAll(kinds);
        all.removeAll(List.of(Fault.DAMAGE, Fault.DRIFT));
        all.removeAll(RARE);
        return withWeightedFaults(all).withWidePartitions(0).withSpecialized(false);
    }

    private static UsualConditions varied(
            UsualConditions usual, SplittableRandom random, boolean splits) {
        UsualConditions copying =
                random.nextInt(MANY_SNAPSHOTS_ONE_IN) == 0 ? usual.withManySnapshots() : usual;
        return splits
                ? copying.withSplits(
                        (1 + random.nextLong(SPLIT_WINDOWS)) * SPLIT_WINDOW_MILLIS * MILLIS)
                : copying;
    }

    /**
     * Usually returns the server's limits, and otherwise small ones, so that everything takes many
     * messages.
     *
     * @param requiresAvailability if so, messages have the server's size. With one entry at a time,
     *     a group is overloaded without any fault
     */
    private static Limits limits(SplittableRandom random, boolean requiresAvailability) {
        Limits usual = Limits.DEFAULT;
        if (random.nextInt(SMALL_LIMITS_ONE_IN) != 0) {
            return usual;
        }
        int messagesInFlight = anyInt(List.of(1, 2, usual.messagesInFlight()), random);
        int messageBytes = anyInt(List.of(1, 300, 3_000, usual.messageBytes()), random);
        return new Limits(
                messagesInFlight,
                requiresAvailability ? usual.messageBytes() : messageBytes,
                usual.uncommittedEntries(),
                anyInt(List.of(20_000, 200_000, (int) usual.uncommittedBytes()), random),
                anyInt(List.of(0, 20_000, (int) usual.retainedBytes()), random),
                anyInt(List.of(50_000, (int) usual.catchUpBytes()), random),
                anyInt(List.of(0, 100_000, (int) usual.allLogsBytes()), random),
                anyInt(List.of(1, 2_000, usual.snapshotChunkBytes()), random));
    }

    private static int anyInt(List<Integer> values, SplittableRandom random) {
        return values.get(random.nextInt(values.size()));
    }

    private static int weight(Fault kind, SplittableRandom random) {
        int weight = RARE.contains(kind) ? 0 : random.nextInt(WEIGHT_MAX);
        return switch (kind) {
            case FULL, JUMP -> 0;
            case DAMAGE -> random.nextInt(DAMAGED_ONE_IN) == 0 ? Math.max(1, weight) : 0;
            case DRIFT -> random.nextInt(DRIFTING_ONE_IN) == 0 ? Math.max(1, weight) : 0;
            case CRASH, PARTITION, HUNT, STORM, SIEVE, CORRUPT, PAUSE, CLOCK, SLOW, DISK -> weight;
        };
    }

    private static Latency any(List<Latency> latencies, SplittableRandom random) {
        return latencies.get(random.nextInt(latencies.size()));
    }

    public boolean includes(Fault kind) {
        return weightedFaults.contains(kind);
    }

    /** Whether clocks stay within what leases tolerate. */
    public boolean clocksWithinBound() {
        return !includes(Fault.DRIFT);
    }
}
