package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ClientTask;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Writes the record of an import or export, and answers with it. A subclass decides what the record
 * is.
 */
abstract class ImportExportTask extends ClientTask {
    /** How long a client token names its import or export. */
    private static final long TOKEN_MILLIS = TimeUnit.HOURS.toMillis(8);

    private final AdminRequest.StartImportExport request;

    ImportExportTask(
            AdminContext context,
            AdminRequest.StartImportExport request,
            Consumer<AdminResponse> reply) {
        super(context, reply);
        this.request = request;
    }

    /** Decides on the record to write, once the records are loaded. */
    abstract void decide();

    @Override
    public final void start() {
        records().importExports().load(this::decide);
    }

    /** Returns the answer to a request whose client token has begun an import or export already. */
    static Optional<AdminResponse> answerToRetry(
            AdminContext context, AdminRequest.StartImportExport request) {
        TableDescriptor table = request.table();
        return context.records().importExports().byKey().descendingMap().values().stream()
                .filter(known -> request.clientToken().equals(Optional.of(known.clientToken())))
                .filter(known ->
                        known.table().accountId().equals(table.accountId())
                                && known.spec().kind() == request.spec().kind())
                .filter(known ->
                        !known.hasEnded()
                                || context.wallMillis() - known.outcome().endedMillis()
                                        < TOKEN_MILLIS)
                .findFirst()
                .map(known ->
                        isSame(known, request.spec())
                                        && known.table().name().equals(table.name())
                                        && known.table().key().equals(table.key())
                                ? answerOf(known)
                                : new AdminResponse.Failed(
                                        ImportExportErrors.conflict(known.spec().kind())));
    }

    /**
     * Returns whether a retry has the stored parameters. An incremental export that was requested
     * from the earliest restorable time is stored with a start up to a second later.
     */
    private static boolean isSame(ImportExport known, ImportExportSpec asked) {
        var recovery = known.table().settings().recovery();
        return known.spec().withoutTableKey().equals(asked.withoutTableKey())
                || (recovery != null
                        && asked instanceof ImportExportSpec.Export again
                        && again.from(millis ->
                                        ExportTimes.adjustedFrom(millis, recovery.sinceMillis()))
                                .equals(known.spec()));
    }

    private static AdminResponse answerOf(ImportExport importExport) {
        return new AdminResponse.ImportExports(List.of(importExport), false);
    }

    final ImportExport recordOf(long id, TableDescriptor table, long atMillis) {
        return new ImportExport(
                id,
                table,
                request.region(),
                request.clientToken().orElseGet(() -> new TableId(id).toUuid()),
                request.spec(),
                context().wallMillis(),
                atMillis,
                ImportExport.Outcome.inProgress(ImportExport.Counts.NONE));
    }

    final void write(ImportExport importExport) {
        if (beginWriting()) {
            records()
                    .importExports()
                    .put(
                            importExport,
                            commit -> {
                                if (commit == Commit.DONE) {
                                    end(answerOf(importExport));
                                } else {
                                    notCommitted(commit);
                                }
                            });
        }
    }
}
