package dev.stator.storagenode.shard.port;

import dev.stator.model.table.InitialPartitions;
import java.util.concurrent.TimeUnit;

/**
 * The thresholds above which a partition is split.
 *
 * @param sizeBytes the size of its items
 * @param writesPerSecond the rate at one replica; three reads count as one write
 * @param windowNanos the time over which requests are counted; a split for heat takes three windows
 */
public record SplitLimits(long sizeBytes, long writesPerSecond, long windowNanos) {
    /** The size and rate of a partition of DynamoDB (developer guide, partitions). */
    public static final SplitLimits DEFAULT =
            new SplitLimits(
                    10L << 30, InitialPartitions.WRITE_UNITS_EACH, TimeUnit.SECONDS.toNanos(10));
}
