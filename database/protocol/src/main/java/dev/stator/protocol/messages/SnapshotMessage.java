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
 * A message by which a leader copies its replica to a member that lacks items, or whose log ends
 * below the leader's truncation point. Below {@link FeatureLevel#SNAPSHOT_FILES} there is no offer,
 * and chunks have no span. A replica that repairs damage has single ranges copied, from any member.
 */
@To(Address.Role.STORAGE)
public sealed interface SnapshotMessage extends Message, Message.ToGroup {

    /** Rises with each transfer of one sender. */
    long snapshotId();

    /** The sender has clients to serve, so the receiver should slow down all its snapshots. */
    @Tag(value = 24, since = FeatureLevel.SHARED_PACING)
    record SenderBusy(GroupId group, long snapshotId) implements SnapshotMessage {}

    /**
     * Offers a snapshot.
     *
     * @param lsn the applied LSN of the sender's store
     */
    @Tag(value = 20, since = FeatureLevel.SNAPSHOT_FILES)
    record SnapshotOffer(GroupId group, long snapshotId, long lsn) implements SnapshotMessage {}

    /**
     * Accepts an offer.
     *
     * @param cursor the part that the receiver has from earlier transfers. A start cursor with an
     *     LSN means that it has all items at that LSN, and discards them only for a complete copy
     */
    @Tag(value = 21, since = FeatureLevel.SNAPSHOT_FILES)
    record SnapshotWanted(GroupId group, long snapshotId, SnapshotCursor cursor)
            implements SnapshotMessage {}

    /**
     * The next rows in key order, or what has changed in those that were sent before.
     *
     * @param index of the chunk in the transfer, from 0
     * @param lsn the applied LSN of all rows sent so far, this chunk included
     * @param state the partition's state at that LSN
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

        /** Creates a chunk without a span. */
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

        /** Returns this chunk with a span, and a checksum over both. */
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

        /**
         * Returns the receiver's cursor after this chunk. Without a span it is the start, so the
         * transfer cannot resume.
         */
        public SnapshotCursor to() {
            return span.map(known -> new SnapshotCursor(known.toKey, lsn, state))
                    .orElse(SnapshotCursor.START);
        }

        /** Returns whether the checksum matches, if there is one. */
        public boolean isIntact() {
            return span.isEmpty() || span.get().checksum == ChunkChecksum.of(this, span.get());
        }
    }

    /**
     * The receiver's cursor before a chunk, and its key afterwards.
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
     * Requests the rows of a range that is damaged at the sender.
     *
     * @param snapshotId identifies this request
     * @param notBelowLsn the lowest acceptable applied LSN
     */
    @Tag(value = 30, since = FeatureLevel.REPAIRS)
    record RowsWanted(GroupId group, long snapshotId, StoreRange range, long notBelowLsn)
            implements SnapshotMessage {}

    /**
     * Answers {@link RowsWanted}.
     *
     * @param range the first readable part of the requested range. If there is none, an empty range
     *     at its end
     * @param rows all rows of that part at the LSN
     */
    @Tag(value = 31, since = FeatureLevel.REPAIRS)
    record RowsFound(
            GroupId group, long snapshotId, StoreRange range, long lsn, List<StoreWrite> rows)
            implements SnapshotMessage {}
}
