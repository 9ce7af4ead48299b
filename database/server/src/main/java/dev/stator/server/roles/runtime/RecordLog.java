package dev.stator.server.roles.runtime;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.replication.GroupId;
import java.io.Closeable;

/** Where the shards of a node put what must outlast a crash, as far as anything does. */
public interface RecordLog extends Closeable {
    /** What the log tells the shards. */
    interface Listener {
        /** So many records of the shard are durable. */
        void synced(int shard, long records);

        /** The group is to write a reset record, so that the oldest segment can go. */
        void wantsCheckpoint(GroupId group);

        /** What the logs of all groups hold. */
        default long logBytes() {
            return 0;
        }
    }

    void start();

    /** May be called by any shard's thread; the records of one shard stay in order. */
    void append(int shard, GroupId group, ReplicaRecord record);

    /** What was appended is to become durable; until this call it may wait for more. */
    void write();

    /**
     * Has the log give back what space it can, since the disk is full. By any thread.
     *
     * @param freeBytes of the disk
     */
    default void shrink(long freeBytes) {}

    @Override
    void close();
}
