package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.jobs.TableLoadJobs;
import dev.stator.controlplane.autoadmin.records.ImportExportRecords;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import java.util.List;
import java.util.Optional;

/**
 * The jobs of imports. The table is created first, and the record has its identifier. A table whose
 * record was never written is deleted again. The record ends after the job.
 */
final class Imports extends TableLoadJobs {
    private final AdminContext context;
    private final ImportExportHistory history;
    private final ImportExportRecords records;

    /**
     * How many imports of this term have asked for their table and not yet written their record.
     */
    private int beginning;

    Imports(AdminContext context, ImportExportHistory history) {
        super(context);
        this.context = context;
        this.history = history;
        this.records = context.records().importExports();
    }

    /**
     * Protects tables that have no import record from deletion, until the returned action is run.
     */
    Runnable begin() {
        beginning++;
        return () -> beginning--;
    }

    private List<ImportExport> unfinished() {
        return history.unfinished(ImportExportSpec.Kind.IMPORT);
    }

    @Override
    public boolean owns(Job.Definition definition) {
        return definition instanceof Job.ImportingExporting importExport
                && importExport.kind() == ImportExportSpec.Kind.IMPORT;
    }

    @Override
    protected boolean handles(Restore restore) {
        return restore.isImport();
    }

    @Override
    public boolean isEmpty() {
        return super.isEmpty() && unfinished().isEmpty();
    }

    @Override
    public List<Job> wanted() {
        return super.wanted().stream()
                .filter(job -> history.running(job.id()).isPresent())
                .toList();
    }

    @Override
    protected Job.Definition jobDefinition(TableRecord target) {
        String bucket =
                records.find(target.id().value())
                        .map(importExport -> importExport.spec().path().bucket())
                        .orElse("");
        return new Job.ImportingExporting(
                ImportExportSpec.Kind.IMPORT,
                target.table().accountId(),
                target.table().name(),
                bucket);
    }

    @Override
    protected Optional<String> obstacle(Job job, TableRecord target) {
        return history.running(job.id()).isEmpty()
                ? Optional.of("the import's record is being read")
                : ImportExportErrors.lackOfBuckets(context);
    }

    @Override
    protected JobOrder.Task task(TableRecord target) {
        return new JobOrder.Import(
                history.running(target.id().value()).orElseThrow(),
                context.records().level() >= FeatureLevel.JOB_BOUNDS);
    }

    @Override
    public void tick() {
        if (!records.isLoaded() || beginning > 0) {
            return;
        }
        super.wanted().stream()
                .filter(job -> records.find(job.id()).isEmpty())
                .forEach(super::ended);
        for (ImportExport importExport : unfinished()) {
            Job job = ImportExportHistory.jobOf(importExport);
            if (isDone(job) && context.records().jobs().find(job.id()).isEmpty()) {
                ended(
                        job.ended(
                                Job.State.FAILED,
                                "The outcome of the import's job is no longer known",
                                context.wallMillis()));
            }
        }
    }

    /**
     * The record of an import that is undone ends once its table is gone, so that the name is free.
     */
    @Override
    public void ended(Job job) {
        super.ended(job);
        boolean isBeingUndone =
                job.state() != Job.State.DONE
                        && context.tables()
                                .find(new TableId(job.id()))
                                .filter(table ->
                                        table.table().isRestoring()
                                                || table.status() == TableStatus.DELETING)
                                .isPresent();
        if (!isBeingUndone) {
            history.end(job.id(), () -> Optional.of(outcomeOf(job)));
        }
    }

    private static ImportExport.Outcome outcomeOf(Job job) {
        ImportExport.Counts counts = ImportExportHistory.countsOf(job);
        if (job.state() == Job.State.DONE && counts.errors() == 0) {
            return new ImportExport.Outcome(
                    ImportExport.Status.COMPLETED, job.endedMillis(), counts, Optional.empty());
        }
        ImportExport.Status status =
                job.state() == Job.State.CANCELLED
                        ? ImportExport.Status.CANCELLED
                        : ImportExport.Status.FAILED;
        return new ImportExport.Outcome(
                status, job.endedMillis(), counts, Optional.of(ImportExportErrors.failureOf(job)));
    }
}
