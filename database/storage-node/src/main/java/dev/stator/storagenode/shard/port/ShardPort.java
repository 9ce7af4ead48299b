package dev.stator.storagenode.shard.port;

import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.ExpiryClock;
import dev.stator.storagenode.partition.MemoryState;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.vector.VectorCache;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the effects of a shard: messages, records for the WAL, and batches for the store. The
 * shard's thread makes all calls. Every completion runs on that thread too, never from within the
 * call.
 */
public interface ShardPort {

    void send(Envelope envelope);

    /**
     * Appends a record to the node's WAL. The owner reports by {@code StorageShard.onLogSynced} how
     * many of the shard's records, counted from 1 in the order of these calls, are durable.
     *
     * @param record immutable: the thread that writes the WAL encodes it
     */
    void appendToWal(GroupId group, ReplicaRecord record);

    /**
     * Applies a batch to the store; reported by {@code StorageShard.onStoreApplied}. Batches are
     * applied in order.
     */
    void applyToStore(StoreBatch batch);

    /** Applies a batch that replaces a damaged range, and repeats the group's last position. */
    void repairStore(StoreBatch batch);

    /** Returns the keys that the store cannot read. A range delete over them clears the damage. */
    StoreRanges damage();

    /**
     * Returns whether the store has met a damaged file, and does not know yet which keys it has
     * lost.
     */
    boolean storeIsBeingSalvaged();

    /**
     * Reports that no replica of this shard has any of these keys, after the batches given so far.
     * The shard calls it soon after the start and when the damage changes. The store forgets damage
     * that all shards have disowned.
     */
    void disownDamage(StoreRanges damage);

    /** Reads one value of the store. The completion gets null if there is none. */
    void readStore(byte[] key, Consumer<byte @Nullable []> then, Consumer<String> damaged);

    /**
     * Runs the reads on a thread of {@link #scanStore}, or none of them if the call's deadline
     * passes first.
     */
    void readStore(ChainedReads reads, Tenant tenant, Runnable then, Consumer<String> damaged);

    VectorCache vectorCache();

    /**
     * Reads values in key order; the collector is used by one other thread until one of the
     * completions is called.
     *
     * @param damaged called instead of {@code then} where the store finds its content damaged
     */
    void scanStore(StoreScan scan, Runnable then, Consumer<String> damaged);

    /**
     * Describes one scan.
     *
     * @param forward whether it runs from the range's start to its end, or backwards
     */
    record StoreScan(StoreRange range, boolean forward, Collector collector, long account) {
        /** A scan for the system. */
        public StoreScan(StoreRange range, boolean forward, Collector collector) {
            this(range, forward, collector, Tenant.NONE.account());
        }
    }

    /**
     * Opens a consistent view of the store, which may lack batches that are still on their way to
     * it.
     */
    SnapshotView viewStore();

    /**
     * Begins a file for the store.
     *
     * @param failed runs instead of a completion if the file cannot be written
     */
    IncomingFile newStoreFile(Runnable failed);

    /** Returns the feature level that is in force, as far as this node knows. */
    int featureLevel();

    /**
     * Gives the change log an entry that the store has applied already, such as one that a crash
     * took from the change log. Other entries reach it through {@link StoreBatch#logged}. Entries
     * must come in the order of the log; one that the change log has is ignored.
     */
    void appendToChangeLog(GroupId group, LogEntry entry);

    /**
     * Records that the change log lacks a group's entries up to an LSN, because a snapshot has
     * replaced them. Does nothing if it was given entries up to that LSN. The record is durable
     * with the next {@link #flushStore}, which must come before the replica's own log forgets the
     * gap.
     */
    void recordChangeLogGap(GroupId group, long lsn);

    /**
     * Reads from the node's change log, also for a group without a replica here. One other thread
     * uses the collector until the completion runs.
     *
     * @param afterLsn the exclusive lower bound
     * @param toLsn the inclusive upper bound
     * @param then gets the LSN from which on the entries are complete; if it is above {@code
     *     afterLsn}, entries between the two may be missing. It gets {@link #NOT_IN_CHANGE_LOG} if
     *     the change log does not know the group, which for a hosted replica means that it never
     *     had an entry
     */
    void readChangeLog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, LongConsumer then);

    /**
     * Returns when the newest entry of the change log expires, in milliseconds since 1970, or zero
     * if there is none.
     */
    long changeLogExpiryMillis();

    StreamRepairPort streamRepair();

    /** A node keeps entries for lagging members for this long. */
    Duration BACKLOG_RETENTION = Duration.ofHours(1);

    /**
     * Gives the change log committed entries that members lack. They go into files apart from those
     * of streams, and may be lost at any time.
     *
     * @param entries in the order of the log; those at or below the last kept entry are skipped
     * @return false if there is no space, in which case none is kept
     */
    boolean appendToBacklog(GroupId group, List<LogEntry> entries);

    /** Returns whether the change log has a backlog of the group. */
    boolean hasBacklog(GroupId group);

    /** Reads the group's backlog, as {@link #readChangeLog} reads its stream records. */
    void readBacklog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, Runnable then);

    /** Stands for an LSN when the change log does not know the group. */
    long NOT_IN_CHANGE_LOG = Long.MAX_VALUE;

    /** Takes entries in the order of their LSNs. */
    @FunctionalInterface
    interface LogCollector {
        /**
         * Takes the next entry.
         *
         * @param writtenMillis this node's wall clock when the change log was given the entry
         * @return false to end the reading
         */
        boolean collect(LogEntry entry, long writtenMillis);

        /** Reports that the reading ends at a gap: the entries are complete up to this LSN only. */
        default void endsAt(long lsn) {}
    }

    /** Makes durable all that the store, the change log and the spool were given so far. */
    void flushStore(Runnable then);

    /**
     * Makes durable what the change log was given, backlogs too, even while the store waits for
     * space.
     */
    void flushChangeLog(Runnable then);

    /** Hints that a request waits for the batches that the store was given so far. */
    void expediteStore(Urgency urgency);

    /**
     * Reports how far an index has got with a partition that this shard leads. It is called before
     * the writes that the index lacks are answered.
     *
     * @param recordedBytes the size of all change records that the partition ever had
     * @param appliedBytes the size of those that the index has applied
     */
    void indexProgressed(TableId index, GroupId source, long recordedBytes, long appliedBytes);

    /** Reports that a partition which this shard leads has begun or finished repairing an index. */
    void indexRepairChanged(GroupId source, TableId index, boolean repairs);

    /**
     * Waits a few seconds at most until a global secondary index has all earlier writes to its
     * table.
     *
     * @param table the table or index that is read, or an index of the table that is written
     * @return false if no write is known to be missing, in which case {@code then} never runs
     */
    boolean awaitIndex(TableId table, Tenant reader, Runnable then);

    /** Returns the time that a test has set for a table's account, if any. */
    Optional<ExpiryClock> movedClock(TableId table);

    /** It may stop the process for a collection. */
    MemoryState memory();

    /**
     * Returns whether the node's disk is full. Clients' writes are then refused, and reads go on.
     */
    boolean diskIsFull();

    /**
     * Returns whether the disk is so full that the store is not flushed: followers take few more
     * entries.
     */
    boolean diskIsExhausted();

    /**
     * Returns whether the store keeps up with its batches. The shard takes no writes while it does
     * not.
     */
    boolean storeKeepsUp();

    /**
     * Returns how long the store has been behind or has written nothing, without interruption.
     * After {@code Timing.stallNanos} this node gives up every leadership: another node may do
     * better, and the load may come from groups that this node only follows.
     */
    long storeBehindNanos();

    SplitLimits splitLimits();

    /** Returns empty if the shard neither scrubs nor takes part in the scrubs of others. */
    Optional<ScrubPort> scrub();

    /** Returns empty if the node has no archive. */
    Optional<SpoolPort> spool();

    /** Returns the throttling that is in force. It is cheap enough to ask for each request. */
    Throttling throttling();

    /** Returns whether this node fails its canaries, so that others should lead where they can. */
    boolean isWithdrawn();

    /** Returns which nodes are slow or cold, this one included. */
    NodeSpeeds speeds();

    TimingPort timing();

    /** Returns the read units a second that the shard can serve. A write unit counts as three. */
    long capacityUnits();

    /** Returns whether this node may lead groups. */
    boolean mayLead();

    /** Returns how far the clocks of half the nodes are ahead of this one; mostly zero. */
    long disputedMillis();

    /**
     * Returns the milliseconds since 1970. From level 11 on, a node follows most others' clocks.
     */
    long wallClockMillis();

    /**
     * Reports that this node has begun to serve a group as its leader, or has lost the leadership.
     */
    void servingChanged(GroupId group, boolean serves);

    /**
     * Reports that this node has gained or lost the leadership of the system group, in a ballot
     * round.
     */
    void systemLeadership(boolean leads, long ballotRound);

    /** Reports that evaluating a client's request has failed, which is a bug in this program. */
    void evaluationFailed(GroupId group, Throwable cause);

    /**
     * Reports that a committed entry could not be applied, which is a bug too. Its replica stops.
     */
    void applyFailed(GroupId group, RuntimeException cause);

    /** Reports that a replica has damage, and refuses those keys until they are repaired. */
    void damageFound(GroupId group, String detail);

    void damageRepaired(GroupId group);

    /** Counts an item that a leader of this shard has deleted for its time to live. */
    void itemExpired(TableId table);

    /** Reports a value that passes its checksum but cannot be decoded. */
    void undecodable(GroupId group, byte[] key, String detail);

    /** Reports that a replica has stopped for good. The other members carry the group. */
    void replicaStopped(GroupId group, String reason);
}
