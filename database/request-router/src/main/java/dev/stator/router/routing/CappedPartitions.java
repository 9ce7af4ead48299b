package dev.stator.router.routing;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.replication.GroupId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * The partitions whose buckets transactions have overdrawn. A partition refuses no call of a
 * transaction that has begun, so the router begins none there until the debt is paid.
 */
final class CappedPartitions {
    /**
     * Beyond this the oldest entry is evicted. The next transaction on its partition learns of the
     * debt again.
     */
    static final int PARTITIONS_MAX = 1_024;

    /** A raised cap or a split takes effect for transactions after this time at the latest. */
    static final int PAUSE_MILLIS_MAX = 5_000;

    private record BucketKey(GroupId group, Access access) {}

    private final SequencedMap<BucketKey, Long> untilNanos = new LinkedHashMap<>();

    void recordDebt(GroupId group, Access access, int debtMillis, long nowNanos) {
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(Math.min(debtMillis, PAUSE_MILLIS_MAX));
        untilNanos.putLast(new BucketKey(group, access), nowNanos + pauseNanos);
        if (untilNanos.size() > PARTITIONS_MAX) {
            untilNanos.pollFirstEntry();
        }
    }

    boolean isInDebt(GroupId group, Access access, long nowNanos) {
        Long until = untilNanos.get(new BucketKey(group, access));
        return until != null && until - nowNanos > 0;
    }
}
