package dev.stator.archive.jobs;

import dev.stator.model.table.TableId;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobWorker.State;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.jobs.LoadPort.Outcome;
import dev.stator.protocol.jobs.LoadPort.Row;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of a feed into a table, in batches. It retries a batch until it is loaded, and
 * its progress covers only batches that have no unloaded one before them.
 *
 * <p>The loader yields to clients. A slow batch halves the batches in flight, and a deferred one
 * leaves a single one, after a pause that doubles. Each quick batch adds one.
 *
 * <p>One thread owns it; only outcomes arrive from others.
 */
public final class Loader implements JobRun {
    static final int BATCH_ITEMS_MAX = 128;

    /** A batch ends with the item that reaches this size. */
    static final int BATCH_BYTES = 128 << 10;

    static final int BATCHES_MAX = 6;

    /** No further batch is read while this much is held. Only large items reach it. */
    private static final int HELD_BYTES_MAX = 1 << 20;

    /** A batch that takes longer shows that the cluster is busy. */
    static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * A batch without an outcome is sent again after this time, which is far above a router's
     * deadline.
     */
    static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** Yields the rows to load. */
    public interface Feed extends AutoCloseable {
        /** Returns the next row; null at the end, and after a bounded piece of work without one. */
        @Nullable Row next() throws IOException;

        boolean hasEnded();

        /** Returns the checkpoint that is reached once all rows so far are loaded. */
        JobProgress progress();

        @Override
        default void close() {}
    }

    private record Answer(Outcome outcome, long tookNanos) {}

    /** One attempt to load a batch. */
    private static final class Attempt {
        final long sentNanos;
        volatile @Nullable Answer answer;

        Attempt(long sentNanos) {
            this.sentNanos = sentNanos;
        }
    }

    private static final class Batch {
        final List<Row> rows;
        final JobProgress reached;
        boolean isLoaded;

        /** Null unless the batch is in flight. */
        @Nullable Attempt attempt;

        Batch(List<Row> rows, JobProgress reached) {
            this.rows = rows;
            this.reached = reached;
            this.isLoaded = rows.isEmpty();
        }
    }

    private final Context context;
    private final TableId table;
    private final Feed feed;
    private final Deque<Batch> batches = new ArrayDeque<>();
    private JobProgress progress;
    private int inFlightMax = 1;
    private long pauseNanos;
    private long pausedUntilNanos;

    /** The latest outcome, or the first rejection. */
    private Outcome lastOutcome = new LoadPort.Loaded();

    public Loader(Context context, TableId table, Feed feed) {
        this.context = context;
        this.table = table;
        this.feed = feed;
        this.progress = feed.progress();
        this.pausedUntilNanos = context.clock().getAsLong();
    }

    @Override
    public JobProgress progress() {
        return progress;
    }

    @Override
    public State state() {
        return switch (lastOutcome) {
            case LoadPort.Rejected _ -> State.FAILED;
            case LoadPort.Deferred _ -> State.WAITING;
            case LoadPort.Loaded _ -> feed.hasEnded() && isDrained() ? State.DONE : State.RUNNING;
        };
    }

    @Override
    public String reason() {
        return switch (lastOutcome) {
            case LoadPort.Rejected(String reason) -> reason;
            case LoadPort.Deferred(String reason) -> reason;
            case LoadPort.Loaded _ -> "";
        };
    }

    @Override
    public boolean isDrained() {
        return batches.isEmpty();
    }

    @Override
    public void close() {
        feed.close();
    }

    /** Takes the outcomes that have arrived, and sends one batch at most. */
    @Override
    public long step(boolean mayRead) throws IOException {
        long nowNanos = context.clock().getAsLong();
        boolean wasWaiting = state() == State.WAITING;
        batches.forEach(batch -> takeOutcome(batch, nowNanos));
        while (!batches.isEmpty() && batches.getFirst().isLoaded) {
            progress = batches.removeFirst().reached;
        }
        if (wasWaiting && state() == State.RUNNING) {
            return 0; // Auto-admin must count the job's attempt again before anything is parsed.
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
        if (next == null
                && mayRead
                && !feed.hasEnded()
                && batches.size() < BATCHES_MAX
                && feed.progress().sizeBytes() - progress.sizeBytes() < HELD_BYTES_MAX) {
            next = read();
        }
        if (next == null) {
            return PAUSE_NANOS_MAX;
        }
        if (!next.isLoaded) {
            send(next);
        }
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
            adaptRate(answer, nowNanos);
        }
    }

    private void adaptRate(Answer answer, long nowNanos) {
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

    private Batch read() throws IOException {
        List<Row> rows = new ArrayList<>();
        long endBytes = feed.progress().sizeBytes() + BATCH_BYTES;
        try {
            while (rows.size() < BATCH_ITEMS_MAX && feed.progress().sizeBytes() < endBytes) {
                Row row = feed.next();
                if (row == null) {
                    break;
                }
                rows.add(row);
            }
        } finally {
            // After a failure the feed continues after these rows.
            batches.add(new Batch(rows, feed.progress()));
        }
        return batches.getLast();
    }

    private void send(Batch batch) {
        Attempt attempt = new Attempt(context.clock().getAsLong());
        batch.attempt = attempt;
        context.port()
                .load(
                        table,
                        batch.rows,
                        outcome -> {
                            attempt.answer =
                                    new Answer(
                                            outcome,
                                            context.clock().getAsLong() - attempt.sentNanos);
                            context.wake().run();
                        });
    }
}
