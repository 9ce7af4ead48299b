package dev.stator.controlplane.autoadmin.backups;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.BackupRecords;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.records.TableRecords.Trait;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.jobs.RestorePoint;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Decides which backups may be created, deleted and restored, and why not. */
final class BackupRules {
    /**
     * How many user backups an account may have. The same bound applies separately to its system
     * backups and failed ones.
     */
    static final int PER_ACCOUNT_MAX = 1_000;

    /**
     * The cluster's bound for each of these two kinds, in bytes of records. Auto-admin holds them
     * all in memory.
     */
    static final long BYTES_MAX = 16 << 20;

    /**
     * A backup waits until the clocks have reached its point in time, but not for longer than this.
     */
    private static final long AHEAD_MILLIS_MAX = TimeUnit.MINUTES.toMillis(5);

    /** A backup that is not available after this time can be deleted. */
    static final long CREATION_TIMEOUT_MILLIS = TimeUnit.MINUTES.toMillis(10);

    static final String FULL =
            "the archive is full. Delete backups, raise --archive-size, or set --archive";

    private static final ApiError NO_ARCHIVE =
            new ApiError.ContinuousBackupsUnavailable(
                    "The cluster has no archive: set the key 'archive' in the configuration of its nodes");

    /** An odd factor, so that different numbers give different identifiers. */
    private static final int ID_FACTOR = 0x9E3779B1;

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final BackupRecords records;

    /** The backups for whose restore a table is being created. */
    private final Set<Backup.Key> reserved = new TreeSet<>();

    BackupRules(AdminContext context, ArchiveAdmin archive) {
        this.context = context;
        this.archive = archive;
        this.records = context.records().backups();
    }

    /**
     * Returns whether a client has created the backup, and it counts against the client's bound.
     */
    static boolean isUserOwned(Backup backup) {
        return backup.type() == Backup.Type.USER && !backup.isGone();
    }

    /** Returns the record with which a backup of the table begins now. */
    Backup newBackup(TableRecord source, Backup.Type type, String name) {
        TableDescriptor table = source.table().header();
        long nowMillis = context.wallMillis();
        int number = type == Backup.Type.SYSTEM ? 0 : ((int) context.newCallId() * ID_FACTOR) | 1;
        long idMillis = nowMillis;
        while (records.find(
                        new Backup.Key(
                                table.accountId(), table.name(), Backup.idOf(idMillis, number)))
                .isPresent()) {
            idMillis++;
        }
        return new Backup(
                Backup.idOf(idMillis, number),
                name,
                type,
                table.withSettings(table.settings().withTags(new LinkedHashMap<>())),
                context.descriptions().sum(source.table().partitions()),
                nowMillis,
                new Backup.Creating(Optional.empty()));
    }

    Optional<ApiError> refusalToCreate(TableRecord source) {
        if (source.status() == TableStatus.DELETING) {
            return Optional.of(AdminErrors.sourceBeingDeleted(source.table().name()));
        }
        if (!archive.isAvailable()) {
            return Optional.of(NO_ARCHIVE);
        }
        Optional<ApiError> overQuota = quotaError(source.table().accountId());
        if (overQuota.isPresent()) {
            return overQuota;
        }
        String cannot = "The table cannot be backed up now: ";
        if (spans().isFull() || spans().oversized().contains(source.id())) {
            return Optional.of(new ApiError.LimitExceeded(cannot + FULL));
        }
        return archive.outage()
                .map(error -> "the archive's object store fails: " + error)
                .or(() -> aheadOfClock(source.id()))
                .map(why -> new ApiError.ContinuousBackupsUnavailable(cannot + why));
    }

    Optional<ApiError> quotaError(String accountId) {
        if (records.of(accountId).filter(BackupRules::isUserOwned).count() >= PER_ACCOUNT_MAX) {
            return Optional.of(
                    new ApiError.LimitExceeded(
                            "Subscriber limit exceeded: There is a limit of "
                                    + PER_ACCOUNT_MAX
                                    + " backups per subscriber"));
        }
        return records.sizeBytes(BackupRules::isUserOwned) < BYTES_MAX
                ? Optional.empty()
                : Optional.of(
                        new ApiError.LimitExceeded(
                                "The records of all backups of the cluster may take "
                                        + (BYTES_MAX >> 20)
                                        + " MiB: delete some backups"));
    }

    /**
     * Returns an explanation if the table has writes with timestamps so far in the future that a
     * backup cannot wait for them.
     */
    Optional<String> aheadOfClock(TableId table) {
        long highestMillis =
                TimeUnit.MICROSECONDS.toMillis(spans().progressOf(table).highestMicros());
        return highestMillis - context.wallMillis() <= AHEAD_MILLIS_MAX
                ? Optional.empty()
                : Optional.of(
                        "the table has writes that are stamped up to %s, so a clock was ahead or is behind. Try again when the clocks are right"
                                .formatted(Instant.ofEpochMilli(highestMillis)));
    }

    Optional<ApiError> refusalToDelete(Backup backup) {
        // A system backup must not keep a full archive full for 35 days, but a deletion may need
        // it.
        boolean mayDelete =
                spans().isFull() && context.tables().find(backup.table().id()).isEmpty();
        if (backup.type() == Backup.Type.SYSTEM && !backup.isGone() && !mayDelete) {
            return Optional.of(
                    new ApiError.Validation(
                            "Invalid Request: User is not allowed to delete the system backup "
                                    + backup.id()
                                    + ". It expires at "
                                    + Instant.ofEpochMilli(backup.expiryMillis().orElseThrow())));
        }
        boolean isStuck =
                archive.outage().isPresent()
                        || !archive.isAvailable()
                        || context.wallMillis() - backup.createdMillis() >= CREATION_TIMEOUT_MILLIS;
        return backup.isCreating() && isStuck ? Optional.empty() : inUseError(backup);
    }

    /**
     * Returns why the backup cannot be restored.
     *
     * @param backup the backup in the state that {@link ArchiveLosses} has determined
     */
    Optional<ApiError> refusalToRestore(Backup backup) {
        if (backup.state() instanceof Backup.LossAccepted accepted) {
            return Optional.of(
                    new ApiError.BackupNotFound(
                            "Backup not found: %s. An operator has accepted its loss: %s"
                                    .formatted(backup.id(), accepted.cause())));
        }
        if (!archive.isAvailable()) {
            return Optional.of(NO_ARCHIVE);
        }
        return backup.state() instanceof Backup.Lost lost
                ? Optional.of(
                        new ApiError.Validation(
                                "The archive has lost items of the backup %s: %s"
                                        .formatted(backup.id(), lost.cause())))
                : inUseError(backup);
    }

    static String nameOf(Backup backup) {
        return "the backup '%s' (%s)".formatted(backup.name(), backup.key().path());
    }

    static ArchiveAssignment.Pin pinOf(RestorePoint restorePoint) {
        return new ArchiveAssignment.Pin(restorePoint.table(), restorePoint.atMicros());
    }

    /** Returns the error for a backup that is being created or restored. */
    Optional<ApiError> inUseError(Backup backup) {
        if (backup.isCreating()) {
            return Optional.of(new ApiError.BackupInUse("Backup is being created: " + backup.id()));
        }
        return isRead(backup)
                ? Optional.of(
                        new ApiError.BackupInUse(
                                "Backup is being used to restore another table: " + backup.id()))
                : Optional.empty();
    }

    /** Returns whether a restore reads the backup, or is about to. */
    boolean isRead(Backup backup) {
        return reserved.contains(backup.key())
                || context.tables().with(Trait.RESTORING).values().stream()
                        .anyMatch(record -> reads(record.table(), backup));
    }

    private static boolean reads(TableDescriptor target, Backup backup) {
        Restore restore = target.settings().restore();
        return restore != null
                && restore.backupId()
                        .map(id -> new Backup.Key(target.accountId(), restore.sourceName(), id))
                        .equals(Optional.of(backup.key()));
    }

    /**
     * Marks the backup as in use before the target table's record exists. The returned action
     * releases it.
     */
    Runnable reserve(Backup backup) {
        reserved.add(backup.key());
        return () -> reserved.remove(backup.key());
    }

    private RestorableSpans spans() {
        return archive.status().map(ArchiveStatus::spans).orElse(RestorableSpans.NONE);
    }
}
