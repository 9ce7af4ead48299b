package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ClientTask;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.JobList;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.jobs.Job;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Cancels a job. {@link JobAdmin} then removes what the job has created. */
final class CancelTask extends ClientTask {
    private final long id;
    private final Predicate<Job> canBeCancelled;

    CancelTask(
            AdminContext context,
            long id,
            Predicate<Job> canBeCancelled,
            Consumer<AdminResponse> reply) {
        super(context, reply);
        this.id = id;
        this.canBeCancelled = canBeCancelled;
    }

    @Override
    public void start() {
        JobList before = records().jobs();
        Optional<Job> job = before.find(id);
        if (job.isEmpty()) {
            fail(
                    new ApiError.Validation(
                            "The cluster has no job "
                                    + id
                                    + ": 'stator admin jobs' lists its jobs"));
        } else if (job.get().state() == Job.State.CANCELLED) {
            endUnchanged(new AdminResponse.Jobs(List.of(job.get())));
        } else if (job.get().hasEnded() || !canBeCancelled.test(job.get())) {
            fail(new ApiError.Validation("Job " + id + " has ended, and cannot be cancelled"));
        } else if (beginWriting()) {
            Job cancelled = job.get().ended(Job.State.CANCELLED, "", context().wallMillis());
            records()
                    .replace(
                            before,
                            before.with(List.of(cancelled), _ -> true),
                            commit -> written(commit, cancelled));
        }
    }

    private void written(Commit commit, Job cancelled) {
        if (commit == Commit.DONE) {
            context().eventLog().log(JobEvents.of(cancelled));
            end(new AdminResponse.Jobs(List.of(cancelled)));
        } else {
            notCommitted(commit);
        }
    }
}
