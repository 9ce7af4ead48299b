package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableIdentity;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.RestorePoint;
import java.util.Optional;

/** The jobs that fill a table from the archive. */
public final class Restores extends TableLoadJobs {
    private final ArchiveAdmin archive;
    private final ArchiveWait archiveWait;

    public Restores(AdminContext context, ArchiveAdmin archive) {
        super(context);
        this.archive = archive;
        this.archiveWait = new ArchiveWait(context, archive);
    }

    @Override
    public boolean owns(Job.Definition definition) {
        return definition instanceof Job.Restoring;
    }

    @Override
    protected boolean handles(Restore restore) {
        return !restore.isImport();
    }

    @Override
    protected Job.Definition jobDefinition(TableRecord target) {
        TableIdentity identity = target.table().identity();
        Restore restore = restoreOf(target);
        return new Job.Restoring(
                identity.accountId(), restore.sourceName(), identity.name(), restore.atMillis());
    }

    @Override
    protected JobOrder.Task task(TableRecord target) {
        return new JobOrder.Load(sourceOf(restoreOf(target)).orElseThrow(), target.id());
    }

    private Optional<RestorePoint> sourceOf(Restore restore) {
        if (restore.origin() instanceof Restore.FromBackup backup) {
            return archive.locate(
                    new RestorePoint(
                            backup.old(), backup.epoch(), restore.source(), restore.atMicros()));
        }
        return restore.old()
                .map(old -> RestorePoint.of(old, restore.source(), restore.atMicros()))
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
        return archiveWait.obstacle(job, restore.source(), restore.atMicros());
    }

    @Override
    public Optional<String> failure(Job job) {
        return loading(job)
                .map(TableLoadJobs::restoreOf)
                .filter(Restores::mayWait)
                .flatMap(restore -> archiveWait.failure(restore.source(), restore.atMicros()));
    }

    @Override
    public void tick() {
        archiveWait.tick(
                targets().stream()
                        .filter(target -> awaitsArchive(restoreOf(target)))
                        .map(target ->
                                new ArchiveWait.WaitingJob(
                                        restoreOf(target).source(),
                                        target.table().identity().createdAtMillis()))
                        .toList());
    }

    private boolean awaitsArchive(Restore restore) {
        return restore.phase() == Restore.Phase.LOADING
                && mayWait(restore)
                && !archiveWait.hasReached(restore.source(), restore.atMicros());
    }

    /**
     * Returns whether the archive may have yet to reach the restore point. Those of old archives
     * and backups exist already.
     */
    private static boolean mayWait(Restore restore) {
        return restore.origin() instanceof Restore.PointInTime;
    }
}
