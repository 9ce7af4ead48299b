package dev.stator.storagenode.shard;

import dev.stator.protocol.messages.StreamRepairMessage.TimedEntry;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.port.StreamRepairPort;
import java.util.List;

/** A change log that lacks nothing. */
public enum PlainStreamRepairPort implements StreamRepairPort {
    WITHOUT_GAPS;

    @Override
    public void enable() {}

    @Override
    public long durableLsn(GroupId group) {
        return 0;
    }

    @Override
    public void reportLostEnds(int groups) {}

    @Override
    public List<Gap> gaps(GroupId group, long nowMillis) {
        return List.of();
    }

    @Override
    public int damageCount() {
        return 0;
    }

    @Override
    public long wantedSinceMillis(long nowMillis) {
        return 0;
    }

    @Override
    public long fileMillis() {
        return Long.MAX_VALUE;
    }

    @Override
    public void fill(GroupId group, long afterLsn, List<TimedEntry> entries, long nowMillis) {
        throw new AssertionError("there is no gap to fill");
    }
}
