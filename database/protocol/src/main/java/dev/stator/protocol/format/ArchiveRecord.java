package dev.stator.protocol.format;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record that a node uploads to the archive for one group. Different replicas produce equal
 * records for the same entry.
 *
 * <p>A node uploads a group's entries in log order. It may skip some, after a snapshot or with a
 * full spool, and duplicates some after a restart. A new group's log begins at LSN 1, and the log
 * of a split's child at the LSN above the split's.
 */
public sealed interface ArchiveRecord {
    GroupId group();

    /** The group's table; for a partition of a global index, the index. */
    TableId table();

    long lsn();

    /**
     * Returns the time record. A watermark has one from feature level 10 on, and an entry if its
     * command has one.
     */
    default TimeRecord timeRecord() {
        return TimeRecord.NONE;
    }

    /**
     * A committed entry of the log that is no split.
     *
     * @param versions what it does to a table's items; empty for a placeholder
     */
    record Entry(
            GroupId group,
            TableId table,
            long lsn,
            List<ItemVersion> versions,
            TimeRecord timeRecord)
            implements ArchiveRecord {
        public Entry(GroupId group, TableId table, long lsn, List<ItemVersion> versions) {
            this(group, table, lsn, versions, TimeRecord.NONE);
        }

        public Entry {
            versions = List.copyOf(versions);
        }
    }

    /** The committed entry that gives the upper part of the group's range to a child. */
    record Split(GroupId group, TableId table, long lsn, GroupId child, KeyRange childRange)
            implements ArchiveRecord {}

    /**
     * A leader's promise: no change of a key in the range with a timestamp up to {@code
     * closedMicros} has an LSN above this one, in this group or in a later child.
     *
     * @param range what splits have left of the group's range at the LSN
     * @param uploadRequest the last upload request that the node had received before the watermark,
     *     or zero. So every write that was acknowledged before that request has an LSN up to this
     *     one
     */
    record Watermark(
            GroupId group,
            TableId table,
            long lsn,
            KeyRange range,
            long closedMicros,
            long uploadRequest,
            TimeRecord timeRecord)
            implements ArchiveRecord {
        /** The upload request number in the final watermark of a deleted table. */
        public static final long LAST = Long.MAX_VALUE;

        public Watermark(
                GroupId group,
                TableId table,
                long lsn,
                KeyRange range,
                long closedMicros,
                long uploadRequest) {
            this(group, table, lsn, range, closedMicros, uploadRequest, TimeRecord.NONE);
        }
    }

    /**
     * The next items of a full copy at the LSN, in key order. A copy may be abandoned after any
     * page.
     *
     * @param copyId distinguishes the full copies of one node
     * @param page counts from 0
     */
    record FullCopyPage(
            GroupId group,
            TableId table,
            long lsn,
            long copyId,
            int page,
            List<ItemVersion> versions)
            implements ArchiveRecord {
        public FullCopyPage {
            versions = List.copyOf(versions);
        }
    }

    /**
     * Ends a full copy, which is complete if all its pages have arrived.
     *
     * @param pages zero for a partition without items
     * @param validFromMicros the highest timestamp of its items and of all deletes up to the LSN
     */
    record FullCopyEnd(
            GroupId group,
            TableId table,
            long lsn,
            long copyId,
            int pages,
            KeyRange range,
            long validFromMicros)
            implements ArchiveRecord {}

    /**
     * Stands for a replica's copies of consecutive entries, which it has not uploaded because the
     * archive has them. The archiver compares it with what it has compacted.
     *
     * @param lsn of the last entry
     */
    record EntriesDigest(GroupId group, TableId table, long lsn, int entries, long digest)
            implements ArchiveRecord {
        public long firstLsn() {
            return lsn - entries + 1;
        }
    }

    /**
     * The state of an item from a timestamp on.
     *
     * @param item the bytes of a {@link StoredItem}, or null for a delete
     */
    record ItemVersion(PlacementKey key, long timestampMicros, @Nullable Bytes item) {
        public ItemVersion at(long micros) {
            return new ItemVersion(key, micros, item);
        }
    }
}
