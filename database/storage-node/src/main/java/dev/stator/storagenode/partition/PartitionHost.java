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
 * What a partition's replica asks of the node that hosts it. All calls are made by the group's
 * owner thread, and every completion comes back on it, exactly once. Nothing comes back from within
 * a call: neither a completion from within the call that asked, nor another request from within an
 * answer.
 */
public interface PartitionHost {
    /** At once, rather than after other replicas were asked: SDKs repeat it for a while. */
    PartitionResponse DISK_FULL =
            new PartitionResponse.Refused(
                    new ApiError.ServiceUnavailable(
                            "The disk of the server is full. Nothing was written; writes are accepted again when there is free space. Reads are not affected."),
                    0);

    /** The answer to a write that was not taken for any other reason. */
    PartitionResponse NOT_PROPOSED = Refusals.NOT_PROPOSED;

    /**
     * Proposes a command to the group's log.
     *
     * @return the LSN it will have if it is committed, higher than all before; empty where the
     *     group does not take it (not leading, or too much is in flight), and then nothing was done
     */
    OptionalLong propose(byte[] command);

    /** Asks for a call of {@link Partition#flush} after the present events. */
    void flushLater();

    /** Returns the feature level that is in force. */
    int featureLevel();

    /** What a client is told whose write was not taken. */
    PartitionResponse notProposed();

    /** Whether this replica leads, and holds a lease at this moment. */
    boolean holdsLease();

    /**
     * Whether this replica has held, recently enough to answer eventually consistent reads, all
     * that its leader had committed.
     */
    boolean servesEventualReads();

    /** The node that leads the group, as far as this replica knows. */
    Optional<NodeId> leader();

    /**
     * Reads one value of the store, as it is at the call or later; null where there is none. The
     * array is the reader's.
     *
     * @param damaged called instead of {@code then} where the store finds its content damaged; the
     *     host knows of it then
     */
    void read(byte[] key, Consumer<byte @Nullable []> then, Runnable damaged);

    /** Makes the reads on one other thread, or none of them if the caller has given up by then. */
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
     * Somebody waits until the store has all that is committed: what is on its way there is not to
     * wait for long until more has come together. A hint only.
     */
    void expediteStore(Urgency urgency);

    /** How soon what is committed is to be in the store. */
    enum Urgency {
        /** A client waits for it, or for the leader that needs it. */
        NOW,

        /** Work behind the scenes goes on with it, such as feeding an index. */
        SOON
    }

    /** Calls back after a short while if this leadership lasts: damage may be repaired by then. */
    void retryLater(Runnable again);

    /** How a scan ends: one of the two is called. */
    interface ScanEnd {
        /** Returns the account whose share of the readers the scan takes. */
        default long account() {
            return Tenant.NONE.account();
        }

        void done();

        /** The store found its content damaged; the host knows of it. */
        void damaged();
    }

    /**
     * How large an item collection of a table with local secondary indexes may become, in bytes.
     */
    long collectionBytesMax();

    /** The entries of the log above this one are in memory. */
    long baseLsn();

    /** A committed entry that is in memory. */
    LogEntry logEntry(long lsn);

    /**
     * Reads what the node's change log has of the group, in the order of the log.
     *
     * @param page takes the entries; used by one other thread until the read has ended
     * @param then is told up to which LSN entries are missing; zero for none
     */
    void readChangeLog(long afterLsn, long toLsn, StreamPageBuilder page, LongConsumer then);

    /** The partition has taken a request for a key, or an entry of its index. */
    void accessed(PlacementKey key, boolean writes);

    /** How busy the calls to all its partitions keep the shard, from 0 to 1. */
    double load();

    /** The wall clock in milliseconds since 1970, for the timestamps of items. */
    long wallClockMillis();

    /** Returns the latest time that a leader may have settled by now; zero without an archive. */
    long maxClosedMicros();

    /** Returns null where entries are not dated: without an archive, or below its feature level. */
    @Nullable ClockJumps clockJumps();

    /** Whether the deadline of the call has passed, so that nobody waits for its answer. */
    boolean hasTimedOut(Caller caller);

    /** Answers the call that {@code caller} stands for. */
    void answer(Caller caller, PartitionResponse response);

    /**
     * The store has given a value that passes its checksum and cannot be decoded. Other replicas
     * have the same bytes, so it is reported and nothing is repaired.
     *
     * @param key in the store
     */
    void corrupt(byte[] key, String detail);

    /**
     * A client's expression could not be evaluated, because of a mistake in this program. Its
     * request was refused and nothing was done.
     */
    void evaluationFailed(Throwable cause);

    /** This leader has deleted an item whose time to live had passed. */
    void itemExpired();

    /** Takes values of a scan one after the other. */
    interface Collector {
        /**
         * @param key the collector's from now on
         * @param value the collector's from now on
         * @return whether the next one is wanted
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

    /** The partition itself; the host gives it the answer. */
    interface InternalCaller extends Caller {
        void answered(PartitionResponse response);
    }
}
