package dev.stator.archive.jobs;

import dev.stator.archive.objects.StoreCalls;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobWorker.Report;
import dev.stator.protocol.jobs.JobWorker.State;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One job of the worker. While it is busy, the executor's thread owns it; otherwise the worker's.
 * Any thread may replace its order and read its report.
 */
final class AssignedJob {
    /** A job is reported as waiting when a call to its store has taken this long. */
    static final long UNRESPONSIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A run that has waited this long gives its slot up, although that loses work. */
    static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * A call that takes this long is aborted even for a stalled job. A call to a directory has no
     * timeout of its own.
     */
    static final long HUNG_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * Items count as lost after this many reads without progress have reported them lost, which
     * takes 30 s.
     */
    static final int LOSSES_MAX = 16;

    private static final long RETRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private record RunningStep(long beganNanos, boolean callsStore, StoreCalls calls) {}

    private final JobRun.Opener opener;
    private final JobRun.Context context;
    private volatile JobOrder order;
    private volatile Report report;
    private volatile @Nullable RunningStep step;
    private volatile @Nullable Thread thread;
    private volatile boolean isWoken;
    private volatile @Nullable JobRun run;
    private boolean hasFailed;
    private long retryNanos;
    private long dueNanos;

    private int losses;

    /** Whether the job has lost its slot while it waited, and has made no progress since. */
    private boolean isStalled;

    /** When the run last ended a step without waiting. A new run has no work to lose. */
    private long workedNanos;

    AssignedJob(JobOrder order, JobRun.Opener opener, JobRun.Context shared) {
        this.order = order;
        this.opener = opener;
        this.context =
                new JobRun.Context(
                        shared.port(),
                        shared.clock(),
                        () -> {
                            isWoken = true;
                            shared.wake().run();
                        });
        this.report = new Report(order.id(), State.RUNNING, order.from(), "");
        this.dueNanos = nowNanos();
    }

    JobOrder order() {
        return order;
    }

    void apply(JobOrder latest) {
        order = latest;
    }

    Report report() {
        RunningStep present = step;
        Report last = report;
        if (present == null || nowNanos() - present.beganNanos() < UNRESPONSIVE_NANOS) {
            return last;
        }
        if (isComputing()) {
            return last.state() == State.WAITING
                    ? new Report(last.id(), State.RUNNING, last.progress(), "")
                    : last;
        }
        return present.callsStore() && last.state() == State.RUNNING
                ? new Report(
                        last.id(), State.WAITING, last.progress(), "its store has not answered yet")
                : last;
    }

    /**
     * Returns whether the step is computing, and so may exhaust the heap, rather than blocked in a
     * socket, a file or a lock.
     */
    private boolean isComputing() {
        Thread present = thread;
        ThreadInfo info =
                present == null
                        ? null
                        : ManagementFactory.getThreadMXBean().getThreadInfo(present.threadId());
        return info != null && info.getThreadState() == Thread.State.RUNNABLE && !info.isInNative();
    }

    boolean isBusy() {
        return step != null;
    }

    boolean isOpen() {
        return run != null;
    }

    boolean isStalled() {
        return isStalled;
    }

    /** Returns whether the run is open, and is not about to close. */
    boolean keepsRun() {
        RunningStep present = step;
        return isOpen() && (present == null || !present.calls().areAborted());
    }

    /** Ends the run if it has waited for {@link #STUCK_NANOS}, within a call or between calls. */
    void closeIfStuck() {
        RunningStep present = step;
        if (present != null) {
            present.calls().abortAfter(STUCK_NANOS);
        } else if (report.state() == State.WAITING && nowNanos() - workedNanos >= STUCK_NANOS) {
            isStalled = true;
            close();
        }
    }

    void abortIfHung() {
        RunningStep present = step;
        if (present != null) {
            present.calls().abortAfter(HUNG_NANOS);
        }
    }

    /** Returns whether a step can begin once it is due. */
    boolean isReady() {
        return !isBusy()
                && (report.state() == State.WAITING
                        || (report.state() == State.RUNNING && order.isCounted()));
    }

    /** Returns the time until the next step is due; negative if it is overdue. */
    long dueInNanos(long nowNanos) {
        return hasFailed || dueNanos - nowNanos <= 0 || !isWoken ? dueNanos - nowNanos : 0;
    }

    private long nowNanos() {
        return context.clock().getAsLong();
    }

    /**
     * Makes the job busy until the returned step has run. The step opens a run or advances it.
     *
     * @param isTurnOver whether the run is to end as soon as that loses little work
     */
    Runnable nextStep(boolean isTurnOver) {
        isWoken = false;
        StoreCalls calls = new StoreCalls(context.clock());
        step = new RunningStep(nowNanos(), run == null || run.callsStore(), calls);
        return () -> {
            thread = Thread.currentThread();
            calls.run(() -> attempt(!isTurnOver || hasFailed));
            thread = null;
            isStalled |= calls.areAborted();
            if (report.state() == State.DONE
                    || report.state() == State.FAILED
                    || calls.areAborted()
                    || (run != null && isTurnOver && !hasFailed && run.isDrained())) {
                close();
                dueNanos = hasFailed ? dueNanos : nowNanos();
            }
            step = null;
        };
    }

    private void attempt(boolean mayRead) {
        hasFailed = false;
        try {
            if (run == null) {
                run = opener.open(order.task(), order.scope(), report.progress(), context);
                workedNanos = nowNanos() - STUCK_NANOS;
                return;
            }
            long waitNanos = run.step(mayRead);
            dueNanos = nowNanos() + waitNanos;
            retryNanos = 0;
            updateReport(run.state(), run.reason());
            workedNanos = run.state() == State.WAITING ? workedNanos : nowNanos();
        } catch (ItemSource.ItemsLostException e) {
            updateReport(++losses < LOSSES_MAX ? State.WAITING : State.FAILED, reasonOf(e));
            hasFailed = true;
            dueNanos = nowNanos() + RETRY_NANOS_MAX;
        } catch (JobFailedException e) {
            updateReport(State.FAILED, reasonOf(e));
        } catch (RuntimeException | Error e) {
            // If the error stopped this node, the job would move to the next node and stop that one
            // too.
            updateReport(State.FAILED, e.toString());
        } catch (IOException e) {
            updateReport(State.WAITING, reasonOf(e));
            hasFailed = true;
            retryNanos = Math.clamp(retryNanos * 3 / 2, RETRY_NANOS_MIN, RETRY_NANOS_MAX);
            dueNanos = nowNanos() + retryNanos;
        }
    }

    private void updateReport(State state, String reason) {
        JobProgress progress = run == null ? report.progress() : run.progress();
        if (!progress.equals(report.progress())) {
            isStalled = false;
            losses = 0;
        }
        report =
                new Report(
                        order.id(), state, progress, reason, run == null ? List.of() : run.parts());
    }

    static String reasonOf(Exception e) {
        return Objects.requireNonNullElse(e.getMessage(), e.toString());
    }

    void close() {
        if (run != null) {
            run.close();
            run = null;
        }
    }
}
