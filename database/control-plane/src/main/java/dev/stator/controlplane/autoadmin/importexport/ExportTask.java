package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.context.JobQuota;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.Counters;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Begins an export (API reference, ExportTableToPointInTime). */
final class ExportTask extends ImportExportTask {

    private final AdminRequest.StartImportExport request;
    private final ExportTimes times;

    ExportTask(
            AdminContext context,
            AdminRequest.StartImportExport request,
            ExportTimes times,
            Consumer<AdminResponse> reply) {
        super(context, request, reply);
        this.request = request;
        this.times = times;
    }

    @Override
    void decide() {
        Optional<AdminResponse> retryAnswer = answerToRetry(context(), request);
        if (retryAnswer.isPresent()) {
            endUnchanged(retryAnswer.get());
            return;
        }
        Counters counters = records().counters();
        long atMillis =
                ((ImportExportSpec.Export) request.spec())
                        .atMillis()
                        .orElse(context().wallMillis());
        ImportExport asked = recordOf(counters.nextTable(), request.table(), atMillis);
        ImportExport export = times.adjusted(asked, request.table());
        Optional<ApiError> refusal = refusal(asked, export);
        if (refusal.isPresent()) {
            fail(refusal.get());
            return;
        }
        records()
                .allocate(
                        counters.after(1, 0),
                        commit -> {
                            if (commit == Commit.DONE) {
                                write(export);
                            } else {
                                notCommitted(commit);
                            }
                        });
    }

    private Optional<ApiError> refusal(ImportExport asked, ImportExport export) {
        TableRecord source = tables().find(export.table().id()).orElse(null);
        if (source == null || source.status() == TableStatus.DELETING) {
            return Optional.of(AdminErrors.sourceNotFound(export.table().name()));
        }
        List<String> unfinished =
                records().importExports().unfinished().stream()
                        .filter(other -> other.spec().kind() == ImportExportSpec.Kind.EXPORT)
                        .map(other -> other.table().accountId())
                        .toList();
        return times.refusal(asked, export, source.table())
                .or(() ->
                        JobQuota.EXPORTS.refusal(
                                unfinished,
                                Optional.of(export.table().accountId()),
                                records().level()));
    }
}
