package dev.stator.storage.archive.jobs;

import dev.stator.core.jobs.JobProgress;
import dev.stator.core.jobs.LoadPort;
import dev.stator.core.jobs.LoadPort.Outcome;
import dev.stator.core.jobs.LoadPort.Row;
import dev.stator.model.table.TableId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the items of a cursor into a table, in batches. It retries a batch until it is loaded, and
 * its progress covers only batches that have no unloaded one before them.
 *
 * <p>The loader yields to clients. A slow batch halves the batches in flight, and a deferred one
 * leaves a single one, after a pause that doubles. Each quick batch adds one.
 *
 * <p>One thread owns it; only outcomes arrive from others.
 */
final class Loader {
    static final int BATCH_ITEMS_MAX = 128;

    /** A batch ends with the item that reaches this size. */
    static final int BATCH_BYTES = 128 << 10;

    static final int BATCHES_MAX = 6;

    /** A batch that takes longer shows that the cluster is busy. */
    static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * A batch without an outcome is sent again after this time, which is far above a router's
     * deadline.
     */
    static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /**
     * What a loader needs of its surroundings.
     *
     * @param clock monotonic nanoseconds; any thread may read it
     * @param wake makes the next step due; any thread may call it
     */
    record Surroundings(LoadPort port, LongSupplier clock, Runnable wake) {}

    private record Answer(Outcome outcome, long tookNanos) {}

    /** One sending of a batch. */
    private static final class Attempt {
        final long sentNanos;
        volatile @Nullable Answer answer;

        Attempt(long sentNanos) {
            this.sentNanos = sentNanos;
        }
    }

    private static final class Batch {
        final List<Row> rows = new ArrayList<>();
        long sizeBytes;
        boolean isLoaded;

        /** Null unless the batch is in flight. */
        @Nullable Attempt attempt;
    }

    private final Surroundings surroundings;
    private final TableId table;
    private final ItemSource.Cursor cursor;
    private final Deque<Batch> batches = new ArrayDeque<>();
    private JobProgress progress;
    private boolean hasReadAll;
    private int inFlightMax = 1;
    private long pauseNanos;
    private long pausedUntilNanos;
    private Outcome lastOutcome = new LoadPort.Loaded();

    Loader(Surroundings surroundings, TableId table, ItemSource.Cursor cursor, JobProgress from) {
        this.surroundings = surroundings;
        this.table = table;
        this.cursor = cursor;
        this.progress = from;
        this.pausedUntilNanos = surroundings.clock().getAsLong();
    }

    JobProgress progress() {
        return progress;
    }

    /** Returns the latest outcome, or the first rejection. */
    Outcome lastOutcome() {
        return lastOutcome;
    }

    /** Returns whether all that was read is loaded. */
    boolean isDrained() {
        return batches.isEmpty();
    }

    boolean isDone() {
        return hasReadAll && isDrained();
    }

    /**
     * Takes the outcomes that have arrived, and sends one batch at most.
     *
     * @param mayRead false to finish only the batches that were read
     * @return the nanoseconds until the next step is due, unless an outcome arrives
     */
    long step(boolean mayRead) throws IOException {
        long nowNanos = surroundings.clock().getAsLong();
        batches.forEach(batch -> takeOutcome(batch, nowNanos));
        while (!batches.isEmpty() && batches.getFirst().isLoaded) {
            Batch loaded = batches.removeFirst();
            progress =
                    new JobProgress(
                            Optional.of(loaded.rows.getLast().key()),
                            progress.items() + loaded.rows.size(),
                            progress.sizeBytes() + loaded.sizeBytes);
        }
        if (pausedUntilNanos - nowNanos > 0) {
            return pausedUntilNanos - nowNanos;
        }
        if (batches.stream().filter(batch -> batch.attempt != null).count() >= inFlightMax) {
            return PAUSE_NANOS_MAX;
        }
        Batch next =
                batches.stream()
                        .filter(batch -> !batch.isLoaded && batch.attempt == null)
                        .findFirst()
                        .orElse(null);
        if (next == null && mayRead && !hasReadAll && batches.size() < BATCHES_MAX) {
            next = read();
        }
        if (next == null) {
            return PAUSE_NANOS_MAX;
        }
        send(next);
        return 0;
    }

    private void takeOutcome(Batch batch, long nowNanos) {
        Attempt attempt = batch.attempt;
        if (attempt == null) {
            return;
        }
        Answer answer = attempt.answer;
        if (answer == null && nowNanos - attempt.sentNanos >= LOST_NANOS) {
            answer =
                    new Answer(
                            new LoadPort.Deferred("The request router did not answer"), LOST_NANOS);
        }
        if (answer != null) {
            batch.attempt = null;
            batch.isLoaded = answer.outcome() instanceof LoadPort.Loaded;
            lastOutcome = lastOutcome instanceof LoadPort.Rejected ? lastOutcome : answer.outcome();
            adaptPace(answer, nowNanos);
        }
    }

    private void adaptPace(Answer answer, long nowNanos) {
        if (!(answer.outcome() instanceof LoadPort.Loaded)) {
            inFlightMax = 1;
            pauseNanos = Math.clamp(2 * pauseNanos, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
            pausedUntilNanos = nowNanos + pauseNanos;
            return;
        }
        pauseNanos /= 2;
        inFlightMax =
                Math.clamp(
                        answer.tookNanos() > SLOW_NANOS ? inFlightMax / 2 : inFlightMax + 1,
                        1,
                        BATCHES_MAX);
    }

    private @Nullable Batch read() throws IOException {
        Batch batch = new Batch();
        while (!hasReadAll
                && batch.rows.size() < BATCH_ITEMS_MAX
                && batch.sizeBytes < BATCH_BYTES) {
            ItemSource.Entry entry = cursor.next();
            if (entry == null) {
                hasReadAll = true;
            } else {
                batch.rows.add(new Row(entry.key(), entry.item().item()));
                batch.sizeBytes += entry.item().sizeBytes();
            }
        }
        if (batch.rows.isEmpty()) {
            return null;
        }
        batches.add(batch);
        return batch;
    }

    private void send(Batch batch) {
        Attempt attempt = new Attempt(surroundings.clock().getAsLong());
        batch.attempt = attempt;
        surroundings
                .port()
                .load(
                        table,
                        batch.rows,
                        outcome -> {
                            attempt.answer =
                                    new Answer(
                                            outcome,
                                            surroundings.clock().getAsLong() - attempt.sentNanos);
                            surroundings.wake().run();
                        });
    }
}
