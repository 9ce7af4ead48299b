package dev.stator.server.roles.node;

import dev.stator.replication.GroupId;
import dev.stator.server.roles.runtime.FreeSpace;
import dev.stator.server.roles.runtime.NodeSpool;
import dev.stator.server.roles.runtime.RecordLog;
import dev.stator.server.roles.runtime.ShardRunner;
import dev.stator.server.roles.runtime.StoreLoop;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Passes the events of a node's WAL and store to its shards, and reports to both how full the disk
 * is.
 */
final class StorageEvents implements RecordLog.Listener, StoreLoop.Listener {
    private final List<ShardRunner> shards;
    private final Optional<FreeSpace> freeSpace;
    private final Optional<NodeSpool> spool;

    /**
     * @param freeSpace empty if the files are in memory
     */
    StorageEvents(
            List<ShardRunner> shards, Optional<FreeSpace> freeSpace, Optional<NodeSpool> spool) {
        this.spool = spool;
        this.shards = shards;
        this.freeSpace = freeSpace;
    }

    @Override
    public void synced(int shard, long records) {
        shards.get(shard).onLogSynced(records);
    }

    @Override
    public void wantsCheckpoint(GroupId group) {
        shards.get(group.shard(shards.size())).checkpoint(group);
    }

    @Override
    public long logBytes() {
        return shards.stream().mapToLong(ShardRunner::logBytes).sum();
    }

    @Override
    public void applied(int shard, Map<GroupId, Long> lsns) {
        shards.get(shard).onApplied(lsns);
    }

    @Override
    public void flushed(Map<Long, Long> lsns) {
        shards.forEach(shard -> shard.onFlushed(lsns));
    }

    @Override
    public void flushSpool() {
        spool.ifPresent(NodeSpool::flush);
    }

    @Override
    public long spareBytes() {
        return freeSpace.map(FreeSpace::spareBytes).orElse(Long.MAX_VALUE);
    }

    @Override
    public boolean hasSpaceToFlush() {
        return freeSpace.isEmpty() || freeSpace.get().hasSpaceToFlush();
    }

    @Override
    public int shards() {
        return shards.size();
    }
}
