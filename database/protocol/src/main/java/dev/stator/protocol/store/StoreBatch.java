package dev.stator.protocol.store;

import dev.stator.replication.LogEntry;
import java.util.List;
import java.util.Optional;

/**
 * An atomic write to the store: the effects of a range of one group's log, and the position
 * reached. The range deletes take effect first, then the writes in their order, so that one batch
 * can replace the content of a range.
 *
 * @param groupId the replication group
 * @param appliedLsn the last LSN of the group's log that this batch contains, or {@link
 *     #POSITION_REMOVED}
 * @param state a few opaque bytes kept with the position and replaced with it, for what the group
 *     must know when it opens its store again; at most {@link #STATE_BYTES_MAX}
 * @param logged an entry that the change log of the node is to keep
 * @param child the first batch of a group that this one splits off; written with it, or not at all
 * @param entryBytes the size of the entry that the log keeps until this batch is flushed, or 0
 */
public record StoreBatch(
        long groupId,
        long appliedLsn,
        byte[] state,
        List<StoreWrite> writes,
        List<RangeDelete> rangeDeletes,
        Optional<LogEntry> logged,
        Optional<StoreBatch> child,
        int entryBytes) {

    /** Stands for the applied LSN in a batch that removes the group's position from the store. */
    public static final long POSITION_REMOVED = -1;

    public static final int STATE_BYTES_MAX = 4096;

    private static final byte[] NO_STATE = {};

    public StoreBatch {
        if (appliedLsn < POSITION_REMOVED) {
            throw new IllegalArgumentException("negative applied LSN " + appliedLsn);
        }
        if (state.length > STATE_BYTES_MAX) {
            throw new IllegalArgumentException("state of " + state.length + " bytes");
        }
        writes = List.copyOf(writes);
        rangeDeletes = List.copyOf(rangeDeletes);
    }

    /** A batch of which the change log keeps nothing. */
    public StoreBatch(
            long groupId,
            long appliedLsn,
            byte[] state,
            List<StoreWrite> writes,
            List<RangeDelete> rangeDeletes) {
        this(
                groupId,
                appliedLsn,
                state,
                writes,
                rangeDeletes,
                Optional.empty(),
                Optional.empty(),
                0);
    }

    /** Returns this batch with an entry for the change log. */
    public StoreBatch logging(LogEntry entry) {
        return new StoreBatch(
                groupId,
                appliedLsn,
                state,
                writes,
                rangeDeletes,
                Optional.of(entry),
                child,
                entryBytes);
    }

    /** Returns this batch with the first batch of a split's child. */
    public StoreBatch splitting(StoreBatch first) {
        return new StoreBatch(
                groupId,
                appliedLsn,
                state,
                writes,
                rangeDeletes,
                logged,
                Optional.of(first),
                entryBytes);
    }

    /**
     * Returns this batch for a node that does not host the child, so that the child's ranges are
     * deleted.
     */
    public StoreBatch withoutChild(List<RangeDelete> childRanges) {
        return new StoreBatch(
                groupId,
                appliedLsn,
                state,
                writes,
                childRanges,
                logged,
                Optional.empty(),
                entryBytes);
    }

    /** A batch with an empty state. */
    public StoreBatch(
            long groupId,
            long appliedLsn,
            List<StoreWrite> writes,
            List<RangeDelete> rangeDeletes) {
        this(groupId, appliedLsn, NO_STATE, writes, rangeDeletes);
    }

    /** Removes what a group that leaves this node kept in the store, and its position. */
    public static StoreBatch removing(long groupId, List<RangeDelete> rangeDeletes) {
        return new StoreBatch(groupId, POSITION_REMOVED, NO_STATE, List.of(), rangeDeletes);
    }

    public boolean removesPosition() {
        return appliedLsn == POSITION_REMOVED;
    }
}
