package dev.stator.server.roles.runtime;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.replication.GroupId;

/**
 * The log of a node whose data is in memory. No restart could read the records, so it discards
 * them, and a write waits only for the shards' threads.
 */
public final class DiscardingLog implements RecordLog {
    private final Listener listener;

    /** The number of records of each shard. Only that shard's thread uses its element. */
    private final long[] records;

    public DiscardingLog(int shards, Listener listener) {
        this.listener = listener;
        this.records = new long[shards];
    }

    @Override
    public void start() {}

    /**
     * Reports the record as synced. The shard sees that after its current task, as with a log on
     * disk.
     */
    @Override
    public void append(int shard, GroupId group, ReplicaRecord record) {
        listener.synced(shard, ++records[shard]);
    }

    @Override
    public void write() {}

    @Override
    public void close() {}
}
