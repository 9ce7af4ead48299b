package dev.stator.storagenode.indexes;

import dev.stator.model.table.TableId;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.ScanEnd;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a propagator asks of the replica beside which it works. All calls are made by the group's
 * owner thread, completions come back on it, and never from within the call.
 */
public interface FeedHost {
    /** A page ends with the record or item that reaches this many bytes of stored form. */
    int PAGE_BYTES = 128 << 10;

    ReplicaDescriptor partition();

    /** The table's indexes; empty where this replica does not lead, or does not know them yet. */
    Optional<TableMetadata> metadata();

    /** Up to where the store holds the effects of the log. */
    long appliedLsn();

    /** Up to where the log is committed. */
    long committedLsn();

    /** Whether all entries above this one are in memory still. */
    boolean isInMemoryAfter(long lsn);

    /** A committed entry that is in memory. */
    LogEntry logEntry(long lsn);

    /**
     * Reads a page of committed entries that are in memory no more from the node's files.
     *
     * @param then given them without a gap; none where the files lack the first one
     */
    void readBacklog(TableId index, long afterLsn, long toLsn, Consumer<List<LogEntry>> then);

    /** The other storage replicas of the partition. */
    List<NodeId> otherMembers();

    /** Whether nobody else can lead at this moment. */
    boolean serves();

    /** Has later change records kept in the log alone, if all nodes can read them there. */
    void keepRecordsInLog();

    /** This leader has begun to repair an index, or is done with it. */
    void repairChanged(TableId index, boolean repairs);

    /** What there is of change records at the last committed entry. */
    ChangeRecords records();

    /** The feed goes on once the store has what is committed. A hint only. */
    void expediteStore();

    /**
     * Reads values of the store in the order of their keys, as {@link
     * dev.stator.storagenode.partition.PartitionHost#scan} does. At damage it waits for the repair.
     */
    void scan(StoreRange range, Collector collector, ScanEnd end);

    /** The store has given a value that cannot be decoded; to be reported. */
    void corrupt(byte[] key, String detail);

    /** Has change records removed, those up to an LSN, if the log takes it. */
    void truncateRecords(long upToLsn, long upToBytes);

    /** Sends to the storage node that may lead the group which the message is for. */
    void send(NodeId to, IndexMessage message);

    /** A call identifier that was never used, by no run of this node. */
    long newCallId();

    /**
     * How far an index has got with this partition; told whenever that changes.
     *
     * @param recordedBytes of all change records that there ever were
     * @param appliedBytes of those that the index has taken
     */
    void progressed(TableId index, long recordedBytes, long appliedBytes);

    /** Monotonic time. */
    long nowNanos();
}
