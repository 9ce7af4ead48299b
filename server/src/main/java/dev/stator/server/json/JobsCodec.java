package dev.stator.server.json;

import dev.stator.core.jobs.FileProgress;
import dev.stator.core.operations.api.JobsResponse;
import dev.stator.core.operations.backups.CancelJobRequest;
import dev.stator.core.operations.backups.ListJobsRequest;
import dev.stator.core.transfer.TransferSpec;
import dev.stator.core.wire.Job;
import dev.stator.model.error.ApiException;
import java.time.Instant;
import tools.jackson.core.JsonGenerator;

/** ListJobs and CancelJob of operators. */
final class JobsCodec {
    private static final int PERCENT = 100;

    private JobsCodec() {}

    static ListJobsRequest readList(RequestReader in) {
        in.beginRequest();
        while (in.nextMember() != null) {
            in.skip();
        }
        in.endRequest();
        return new ListJobsRequest();
    }

    static CancelJobRequest readCancel(RequestReader in) {
        long id = 0;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("Job")) {
                id = in.longInteger();
            } else {
                in.skip();
            }
        }
        in.endRequest();
        if (id < 1) {
            throw ApiException.validation("Job must be the number of a job");
        }
        return new CancelJobRequest(id);
    }

    static void write(JobsResponse response, JsonGenerator out) {
        out.writeArrayPropertyStart("Jobs");
        for (Job job : response.jobs()) {
            out.writeStartObject();
            out.writeNumberProperty("Job", job.id());
            write(job.subject(), out);
            out.writeStringProperty("State", job.state().name());
            out.writeStringProperty("Started", time(job.startedMillis()));
            if (job.hasEnded()) {
                out.writeStringProperty("Ended", time(job.endedMillis()));
            }
            out.writeNumberProperty("Items", job.progress().items());
            out.writeNumberProperty("Bytes", job.progress().sizeBytes());
            if (job.progress().files().errors() > 0) {
                out.writeNumberProperty("Errors", job.progress().files().errors());
            }
            if (job.state() != Job.State.FAILED && job.state() != Job.State.CANCELLED) {
                out.writeNumberProperty("Percent", percent(job));
            }
            out.writeStringProperty("Detail", job.detail());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void write(Job.Subject subject, JsonGenerator out) {
        switch (subject) {
            case Job.Transferring(var kind, String accountId, String table, String bucket) -> {
                boolean isExport = kind == TransferSpec.Kind.EXPORT;
                out.writeStringProperty("Kind", kind.name());
                out.writeStringProperty("Account", accountId);
                out.writeStringProperty("Source", isExport ? table : "s3://" + bucket);
                out.writeStringProperty("Target", isExport ? "s3://" + bucket : table);
            }
            case Job.Restoring restoring -> {
                out.writeStringProperty("Kind", "RESTORE");
                out.writeStringProperty("Account", restoring.accountId());
                out.writeStringProperty("Source", restoring.sourceName());
                out.writeStringProperty("Target", restoring.targetName());
                out.writeStringProperty("RestoreTime", time(restoring.atMillis()));
            }
        }
    }

    /**
     * Items are taken in the order of their keys' hashes, so the checkpoint's hash tells the share.
     * An import goes by the bytes of its objects.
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

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
