package dev.stator.server.roles.runtime;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.replication.GroupId;
import java.io.Closeable;

/**
 * The log to which a node's shards append the records that must survive a crash. A node in memory
 * discards them.
 */
public interface RecordLog extends Closeable {
    /** The log's callbacks to the shards. */
    interface Listener {
        /** Reports the total number of the shard's records that are durable. */
        void synced(int shard, long records);

        /** Asks the group to write a reset record, so that the oldest segment can be deleted. */
        void wantsCheckpoint(GroupId group);

        /** Returns the total size of all groups' logs. */
        default long logBytes() {
            return 0;
        }
    }

    void start();

    /** May be called by any shard's thread; the records of one shard stay in order. */
    void append(int shard, GroupId group, ReplicaRecord record);

    /**
     * Starts to write and sync the appended records. Until this call, the log may wait for more.
     */
    void write();

    /**
     * Asks the log to free as much space as it can, because the disk is full. Any thread may call
     * it.
     *
     * @param freeBytes the disk's free space
     */
    default void shrink(long freeBytes) {}

    /**
     * Returns the mean time of the syncs since the last call, or the time of the sync in progress
     * if that is longer. If there was none, it returns zero, and makes one for the next call. Any
     * thread may call it.
     */
    default long takeSyncNanos() {
        return 0;
    }

    @Override
    void close();
}
