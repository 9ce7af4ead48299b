package dev.stator.controlplane.autoadmin.context;

import java.util.concurrent.TimeUnit;

/**
 * The periods of streams.
 *
 * @param retentionMillis how long a stream or a stream shard stays readable after it has ended
 * @param shardMillis the age at which a stream shard is closed and its successor opened
 */
public record StreamPeriods(long retentionMillis, long shardMillis) {
    /**
     * DynamoDB keeps records for 24 hours (developer guide), and closes shards after about four.
     */
    public static final StreamPeriods DEFAULT =
            new StreamPeriods(TimeUnit.HOURS.toMillis(24), TimeUnit.HOURS.toMillis(4));
}
