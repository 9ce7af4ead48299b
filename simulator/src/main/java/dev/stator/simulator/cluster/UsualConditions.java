package dev.stator.simulator.cluster;

import dev.stator.controlplane.autoadmin.context.StreamPeriods;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.Limits;
import dev.stator.simulator.engine.Latency;
import dev.stator.storagenode.shard.port.SplitLimits;
import java.util.function.Consumer;

/**
 * The conditions of a cluster without faults.
 *
 * @param limits of what replication sends and keeps
 * @param encoded whether every message goes through the codec of the wire, and not only those whose
 *     frames are corrupted
 * @param sharesTableChanges whether all routers see when any MemDS node learns of a change of a
 *     table, as those of the embedded cluster do
 * @param shardMillis how old the shards of streams become
 * @param shardLevel the feature level at which shards run, unless the history is an upgrade
 * @param backlogs whether nodes keep in files what members lack; else these get snapshots
 */
public record UsualConditions(
        NodeConditions machines,
        NetworkConditions network,
        Limits limits,
        boolean encoded,
        boolean sharesTableChanges,
        long shardMillis,
        int shardLevel,
        SplitLimits splits,
        boolean backlogs) {
    /** Ordinary machines and networks, with the server's limits. */
    public static final UsualConditions DEFAULT =
            new UsualConditions(
                    new NodeConditions(
                            Latency.micros(200, 2_000),
                            Latency.micros(20, 500),
                            Latency.micros(5, 300),
                            Latency.micros(300_000, 4_000_000),
                            64 << 20),
                    NetworkConditions.healthy(Latency.micros(100, 1_000)),
                    Limits.DEFAULT,
                    false,
                    false,
                    StreamPeriods.DEFAULT.shardMillis(),
                    FeatureLevel.HIGHEST,
                    SplitLimits.DEFAULT);

    /** Creates conditions without backlogs. */
    public UsualConditions(
            NodeConditions machines,
            NetworkConditions network,
            Limits limits,
            boolean encoded,
            boolean sharesTableChanges,
            long shardMillis,
            int shardLevel,
            SplitLimits splits) {
        this(
                machines,
                network,
                limits,
                encoded,
                sharesTableChanges,
                shardMillis,
                shardLevel,
                splits,
                false);
    }

    /** Every partition that has requests is hot, and one with a few items is large. */
    public UsualConditions withSplits(long windowNanos) {
        return with(copy -> {
            copy.shardLevel = FeatureLevel.HIGHEST;
            copy.splits = new SplitLimits(2_000, 0, windowNanos);
        });
    }

    public boolean areSplitsFrequent() {
        return !splits.equals(SplitLimits.DEFAULT);
    }

    /** Only former members have the stream records of their time, as before an upgrade. */
    public UsualConditions withoutStreamRepair() {
        return with(copy -> copy.shardLevel = FeatureLevel.STREAM_REPAIRS - 1);
    }

    public UsualConditions atHighestLevel() {
        return with(copy -> copy.shardLevel = FeatureLevel.HIGHEST);
    }

    public UsualConditions withShardMillis(long millis) {
        return with(copy -> copy.shardMillis = millis);
    }

    /** Lagging members need a snapshot at once, and each of its chunks has one row. */
    public UsualConditions withManySnapshots() {
        return with(copy -> {
            copy.limits = keepingNothing(1);
            copy.shardLevel = FeatureLevel.HIGHEST;
        });
    }

    /** Entries that a member lacks move to the backlog at once. */
    public UsualConditions withBacklogs() {
        return with(copy -> {
            copy.limits = keepingNothing(limits.snapshotChunkBytes());
            copy.backlogs = true;
        });
    }

    /** The fields that a modified copy may change. */
    private final class Builder {
        private Limits limits = limits();
        private long shardMillis = shardMillis();
        private int shardLevel = shardLevel();
        private SplitLimits splits = splits();
        private boolean backlogs = backlogs();
    }

    private UsualConditions with(Consumer<Builder> change) {
        Builder copy = new Builder();
        change.accept(copy);
        return new UsualConditions(
                machines,
                network,
                copy.limits,
                encoded,
                sharesTableChanges,
                copy.shardMillis,
                copy.shardLevel,
                copy.splits,
                copy.backlogs);
    }

    private Limits keepingNothing(int snapshotChunkBytes) {
        return new Limits(
                limits.messagesInFlight(),
                limits.messageBytes(),
                limits.uncommittedEntries(),
                limits.uncommittedBytes(),
                0,
                limits.catchUpBytes(),
                limits.allLogsBytes(),
                snapshotChunkBytes);
    }
}
