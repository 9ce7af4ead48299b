package dev.stator.server.node;

import dev.stator.core.format.ReplicaRecord;
import dev.stator.core.format.ReplicaRecordCodec;
import dev.stator.replication.GroupId;
import dev.stator.server.runtime.ShardRunner;
import dev.stator.storage.wal.WalVisitor;
import java.util.List;

/** Passes each record of a node's WAL to the shard of its group, and finds the highest group id. */
final class WalReplay implements WalVisitor {
    private final List<ShardRunner> shards;
    private long lastGroup = GroupId.SYSTEM.value();

    WalReplay(List<ShardRunner> shards) {
        this.shards = shards;
    }

    /** Returns the highest id of a group that the replayed records name, ended groups included. */
    long lastGroup() {
        return lastGroup;
    }

    @Override
    public void record(long groupId, boolean reset, byte[] payload) {
        GroupId group = new GroupId(groupId);
        if (ReplicaRecord.Ended.isKey(group)
                && ReplicaRecordCodec.decode(payload) instanceof ReplicaRecord.Ended ended) {
            ended.groups().ranges().forEach(r -> lastGroup = Math.max(lastGroup, r.last()));
            shards.forEach(shard -> shard.logged().recover(group, payload));
        } else {
            lastGroup = Math.max(lastGroup, groupId);
            shards.get(group.shard(shards.size())).logged().recover(group, payload);
        }
    }

    @Override
    public void forgotten(long groupId) {
        record(groupId, true, ReplicaRecordCodec.encode(new ReplicaRecord.Forgotten()));
    }
}
