package dev.stator.core.node.port;

import dev.stator.model.table.InitialPartitions;
import java.util.concurrent.TimeUnit;

/**
 * From where on a partition is to be split.
 *
 * @param sizeBytes of its items
 * @param writesPerSecond at one replica; three reads count as one write
 * @param windowNanos over which requests are counted; a partition is split for its heat after three
 *     of them
 */
public record SplitLimits(long sizeBytes, long writesPerSecond, long windowNanos) {
    /** What a partition of the service holds and serves (developer guide, partitions). */
    public static final SplitLimits DEFAULT =
            new SplitLimits(
                    10L << 30, InitialPartitions.WRITE_UNITS_EACH, TimeUnit.SECONDS.toNanos(10));
}
