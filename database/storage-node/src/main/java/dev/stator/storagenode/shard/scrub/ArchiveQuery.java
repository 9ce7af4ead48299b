package dev.stator.storagenode.shard.scrub;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.scrub.ScrubMessage.Digest;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ArchiveCopy;
import dev.stator.storagenode.shard.port.ArchiveCopy.Outcome;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the archive for the digest of one range at one step. It is retried until the archive has
 * that copy, cannot have it, or time is up.
 */
final class ArchiveQuery {
    /**
     * This exceeds the time between two uploads, and the archiver's wait for a hole to be filled.
     */
    static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** This is below the timeout of an operator's command. */
    static final long URGENT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(40);

    /** The timeout for an object store that fails. */
    static final long SHORT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long URGENT_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Reads as {@link ArchiveCopy#read} does. */
    interface Reader {
        void read(ArchiveCopy.Read read, Collector collector, Consumer<Outcome> then);
    }

    private final ShardContext shard;
    private final Reader archive;
    private final ScrubStep step;
    private final KeyRange range;
    private final boolean ofEachRow;
    private final long beganNanos;

    private Outcome outcome = Outcome.BEHIND;
    private @Nullable Digest digest;
    private boolean isReading;
    private long askAtNanos;

    /** When the object store last answered. */
    private long answeredNanos;

    /**
     * @param ofEachRow whether the rows are listed; a step waits for that, so it is always urgent
     */
    ArchiveQuery(
            ShardContext shard, Reader archive, ScrubStep step, KeyRange range, boolean ofEachRow) {
        this.shard = shard;
        this.archive = archive;
        this.step = step;
        this.range = range;
        this.ofEachRow = ofEachRow;
        this.beganNanos = shard.nowNanos();
        this.askAtNanos = beganNanos;
        this.answeredNanos = beganNanos;
    }

    /** Asks if that is due, and returns whether the query is over. */
    boolean advance(boolean isUrgent, long timeoutNanos) {
        long nowNanos = shard.nowNanos();
        boolean isOver =
                switch (outcome) {
                    case READ, NOT_ARCHIVED, SUPERSEDED, DAMAGED -> true;
                    case UNAVAILABLE -> nowNanos - answeredNanos >= SHORT_TIMEOUT_NANOS;
                    // A difference must not wait for a new full copy, which might include the wrong
                    // rows.
                    case GAP -> ofEachRow;
                    case BEHIND -> false;
                };
        if (isOver || nowNanos - beganNanos >= timeoutNanos) {
            return true;
        }
        if (!isReading && nowNanos - askAtNanos >= 0) {
            ask(isUrgent);
        }
        return false;
    }

    private void ask(boolean isUrgent) {
        isReading = true;
        Digester digester = new Digester(step.bytesMax(), ofEachRow);
        archive.read(
                step.read(range, isUrgent),
                digester,
                ended -> {
                    isReading = false;
                    outcome = ended;
                    askAtNanos = shard.nowNanos() + (isUrgent ? URGENT_RETRY_NANOS : RETRY_NANOS);
                    if (ended != Outcome.UNAVAILABLE) {
                        answeredNanos = shard.nowNanos();
                    }
                    if (ended == Outcome.READ) {
                        digest = digester.finish(new byte[0]);
                    }
                });
    }

    /** Returns whether more time might have brought the digest. */
    boolean isOpen() {
        return outcome == Outcome.BEHIND || (outcome == Outcome.GAP && !ofEachRow);
    }

    /** Returns the last outcome. */
    Outcome outcome() {
        return outcome;
    }

    Optional<Digest> digest() {
        return Optional.ofNullable(digest);
    }
}
