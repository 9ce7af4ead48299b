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
 * The archive, as the passes of one shard share it. Once an urgent question has waited in vain, the
 * next ones wait only briefly, so that an operator does not wait that long for each partition.
 */
final class Witness {
    private static final long DOUBTED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ShardContext shard;
    private final ScrubPort port;
    private long doubtedUntilNanos;
    private boolean hasNews;

    Witness(ShardContext shard, ScrubPort port) {
        this.shard = shard;
        this.port = port;
        this.doubtedUntilNanos = shard.nowNanos();
    }

    ArchiveQuestion ask(Step step, KeyRange range, boolean ofEachRow) {
        return new ArchiveQuestion(shard, this::read, step, range, ofEachRow);
    }

    private void read(ArchiveCopy.Read read, Collector collector, Consumer<Outcome> then) {
        Consumer<Outcome> told = then.andThen(_ -> hasNews = true);
        port.archive()
                .ifPresentOrElse(
                        copy -> copy.read(read, collector, told),
                        () -> told.accept(Outcome.NOT_ARCHIVED));
    }

    /** Returns whether a read has ended since the last call. */
    boolean takeNews() {
        boolean had = hasNews;
        hasNews = false;
        return had;
    }

    /** Goes on with a question, and returns whether it is over. */
    boolean advance(ArchiveQuestion question, boolean isUrgent) {
        if (!isUrgent) {
            return question.advance(false, ArchiveQuestion.PATIENCE_NANOS);
        }
        boolean isDoubted = doubtedUntilNanos - shard.nowNanos() > 0;
        boolean isOver =
                question.advance(
                        true,
                        isDoubted
                                ? ArchiveQuestion.SHORT_PATIENCE_NANOS
                                : ArchiveQuestion.URGENT_PATIENCE_NANOS);
        if (isOver && !isDoubted && question.isOpen()) {
            doubtedUntilNanos = shard.nowNanos() + DOUBTED_NANOS;
        }
        return isOver;
    }

    void contradict(Step step) {
        port.archive().ifPresent(copy -> copy.contradict(step.partition().group(), step.lsn()));
    }
}
