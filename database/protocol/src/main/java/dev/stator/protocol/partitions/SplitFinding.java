package dev.stator.protocol.partitions;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.InitialPartitions;
import dev.stator.replication.GroupId;
import java.util.Optional;

/**
 * A replica's recent request rates, and whether its partition should split.
 *
 * @param key where to split, if a split is wanted
 */
public record SplitFinding(
        GroupId group,
        long readsPerSecond,
        long writesPerSecond,
        SplitVerdict verdict,
        Optional<PlacementKey> key) {
    /** A write counts as this many reads, as in DynamoDB's limits for a partition. */
    public static final int WRITE_WEIGHT =
            InitialPartitions.READ_UNITS_EACH / InitialPartitions.WRITE_UNITS_EACH;

    /** Returns the weighted load, in reads a second. */
    public long load() {
        return readsPerSecond + WRITE_WEIGHT * writesPerSecond;
    }
}
