package dev.stator.server.roles.runtime;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.replication.GroupId;

/**
 * The log of a node of which nothing outlasts the process: nobody would read it. So it keeps
 * nothing, and a write waits for no thread but those of the shards.
 */
public final class DiscardingLog implements RecordLog {
    private final Listener listener;

    /** Each used by its shard's thread alone. */
    private final long[] records;

    public DiscardingLog(int shards, Listener listener) {
        this.listener = listener;
        this.records = new long[shards];
    }

    @Override
    public void start() {}

    /** The shard hears of it after the present task, as of a log on a disk. */
    @Override
    public void append(int shard, GroupId group, ReplicaRecord record) {
        listener.synced(shard, ++records[shard]);
    }

    @Override
    public void write() {}

    @Override
    public void close() {}
}
