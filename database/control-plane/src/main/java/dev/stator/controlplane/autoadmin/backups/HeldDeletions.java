package dev.stator.controlplane.autoadmin.backups;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.model.admin.ArchiveCall.LossKind;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.Backup;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The deletions that would destroy the only copy of a table with point-in-time recovery. Each waits
 * until the archive has a restore point of the table, or an operator accepts the loss of its system
 * backup.
 */
final class HeldDeletions {
    /** A shorter wait is usual, and is not listed. */
    private static final long LIST_AFTER_MILLIS = TimeUnit.SECONDS.toMillis(30);

    private final AdminContext context;
    private final ArchiveAdmin archive;

    HeldDeletions(AdminContext context, ArchiveAdmin archive) {
        this.context = context;
        this.archive = archive;
    }

    /** Returns whether the backup's table must keep its items for it. */
    boolean holds(Backup backup) {
        TableDescriptor table = backup.table();
        return backup.type() == Backup.Type.SYSTEM
                && backup.isCreating()
                && context.tables().find(table.id()).isPresent()
                && !archive.hasRestorePoint(table.id());
    }

    private Stream<Backup> all() {
        return context.records().backups().all().stream().filter(this::holds);
    }

    Optional<Backup> find(String id) {
        return all().filter(backup -> idOf(backup).equals(id)).findFirst();
    }

    /**
     * Lists the held deletions as short backups, because released clients accept every loss of the
     * other kinds with {@code accept-loss --all}.
     */
    Stream<Loss> listed() {
        return all().filter(backup ->
                        Math.abs(context.wallMillis() - backup.createdMillis())
                                >= LIST_AFTER_MILLIS)
                .map(backup ->
                        new Loss(
                                LossKind.SHORT_BACKUP,
                                idOf(backup),
                                Optional.of(backup.table().accountId()),
                                Optional.of(backup.table().name()),
                                "the system backup of table '%s', which stays DELETING with its items until the archive has a point in time of it: %s"
                                        .formatted(backup.table().name(), causeOf(backup))));
    }

    private static String idOf(Backup backup) {
        return Loss.DELETION + backup.table().id().value();
    }

    String causeOf(Backup backup) {
        if (!archive.isAvailable()) {
            return ArchiveLosses.NO_ARCHIVE;
        }
        Optional<String> outage = archive.outage();
        if (outage.isPresent()) {
            return "the archive's object store fails: " + outage.get();
        }
        ArchiveStatus status = archive.status().orElse(null);
        if (status == null) {
            return "the archive is not open yet";
        }
        if (archive.isCheckStalled()) {
            return "the check of the archive's objects has not ended yet";
        }
        return status.spans().oversized().contains(backup.table().id())
                ? BackupRules.FULL
                : "its full copy is not complete yet";
    }
}
