package dev.stator.storagenode.partition;

import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.clock.ClockJumps;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.vector.VectorCache;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The port from a partition to the replica that hosts it.
 *
 * <p>The shard's thread makes all calls, and each completion runs on it exactly once. Nothing is
 * re-entrant: no completion runs within the call that asked for it, and no request arrives within
 * an answer.
 */
public interface PartitionHost {
    /**
     * The answer to a write on a full disk. The router tries no other replica; SDKs retry for a
     * while.
     */
    PartitionResponse DISK_FULL =
            new PartitionResponse.Refused(
                    new ApiError.ServiceUnavailable(
                            "The disk of the server is full. Nothing was written; writes are accepted again when there is free space. Reads are not affected."),
                    0);

    /** The answer to a write that the log has refused for any other reason. */
    PartitionResponse NOT_PROPOSED = Refusals.NOT_PROPOSED;

    /**
     * Proposes a command to the group's log.
     *
     * @return the LSN that it will have if it commits, above all earlier ones; empty, with no
     *     effect, if this replica does not lead or too much is in flight
     */
    OptionalLong propose(byte[] command);

    /** Asks for a call of {@link Partition#flush} after the present events. */
    void flushLater();

    /** Returns the feature level that is in force. */
    int featureLevel();

    /** Notes that a call waits for another write, or for a split. It only names the time. */
    void onLockWait(Caller caller);

    /** Notes that a call's write is proposed. It only names the time. */
    void onProposed(Caller caller);

    /** Returns the answer to a write that the log has refused. */
    PartitionResponse notProposed();

    /** Returns whether this replica leads, and holds a lease now. */
    boolean holdsLease();

    /**
     * Returns whether this replica was up to date recently enough to answer eventually consistent
     * reads.
     */
    boolean servesEventualReads();

    /** Returns the node that leads the group, as far as this replica knows. */
    Optional<NodeId> leader();

    /**
     * Reads one value of the store, as of the call or later.
     *
     * @param then gets the value, which it may keep, or null if there is none
     * @param damaged runs instead of {@code then} if the store is damaged there; the host has noted
     *     the damage
     */
    void read(byte[] key, Consumer<byte @Nullable []> then, Runnable damaged);

    /** Runs the reads on one other thread, or none of them if the caller has timed out by then. */
    void read(ChainedReads reads, Caller caller, Runnable then, Runnable damaged);

    VectorCache vectorCache();

    /**
     * Reads values in the order of their keys, each as it is at the call or later. The collector is
     * used by one other thread until the scan has ended.
     *
     * @param from inclusive
     * @param to exclusive; null for no upper bound
     */
    void scan(byte[] from, byte @Nullable [] to, boolean forward, Collector collector, ScanEnd end);

    /**
     * Hints that work waits for the store to apply the committed entries, so the store should not
     * wait to fill a larger batch.
     */
    void expediteStore(Urgency urgency);

    /** How soon the store should apply the committed entries. */
    enum Urgency {
        /** A client waits for them, or for a leader that needs them. */
        NOW,

        /** Background work waits for them, such as the feed of an index. */
        SOON
    }

    /** Calls back after a short while if this leadership lasts: damage may be repaired by then. */
    void retryLater(Runnable again);

    /** The completion of a scan. Exactly one of {@code done} and {@code damaged} is called. */
    interface ScanEnd {
        /** Returns the account whose share of the readers the scan takes. */
        default long account() {
            return Tenant.NONE.account();
        }

        void done();

        /** Reports that the scan has met damage, which the host has noted. */
        void damaged();
    }

    /**
     * Returns how large an item collection of a table with local secondary indexes may become, in
     * bytes.
     */
    long collectionBytesMax();

    /** Returns the LSN above which the log's entries are in memory. */
    long baseLsn();

    /** Returns a committed entry, which must be in memory. */
    LogEntry logEntry(long lsn);

    /**
     * Reads the group's entries from the node's change log, in order.
     *
     * @param page takes the entries; one other thread uses it until the read has ended
     * @param then gets the LSN up to which entries are missing, or zero
     */
    void readChangeLog(long afterLsn, long toLsn, StreamPageBuilder page, LongConsumer then);

    /** Counts a request for a key, or a change of an index entry, towards the partition's heat. */
    void accessed(PlacementKey key, boolean writes);

    /** Returns how busy calls keep the whole shard, from 0 to 1. */
    double load();

    /** Returns the wall clock in milliseconds since 1970, for the timestamps of items. */
    long wallClockMillis();

    ExpiryClock expiryClock();

    /**
     * Returns the latest timestamp that any leader may have closed by now; zero without an archive.
     */
    long maxClosedMicros();

    /**
     * Returns null if entries get no time records: without an archive, or below their feature
     * level.
     */
    @Nullable ClockJumps clockJumps();

    /** Returns whether the call's deadline has passed. */
    boolean hasTimedOut(Caller caller);

    /** Answers the call that {@code caller} stands for. */
    void answer(Caller caller, PartitionResponse response);

    /**
     * Reports a value that passes its checksum but cannot be decoded. Other replicas have the same
     * bytes, so a repair would not help.
     *
     * @param key the store key
     */
    void corrupt(byte[] key, String detail);

    /**
     * Reports that a bug has made the evaluation of a client's expression fail. The request was
     * refused without effect.
     */
    void evaluationFailed(Throwable cause);

    /** Counts an item that this leader has deleted for its time to live. */
    void itemExpired();

    /** Takes values of a scan one after the other. */
    interface Collector {
        /**
         * Takes a row, and may keep both arrays.
         *
         * @return whether the scan should continue
         */
        boolean collect(byte[] key, byte[] value);
    }

    /** Stands for a waiting caller; opaque to the partition. */
    interface Caller {
        /**
         * Returns whether the caller's write came with others, with which it may share an entry.
         */
        default boolean isOfBatch() {
            return false;
        }

        /** See {@link Tenant#account}. */
        default long account() {
            return Tenant.NONE.account();
        }
    }

    /** A caller within the shard, which gets its answer by a call instead of a message. */
    interface InternalCaller extends Caller {
        void answered(PartitionResponse response);
    }
}
