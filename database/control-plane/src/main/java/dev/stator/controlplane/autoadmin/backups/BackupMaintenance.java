package dev.stator.controlplane.autoadmin.backups;

import static dev.stator.controlplane.autoadmin.backups.BackupRules.nameOf;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.BackupRecords;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.replication.Invariants;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes the records of backups on auto-admin's own behalf, by one task at a time. It completes
 * those that are being created, begins the system backups of deleted tables, records losses, and
 * removes what has expired. It also tells the archive which points in time to keep.
 */
final class BackupMaintenance {
    /** How long after its creation the record of a failed backup is kept, to show the reason. */
    static final long FAILED_KEPT_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** How long a backup shows as DELETED after an operator has accepted its loss. */
    private static final long ACCEPTED_LOSS_KEPT_MILLIS = TimeUnit.DAYS.toMillis(7);

    private static final long LOSS_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final BackupRules rules;
    private final ArchiveLosses losses;
    private final HeldDeletions held;
    private final BackupRecords records;
    private final NavigableMap<Backup.Key, BackupCreation> creations = new TreeMap<>();

    /**
     * The tables with point-in-time recovery that are being deleted and may lack a system backup.
     */
    private final NavigableSet<TableId> deleted = new TreeSet<>();

    private List<ArchiveAssignment.Pin> pins = List.of();
    private long pinnedChanges;
    private long pinnedEpoch;
    private long syncedChanges;
    private long reviewedNanos;
    private long lossesCheckedNanos;

    /**
     * The time against which expiry is measured, as of the last review; zero while it is unknown.
     */
    private long retentionMillis;

    private long loggedLosses;
    private boolean hasOutdated;
    private boolean hasSurplus;
    private boolean isBusy;

    BackupMaintenance(
            AdminContext context,
            ArchiveAdmin archive,
            BackupRules rules,
            ArchiveLosses losses,
            HeldDeletions held) {
        this.held = held;
        this.context = context;
        this.archive = archive;
        this.rules = rules;
        this.losses = losses;
        this.lossesCheckedNanos = context.nowNanos();
        this.records = context.records().backups();
    }

    /**
     * Returns the pins of all backups. A backup without a restore point pins its creation time,
     * which brings its table into the archive. That pin is the first microsecond of a millisecond,
     * so the archive does not freeze the backup's later restore point with it.
     */
    List<ArchiveAssignment.Pin> pins() {
        long epoch = context.records().epoch().epoch();
        if (pinnedChanges != records.changes() || pinnedEpoch != epoch) {
            pinnedChanges = records.changes();
            pinnedEpoch = epoch;
            pins =
                    List.copyOf(
                            records.all().stream()
                                    .flatMap(backup -> pinOf(backup, epoch).stream())
                                    .toList());
        }
        return pins;
    }

    /**
     * Returns the backup's pin in the current epoch. An earlier epoch keeps the pins of its last
     * manifest.
     */
    private static Optional<ArchiveAssignment.Pin> pinOf(Backup backup, long epoch) {
        Optional<ArchiveAssignment.Pin> pin =
                backup.restorePoint()
                        .filter(restorePoint ->
                                restorePoint.old().isEmpty() && restorePoint.epoch() == epoch)
                        .map(BackupRules::pinOf);
        return pin.isEmpty() && backup.isCreating()
                ? Optional.of(
                        new ArchiveAssignment.Pin(
                                backup.table().id(),
                                TimeUnit.MILLISECONDS.toMicros(backup.createdMillis())))
                : pin;
    }

    void changed(TableRecord record) {
        if (record.status() == TableStatus.DELETING
                && record.table().settings().recovery() != null) {
            deleted.add(record.id());
        }
    }

    /**
     * Returns whether a table waits for its system backup's record, or a backup needs its replicas.
     */
    boolean holdsDeletion(TableRecord table) {
        return deleted.contains(table.id())
                || backupsOf(table).anyMatch(held::holds)
                || (archive.isAvailable()
                        && (!records.isLoaded()
                                || backupsOf(table)
                                        .filter(Backup::isCreating)
                                        .anyMatch(this::needsReplicas)));
    }

    private boolean needsReplicas(Backup backup) {
        BackupCreation creation = creations.get(backup.key());
        return backup.type() == Backup.Type.USER || creation == null || creation.awaitsFullCopy();
    }

    private Stream<Backup> backupsOf(TableRecord table) {
        // The tables of adopted backups had their identifiers in another cluster.
        return records.of(table.table().accountId())
                .filter(backup -> backup.table().identity().equals(table.table().identity()));
    }

    boolean isIdle() {
        return creations.isEmpty() && deleted.isEmpty() && !isBusy;
    }

    void load() {
        run(Runnable::run);
    }

    void tick() {
        if (!records.isLoaded()) {
            if (archive.isAvailable() || !deleted.isEmpty()) {
                load();
            }
            return;
        }
        if (syncedChanges != records.changes()
                || context.nowNanos() - reviewedNanos >= REVIEW_NANOS) {
            review();
        }
        if (context.nowNanos() - lossesCheckedNanos >= LOSS_CHECK_NANOS) {
            checkLosses();
        }
        creations.values().forEach(BackupCreation::tick);
        if (!isBusy
                && (hasSurplus
                        || hasOutdated
                        || !deleted.isEmpty()
                        || creations.values().stream()
                                .anyMatch(creation -> creation.next().isPresent()))) {
            run(this::changeOne);
        }
    }

    private void review() {
        syncCreations();
        reviewedNanos = context.nowNanos();
        retentionMillis = archive.isAvailable() ? archive.retentionMillis() : 0;
        hasSurplus = surplus().isPresent();
    }

    private void checkLosses() {
        lossesCheckedNanos = context.nowNanos();
        hasOutdated = records.all().stream().anyMatch(losses::isOutdated);
        List<Backup> lost =
                records.all().stream().map(losses::withVerdict).filter(Backup::isLost).toList();
        if (lost.size() > loggedLosses && lost.getLast().state() instanceof Backup.Lost last) {
            context.eventLog()
                    .log(
                            "the archive has lost items of %d backups, such as %s: %s"
                                    .formatted(lost.size(), nameOf(lost.getLast()), last.cause()));
        } else if (lost.isEmpty() && loggedLosses > 0) {
            context.eventLog().log("no backup is lost any more");
        }
        loggedLosses = lost.size();
    }

    private void syncCreations() {
        syncedChanges = records.changes();
        creations
                .values()
                .removeIf(creation ->
                        !records.find(creation.backup().key())
                                .equals(Optional.of(creation.backup())));
        for (Backup backup : records.all()) {
            if (backup.isCreating() && archive.isAvailable()) {
                creations.computeIfAbsent(
                        backup.key(), _ -> new BackupCreation(context, archive, rules, backup));
            }
        }
    }

    /** Writes one change, if one is still due. A new task follows at once, until none is. */
    private void changeOne(Runnable finished) {
        Runnable proceed =
                () -> {
                    finished.run();
                    context.next(this::tick);
                };
        if (!deleted.isEmpty()) {
            beginSystemBackup(deleted.first(), proceed);
            return;
        }
        syncCreations();
        Optional<Backup> next =
                creations.values().stream()
                        .flatMap(creation -> creation.next().stream())
                        .findFirst()
                        .or(() ->
                                records.all().stream()
                                        .filter(losses::isOutdated)
                                        .findFirst()
                                        .map(losses::withVerdict));
        if (next.isPresent()) {
            records.put(
                    next.get(),
                    commit -> {
                        if (commit == Commit.DONE) {
                            logOutcome(next.get());
                        }
                        proceed.run();
                    });
            return;
        }
        hasOutdated = false;
        hasSurplus = false;
        surplus().ifPresentOrElse(old -> remove(old, proceed), finished);
    }

    private void logOutcome(Backup written) {
        if (written.state() instanceof Backup.Failed(String reason)) {
            context.eventLog().log(nameOf(written) + " has failed: " + reason);
        } else if (written.isAvailable()) {
            written.shortfall()
                    .ifPresent(lack -> context.eventLog().log(nameOf(written) + ": " + lack));
        }
    }

    private void beginSystemBackup(TableId id, Runnable then) {
        TableRecord table =
                context.tables()
                        .find(id)
                        .filter(found ->
                                backupsOf(found)
                                        .noneMatch(backup -> backup.type() == Backup.Type.SYSTEM))
                        .orElse(null);
        if (table == null) {
            deleted.remove(id);
            then.run();
        } else {
            records.put(
                    rules.newBackup(
                            table,
                            Backup.Type.SYSTEM,
                            table.table().name() + "$DeletedTableBackup"),
                    _ -> then.run());
        }
    }

    private void remove(Backup old, Runnable then) {
        Invariants.check(
                !BackupRules.isUserOwned(old)
                        && rules.inUseError(old).isEmpty()
                        && (hasExpired(old) || exceedsBound(old.table().accountId())),
                "a backup is removed that is still promised",
                old.key(),
                old.state());
        records.remove(
                old,
                commit -> {
                    if (commit == Commit.DONE && !old.isGone() && !hasExpired(old)) {
                        context.eventLog()
                                .log(
                                        nameOf(old)
                                                + " is deleted early, because there are too many system backups");
                    }
                    then.run();
                });
    }

    /**
     * Returns a backup to remove: an expired one, or the oldest if there are too many backups that
     * no client owns.
     */
    private Optional<Backup> surplus() {
        List<Backup> unowned =
                records.all().stream().filter(backup -> !BackupRules.isUserOwned(backup)).toList();
        List<Backup> most =
                unowned.stream()
                        .collect(
                                Collectors.groupingBy(
                                        backup -> backup.table().accountId(),
                                        TreeMap::new,
                                        Collectors.toList()))
                        .values()
                        .stream()
                        .max(Comparator.comparingInt(List::size))
                        .orElse(List.of());
        boolean areTooMany = !most.isEmpty() && exceedsBound(most.getFirst().table().accountId());
        return Stream.concat(
                        unowned.stream().filter(this::hasExpired),
                        areTooMany
                                ? most.stream()
                                        .sorted(Comparator.comparing(backup -> !backup.isGone()))
                                : Stream.empty())
                .filter(backup -> rules.inUseError(backup).isEmpty())
                .findFirst();
    }

    private boolean exceedsBound(String accountId) {
        Predicate<Backup> isUnowned = backup -> !BackupRules.isUserOwned(backup);
        return records.of(accountId).filter(isUnowned).count() > BackupRules.PER_ACCOUNT_MAX
                || records.sizeBytes(isUnowned) > BackupRules.BYTES_MAX;
    }

    /**
     * Returns whether the backup has expired. If a clock that was behind dated it before its
     * restore point, the expiry is delayed by the difference.
     */
    private boolean hasExpired(Backup backup) {
        if (backup.state() instanceof Backup.LossAccepted accepted) {
            return context.wallMillis() >= accepted.sinceMillis() + ACCEPTED_LOSS_KEPT_MILLIS;
        }
        if (backup.hasFailed()) {
            return retentionMillis >= backup.createdMillis() + FAILED_KEPT_MILLIS;
        }
        long pointMillis =
                TimeUnit.MICROSECONDS.toMillis(
                        backup.restorePoint().map(RestorePoint::atMicros).orElse(0L));
        return retentionMillis - Math.max(0, pointMillis - backup.createdMillis())
                >= backup.expiryMillis().orElse(Long.MAX_VALUE);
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
