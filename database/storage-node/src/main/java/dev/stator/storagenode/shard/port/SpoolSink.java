package dev.stator.storagenode.shard.port;

import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import java.util.List;

/**
 * The node's spool, as its shards see it. No call waits or fails: a full spool loses what it is
 * given, and the archiver finds the hole. What was given is durable with the next flush of the
 * store.
 */
public interface SpoolSink {
    /** Returns whether the table is archived. */
    boolean isArchived(long tableId);

    /**
     * Takes an entry that a replica has applied.
     *
     * @param leads whether the replica leads. Otherwise its copy is uploaded only if that is needed
     */
    void submit(GroupId group, long tableId, LogEntry entry, boolean leads);

    /** Takes entries that the spool may have lost in a crash. The log holds them in memory. */
    void resubmit(GroupId group, TableId table, List<LogEntry> entries);

    void submit(ArchiveRecord record);

    /**
     * Returns whether so little waits for an upload that a page of a full copy crowds out no entry.
     */
    boolean hasSpaceForFullCopy();

    /** Returns a number that grows with each loss. */
    long lostBytes();
}
