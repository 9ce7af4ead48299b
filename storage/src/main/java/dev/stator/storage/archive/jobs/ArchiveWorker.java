package dev.stator.storage.archive.jobs;

import dev.stator.core.jobs.JobOrder;
import dev.stator.core.jobs.JobProgress;
import dev.stator.core.jobs.JobWorker;
import dev.stator.core.jobs.LoadPort;
import dev.stator.core.jobs.TableMoment;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The worker of jobs. It has one cursor and one {@link Loader} at a time, so its memory does not
 * depend on the number or the size of jobs. The jobs take turns, and a small restore does not wait
 * for the end of a large one.
 *
 * <p>Auto-admin calls {@link #assign} and {@link #reports}. Another thread calls {@link #step},
 * which may block.
 */
public final class ArchiveWorker implements JobWorker {
    /** How long a job runs while another one is ready. */
    static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How many reads of single items may wait. */
    static final int LOOKUPS_MAX = 16;

    private static final long RETRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** An assigned job. But for its report, only the stepping thread uses it. */
    private static final class Assigned {
        final JobOrder order;
        volatile Report report;
        long retryNanos;
        long dueNanos;

        Assigned(JobOrder order, long nowNanos) {
            this.order = order;
            this.report = new Report(order.id(), State.RUNNING, order.from(), "");
            this.dueNanos = nowNanos;
        }

        boolean hasEnded() {
            return report.state() == State.DONE || report.state() == State.FAILED;
        }

        void tell(State state, JobProgress progress, String reason) {
            report = new Report(order.id(), state, progress, reason);
        }
    }

    private record Turn(Assigned job, Loader loader, long beganNanos) {}

    private record Lookup(
            TableMoment moment, PlacementKey key, AtomicReference<Optional<Found>> found) {}

    private final BlockingQueue<Lookup> lookups = new ArrayBlockingQueue<>(LOOKUPS_MAX);
    private final ItemSource source;
    private final Loader.Surroundings surroundings;
    private volatile List<Assigned> jobs = List.of();
    private @Nullable Turn turn;

    /**
     * @param clock monotonic nanoseconds; any thread may read it
     * @param wake makes the next step due; any thread may call it
     */
    public ArchiveWorker(ItemSource source, LoadPort port, LongSupplier clock, Runnable wake) {
        this.source = source;
        this.surroundings = new Loader.Surroundings(port, clock, wake);
    }

    @Override
    public void assign(List<JobOrder> orders) {
        jobs = orders.stream().map(this::assigned).toList();
        surroundings.wake().run();
    }

    private Assigned assigned(JobOrder order) {
        return jobs.stream()
                .filter(job ->
                        job.order.id() == order.id() && job.order.task().equals(order.task()))
                .findFirst()
                .orElseGet(() -> new Assigned(order, nowNanos()));
    }

    @Override
    public List<Report> reports() {
        return jobs.stream().map(job -> job.report).toList();
    }

    @Override
    public Supplier<Optional<Found>> find(TableMoment moment, PlacementKey key) {
        Lookup lookup = new Lookup(moment, key, new AtomicReference<>(Optional.empty()));
        if (!lookups.offer(lookup)) {
            return () -> Optional.of(new Found(Optional.empty(), "too many reads are waiting"));
        }
        surroundings.wake().run();
        return lookup.found()::get;
    }

    private Found read(Lookup lookup) {
        try {
            ItemSource.Entry entry =
                    source.open(lookup.moment(), new KeyRange(lookup.key(), lookup.key().next()))
                            .next();
            return new Found(Optional.ofNullable(entry).map(found -> found.item().item()), "");
        } catch (IOException | MalformedEncodingException e) {
            return new Found(Optional.empty(), reasonOf(e));
        }
    }

    private static String reasonOf(Exception e) {
        return Objects.requireNonNullElse(e.getMessage(), e.toString());
    }

    private long nowNanos() {
        return surroundings.clock().getAsLong();
    }

    /** Does a bounded piece of work, and returns the milliseconds until the next step is due. */
    public long step() {
        Lookup lookup = lookups.poll();
        if (lookup != null) {
            lookup.found().set(Optional.of(read(lookup)));
            return 0;
        }
        if (turn != null && !jobs.contains(turn.job())) {
            turn = null;
        }
        Assigned job = turn != null ? turn.job() : next().orElse(null);
        long waitNanos = job == null ? IDLE_NANOS : turn != null ? 0 : job.dueNanos - nowNanos();
        if (job != null && waitNanos <= 0) {
            waitNanos = attempt(job);
        }
        return Math.ceilDiv(waitNanos, TimeUnit.MILLISECONDS.toNanos(1));
    }

    /** Returns the job that has been due the longest, or will be first. */
    private Optional<Assigned> next() {
        long nowNanos = nowNanos();
        return jobs.stream()
                .filter(job -> !job.hasEnded())
                .min(Comparator.comparingLong(job -> job.dueNanos - nowNanos));
    }

    private long attempt(Assigned job) {
        try {
            if (turn == null) {
                turn = new Turn(job, loaderOf(job), nowNanos());
            }
            return advance(turn);
        } catch (ItemSource.ItemsLostException e) {
            job.tell(State.FAILED, job.report.progress(), reasonOf(e));
        } catch (RuntimeException e) {
            // The job would move to the next node, and stop that one too.
            job.tell(State.FAILED, job.report.progress(), e.toString());
        } catch (IOException e) {
            job.tell(State.WAITING, job.report.progress(), reasonOf(e));
            job.retryNanos = Math.clamp(job.retryNanos * 3 / 2, RETRY_NANOS_MIN, RETRY_NANOS_MAX);
            job.dueNanos = nowNanos() + job.retryNanos;
        }
        turn = null;
        return 0;
    }

    private Loader loaderOf(Assigned job) throws IOException {
        JobProgress from = job.report.progress();
        KeyRange rest =
                from.after().map(key -> new KeyRange(key.next(), null)).orElse(KeyRange.ALL);
        return switch (job.order.task()) {
            case JobOrder.Load load ->
                    new Loader(surroundings, load.target(), source.open(load.source(), rest), from);
        };
    }

    private long advance(Turn present) throws IOException {
        Assigned job = present.job();
        Loader loader = present.loader();
        boolean isOver = nowNanos() - present.beganNanos() >= TURN_NANOS && isAnotherDue(job);
        long waitNanos = loader.step(!isOver);
        if (!loader.progress().equals(job.report.progress())) {
            job.retryNanos = 0;
        }
        switch (loader.lastOutcome()) {
            case LoadPort.Rejected(String reason) ->
                    job.tell(State.FAILED, loader.progress(), reason);
            case LoadPort.Deferred(String reason) ->
                    job.tell(State.WAITING, loader.progress(), reason);
            case LoadPort.Loaded _ ->
                    job.tell(loader.isDone() ? State.DONE : State.RUNNING, loader.progress(), "");
        }
        if (job.hasEnded()
                || (isOver && (loader.isDrained() || job.report.state() == State.WAITING))) {
            job.dueNanos = nowNanos();
            turn = null;
            return 0;
        }
        return waitNanos;
    }

    private boolean isAnotherDue(Assigned running) {
        return jobs.stream()
                .anyMatch(job ->
                        !job.equals(running) && !job.hasEnded() && job.dueNanos - nowNanos() <= 0);
    }
}
