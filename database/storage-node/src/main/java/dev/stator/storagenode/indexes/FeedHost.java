package dev.stator.storagenode.indexes;

import dev.stator.model.table.TableId;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.MemoryState;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.ScanEnd;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The port from a {@link FeedSender} to its replica. The shard's thread makes all calls.
 * Completions run on it too, never from within the call.
 */
public interface FeedHost {
    /** A page ends with the record or item that reaches this many bytes of stored form. */
    int PAGE_BYTES = 128 << 10;

    ReplicaDescriptor partition();

    /**
     * Returns the table's metadata; empty if this replica does not lead, or has not loaded it yet.
     */
    Optional<TableMetadata> metadata();

    /** Returns the LSN up to which the store has applied the log. */
    long appliedLsn();

    /** Returns the LSN up to which the log is committed. */
    long committedLsn();

    /** Returns whether all entries above this LSN are still in memory. */
    boolean isInMemoryAfter(long lsn);

    /** Returns a committed entry, which must be in memory. */
    LogEntry committedEntry(long lsn);

    /**
     * Reads a page of truncated entries from the node's change log.
     *
     * @param then gets consecutive entries, or none if the first one is missing
     */
    void readBacklog(TableId index, long afterLsn, long toLsn, Consumer<List<LogEntry>> then);

    /** Returns the other storage replicas of the partition. */
    List<NodeId> otherMembers();

    /** Returns whether this replica leads and holds a lease, so that no other one can lead. */
    boolean serves();

    /**
     * Proposes to keep later change records only in the log instead of in rows, if the feature
     * level allows it.
     */
    void keepRecordsInLog();

    /** Reports that this leader has begun or finished repairing an index. */
    void repairChanged(TableId index, boolean repairs);

    /** Returns the state of the change records at the last committed entry. */
    ChangeRecords records();

    MemoryState memory();

    /** Hints that a feed waits for the store to apply the committed entries. */
    void expediteStore();

    /**
     * Reads values of the store in the order of their keys, as {@link
     * dev.stator.storagenode.partition.PartitionHost#scan} does. At damage it waits for the repair.
     */
    void scan(StoreRange range, Collector collector, ScanEnd end);

    /** Reports a stored value that cannot be decoded. */
    void corrupt(byte[] key, String detail);

    /** Proposes to drop the change records up to an LSN. The log may refuse the proposal. */
    void truncateRecords(long upToLsn, long upToBytes);

    /** Sends a message to the node that is assumed to lead the message's group. */
    void send(NodeId to, IndexMessage message);

    /** Returns a call id that no incarnation of this node has used. */
    long newCallId();

    /**
     * Reports an index's progress with this partition, whenever it changes.
     *
     * @param recordedBytes the size of all change records that the partition ever had
     * @param appliedBytes the size of those that the index has applied
     */
    void progressed(TableId index, long recordedBytes, long appliedBytes);

    /** Monotonic time. */
    long nowNanos();
}
