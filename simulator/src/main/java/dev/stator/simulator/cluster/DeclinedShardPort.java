package dev.stator.simulator.cluster;

import dev.stator.model.table.TableId;
import dev.stator.protocol.items.Tenant;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.partition.ExpiryClock;
import dev.stator.storagenode.partition.MemoryState;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.Optional;

/** The part of a shard's port that the simulator does not run. */
abstract class DeclinedShardPort implements ShardPort {

    @Override
    @NotSimulated
    public final boolean storeIsBeingSalvaged() {
        return false;
    }

    @Override
    @NotSimulated
    public final void indexProgressed(
            TableId index, GroupId source, long recordedBytes, long takenBytes) {}

    @Override
    @NotSimulated
    public final boolean awaitIndex(TableId table, Tenant reader, Runnable then) {
        return false;
    }

    @Override
    @NotSimulated
    public final Optional<ExpiryClock> movedClock(TableId table) {
        return Optional.empty();
    }

    @Override
    @NotSimulated
    public final MemoryState memory() {
        return MemoryState.UNUSED;
    }

    @Override
    @NotSimulated
    public final void servingChanged(GroupId group, boolean serves) {}

    @Override
    @NotSimulated
    public final void damageFound(GroupId group, String detail) {}

    @Override
    @NotSimulated
    public final void damageRepaired(GroupId group) {}

    @Override
    @NotSimulated
    public final void itemExpired(TableId table) {}
}
