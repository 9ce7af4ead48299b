package dev.stator.storagenode.shard.port;

import java.util.concurrent.TimeUnit;

/**
 * How often and how fast partitions are scrubbed.
 *
 * @param periodMillis the time from one pass over a partition to the next
 * @param bytesPerSecond the highest rate at which leaders have rows compared
 * @param rangeBytes the size of the rows that are compared at one LSN
 */
public record ScrubLimits(long periodMillis, long bytesPerSecond, int rangeBytes) {
    public static final ScrubLimits DEFAULT =
            new ScrubLimits(TimeUnit.DAYS.toMillis(1), 16L << 20, 1 << 20);

    public ScrubLimits {
        if (periodMillis <= 0 || bytesPerSecond <= 0 || rangeBytes <= 0) {
            throw new IllegalArgumentException("the limits of the scrub must be positive");
        }
    }

    /** Returns the limits of one among a node's shards. */
    public ScrubLimits sharedBy(int shards) {
        return new ScrubLimits(periodMillis, Math.ceilDiv(bytesPerSecond, shards), rangeBytes);
    }
}
