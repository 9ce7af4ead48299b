package dev.stator.storagenode.partition;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.clock.ClockJumps;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.vector.VectorCache;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A host without a log in memory or an archive, for tests that replace only some answers. */
public interface PlainPartitionHost extends PartitionHost {
    @Override
    default void flushLater() {}

    @Override
    default int featureLevel() {
        return FeatureLevel.FIRST;
    }

    @Override
    default PartitionResponse notProposed() {
        return Refusals.NOT_PROPOSED;
    }

    @Override
    default void expediteStore(Urgency urgency) {}

    @Override
    default void retryLater(Runnable again) {}

    @Override
    default long baseLsn() {
        return 0;
    }

    @Override
    default LogEntry logEntry(long lsn) {
        throw new IllegalStateException("no log in memory");
    }

    @Override
    default void readChangeLog(
            long afterLsn, long toLsn, StreamPageBuilder page, LongConsumer then) {
        then.accept(toLsn);
    }

    @Override
    default void accessed(PlacementKey key, boolean writes) {}

    @Override
    default double load() {
        return 0;
    }

    @Override
    default long maxClosedMicros() {
        return 0;
    }

    @Override
    default @Nullable ClockJumps clockJumps() {
        return null;
    }

    @Override
    default boolean hasTimedOut(Caller caller) {
        return false;
    }

    @Override
    default void itemExpired() {}

    @Override
    default void read(ChainedReads reads, Caller caller, Runnable then, Runnable damaged) {
        throw new IllegalStateException("no vector index");
    }

    @Override
    default VectorCache vectorCache() {
        throw new IllegalStateException("no vector index");
    }

    @Override
    default void onLockWait(Caller caller) {}

    @Override
    default void onProposed(Caller caller) {}
}
