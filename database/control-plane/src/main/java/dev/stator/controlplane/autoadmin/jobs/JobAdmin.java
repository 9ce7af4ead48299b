package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.ChangeQueue;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.JobList;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.workers.Workers;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.ForwardedCall;
import dev.stator.model.admin.JobCall;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.importexport.ImportExportFailure;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.JobWorker.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The jobs during one term. It has the running ones done (see {@link JobOrders}), and stores their
 * progress and their ends in the {@link JobList}. The next term resumes each job at its last
 * checkpoint.
 *
 * <p>A failure is stored before anything is undone, and the last checkpoint before the job's next
 * phase begins.
 */
public final class JobAdmin {
    /** How often the progress of jobs is stored. At most so much work is repeated after a crash. */
    static final long CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The list is one item of at most 400 KB. Beyond this size, checkpoints that would grow it are
     * left out.
     */
    private static final int CHECKPOINTS_BYTES_MAX = 256 << 10;

    /** Beyond this size, new jobs wait. */
    private static final int NEW_JOBS_BYTES_MAX = 320 << 10;

    /** Beyond this size, the ends of jobs wait until earlier ones have left the list. */
    private static final int ENDS_BYTES_MAX = 384 << 10;

    private final AdminContext context;
    private final JobOrders orders;
    private final ArchiveAdmin archive;
    private final List<JobKind> kinds;

    private long checkpointedNanos;
    private boolean writing;

    public JobAdmin(
            AdminContext context, ArchiveAdmin archive, Workers workers, List<JobKind> kinds) {
        this.context = context;
        this.orders = new JobOrders(context, workers);
        this.archive = archive;
        this.kinds = List.copyOf(kinds);
        this.checkpointedNanos = context.nowNanos();
    }

    public void answer(ForwardedCall.AboutJobs call, Consumer<AdminResponse> reply) {
        switch (call) {
            case JobCall.ListJobs _ -> context.answerAsLeader(this::list, reply);
            case JobCall.CancelJob(long id) ->
                    context.submit(
                            new CancelTask(
                                    context, id, job -> kindOf(job).canBeCancelled(job), reply),
                            reply);
        }
    }

    private AdminResponse list() {
        orders.readReports();
        List<Job> jobs = stored().with(changes(true), this::isNeeded).jobs();
        return new AdminResponse.Jobs(
                jobs.stream()
                        .map(job -> job.hasEnded() ? job : orders.shown(described(job)))
                        .toList());
    }

    /** Returns how far the parts of the divided jobs are. */
    public List<ControlCall.ListedJobParts> divided() {
        return orders.listed();
    }

    private Job described(Job job) {
        return kindOf(job)
                .obstacle(job)
                .or(() ->
                        report(job)
                                .filter(report -> report.state() == JobWorker.State.WAITING)
                                .map(Report::reason))
                .map(why -> job.in(Job.State.WAITING, why))
                .orElseGet(() -> job.in(Job.State.RUNNING, kindOf(job).activity(job)));
    }

    public void changed(TableRecord record) {
        kinds.forEach(kind -> kind.changed(record));
    }

    public void removed(TableId table) {
        kinds.forEach(kind -> kind.removed(table));
    }

    /** Takes the steps that are due. It is called with every tick. */
    public void advance() {
        if (isIdle() && orders.isIdle()) {
            return;
        }
        kinds.forEach(JobKind::tick);
        orders.readReports();
        List<JobOrder> wanted = new ArrayList<>();
        for (Job job : stored().jobs()) {
            if (job.hasEnded()) {
                kindOf(job).ended(job);
            } else {
                kindOf(job)
                        .task(job)
                        .ifPresent(task ->
                                wanted.add(
                                        new JobOrder(
                                                job.id(),
                                                job.definition().accountId(),
                                                task,
                                                job.progress(),
                                                true)));
                report(job)
                        .filter(report ->
                                report.state() == JobWorker.State.DONE
                                        && report.progress().equals(job.progress()))
                        .ifPresent(_ -> kindOf(job).taskDone(job));
            }
        }
        orders.assign(wanted, writing);
        boolean withProgress = isCheckpointDue();
        if (!writing && differs(next(fitting(changes(withProgress)), withProgress))) {
            writing = true;
            context.changeQueue().submit(new WriteJobsTask());
        }
    }

    private JobList next(List<Job> changes, boolean withProgress) {
        JobList list = stored().with(changes, this::isNeeded);
        return orders.complete(
                list,
                withProgress,
                list.parts().isEmpty() ? 0 : CHECKPOINTS_BYTES_MAX - sizeOf(list));
    }

    private boolean differs(JobList next) {
        return !next.jobs().equals(stored().jobs())
                || !next.attempts().equals(stored().attempts())
                || !next.parts().equals(stored().parts());
    }

    /**
     * Returns whether an ended job must stay listed, because its table or its import or export
     * record does not reflect the end yet.
     */
    private boolean isNeeded(Job job) {
        return !kindOf(job).isDone(job)
                || (job.definition() instanceof Job.ImportingExporting
                        && (!context.records().importExports().isLoaded()
                                || context.records()
                                        .importExports()
                                        .find(job.id())
                                        .filter(importExport -> !importExport.hasEnded())
                                        .isPresent()));
    }

    /** Returns the changes that fit into the list. Only hundreds of long names and keys fill it. */
    private List<Job> fitting(List<Job> changes) {
        List<Job> fitting = new ArrayList<>();
        int bytes = changes.isEmpty() ? 0 : sizeOf(stored());
        for (Job job : changes) {
            Optional<Job> before = stored().find(job.id());
            int growth = sizeOf(job) - before.map(JobAdmin::sizeOf).orElse(0);
            boolean ends =
                    job.hasEnded()
                            || report(job)
                                    .filter(report -> report.state() == JobWorker.State.DONE)
                                    .isPresent();
            int bytesMax =
                    ends
                            ? ENDS_BYTES_MAX
                            : before.isEmpty() ? NEW_JOBS_BYTES_MAX : CHECKPOINTS_BYTES_MAX;
            if (growth <= 0 || bytes + growth <= bytesMax) {
                fitting.add(job);
                bytes += growth;
            }
        }
        return fitting;
    }

    private static int sizeOf(Job job) {
        return JobList.encoded(job).size();
    }

    private static int sizeOf(JobList list) {
        return list.jobs().stream().mapToInt(JobAdmin::sizeOf).sum()
                + list.parts().values().stream().mapToInt(JobOrders::sizeOf).sum();
    }

    private boolean isCheckpointDue() {
        return context.nowNanos() - checkpointedNanos >= CHECKPOINT_NANOS;
    }

    /** Returns the jobs that differ from what is stored. */
    private List<Job> changes(boolean withProgress) {
        List<Job> changes = new ArrayList<>();
        kinds.stream()
                .flatMap(kind -> kind.wanted().stream())
                .filter(job -> stored().find(job.id()).isEmpty())
                .forEach(changes::add);
        for (Job job : stored().jobs()) {
            Job current = job.hasEnded() ? job : updated(job, withProgress);
            if (!current.equals(job)) {
                changes.add(current);
            }
        }
        return changes;
    }

    private Job updated(Job job, boolean withProgress) {
        if (kindOf(job).isDone(job)) {
            return job.ended(Job.State.DONE, "", context.wallMillis());
        }
        if (orders.areAttemptsExhausted(job.id())) {
            return job.ended(Job.State.FAILED, JobAttempts.FAILURE, context.wallMillis());
        }
        Optional<String> failure = kindOf(job).failure(job);
        if (failure.isPresent()) {
            return job.ended(Job.State.FAILED, failure.get(), context.wallMillis());
        }
        return report(job)
                .map(report ->
                        switch (report.state()) {
                            case RUNNING, WAITING -> withProgress ? job.at(report.progress()) : job;
                            case DONE -> job.at(report.progress());
                            case FAILED ->
                                    job.at(report.progress())
                                            .ended(
                                                    Job.State.FAILED,
                                                    report.reason(),
                                                    context.wallMillis());
                        })
                .orElse(job);
    }

    /**
     * Returns whether the job failed with an internal error. Other failures must not trigger a
     * check of the whole archive, since any account can make its bucket fail.
     */
    private static boolean mayHaveMetDamage(Job job) {
        return job.state() == Job.State.FAILED
                && ImportExportFailure.parse(job.detail())
                        .code()
                        .equals(ImportExportFailure.INTERNAL);
    }

    /** Returns the worker's report of a job for which it still has something to do. */
    private Optional<Report> report(Job job) {
        return kindOf(job).task(job).flatMap(task -> orders.reportOf(job.id(), task));
    }

    private JobKind kindOf(Job job) {
        return kinds.stream().filter(kind -> kind.owns(job.definition())).findFirst().orElseThrow();
    }

    private JobList stored() {
        return context.records().jobs();
    }

    /** Returns whether no job is unfinished. */
    public boolean isIdle() {
        return kinds.stream().allMatch(JobKind::isEmpty)
                && stored().jobs().stream().allMatch(Job::hasEnded);
    }

    /** Takes all jobs from the worker, because the term ends. */
    public void end() {
        orders.end();
    }

    private final class WriteJobsTask implements ChangeQueue.Task {
        @Override
        public void start() {
            JobList before = stored();
            orders.readReports();
            List<Job> changes = fitting(changes(true));
            JobList after = next(changes, true);
            if (!differs(after)) {
                end();
                return;
            }
            context.records()
                    .replace(
                            before,
                            after,
                            commit -> {
                                if (commit != Commit.DONE) {
                                    context.reload(commit, this::start);
                                    return;
                                }
                                changes.stream()
                                        .filter(job ->
                                                job.hasEnded() || before.find(job.id()).isEmpty())
                                        .forEach(job -> context.eventLog().log(JobEvents.of(job)));
                                if (changes.stream().anyMatch(JobAdmin::mayHaveMetDamage)) {
                                    archive.checkObjects();
                                }
                                context.next(JobAdmin.this::advance);
                                end();
                            });
        }

        private void end() {
            checkpointedNanos = context.nowNanos();
            writing = false;
            context.changeQueue().finished();
        }
    }
}
