package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.jobs.JobKind;
import dev.stator.controlplane.autoadmin.records.ImportExportRecords;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.tables.TableAdmin;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.Job;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Answers the requests about exports and imports during one term. Their records are read at once
 * where the node has buckets or a job needs them, and otherwise for the first request.
 */
public final class ImportExportAdmin {
    /** How long an export waits for a table's first window. Its task may take 3 more seconds. */
    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LOAD_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final TableAdmin tables;
    private final ImportExportRecords records;
    private final ImportExportHistory history;
    private final Exports exports;
    private final Imports imports;

    public ImportExportAdmin(AdminContext context, ArchiveAdmin archive, TableAdmin tables) {
        this.context = context;
        this.archive = archive;
        this.tables = tables;
        this.records = context.records().importExports();
        this.history = new ImportExportHistory(context, archive);
        this.exports = new Exports(context, archive, history);
        this.imports = new Imports(context, history);
        archive.addPinSource(exports::pins);
    }

    public JobKind exports() {
        return exports;
    }

    public JobKind imports() {
        return imports;
    }

    public void tick() {
        if (!records.isLoaded() && areNeeded()) {
            history.load();
        }
        history.prune();
    }

    private boolean areNeeded() {
        return context.host().hasBuckets()
                || !imports.isEmpty()
                || context.records().jobs().jobs().stream()
                        .anyMatch(job -> job.definition() instanceof Job.ImportingExporting);
    }

    public void request(AdminRequest.AboutImportExports request, Consumer<AdminResponse> reply) {
        whenLoaded(
                context.nowNanos() + LOAD_NANOS,
                reply,
                () -> {
                    switch (request) {
                        case AdminRequest.ListImportExports list ->
                                context.answerAsLeader(() -> list(list), reply);
                        case AdminRequest.StartImportExport start -> start(start, reply);
                    }
                });
    }

    private void whenLoaded(long deadlineNanos, Consumer<AdminResponse> reply, Runnable then) {
        if (records.isLoaded()) {
            then.run();
        } else if (context.records().isInDoubt() || context.nowNanos() - deadlineNanos >= 0) {
            reply.accept(new AdminResponse.NotLeader(Optional.empty()));
        } else {
            history.load();
            context.after(POLL_NANOS, () -> whenLoaded(deadlineNanos, reply, then));
        }
    }

    private AdminResponse list(AdminRequest.ListImportExports request) {
        Optional<TableId> current =
                request.tableName()
                        .flatMap(name -> context.tables().find(request.accountId(), name))
                        .map(TableRecord::id);
        // The exports of a deleted table are not those of the table that has its name now.
        boolean isOfCurrentTable =
                request.kind() == ImportExportSpec.Kind.EXPORT
                        && request.tableName().isPresent()
                        && request.name().isEmpty();
        List<ImportExport> found =
                records.byKey().headMap(request.beforeId(), false).descendingMap().values().stream()
                        .filter(each ->
                                each.table().accountId().equals(request.accountId())
                                        && each.spec().kind() == request.kind())
                        .filter(each ->
                                request.tableName().map(each.table().name()::equals).orElse(true))
                        .filter(each ->
                                request.name().map(name -> name.equals(each.name())).orElse(true))
                        .filter(each ->
                                !isOfCurrentTable || current.equals(Optional.of(each.table().id())))
                        .limit(request.limit() + 1L)
                        .map(this::withProgress)
                        .toList();
        return new AdminResponse.ImportExports(
                found.subList(0, Math.min(found.size(), request.limit())),
                found.size() > request.limit());
    }

    private ImportExport withProgress(ImportExport importExport) {
        return context.records()
                .jobs()
                .find(importExport.id())
                .filter(_ -> !importExport.hasEnded())
                .map(job ->
                        importExport.with(
                                ImportExport.Outcome.inProgress(ImportExportHistory.countsOf(job))))
                .orElse(importExport);
    }

    private void start(AdminRequest.StartImportExport request, Consumer<AdminResponse> reply) {
        if (context.records().level() < FeatureLevel.RESTORES) {
            reply.accept(new AdminResponse.Failed(FeatureLevel.NO_IMPORT_EXPORT_YET));
        } else if (!context.host().hasBuckets()) {
            reply.accept(new AdminResponse.Failed(ImportExportErrors.NO_BUCKETS));
        } else if (request.spec().kind() == ImportExportSpec.Kind.EXPORT) {
            TableId table = request.table().id();
            archive.flushUntil(
                    table,
                    () ->
                            !archive.isArchived(table)
                                    || (archive.window(table).isPresent() && !archive.isReading(0)),
                    WINDOW_NANOS,
                    () ->
                            context.submit(
                                    new ExportTask(
                                            context,
                                            request,
                                            new ExportTimes(context, archive),
                                            reply),
                                    reply));
        } else {
            ImportExportTask.answerToRetry(context, request)
                    .ifPresentOrElse(
                            answer -> context.answerAsLeader(() -> answer, reply),
                            () -> startImport(request, reply));
        }
    }

    private void startImport(
            AdminRequest.StartImportExport request, Consumer<AdminResponse> reply) {
        Runnable begun = imports.begin();
        Consumer<AdminResponse> answer =
                response -> {
                    begun.run();
                    reply.accept(response);
                };
        TableDescriptor wanted = request.table();
        tables.create(
                new AdminRequest.CreateTable(
                        wanted.withSettings(wanted.settings().withRestore(Restore.ofImport()))),
                response -> {
                    if (response instanceof AdminResponse.Table created) {
                        context.submit(
                                importTask(
                                        request,
                                        wanted.withIdentity(created.table().identity()),
                                        answer),
                                answer);
                    } else {
                        answer.accept(response);
                    }
                });
    }

    private ImportExportTask importTask(
            AdminRequest.StartImportExport request,
            TableDescriptor table,
            Consumer<AdminResponse> reply) {
        return new ImportExportTask(context, request, reply) {
            @Override
            void decide() {
                write(recordOf(table.id().value(), table, 0));
            }
        };
    }
}
