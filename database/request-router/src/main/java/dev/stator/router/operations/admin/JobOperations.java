package dev.stator.router.operations.admin;

import dev.stator.model.admin.JobCall;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.FileProgress;
import dev.stator.protocol.jobs.Job;
import dev.stator.router.operations.backups.RestoreOperations;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Lists and cancels jobs, and begins the restore of an archived table. */
final class JobOperations {
    private static final int PERCENT = 100;

    private JobOperations() {}

    static void list(JobCall.ListJobs call, OperationContext context) {
        ask(call, ForwardedCalls.request(call, context), context);
    }

    static void cancel(JobCall.CancelJob call, OperationContext context) {
        CallMembers.require(call.job() > 0, "Job must be the number of a job");
        ask(call, ForwardedCalls.request(call, context), context);
    }

    static void restore(JobCall.RestoreArchivedTable call, OperationContext context) {
        var inAccount =
                new JobCall.RestoreArchivedTable(
                        Optional.of(call.accountId().orElse(context.accountId())),
                        call.tableName(),
                        call.targetTableName(),
                        call.restoreDateTime());
        RestoreOperations.begin(
                ForwardedCalls.request(inAccount, context), context.region(), context);
    }

    private static void ask(
            JobCall<JobCall.Jobs> call, AdminRequest request, OperationContext context) {
        ControlPlane.forward(
                context,
                request,
                AdminResponse.Jobs.class,
                reported -> {
                    List<JobCall.Job> jobs =
                            reported.jobs().stream().map(JobOperations::listed).toList();
                    context.answer(new OperatorResponse<>(call, new JobCall.Jobs(jobs)));
                });
    }

    /** The source and the target of a job. */
    private record Endpoints(
            String kind,
            String account,
            String source,
            String target,
            Optional<Instant> restoreTime) {
        static Endpoints of(Job.Definition definition) {
            return switch (definition) {
                case Job.ImportingExporting(
                                var kind,
                                String account,
                                String table,
                                String bucket) ->
                        kind == ImportExportSpec.Kind.EXPORT
                                ? new Endpoints(
                                        kind.name(),
                                        account,
                                        table,
                                        "s3://" + bucket,
                                        Optional.empty())
                                : new Endpoints(
                                        kind.name(),
                                        account,
                                        "s3://" + bucket,
                                        table,
                                        Optional.empty());
                case Job.Restoring restore ->
                        new Endpoints(
                                "RESTORE",
                                restore.accountId(),
                                restore.sourceName(),
                                restore.targetName(),
                                Optional.of(Instant.ofEpochMilli(restore.atMillis())));
            };
        }
    }

    private static JobCall.Job listed(Job job) {
        Endpoints endpoints = Endpoints.of(job.definition());
        long errors = job.progress().files().errors();
        boolean isAborted = job.state() == Job.State.FAILED || job.state() == Job.State.CANCELLED;
        return new JobCall.Job(
                job.id(),
                endpoints.kind(),
                endpoints.account(),
                endpoints.source(),
                endpoints.target(),
                endpoints.restoreTime(),
                job.state().name(),
                Instant.ofEpochMilli(job.startedMillis()),
                job.hasEnded()
                        ? Optional.of(Instant.ofEpochMilli(job.endedMillis()))
                        : Optional.empty(),
                job.progress().items(),
                job.progress().sizeBytes(),
                errors > 0 ? Optional.of(errors) : Optional.empty(),
                isAborted ? Optional.empty() : Optional.of(percent(job)),
                job.detail());
    }

    /**
     * Returns a job's progress. Items are processed in the order of their key hashes, so the
     * checkpoint's hash gives the fraction. An import counts the bytes of its objects instead.
     */
    private static long percent(Job job) {
        FileProgress.Position read = job.progress().files().position();
        if (read.bytesTotal() > 0) {
            return Math.min(
                    PERCENT, PERCENT * (read.bytesBefore() + read.bytesRead()) / read.bytesTotal());
        }
        return job.state() == Job.State.DONE
                ? PERCENT
                : job.progress()
                        .after()
                        .map(key -> Math.unsignedMultiplyHigh(key.hash(), PERCENT))
                        .orElse(0L);
    }
}
