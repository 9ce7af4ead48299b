package dev.stator.storagenode.partition;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.protocol.clock.ClockJumps;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.format.TimeRecord.UncertainInterval;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.protocol.items.PartitionResponse.TimestampRejected;
import dev.stator.replication.GroupId;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Assigns and checks the timestamps of a partition's items, at its leader.
 *
 * <p>An item's timestamp only rises. The latest delete serves as the timestamp of all missing
 * items. So a clock that was ahead leaves timestamps in the future until real time reaches them.
 * Transactions on such items are refused, since they would carry the timestamp into other
 * partitions.
 *
 * <p>No new timestamp is at or below the <i>closed timestamp</i>, which watermarks have promised to
 * the archive. A new leader does not know its predecessors' watermarks, and assumes the latest
 * timestamp that they can have closed. A clock that falls far below the closed timestamp ends the
 * promise, since keeping it would stop all transactions until the clock has caught up.
 */
final class Timestamps {
    private static final long SKEW_MICROS =
            TimeUnit.MILLISECONDS.toMicros(PartitionLimits.PREPARE_SKEW_MILLIS);

    private final PartitionHost host;
    private final GroupId group;

    /** The highest timestamp of a delete that is proposed or known to be applied. */
    private long maxDeleteMicros;

    /** The highest timestamp that this replica has assigned or checked. */
    private long maxSeenMicros;

    private long closedMicros;

    /** The highest timestamp of the recent transactions at this leader. */
    private long transactionMicros;

    /** The wall clock when the last timestamp was assigned. */
    private long assignedAtMicros;

    private long assignedMicros;

    Timestamps(PartitionHost host, GroupId group) {
        this.host = host;
        this.group = group;
    }

    private long nowMicros() {
        return TimeUnit.MILLISECONDS.toMicros(host.wallClockMillis());
    }

    /** Returns whether the clock alone gives a timestamp that is later than this one. */
    boolean hasPassed(long micros) {
        return micros < nowMicros();
    }

    /** Returns the timestamp, or the clock if the timestamp lies beyond the present millisecond. */
    long clampToClock(long timestampMicros) {
        long nowMicros = nowMicros();
        return timestampMicros < nowMicros + TimeUnit.MILLISECONDS.toMicros(1)
                ? timestampMicros
                : nowMicros;
    }

    /**
     * Assigns a timestamp above the item's, above every delete's, and above the closed timestamp.
     */
    long next(long itemMicros) {
        long nowMicros = nowMicros();
        long next = Math.max(nowMicros, Math.max(maxDeleteMicros, closedAt(nowMicros)) + 1);
        next = Math.max(next, itemMicros + 1);
        assignedAtMicros = nowMicros;
        assignedMicros = next;
        maxSeenMicros = Math.max(maxSeenMicros, next);
        return next;
    }

    /**
     * Returns the time at which the archive counts the write that got the last timestamp of {@link
     * #next}. It is that timestamp or, if that is far ahead, a time near the clock.
     */
    long archivedMicros(long timestampMicros) {
        long limitMicros = assignedAtMicros + TimeRecord.TOLERANCE_MICROS;
        if (timestampMicros <= limitMicros) {
            return timestampMicros;
        }
        // No point in time may have this write and lack the transaction whose result it has read.
        long afterMicros =
                Math.max(closedMicros, transactionMicros <= limitMicros ? transactionMicros : 0);
        return Math.max(assignedAtMicros, afterMicros + 1);
    }

    /** Returns the time record of the write that has the last timestamp of {@link #next}. */
    TimeRecord timeRecordOfWrite(long timestampMicros) {
        long micros = archivedMicros(timestampMicros);
        return timeRecord(micros, micros != timestampMicros, assignedAtMicros);
    }

    /**
     * Adds the time record to a prepare or a commit. All partitions must use the transaction's
     * timestamp.
     */
    byte[] withTimeRecord(byte[] command, long timestampMicros) {
        long nowMicros = nowMicros();
        long limitMicros = nowMicros + TimeRecord.TOLERANCE_MICROS;
        if (timestampMicros <= limitMicros
                && (timestampMicros > transactionMicros || transactionMicros > limitMicros)) {
            transactionMicros = timestampMicros;
        }
        return CommandCodec.withTimeRecord(command, timeRecord(timestampMicros, false, nowMicros));
    }

    private TimeRecord timeRecord(long micros, boolean differs, long nowMicros) {
        ClockJumps jumps = host.clockJumps();
        if (jumps == null) {
            return TimeRecord.NONE;
        }
        UncertainInterval uncertain = jumps.uncertaintyAt(nowMicros);
        if (micros - nowMicros > TimeRecord.TOLERANCE_MICROS) {
            uncertain = uncertain.and(new UncertainInterval(nowMicros, micros, false));
        }
        return differs || !uncertain.isEmpty()
                ? new TimeRecord(micros, uncertain)
                : TimeRecord.NONE;
    }

    TimeRecord timeRecordOfWatermark() {
        ClockJumps jumps = host.clockJumps();
        long nowMicros = nowMicros();
        return jumps == null
                ? TimeRecord.NONE
                : new TimeRecord(nowMicros, jumps.uncertaintyAt(nowMicros));
    }

    void beginLeadership() {
        closeTimestamp(host.maxClosedMicros());
    }

    /**
     * Returns whether this is the last timestamp of {@link #next}, and was far ahead of the clock
     * then.
     */
    boolean wasAssignedAhead(long micros) {
        return micros == assignedMicros && micros - assignedAtMicros > SKEW_MICROS;
    }

    /** Returns whether only a clock that was ahead can have given this time. */
    boolean isAhead(long micros) {
        return micros - nowMicros() > SKEW_MICROS;
    }

    /**
     * Returns why an item cannot be prepared with this timestamp, or null if it can.
     *
     * @param image the item's current image
     */
    @Nullable Served refusal(long timestampMicros, @Nullable StoredItem image) {
        long nowMicros = nowMicros();
        long itemMicros = image == null ? maxDeleteMicros : image.timestampMicros();
        maxSeenMicros = Math.max(maxSeenMicros, itemMicros);
        if (itemMicros - nowMicros > SKEW_MICROS) {
            return ahead(itemMicros - nowMicros);
        }
        if (timestampMicros <= itemMicros) {
            return new TimestampRejected(itemMicros);
        }
        if (Math.abs(timestampMicros - nowMicros) > SKEW_MICROS) {
            return new TimestampRejected(0);
        }
        return timestampMicros <= closedAt(nowMicros) ? new TimestampRejected(closedMicros) : null;
    }

    /** Assigns and accepts no timestamp up to this one from now on. */
    void closeTimestamp(long micros) {
        closedMicros = Math.max(closedAt(nowMicros()), micros);
    }

    private long closedAt(long nowMicros) {
        if (closedMicros - nowMicros >= SKEW_MICROS) {
            closedMicros = 0;
        }
        return closedMicros;
    }

    private Refused ahead(long micros) {
        String message =
                "Partition "
                        + group.value()
                        + " has timestamps that are "
                        + TimeUnit.MICROSECONDS.toSeconds(micros)
                        + Messages.AHEAD_OF_THE_CLOCK;
        return new Refused(new ApiError.ServiceUnavailable(message), 0);
    }

    /** Returns how far the known timestamps are ahead, or zero if transactions tolerate it. */
    long aheadMillis() {
        long micros = Math.max(maxDeleteMicros, maxSeenMicros) - nowMicros();
        return micros > SKEW_MICROS ? TimeUnit.MICROSECONDS.toMillis(micros) : 0;
    }

    /** Returns whether the partition, or one that it was split from, has ever deleted an item. */
    boolean hasDeleted() {
        return maxDeleteMicros > 0;
    }

    /** Notes a delete by this leader or an earlier one. */
    void deleted(long timestampMicros) {
        maxDeleteMicros = Math.max(maxDeleteMicros, timestampMicros);
    }

    /** Forgets the uncommitted deletes, because the leadership is lost. */
    void abandon(long committedMaxDeleteMicros) {
        maxDeleteMicros = committedMaxDeleteMicros;
    }
}
