package dev.stator.storagenode.shard.port;

import java.util.function.Consumer;

/** What the process provides to a shard for the archive, under the rules of {@link ShardPort}. */
public interface SpoolPort {
    SpoolSink sink();

    /** Returns how far closed timestamps stay behind the clock. It is the same on all nodes. */
    long closeLagMicros();

    /** Reads a clock that runs on while the process pauses, and is never set. */
    long monotonicMicros();

    /**
     * Makes durable what the spool was given so far. It does not wait for space, and it completes
     * also where the disk fails.
     */
    void flush(Runnable then);

    /** Opens a view that has exactly the batches that the shard has given so far. */
    void viewAfterBatches(Consumer<SnapshotView> then);
}
