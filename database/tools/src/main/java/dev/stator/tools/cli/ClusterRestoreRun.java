package dev.stator.tools.cli;

import dev.stator.model.admin.JobCall;
import dev.stator.model.admin.JobCall.EntryState;
import dev.stator.model.admin.JobCall.ListJobs;
import dev.stator.model.admin.JobCall.PlanEntry;
import dev.stator.model.admin.JobCall.PlanPage;
import dev.stator.model.admin.JobCall.PlanProgress;
import dev.stator.model.admin.JobCall.PlanSummary;
import dev.stator.model.admin.JobCall.RestoreCluster;
import dev.stator.model.admin.JobCall.RestoreSource;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.report.ClusterRestorePlan;
import dev.stator.tools.report.JobTable;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One run of {@code stator admin restore-cluster}. It gets the plan, and then keeps a few of its
 * entries running until all have ended. The cluster's records hold all progress, so another run
 * goes on where this one stops.
 */
final class ClusterRestoreRun {
    /** How many entries run at a time. That leaves an account most of its 50 restores. */
    private static final int RUNNING_MAX = 16;

    private static final long POLL_MILLIS = 200;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Errors are retried for this long, because the jobs survive the failure of any node. */
    private static final long STALLED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long THROTTLED_NANOS = TimeUnit.HOURS.toNanos(1);

    private final AdminClient client;
    private final Consumer<String> log;

    private final long run = new SecureRandom().nextLong();
    private RestoreSource source;

    private final Set<String> begun = new HashSet<>();
    private final Set<String> ended = new HashSet<>();
    private long loggedNanos = System.nanoTime();

    /**
     * @param log takes the lines of progress
     */
    ClusterRestoreRun(AdminClient client, RestoreSource source, Consumer<String> log) {
        this.client = client;
        this.source = source;
        this.log = log;
    }

    /** Waits for the plan. All later requests use its point in time. */
    ClusterRestorePlan plan() throws IOException, InterruptedException {
        ClusterRestorePlan plan = fetch(List.of(), 0);
        PlanSummary chosen = plan.summary();
        source =
                new RestoreSource(
                        chosen.from(),
                        Optional.of(chosen.cluster()),
                        Optional.of(chosen.epoch()),
                        Optional.of(RestoreTime.seconds(chosen.restoreTime())),
                        source.tables(),
                        false);
        return plan;
    }

    /** Restores all restorable entries, and returns the plan with their final states. */
    ClusterRestorePlan restore(ClusterRestorePlan first) throws IOException, InterruptedException {
        Set<String> wanted = new HashSet<>();
        for (PlanEntry entry : first.entries()) {
            if (entry.isRestorable() && entry.state() != EntryState.DONE) {
                wanted.add(entry.key());
            }
        }
        ClusterRestorePlan plan = first;
        while (true) {
            List<PlanEntry> open = new ArrayList<>();
            for (PlanEntry entry : plan.entries()) {
                if (wanted.contains(entry.key()) && !hasEnded(entry)) {
                    open.add(entry);
                }
            }
            if (open.isEmpty()) {
                return plan;
            }
            List<String> next = next(open);
            if (next.isEmpty()) {
                showProgress(wanted.size());
                Thread.sleep(POLL_MILLIS);
            }
            plan = fetch(next, STALLED_NANOS);
            begun.addAll(next);
        }
    }

    /**
     * Returns whether an entry has ended, and logs that once. One that failed before this run gets
     * another attempt.
     */
    private boolean hasEnded(PlanEntry entry) {
        boolean hasEnded =
                switch (entry.state()) {
                    case READY, RUNNING -> false;
                    case FAILED -> begun.contains(entry.key());
                    case LEFT_OUT, LOST, TAKEN, DONE -> true;
                };
        if (hasEnded && ended.add(entry.key())) {
            log.accept(ClusterRestorePlan.line(entry));
        }
        return ended.contains(entry.key());
    }

    private static List<String> next(List<PlanEntry> open) {
        long running = open.stream().filter(entry -> entry.state() == EntryState.RUNNING).count();
        return open.stream()
                .filter(entry -> entry.state() != EntryState.RUNNING)
                .limit(Math.max(0, RUNNING_MAX - running))
                .map(PlanEntry::key)
                .toList();
    }

    private void showProgress(int wanted) throws IOException, InterruptedException {
        if (isProgressDue()) {
            log.accept("progress  %d of %d have ended".formatted(ended.size(), wanted));
            new JobTable(ask(new ListJobs(), STALLED_NANOS).jobs())
                    .unfinished()
                    .forEach(job -> log.accept("          " + ClusterRestorePlan.sanitize(job)));
        }
    }

    private boolean isProgressDue() {
        boolean isDue = System.nanoTime() - loggedNanos >= PROGRESS_NANOS;
        if (isDue) {
            loggedNanos = System.nanoTime();
        }
        return isDue;
    }

    private ClusterRestorePlan fetch(List<String> begin, long timeoutNanos)
            throws IOException, InterruptedException {
        ClusterRestorePlan plan = new ClusterRestorePlan(page(0, begin, timeoutNanos));
        for (OptionalInt next = plan.next(); next.isPresent(); next = plan.next()) {
            PlanPage page = page(next.getAsInt(), List.of(), STALLED_NANOS);
            if (page.entries().isEmpty()) {
                throw new IOException(
                        "the plan has changed while it was read; run the command again");
            }
            plan.add(page);
        }
        return plan;
    }

    private PlanPage page(int first, List<String> begin, long timeoutNanos)
            throws IOException, InterruptedException {
        RestoreCluster call = new RestoreCluster(run, source, first, begin);
        PlanProgress progress = ask(call, timeoutNanos);
        while (progress.reading().isPresent()) {
            if (isProgressDue()) {
                log.accept("progress  " + ClusterRestorePlan.sanitize(progress.reading().get()));
            }
            Thread.sleep(POLL_MILLIS);
            progress = ask(call, STALLED_NANOS);
        }
        return progress.page().orElseThrow(() -> new IOException("the answer has no plan"));
    }

    private <A> A ask(JobCall<A> call, long timeoutNanos) throws IOException, InterruptedException {
        long sinceNanos = System.nanoTime();
        while (true) {
            try {
                return client.ask(call);
            } catch (RefusedCallException e) {
                String problem =
                        e.is("ValidationException") ? e.detail() : String.valueOf(e.getMessage());
                throw new IOException(ClusterRestorePlan.sanitize(problem), e);
            } catch (IOException e) {
                boolean isThrottled =
                        e instanceof FailedCallException failed && failed.is("ThrottlingException");
                if (System.nanoTime() - sinceNanos
                        >= (isThrottled ? THROTTLED_NANOS : timeoutNanos)) {
                    throw e;
                }
                if (isProgressDue()) {
                    log.accept(
                            "waiting   "
                                    + ClusterRestorePlan.sanitize(String.valueOf(e.getMessage())));
                }
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
