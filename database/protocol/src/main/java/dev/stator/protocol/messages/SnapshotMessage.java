package dev.stator.protocol.messages;

import dev.stator.generator.Tag;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What is said while a leader copies its replica to a member that lacks items, or whose log ends
 * where the leader's no longer reaches. Below {@link FeatureLevel#SNAPSHOT_FILES} there is no
 * offer, and chunks have no span. A replica that repairs damage has single ranges copied, from any
 * member.
 */
@To(Address.Role.STORAGE)
public sealed interface SnapshotMessage extends Message, Message.ToGroup {

    /** Rises with each transfer of one sender. */
    long snapshotId();

    /** The sender has clients to serve: the receiver is to take the rows of all at its pace. */
    @Tag(value = 24, since = FeatureLevel.SHARED_PACING)
    record SenderBusy(GroupId group, long snapshotId) implements SnapshotMessage {}

    /**
     * @param lsn up to where the sender's store has the log applied
     */
    @Tag(value = 20, since = FeatureLevel.SNAPSHOT_FILES)
    record SnapshotOffer(GroupId group, long snapshotId, long lsn) implements SnapshotMessage {}

    /**
     * @param cursor what the receiver has of earlier transfers. The start with an LSN says that it
     *     has all items of that LSN, and gives them up for a whole copy only
     */
    @Tag(value = 21, since = FeatureLevel.SNAPSHOT_FILES)
    record SnapshotWanted(GroupId group, long snapshotId, SnapshotCursor cursor)
            implements SnapshotMessage {}

    /**
     * The next rows in key order, or what has changed in those that were sent before.
     *
     * @param index of the chunk in the transfer, from 0
     * @param lsn up to where the log is applied in all that was sent, this chunk included
     * @param state that goes with the LSN
     */
    @Tag(
            value = {9, 22},
            since = FeatureLevel.FIRST)
    record SnapshotChunk(
            GroupId group,
            long snapshotId,
            int index,
            long lsn,
            byte[] state,
            List<StoreWrite> writes,
            boolean last,
            Optional<Span> span)
            implements SnapshotMessage {

        /** Without a span. */
        public SnapshotChunk(
                GroupId group,
                long snapshotId,
                int index,
                long lsn,
                byte[] state,
                List<StoreWrite> writes,
                boolean last) {
            this(group, snapshotId, index, lsn, state, writes, last, Optional.empty());
        }

        /** The same with a span, and the checksum over both. */
        public SnapshotChunk spanning(
                SnapshotCursor from, byte[] toKey, List<RangeDelete> deletes) {
            int checksum = ChunkChecksum.of(this, new Span(from, toKey, deletes, 0));
            Optional<Span> sealed = Optional.of(new Span(from, toKey, deletes, checksum));
            return new SnapshotChunk(group, snapshotId, index, lsn, state, writes, last, sealed);
        }

        /** Whether it has rows, and not changes. */
        public boolean hasRows() {
            return span.isEmpty() || !Arrays.equals(span.get().from.key(), span.get().toKey);
        }

        /** Where a receiver is that has taken it; of no use to anybody where it has no span. */
        public SnapshotCursor to() {
            return span.map(known -> new SnapshotCursor(known.toKey, lsn, state))
                    .orElse(SnapshotCursor.START);
        }

        /** Whether it is what the sender has read from its store. */
        public boolean isIntact() {
            return span.isEmpty() || span.get().checksum == ChunkChecksum.of(this, span.get());
        }
    }

    /**
     * From where to where a chunk takes its receiver.
     *
     * @param toKey above that of {@code from} for rows, the same for changes
     * @param rangeDeletes take effect before the writes
     * @param checksum CRC32C of the chunk
     */
    record Span(SnapshotCursor from, byte[] toKey, List<RangeDelete> rangeDeletes, int checksum) {}

    /**
     * Another replica on the receiver's node has some of the keys, or a file cannot be written; the
     * sender is to try later.
     */
    @Tag(value = 23, since = FeatureLevel.SPLITS)
    record SnapshotRefused(GroupId group, long snapshotId) implements SnapshotMessage {}

    /** The receiver has all chunks up to this one; after the last one, on its disk. */
    @Tag(value = 10, since = FeatureLevel.FIRST)
    record ChunkAcknowledged(GroupId group, long snapshotId, int index)
            implements SnapshotMessage {}

    /**
     * Asks for the rows of a range that is damaged at the asker.
     *
     * @param snapshotId of this question
     * @param notBelowLsn up to where the log must be applied in the rows
     */
    @Tag(value = 30, since = FeatureLevel.REPAIRS)
    record RowsWanted(GroupId group, long snapshotId, StoreRange range, long notBelowLsn)
            implements SnapshotMessage {}

    /**
     * @param range the first part of the wanted range that the sender can read; empty, and at the
     *     end of that range, where there is none
     * @param rows all that this part has at the LSN
     */
    @Tag(value = 31, since = FeatureLevel.REPAIRS)
    record RowsFound(
            GroupId group, long snapshotId, StoreRange range, long lsn, List<StoreWrite> rows)
            implements SnapshotMessage {}
}
