package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.Job;
import java.time.Instant;

/** Formats the events of jobs for the event log. */
final class JobEvents {
    private JobEvents() {}

    /** Returns the event of a job that has just begun or ended. */
    static String of(Job job) {
        String subject =
                switch (job.definition()) {
                    case Job.ImportingExporting(var kind, var _, String table, String bucket) ->
                            kind == ImportExportSpec.Kind.EXPORT
                                    ? "the export of table %s to bucket %s".formatted(table, bucket)
                                    : "the import of table %s from bucket %s"
                                            .formatted(table, bucket);
                    case Job.Restoring restoring ->
                            "the restore of table %s to %s as %s"
                                    .formatted(
                                            restoring.sourceName(),
                                            Instant.ofEpochMilli(restoring.atMillis()),
                                            restoring.targetName());
                };
        String outcome =
                switch (job.state()) {
                    case RUNNING, WAITING -> "has begun";
                    case DONE -> "is done: " + job.progress().items() + " items" + errorsOf(job);
                    case FAILED -> "has failed: " + job.detail();
                    case CANCELLED -> "was cancelled";
                };
        return "job %d, %s, %s".formatted(job.id(), subject, outcome);
    }

    private static String errorsOf(Job job) {
        long errors = job.progress().files().errors();
        return errors == 0 ? "" : ", and " + errors + " that could not be imported";
    }
}
