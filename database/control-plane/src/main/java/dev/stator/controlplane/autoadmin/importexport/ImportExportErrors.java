package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.importexport.ImportExportFailure;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.Job;
import java.util.Optional;

/** The errors of exports and imports. Clients match on the wording of the messages. */
final class ImportExportErrors {
    static final ApiError NO_BUCKETS =
            new ApiError.Validation(
                    "The cluster has no buckets: set the key 'bucketStore' (--bucket-store) in the configuration of its nodes");

    private ImportExportErrors() {}

    static Optional<String> lackOfBuckets(AdminContext context) {
        return context.host().hasBuckets()
                ? Optional.empty()
                : Optional.of("this node's configuration lacks the key 'bucketStore'");
    }

    static ApiError conflict(ImportExportSpec.Kind kind) {
        String reason = " conflict: Duplicate request detected with conflicting parameters";
        return switch (kind) {
            case EXPORT -> new ApiError.ExportConflict("Export" + reason);
            case IMPORT -> new ApiError.ImportConflict("Import" + reason);
        };
    }

    /** Returns the failure of a job that has failed, was cancelled, or has left items out. */
    static ImportExportFailure failureOf(Job job) {
        return switch (job.state()) {
            case CANCELLED ->
                    new ImportExportFailure(
                            ImportExportFailure.CANCELLED,
                            "An operator has cancelled job " + job.id());
            case DONE ->
                    new ImportExportFailure(
                            ImportExportFailure.ITEM_VALIDATION,
                            "Some of the items failed validation checks and were not imported. The first one: "
                                    + job.progress().files().firstError());
            case RUNNING, WAITING, FAILED -> ImportExportFailure.parse(job.detail());
        };
    }
}
