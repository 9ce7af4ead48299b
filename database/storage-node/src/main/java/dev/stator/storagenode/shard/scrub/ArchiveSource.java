package dev.stator.storagenode.shard.scrub;

import dev.stator.model.key.KeyRange;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ArchiveCopy;
import dev.stator.storagenode.shard.port.ArchiveCopy.Outcome;
import dev.stator.storagenode.shard.port.ScrubPort;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reads the archive for all passes of one shard. Once an urgent query has timed out, the next ones
 * wait only briefly, so that an operator does not wait that long for each partition.
 */
final class ArchiveSource {
    private static final long SLOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ShardContext shard;
    private final ScrubPort port;
    private long slowUntilNanos;
    private boolean hasUpdates;

    ArchiveSource(ShardContext shard, ScrubPort port) {
        this.shard = shard;
        this.port = port;
        this.slowUntilNanos = shard.nowNanos();
    }

    ArchiveQuery query(ScrubStep step, KeyRange range, boolean ofEachRow) {
        return new ArchiveQuery(shard, this::read, step, range, ofEachRow);
    }

    private void read(ArchiveCopy.Read read, Collector collector, Consumer<Outcome> then) {
        Consumer<Outcome> completion = then.andThen(_ -> hasUpdates = true);
        port.archive()
                .ifPresentOrElse(
                        copy -> copy.read(read, collector, completion),
                        () -> completion.accept(Outcome.NOT_ARCHIVED));
    }

    /** Returns whether a read has ended since the last call. */
    boolean takeUpdates() {
        boolean had = hasUpdates;
        hasUpdates = false;
        return had;
    }

    /** Advances a query, and returns whether it is over. */
    boolean advance(ArchiveQuery query, boolean isUrgent) {
        if (!isUrgent) {
            return query.advance(false, ArchiveQuery.TIMEOUT_NANOS);
        }
        boolean isSlow = slowUntilNanos - shard.nowNanos() > 0;
        boolean isOver =
                query.advance(
                        true,
                        isSlow
                                ? ArchiveQuery.SHORT_TIMEOUT_NANOS
                                : ArchiveQuery.URGENT_TIMEOUT_NANOS);
        if (isOver && !isSlow && query.isOpen()) {
            slowUntilNanos = shard.nowNanos() + SLOW_NANOS;
        }
        return isOver;
    }

    void reportMismatch(ScrubStep step) {
        port.archive().ifPresent(copy -> copy.reportMismatch(step.partition().group(), step.lsn()));
    }
}
