package dev.stator.core.node.port;

import dev.stator.core.format.ReplicaRecord;
import dev.stator.core.partition.PartitionHost.Collector;
import dev.stator.core.partition.PartitionHost.Urgency;
import dev.stator.core.store.StoreBatch;
import dev.stator.core.store.StoreRange;
import dev.stator.core.store.StoreRanges;
import dev.stator.core.wire.Envelope;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Where the effects of a {@code StorageShard} go: network, WAL, store. Calls are made by the
 * shard's owner thread; every completion comes back on it, never from within the call.
 */
public interface ShardPort {

    void send(Envelope envelope);

    /**
     * Appends a record to the node's WAL. The owner reports by {@code StorageShard.onLogSynced} how
     * many of the shard's records, counted from 1 in the order of these calls, are durable.
     *
     * @param record immutable: the thread that writes the WAL encodes it
     */
    void appendLog(GroupId group, ReplicaRecord record);

    /**
     * Applies a batch to the store; reported by {@code StorageShard.onStoreApplied}. Batches are
     * applied in order.
     */
    void applyToStore(StoreBatch batch);

    /** Applies a batch that replaces a damaged range, and repeats the group's last position. */
    default void repairStore(StoreBatch batch) {
        applyToStore(batch);
    }

    /** The keys that the store is known to be unable to read, until a range delete covers them. */
    default StoreRanges damage() {
        return StoreRanges.NONE;
    }

    /** Whether the store has met a damaged file, and does not know yet which keys it has lost. */
    default boolean storeIsBeingSalvaged() {
        return false;
    }

    /**
     * No replica of this shard has any of these keys, after the batches given so far. Said soon
     * after the start, and of each later state of the damage. What all shards disown is forgotten.
     */
    default void disownDamage(StoreRanges damage) {}

    /** Reads one value of the store; null where there is none. */
    void readStore(byte[] key, Consumer<byte @Nullable []> then, Consumer<String> damaged);

    /**
     * Reads values in key order; the collector is used by one other thread until one of the
     * completions is called.
     *
     * @param damaged called instead of {@code then} where the store finds its content damaged
     */
    void scanStore(StoreScan scan, Runnable then, Consumer<String> damaged);

    /**
     * What is to be scanned.
     *
     * @param forward from the range's start on, else from its end back
     */
    record StoreScan(StoreRange range, boolean forward, Collector collector) {}

    /**
     * Opens a consistent view of the store, which may lack batches that are still on their way to
     * it.
     */
    SnapshotView viewStore();

    /**
     * Begins a file for the store.
     *
     * @param failed called in the place of a completion where it cannot be written
     */
    IncomingFile newStoreFile(Runnable failed);

    /** The feature level that is in force, as far as this node knows. */
    int featureLevel();

    /**
     * Has the node's change log keep an entry that the store has already, as it has those of {@link
     * StoreBatch#logged}: one that a crash took from it. To be called at the start, in the order of
     * the log; what the change log has is not kept again.
     */
    void keepInLog(GroupId group, LogEntry entry);

    /**
     * The change log lacks what came before an LSN: a snapshot has taken its place. Nothing happens
     * where the log was given entries up to that LSN. Durable with the next {@link #flushStore},
     * which has to come before the replica's own log forgets that there was a gap.
     */
    void logBegins(GroupId group, long lsn);

    /**
     * Reads from the node's change log, also of a group that has no replica here any more. The
     * collector is used by one other thread until the completion is called.
     *
     * @param afterLsn excluded
     * @param toLsn included
     * @param then is given the LSN from which on nothing is missing of what was read: where it is
     *     above {@code afterLsn}, entries between the two may be. {@link #NOT_IN_LOG} where the
     *     change log knows nothing of the group: of a replica that is here it was never given any
     */
    void readLog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, LongConsumer then);

    /**
     * Up to when the newest entry of the change log is kept, in milliseconds since 1970; zero where
     * it has none.
     */
    default long logKeptUntilMillis() {
        return 0;
    }

    /** For how long a node keeps entries for members that lack them. */
    Duration BACKLOG_KEPT = Duration.ofHours(1);

    /**
     * Has the change log keep committed entries for members that lack them, in files apart from
     * those of streams. They may be lost at any time.
     *
     * @param entries in their order; those that do not follow what was kept before are passed over
     * @return false, and none is kept, where there is no room
     */
    boolean keepInBacklog(GroupId group, List<LogEntry> entries);

    /** Whether any of them are there. */
    boolean hasBacklog(GroupId group);

    /** Reads what is there of them, as {@link #readLog} does. */
    void readBacklog(
            GroupId group, long afterLsn, long toLsn, LogCollector collector, Runnable then);

    /** In the place of an LSN: the change log knows nothing of the group. */
    long NOT_IN_LOG = Long.MAX_VALUE;

    /** Takes entries in the order of their LSNs. */
    @FunctionalInterface
    interface LogCollector {
        /**
         * @param writtenMillis the wall clock of this node when the change log was given the entry
         * @return false to end the reading
         */
        boolean collect(LogEntry entry, long writtenMillis);

        /** The reading ends here: up to this LSN nothing is missing, and above it something is. */
        default void endsAt(long lsn) {}
    }

    /** Makes all batches given so far durable, and what the change log was given. */
    void flushStore(Runnable then);

    /**
     * Makes durable what the change log was given, backlogs too, even while the store waits for
     * room.
     */
    void flushLog(Runnable then);

    /** Somebody waits for what the store was given so far. A hint only. */
    default void hastenStore(Urgency urgency) {}

    /**
     * How far an index has got with a partition of its table, which is led here; told before the
     * writers are answered whose changes it lacks.
     *
     * @param recordedBytes of all change records that there ever were
     * @param takenBytes of those that the index has taken
     */
    default void indexProgressed(
            TableId index, GroupId source, long recordedBytes, long takenBytes) {}

    /** A partition that is led here has begun to repair an index, or is done with it. */
    default void repairsIndex(GroupId source, TableId index, boolean repairs) {}

    /**
     * Waits for a global secondary index to have what was written to its table before the call, for
     * a short while at most.
     *
     * @param table what is read, an index or not
     * @return false, and {@code then} is never called, where there is nothing to wait for, or
     *     nothing is known of it
     */
    default boolean awaitIndex(TableId table, Runnable then) {
        return false;
    }

    /**
     * Whether the node's disk has no room for more than what it has taken already: clients' writes
     * are refused, and reads go on.
     */
    default boolean diskIsFull() {
        return false;
    }

    /**
     * Whether the disk is so full that the store is not flushed: followers take few more entries.
     */
    default boolean diskIsExhausted() {
        return false;
    }

    /** Whether the store keeps up with what it is given; where not, no writes are taken. */
    boolean storeKeepsUp();

    /**
     * For how many nanoseconds on end the store has not kept up, or has written nothing of what it
     * was given. After {@code Timing.stallNanos} this node gives up every leadership: another one
     * may do better, and groups that are only followed here can be what this store cannot bear.
     */
    long storeBehindNanos();

    default SplitLimits splitLimits() {
        return SplitLimits.DEFAULT;
    }

    /** Whether this node may lead groups; where not, others are to do it. */
    default boolean mayLead() {
        return true;
    }

    /** The wall clock in milliseconds since 1970. */
    long wallClockMillis();

    /** This node has begun to serve a group as its leader, or leads it no more; to be reported. */
    default void serves(GroupId group, boolean serves) {}

    /** This node leads the system group from now on (in the round given), or does so no more. */
    void systemLeadership(boolean leads, long ballotRound);

    /** A client's expression could not be evaluated: a mistake in this program, to be reported. */
    void evaluationFailed(GroupId group, Throwable cause);

    /** The same of a committed entry that could not be applied; its replica stops. */
    void applyFailed(GroupId group, RuntimeException cause);

    /** A replica has damage, and refuses these keys until they are repaired; to be reported. */
    default void damageFound(GroupId group, String detail) {}

    default void damageRepaired(GroupId group) {}

    /** A value passes its checksum and cannot be decoded; to be reported. */
    default void undecodable(GroupId group, byte[] key, String detail) {}

    /** A replica has stopped because it cannot go on; the others carry the group. */
    void replicaStopped(GroupId group, String reason);
}
