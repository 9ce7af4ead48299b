package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.ImportExportRecords;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobProgress;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Ends the records of imports and exports, and removes old ones, by one task at a time. */
final class ImportExportHistory {
    /** Records are kept for as long as DynamoDB keeps them. */
    static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(90);

    /** Beyond these bounds the oldest record of the account with the most records is removed. */
    static final int RECORDS_MAX = 2_000;

    static final long BYTES_MAX = 4 << 20;

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final ImportExportRecords records;
    private boolean isBusy;

    ImportExportHistory(AdminContext context, ArchiveAdmin archive) {
        this.archive = archive;
        this.context = context;
        this.records = context.records().importExports();
    }

    /** Returns the unfinished imports and exports of a kind, as they were last read or written. */
    List<ImportExport> unfinished(ImportExportSpec.Kind kind) {
        return records.unfinished().stream()
                .filter(importExport -> importExport.spec().kind() == kind)
                .toList();
    }

    /** Returns the job of an import or export, as it is when it begins. */
    static Job jobOf(ImportExport importExport) {
        TableDescriptor table = importExport.table();
        return Job.started(
                importExport.id(),
                new Job.ImportingExporting(
                        importExport.spec().kind(),
                        table.accountId(),
                        table.name(),
                        importExport.spec().path().bucket()),
                importExport.startedMillis());
    }

    static ImportExport.Counts countsOf(Job job) {
        JobProgress progress = job.progress();
        boolean isImport =
                job.definition() instanceof Job.ImportingExporting subject
                        && subject.kind() == ImportExportSpec.Kind.IMPORT;
        return new ImportExport.Counts(
                progress.items(),
                isImport ? progress.files().textBytes() : progress.sizeBytes(),
                progress.files().errors());
    }

    void load() {
        if (!records.isLoaded()) {
            run(Runnable::run);
        }
    }

    /**
     * Ends a record unless it has ended. The caller retries this until it has.
     *
     * @param outcome is asked when the task has its turn; empty to leave the record as it is
     */
    void end(long id, Supplier<Optional<ImportExport.Outcome>> outcome) {
        if (running(id).isPresent()) {
            run(finished ->
                    running(id)
                            .flatMap(importExport -> outcome.get().map(importExport::with))
                            .ifPresentOrElse(
                                    ended -> records.put(ended, _ -> finished.run()), finished));
        }
    }

    Optional<ImportExport> running(long id) {
        return records.find(id).filter(importExport -> !importExport.hasEnded());
    }

    /** Removes one record that has expired or exceeds the bounds. */
    void prune() {
        if (!isBusy && records.isLoaded() && surplus().isPresent()) {
            run(finished ->
                    surplus()
                            .ifPresentOrElse(
                                    old -> records.remove(old, _ -> finished.run()), finished));
        }
    }

    private Optional<ImportExport> surplus() {
        Collection<ImportExport> all = records.byKey().values();
        if (all.size() <= RECORDS_MAX && records.sizeBytes() <= BYTES_MAX) {
            return all.stream()
                    .filter(ImportExport::hasEnded)
                    .findFirst()
                    .filter(oldest ->
                            archive.retentionMillis() - oldest.startedMillis() > KEPT_MILLIS);
        }
        Map<String, List<ImportExport>> byAccount =
                all.stream()
                        .filter(ImportExport::hasEnded)
                        .collect(
                                Collectors.groupingBy(
                                        importExport -> importExport.table().accountId(),
                                        TreeMap::new,
                                        Collectors.toList()));
        return byAccount.values().stream()
                .max(Comparator.comparingInt(List::size))
                .map(List::getFirst);
    }

    private void run(Consumer<Runnable> action) {
        if (isBusy) {
            return;
        }
        isBusy = true;
        Runnable finished =
                () -> {
                    isBusy = false;
                    context.changeQueue().finished();
                };
        context.changeQueue().submit(() -> records.load(() -> action.accept(finished)));
    }
}
