package dev.stator.controlplane.autoadmin.backups;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.archive.RestorePointVerdict;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.BackupRecords;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.model.admin.ArchiveCall.LossKind;
import dev.stator.model.admin.ControlCall.ListLosses;
import dev.stator.model.admin.ControlCall.LossListing;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.jobs.RestorePoint;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Determines which backups and recovery windows are lost, and lists them for operators.
 *
 * <ul>
 *   <li>An available backup becomes lost when a check misses items of its restore point, or the
 *       node has no archive.
 *   <li>A lost backup becomes available again when the items are readable. Its loss is final once
 *       an operator accepts it.
 * </ul>
 *
 * <p>Until this term has a verdict, the stored state applies. So an outage changes no state.
 */
final class ArchiveLosses {
    private static final String WINDOW = "window-";
    static final String NO_ARCHIVE =
            "the node that leads the control plane lacks the key 'archive' in its configuration";

    private static final ApiError NOT_STORED =
            new ApiError.ResourceInUse(
                    "The archive has not stored the acceptance yet, and keeps trying: repeat the command");

    /** The longest cause that a record stores. */
    private static final int CAUSE_LENGTH_MAX = 500;

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final BackupRecords records;
    private final HeldDeletions held;

    ArchiveLosses(AdminContext context, ArchiveAdmin archive, HeldDeletions held) {
        this.held = held;
        this.context = context;
        this.archive = archive;
        this.records = context.records().backups();
    }

    /**
     * Returns the backup in the state that the last check gives it. The stored record is updated
     * later.
     */
    Backup withVerdict(Backup backup) {
        if (backup.isGone() || held.holds(backup)) {
            return backup;
        }
        if (backup.isLost() && backup.restorePoint().isEmpty()) {
            // The table was deleted before the current epoch had it.
            return archive.lastEarlierRestorePoint(backup.table().id())
                    .map(last -> shortAt(backup, last))
                    .orElse(backup);
        }
        if (!archive.isAvailable()) {
            return lost(backup, NO_ARCHIVE);
        }
        if (backup.isCreating()) {
            return backup;
        }
        RestorePoint restorePoint = backup.restorePoint().orElseThrow();
        return switch (archive.verdict(restorePoint)) {
            case RestorePointVerdict.Intact _ ->
                    backup.isAvailable() ? backup : backup.in(new Backup.Available(restorePoint));
            case RestorePointVerdict.Lost(String cause) -> lost(backup, cause);
            case RestorePointVerdict.Unchecked _ -> backup;
        };
    }

    private static Backup shortAt(Backup backup, RestorePoint restorePoint) {
        return backup.in(new Backup.Available(restorePoint))
                .createdAt(
                        Math.max(
                                backup.createdMillis(),
                                TimeUnit.MICROSECONDS.toMillis(restorePoint.atMicros()) + 1));
    }

    private static Backup lost(Backup backup, String cause) {
        return backup.in(
                new Backup.Lost(
                        backup.restorePoint(),
                        cause.substring(0, Math.min(cause.length(), CAUSE_LENGTH_MAX))));
    }

    /** Returns the judged backup in a form that all routers read. */
    Backup shown(Backup backup) {
        Backup withVerdict = withVerdict(backup);
        return withVerdict.isLost() && !areRecorded()
                ? withVerdict.in(new Backup.Creating(withVerdict.restorePoint()))
                : withVerdict;
    }

    boolean areRecorded() {
        return context.records().level() >= FeatureLevel.LOSSES;
    }

    /**
     * Returns whether the record differs from the verdict. A backup that is being created goes on
     * once there is an archive.
     */
    boolean isOutdated(Backup backup) {
        return areRecorded()
                && !backup.isCreating()
                && withVerdict(backup).isLost() != backup.isLost();
    }

    /** Returns whether all lost windows are known. Otherwise only those in the epoch record are. */
    private boolean isComplete() {
        return archive.status().isPresent() || archive.knowsAllLosses();
    }

    /**
     * Lists the losses. The first held deletion is listed whatever the limit, since the alarm names
     * it.
     */
    LossListing list(int limit) {
        List<Backup> all = records.all().stream().map(this::withVerdict).toList();
        List<Backup> lost = all.stream().filter(Backup::isLost).toList();
        List<Backup> areShort =
                all.stream().filter(backup -> backup.isAvailable() && backup.isShort()).toList();
        NavigableMap<TableId, String> windows = windows();
        int most = Math.clamp(limit, 0, ListLosses.LIMIT_MAX);
        List<Loss> deletions = held.listed().limit(Math.max(1, most / 2)).toList();
        Stream<Loss> losses =
                Stream.concat(
                        lost.stream().map(ArchiveLosses::listed),
                        windows.entrySet().stream()
                                .map(each -> listed(each.getKey(), each.getValue())));
        return new LossListing(
                new ArchiveCall.Losses(
                        lost.size(),
                        windows.size(),
                        areShort.size(),
                        Stream.concat(
                                        deletions.stream(),
                                        Stream.concat(
                                                losses,
                                                areShort.stream().map(ArchiveLosses::listed)))
                                .limit(Math.max(most, deletions.size()))
                                .toList()),
                isComplete());
    }

    /** Returns the backup that the list has under this identifier, in the state of a lost one. */
    Optional<Backup> findBackup(String id) {
        return records.all().stream()
                .filter(backup -> backup.key().path().equals(id))
                .map(this::withVerdict)
                .filter(Backup::isLost)
                .findFirst()
                .or(() ->
                        held.find(id)
                                .map(backup ->
                                        lost(
                                                backup,
                                                "its table was deleted without a copy, because "
                                                        + held.causeOf(backup))));
    }

    /** Returns the table whose lost points in time the list has under this identifier. */
    Optional<TableId> findWindow(String id) {
        return windows().keySet().stream()
                .filter(table -> id.equals(WINDOW + table.value()))
                .findFirst();
    }

    /**
     * Accepts the losses in a table's recovery window. Without an archive the entire window is
     * lost, so this disables point-in-time recovery.
     */
    void acceptWindow(TableId table, Consumer<AdminResponse> reply) {
        String detail = listed(table, windows().getOrDefault(table, "")).detail();
        Runnable onStored =
                () -> {
                    if (windows().containsKey(table)) {
                        reply.accept(new AdminResponse.Failed(NOT_STORED));
                        return;
                    }
                    context.eventLog().log("an operator has given up " + detail);
                    reply.accept(new AdminResponse.Answered(list(0)));
                };
        if (archive.isAvailable()) {
            archive.acceptLoss(table, onStored);
        } else {
            context.change(table, ArchiveLosses::withoutRecovery, onStored);
        }
    }

    private static Optional<TableRecord> withoutRecovery(TableRecord record) {
        TableDescriptor table = record.table();
        return Optional.of(record)
                .filter(ArchiveLosses::promisesWindow)
                .map(_ -> record.changed(table.withSettings(table.settings().withRecovery(null))));
    }

    private static boolean promisesWindow(TableRecord record) {
        return record.table().settings().recovery() != null
                && record.status() != TableStatus.DELETING;
    }

    /** Returns for each table which of its points in time are lost, and why. */
    private NavigableMap<TableId, String> windows() {
        NavigableMap<TableId, String> details = new TreeMap<>();
        if (!archive.isAvailable()) {
            context.tables().all().stream()
                    .filter(ArchiveLosses::promisesWindow)
                    .forEach(record ->
                            details.put(
                                    record.id(), "in its entire recovery window: " + NO_ARCHIVE));
            return details;
        }
        NavigableMap<TableId, RestorableSpans.Loss> joined = new TreeMap<>();
        archive.lostWindows()
                .forEach(loss -> joined.merge(loss.table(), loss, ArchiveLosses::spanning));
        joined.forEach((table, loss) ->
                details.put(
                        table,
                        "between %s and %s: %s"
                                .formatted(
                                        instant(Math.max(loss.fromMicros(), createdMicros(table))),
                                        instant(loss.toMicros()),
                                        loss.cause())));
        return details;
    }

    private long createdMicros(TableId table) {
        return TimeUnit.MILLISECONDS.toMicros(
                identityOf(table).map(TableIdentity::createdAtMillis).orElse(0L));
    }

    private static RestorableSpans.Loss spanning(
            RestorableSpans.Loss one, RestorableSpans.Loss other) {
        return new RestorableSpans.Loss(
                one.table(),
                Math.min(one.fromMicros(), other.fromMicros()),
                Math.max(one.toMicros(), other.toMicros()),
                one.cause());
    }

    private static Instant instant(long micros) {
        return Instant.ofEpochMilli(TimeUnit.MICROSECONDS.toMillis(micros));
    }

    private Optional<TableIdentity> identityOf(TableId table) {
        return context.tables().find(table).map(record -> record.table().identity());
    }

    private Loss listed(TableId table, String detail) {
        Optional<TableIdentity> identity = identityOf(table);
        String owner =
                identity.map(known -> "table '" + known.name() + "'")
                        .orElse(
                                table.equals(TableId.NONE)
                                        ? "the list of tables"
                                        : "a deleted table");
        return new Loss(
                LossKind.WINDOW,
                WINDOW + table.value(),
                identity.map(TableIdentity::accountId),
                identity.map(TableIdentity::name),
                "restore points of %s %s".formatted(owner, detail));
    }

    private static Loss listed(Backup backup) {
        String why =
                backup.state() instanceof Backup.Lost lost
                        ? lost.cause()
                        : backup.shortfall().orElseThrow();
        TableDescriptor table = backup.table();
        return new Loss(
                backup.isLost() ? LossKind.BACKUP : LossKind.SHORT_BACKUP,
                backup.key().path(),
                Optional.of(table.accountId()),
                Optional.of(table.name()),
                "the backup '%s' of table '%s': %s".formatted(backup.name(), table.name(), why));
    }
}
