package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.jobs.Fills;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.records.TransferRecords;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.importexport.Transfer;
import dev.stator.protocol.importexport.TransferSpec;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import java.util.List;
import java.util.Optional;

/**
 * The jobs of imports. The table is created first, and the record has its identifier. A table whose
 * record was never written is deleted again. The record ends after the job.
 */
final class Imports extends Fills {
    private final AdminContext context;
    private final TransferHistory history;
    private final TransferRecords records;

    /**
     * How many imports of this tenure have asked for their table and not yet written their record.
     */
    private int beginning;

    Imports(AdminContext context, TransferHistory history) {
        super(context);
        this.context = context;
        this.history = history;
        this.records = context.records().transfers();
    }

    /** Keeps tables without a record until the returned action is run. */
    Runnable begin() {
        beginning++;
        return () -> beginning--;
    }

    private List<Transfer> unfinished() {
        return history.unfinished(TransferSpec.Kind.IMPORT);
    }

    @Override
    public boolean owns(Job.Subject subject) {
        return subject instanceof Job.Transferring transfer
                && transfer.kind() == TransferSpec.Kind.IMPORT;
    }

    @Override
    protected boolean takes(Restore restore) {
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
    protected Job.Subject subject(TableRecord target) {
        String bucket =
                records.find(target.id().value())
                        .map(transfer -> transfer.spec().path().bucket())
                        .orElse("");
        return new Job.Transferring(
                TransferSpec.Kind.IMPORT,
                target.table().accountId(),
                target.table().name(),
                bucket);
    }

    @Override
    protected Optional<String> obstacle(Job job, TableRecord target) {
        return history.running(job.id()).isEmpty()
                ? Optional.of("the import's record is being read")
                : TransferErrors.lackOfBuckets(context);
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
        for (Transfer transfer : unfinished()) {
            Job job = TransferHistory.jobOf(transfer);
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

    private static Transfer.Outcome outcomeOf(Job job) {
        Transfer.Counts counts = TransferHistory.countsOf(job);
        if (job.state() == Job.State.DONE && counts.errors() == 0) {
            return new Transfer.Outcome(
                    Transfer.Status.COMPLETED, job.endedMillis(), counts, Optional.empty());
        }
        Transfer.Status status =
                job.state() == Job.State.CANCELLED
                        ? Transfer.Status.CANCELLED
                        : Transfer.Status.FAILED;
        return new Transfer.Outcome(
                status, job.endedMillis(), counts, Optional.of(TransferErrors.failureOf(job)));
    }
}
