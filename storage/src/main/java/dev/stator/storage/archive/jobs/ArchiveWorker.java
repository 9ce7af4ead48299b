package dev.stator.storage.archive.jobs;

import dev.stator.core.jobs.JobOrder;
import dev.stator.core.jobs.JobProgress;
import dev.stator.core.jobs.JobWorker;
import dev.stator.core.jobs.LoadPort;
import dev.stator.core.jobs.TableMoment;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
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
 * The worker of jobs. It has one {@link JobRun} at a time, so its memory does not depend on the
 * number or the size of jobs. The jobs take turns, and a small restore does not wait for the end of
 * a large one.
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

    private record Turn(Assigned job, JobRun run, long beganNanos) {}

    private record Lookup(
            TableMoment moment, PlacementKey key, AtomicReference<Optional<Found>> found) {}

    private final BlockingQueue<Lookup> lookups = new ArrayBlockingQueue<>(LOOKUPS_MAX);
    private final ItemSource source;
    private final JobRun.Opener others;
    private final JobRun.Surroundings surroundings;
    private volatile List<Assigned> jobs = List.of();
    private @Nullable Turn turn;

    /**
     * @param clock monotonic nanoseconds; any thread may read it
     * @param wake makes the next step due; any thread may call it
     */
    public ArchiveWorker(ItemSource source, LoadPort port, LongSupplier clock, Runnable wake) {
        this(source, ArchiveWorker::refuse, new JobRun.Surroundings(port, clock, wake));
    }

    /**
     * @param others opens the tasks that are no {@link JobOrder.Load}
     */
    public ArchiveWorker(
            ItemSource source, JobRun.Opener others, JobRun.Surroundings surroundings) {
        this.source = source;
        this.others = others;
        this.surroundings = surroundings;
    }

    private static JobRun refuse(
            JobOrder.Task task, JobProgress from, JobRun.Surroundings surroundings)
            throws IOException {
        throw new IOException("this node runs only restores");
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
            endTurn();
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
                turn = new Turn(job, runOf(job), nowNanos());
            }
            return advance(turn);
        } catch (JobFailedException e) {
            job.tell(State.FAILED, job.report.progress(), reasonOf(e));
        } catch (RuntimeException e) {
            // The job would move to the next node, and stop that one too.
            job.tell(State.FAILED, job.report.progress(), e.toString());
        } catch (IOException e) {
            job.tell(State.WAITING, job.report.progress(), reasonOf(e));
            job.retryNanos = Math.clamp(job.retryNanos * 3 / 2, RETRY_NANOS_MIN, RETRY_NANOS_MAX);
            job.dueNanos = nowNanos() + job.retryNanos;
        }
        endTurn();
        return 0;
    }

    private void endTurn() {
        if (turn != null) {
            turn.run().close();
            turn = null;
        }
    }

    private JobRun runOf(Assigned job) throws IOException {
        JobProgress from = job.report.progress();
        if (job.order.task() instanceof JobOrder.Load(TableMoment moment, TableId target)) {
            ItemSource.Cursor cursor = source.open(moment, CursorFeed.rest(from));
            return new Loader(surroundings, target, new CursorFeed(cursor, from));
        }
        return others.open(job.order.task(), from, surroundings);
    }

    private long advance(Turn present) throws IOException {
        Assigned job = present.job();
        JobRun run = present.run();
        boolean isOver = nowNanos() - present.beganNanos() >= TURN_NANOS && isAnotherDue(job);
        long waitNanos = run.step(!isOver);
        if (!run.progress().equals(job.report.progress())) {
            job.retryNanos = 0;
        }
        job.tell(run.state(), run.progress(), run.reason());
        if (job.hasEnded()
                || (isOver && (run.isDrained() || job.report.state() == State.WAITING))) {
            job.dueNanos = nowNanos();
            endTurn();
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
