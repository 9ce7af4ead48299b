package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableIdentity;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.TableMoment;
import java.util.Optional;

/** The jobs that fill a table from the archive. */
public final class Restores extends Fills {
    private final ArchiveAdmin archive;
    private final Settling settling;

    public Restores(AdminContext context, ArchiveAdmin archive) {
        super(context);
        this.archive = archive;
        this.settling = new Settling(context, archive);
    }

    @Override
    public boolean owns(Job.Subject subject) {
        return subject instanceof Job.Restoring;
    }

    @Override
    protected boolean takes(Restore restore) {
        return !restore.isImport();
    }

    @Override
    protected Job.Subject subject(TableRecord target) {
        TableIdentity identity = target.table().identity();
        Restore restore = restoreOf(target);
        return new Job.Restoring(
                identity.accountId(), restore.sourceName(), identity.name(), restore.atMillis());
    }

    @Override
    protected JobOrder.Task task(TableRecord target) {
        return new JobOrder.Load(sourceOf(restoreOf(target)).orElseThrow(), target.id());
    }

    private Optional<TableMoment> sourceOf(Restore restore) {
        if (restore.origin() instanceof Restore.FromBackup backup) {
            return archive.locate(
                    new TableMoment(
                            backup.old(), backup.epoch(), restore.source(), restore.atMicros()));
        }
        return restore.old()
                .map(old -> TableMoment.of(old, restore.source(), restore.atMicros()))
                .or(() -> archive.locate(restore.source(), restore.atMicros()));
    }

    @Override
    protected Optional<String> obstacle(Job job, TableRecord target) {
        Restore restore = restoreOf(target);
        if (!mayWait(restore) && archive.isAvailable()) {
            return sourceOf(restore).isPresent()
                    ? Optional.empty()
                    : Optional.of("the backup's place has not answered yet");
        }
        return settling.obstacle(job, restore.source(), restore.atMicros());
    }

    @Override
    public Optional<String> failure(Job job) {
        return loading(job)
                .map(Fills::restoreOf)
                .filter(Restores::mayWait)
                .flatMap(restore -> settling.failure(restore.source(), restore.atMicros()));
    }

    @Override
    public void tick() {
        settling.tick(
                targets().stream()
                        .filter(target -> isUnsettled(restoreOf(target)))
                        .map(target ->
                                new Settling.Waiting(
                                        restoreOf(target).source(),
                                        target.table().identity().createdAtMillis()))
                        .toList());
    }

    private boolean isUnsettled(Restore restore) {
        return restore.phase() == Restore.Phase.LOADING
                && mayWait(restore)
                && !settling.hasReached(restore.source(), restore.atMicros());
    }

    /** Old archives and backups have their moments already. */
    private static boolean mayWait(Restore restore) {
        return restore.origin() instanceof Restore.PointInTime;
    }
}
