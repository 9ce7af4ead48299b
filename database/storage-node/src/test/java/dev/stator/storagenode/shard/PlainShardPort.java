package dev.stator.storagenode.shard;

import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.partition.ExpiryClock;
import dev.stator.storagenode.partition.MemoryState;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SplitLimits;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.port.StreamRepairPort;
import dev.stator.storagenode.shard.port.TimingPort;
import dev.stator.storagenode.vector.VectorCache;
import java.util.Optional;
import java.util.function.Consumer;

/** A healthy node without an archive, for tests that replace only some answers. */
public interface PlainShardPort extends ShardPort {
    @Override
    default void repairStore(StoreBatch batch) {
        applyToStore(batch);
    }

    @Override
    default boolean storeIsBeingSalvaged() {
        return false;
    }

    @Override
    default void disownDamage(StoreRanges damage) {}

    @Override
    default StreamRepairPort streamRepair() {
        return PlainStreamRepairPort.WITHOUT_GAPS;
    }

    @Override
    default long changeLogExpiryMillis() {
        return 0;
    }

    @Override
    default void expediteStore(Urgency urgency) {}

    @Override
    default void indexProgressed(
            TableId index, GroupId source, long recordedBytes, long takenBytes) {}

    @Override
    default void indexRepairChanged(GroupId source, TableId index, boolean repairs) {}

    @Override
    default boolean awaitIndex(TableId table, Tenant reader, Runnable then) {
        return false;
    }

    @Override
    default Optional<ExpiryClock> movedClock(TableId table) {
        return Optional.empty();
    }

    @Override
    default MemoryState memory() {
        return MemoryState.UNUSED;
    }

    @Override
    default boolean diskIsFull() {
        return false;
    }

    @Override
    default boolean diskIsExhausted() {
        return false;
    }

    @Override
    default SplitLimits splitLimits() {
        return SplitLimits.DEFAULT;
    }

    @Override
    default Optional<ScrubPort> scrub() {
        return Optional.empty();
    }

    @Override
    default Optional<SpoolPort> spool() {
        return Optional.empty();
    }

    @Override
    default Throttling throttling() {
        return Throttling.OFF;
    }

    @Override
    default boolean isWithdrawn() {
        return false;
    }

    @Override
    default boolean mayLead() {
        return true;
    }

    @Override
    default long disputedMillis() {
        return 0;
    }

    @Override
    default void servingChanged(GroupId group, boolean serves) {}

    @Override
    default void damageFound(GroupId group, String detail) {}

    @Override
    default void damageRepaired(GroupId group) {}

    @Override
    default void itemExpired(TableId table) {}

    @Override
    default void undecodable(GroupId group, byte[] key, String detail) {}

    @Override
    default void readStore(
            ChainedReads reads, Tenant tenant, Runnable then, Consumer<String> damaged) {
        throw new IllegalStateException("no vector index");
    }

    @Override
    default VectorCache vectorCache() {
        throw new IllegalStateException("no vector index");
    }

    @Override
    default NodeSpeeds speeds() {
        return NodeSpeeds.ALL_FAST;
    }

    @Override
    default TimingPort timing() {
        return TimingPort.NONE;
    }

    @Override
    default long capacityUnits() {
        return Integer.MAX_VALUE;
    }
}
