package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.jobs.JobKind;
import dev.stator.controlplane.autoadmin.jobs.Settling;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.importexport.Transfer;
import dev.stator.protocol.importexport.TransferSpec;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import java.util.List;
import java.util.Optional;

/**
 * The jobs of exports. The record is the authority: an export in progress gets a job and pins its
 * moments, and the job is done when the record has ended.
 */
final class Exports implements JobKind {
    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final TransferHistory history;
    private final Settling settling;

    Exports(AdminContext context, ArchiveAdmin archive, TransferHistory history) {
        this.context = context;
        this.archive = archive;
        this.history = history;
        this.settling = new Settling(context, archive);
    }

    private List<Transfer> unfinished() {
        return history.unfinished(TransferSpec.Kind.EXPORT);
    }

    List<ArchiveAssignment.Pin> pins() {
        return unfinished().stream()
                .flatMap(export ->
                        export.moments().stream()
                                .map(micros ->
                                        new ArchiveAssignment.Pin(export.table().id(), micros)))
                .toList();
    }

    @Override
    public boolean owns(Job.Subject subject) {
        return subject instanceof Job.Transferring transfer
                && transfer.kind() == TransferSpec.Kind.EXPORT;
    }

    @Override
    public boolean isEmpty() {
        return unfinished().isEmpty();
    }

    @Override
    public List<Job> wanted() {
        return unfinished().stream().map(TransferHistory::jobOf).toList();
    }

    @Override
    public void tick() {
        settling.tick(
                unfinished().stream()
                        .filter(export ->
                                !settling.hasReached(export.table().id(), export.atMicros()))
                        .map(export ->
                                new Settling.Waiting(export.table().id(), export.startedMillis()))
                        .toList());
    }

    @Override
    public Optional<JobOrder.Task> task(Job job) {
        return history.running(job.id())
                .filter(_ -> obstacle(job).isEmpty())
                .map(export ->
                        new JobOrder.Export(
                                export,
                                export.moments().stream()
                                        .map(micros ->
                                                archive.locate(export.table().id(), micros)
                                                        .orElseThrow())
                                        .toList()));
    }

    @Override
    public Optional<String> obstacle(Job job) {
        return TransferErrors.lackOfBuckets(context)
                .or(() ->
                        history.running(job.id())
                                .flatMap(export ->
                                        export.moments().stream()
                                                .flatMap(micros ->
                                                        settling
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
                .flatMap(export -> settling.failure(export.table().id(), export.atMicros()));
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
                                        new Transfer.Outcome(
                                                Transfer.Status.COMPLETED,
                                                context.wallMillis(),
                                                TransferHistory.countsOf(job),
                                                Optional.empty()))
                                : Optional.empty());
    }

    @Override
    public boolean isDone(Job job) {
        return context.records().transfers().isLoaded() && history.running(job.id()).isEmpty();
    }

    @Override
    public boolean canBeCancelled(Job job) {
        return !isDone(job);
    }

    /** The files stay. Without manifests, no reader takes them for an export. */
    @Override
    public void ended(Job job) {
        history.end(
                job.id(),
                () ->
                        Optional.of(
                                new Transfer.Outcome(
                                        Transfer.Status.FAILED,
                                        job.endedMillis(),
                                        TransferHistory.countsOf(job),
                                        Optional.of(TransferErrors.failureOf(job)))));
    }
}
