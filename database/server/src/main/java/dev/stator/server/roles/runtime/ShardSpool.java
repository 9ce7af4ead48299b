package dev.stator.server.roles.runtime;

import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.port.SpoolSink;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Connects one shard to the node's spool.
 *
 * @param views a full copy uses the scrub's views, which check the files of the rows that they read
 * @param shard runs a completion as an event of the shard
 */
record ShardSpool(NodeSpool spool, ScrubPort views, Executor shard) implements SpoolPort {
    @Override
    public SpoolSink sink() {
        return spool.sink();
    }

    @Override
    public long monotonicMicros() {
        return TimeUnit.NANOSECONDS.toMicros(MonotonicClock.ofAnyThread().getAsLong());
    }

    @Override
    public long closeLagMicros() {
        return spool.closeLagMicros();
    }

    @Override
    public void flush(Runnable then) {
        spool.flush(() -> shard.execute(then));
    }

    @Override
    public void viewAfterBatches(Consumer<SnapshotView> then) {
        views.viewAfterBatches(then);
    }
}
