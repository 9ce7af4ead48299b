package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.jobs.ArchiveWait;
import dev.stator.controlplane.autoadmin.jobs.JobKind;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import java.util.List;
import java.util.Optional;

/**
 * The jobs of exports. The record is the authority: an export in progress gets a job and pins its
 * points in time, and the job is done when the record has ended.
 */
final class Exports implements JobKind {
    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final ImportExportHistory history;
    private final ArchiveWait archiveWait;

    Exports(AdminContext context, ArchiveAdmin archive, ImportExportHistory history) {
        this.context = context;
        this.archive = archive;
        this.history = history;
        this.archiveWait = new ArchiveWait(context, archive);
    }

    private List<ImportExport> unfinished() {
        return history.unfinished(ImportExportSpec.Kind.EXPORT);
    }

    List<ArchiveAssignment.Pin> pins() {
        return unfinished().stream()
                .flatMap(export ->
                        export.pointsInTime().stream()
                                .map(micros ->
                                        new ArchiveAssignment.Pin(export.table().id(), micros)))
                .toList();
    }

    @Override
    public boolean owns(Job.Definition definition) {
        return definition instanceof Job.ImportingExporting importExport
                && importExport.kind() == ImportExportSpec.Kind.EXPORT;
    }

    @Override
    public boolean isEmpty() {
        return unfinished().isEmpty();
    }

    @Override
    public List<Job> wanted() {
        return unfinished().stream().map(ImportExportHistory::jobOf).toList();
    }

    @Override
    public void tick() {
        archiveWait.tick(
                unfinished().stream()
                        .filter(export ->
                                !archiveWait.hasReached(export.table().id(), export.atMicros()))
                        .map(export ->
                                new ArchiveWait.WaitingJob(
                                        export.table().id(), export.startedMillis()))
                        .toList());
    }

    @Override
    public Optional<JobOrder.Task> task(Job job) {
        return history.running(job.id())
                .filter(_ -> obstacle(job).isEmpty())
                .map(export ->
                        new JobOrder.Export(
                                export,
                                export.pointsInTime().stream()
                                        .map(micros ->
                                                archive.locate(export.table().id(), micros)
                                                        .orElseThrow())
                                        .toList()));
    }

    @Override
    public Optional<String> obstacle(Job job) {
        return ImportExportErrors.lackOfBuckets(context)
                .or(() ->
                        history.running(job.id())
                                .flatMap(export ->
                                        export.pointsInTime().stream()
                                                .flatMap(micros ->
                                                        archiveWait
                                                                .obstacle(
                                                                        job,
                                                                        export.table().id(),
                                                                        micros)
                                                                .stream())
                                                .findFirst()));
    }

    @Override
    public Optional<String> failure(Job job) {
        return history.running(job.id())
                .flatMap(export -> archiveWait.failure(export.table().id(), export.atMicros()));
    }

    @Override
    public String activity(Job job) {
        return job.progress().files().files() + " files written";
    }

    @Override
    public void taskDone(Job job) {
        history.end(
                job.id(),
                () ->
                        context.records().jobs().isRunning(job.id())
                                ? Optional.of(
                                        new ImportExport.Outcome(
                                                ImportExport.Status.COMPLETED,
                                                context.wallMillis(),
                                                ImportExportHistory.countsOf(job),
                                                Optional.empty()))
                                : Optional.empty());
    }

    @Override
    public boolean isDone(Job job) {
        return context.records().importExports().isLoaded() && history.running(job.id()).isEmpty();
    }

    @Override
    public boolean canBeCancelled(Job job) {
        return !isDone(job);
    }

    /**
     * Marks the export as failed unless it has ended. Its files stay: without manifests, no reader
     * mistakes them for an export.
     */
    @Override
    public void ended(Job job) {
        history.end(
                job.id(),
                () ->
                        Optional.of(
                                new ImportExport.Outcome(
                                        ImportExport.Status.FAILED,
                                        job.endedMillis(),
                                        ImportExportHistory.countsOf(job),
                                        Optional.of(ImportExportErrors.failureOf(job)))));
    }
}
