package dev.stator.protocol.partitions;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.InitialPartitions;
import dev.stator.replication.GroupId;
import java.util.Optional;

/**
 * What one replica has served lately, and what follows from that.
 *
 * @param key where to split, if a split is wanted
 */
public record SplitFinding(
        GroupId group,
        long readsPerSecond,
        long writesPerSecond,
        SplitVerdict verdict,
        Optional<PlacementKey> key) {
    /** A write counts for so many reads, as in what a partition of the service serves. */
    public static final int WRITE_WEIGHT =
            InitialPartitions.READ_UNITS_EACH / InitialPartitions.WRITE_UNITS_EACH;

    /** In reads a second. */
    public long load() {
        return readsPerSecond + WRITE_WEIGHT * writesPerSecond;
    }
}
