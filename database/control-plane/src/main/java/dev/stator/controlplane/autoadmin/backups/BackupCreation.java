package dev.stator.controlplane.autoadmin.backups;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.jobs.RestorePoint;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Drives the creation of one backup during one term. The backup must contain every write that was
 * acknowledged before the call, although the partitions' clocks differ and the archive lags behind.
 * It passes three steps, and then is available or has failed:
 *
 * <ol>
 *   <li>It waits until all keys of the table have a watermark from an upload request that began
 *       after the call. The archive then has every such write. The restore point is the later of
 *       the call's time and the highest timestamp in the archive.
 *   <li>It waits until the pinned restore point is intact, and the archive has the record that
 *       names it. If the restore point falls into a gap, it chooses a later one.
 *   <li>It waits until the archiver has found the objects in the store. If one is missing, the
 *       restore point is no longer intact.
 * </ol>
 *
 * <p>A new term repeats the current step with an upload request of its own.
 *
 * <p>A system backup waits for the last watermarks of its deleted table, and uses the end of the
 * recovery window. Without those watermarks it is <em>short</em>: it may lack the last writes.
 * Without a window it is lost.
 */
final class BackupCreation {
    /**
     * A partition without a leader gives no last watermark. Once the archive has worked for this
     * long after the deletion, nothing more is expected.
     */
    static final long LAST_WATERMARKS_NANOS = TimeUnit.MINUTES.toNanos(2);

    /**
     * The interval between upload requests is the time that the current step has taken, divided by
     * this.
     */
    private static final int REQUEST_SPACING = 4;

    private static final long REQUEST_INTERVAL_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /**
     * The creation time of a complete system backup is moved back by at most this much, since its
     * expiry moves with it.
     */
    private static final long SKEW_MILLIS_MAX = TimeUnit.HOURS.toMillis(2);

    private static final long MICROS_PER_MILLI = 1_000;

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final BackupRules rules;
    private final Backup backup;

    /** The first upload request after the record was written or read. */
    private final long uploadRequest;

    private final FullCopyWait fullCopyWait;
    private final long beganNanos;
    private long requestedNanos;
    private long expectsSinceNanos;

    /**
     * The number of the request to check the backup's objects; zero while the archive lacks the
     * backup.
     */
    private long checkRequest;

    BackupCreation(AdminContext context, ArchiveAdmin archive, BackupRules rules, Backup backup) {
        this.context = context;
        this.archive = archive;
        this.rules = rules;
        this.backup = backup;
        uploadRequest = archive.requestUpload(backup.table().id());
        beganNanos = context.nowNanos();
        requestedNanos = beganNanos;
        expectsSinceNanos = beganNanos;
        fullCopyWait = new FullCopyWait(context, archive, backup.table().id(), uploadRequest);
    }

    Backup backup() {
        return backup;
    }

    /** Asks for uploads, and notes outages and the progress of full copies. */
    void tick() {
        long nowNanos = context.nowNanos();
        if (archive.status().filter(this::isArchived).isEmpty()) {
            checkRequest = 0;
        } else if (checkRequest == 0) {
            checkRequest = archive.checkForBackup(backup.table().id());
        }
        boolean isOutage = archive.outage().isPresent();
        if (backup.type() == Backup.Type.SYSTEM) {
            fullCopyWait.tick(isOutage);
        }
        if (!isTableGone() || archive.status().isEmpty() || isOutage) {
            expectsSinceNanos = nowNanos;
        }
        if (nowNanos - requestedNanos
                >= Math.min(
                        REQUEST_INTERVAL_NANOS_MAX, (nowNanos - beganNanos) / REQUEST_SPACING)) {
            requestedNanos = nowNanos;
            archive.requestUpload(backup.table().id());
        }
    }

    /** Returns whether the deleted table must keep its replicas. */
    boolean awaitsFullCopy() {
        return fullCopyWait.isWaiting();
    }

    private boolean isTableGone() {
        return context.tables().find(backup.table().id()).isEmpty();
    }

    /** Returns the record that must be written now. */
    Optional<Backup> next() {
        return archive.status()
                .flatMap(status ->
                        nextState(status).map(state -> withCreationTime(backup.in(state), status)));
    }

    /**
     * Adjusts the creation time of a system backup, which counts as short if its restore point lies
     * before that time. The two times come from different clocks. So the last watermarks decide
     * whether it is short, and the creation time is set to match.
     */
    private static Backup withCreationTime(Backup next, ArchiveStatus status) {
        if (next.type() != Backup.Type.SYSTEM || !next.isCreating()) {
            return next;
        }
        long micros = next.restorePoint().orElseThrow().atMicros();
        long millis = Math.floorDiv(micros, MICROS_PER_MILLI);
        // A creation time far before the restore point comes from a clock that was behind.
        long created =
                millis - next.createdMillis() > SKEW_MILLIS_MAX ? millis : next.createdMillis();
        RestorableSpans.TableProgress progress = status.spans().progressOf(next.table().id());
        boolean isComplete =
                progress.uploadRequest() == ArchiveRecord.Watermark.LAST
                        && progress.highestMicros() <= micros;
        return next.createdAt(
                isComplete
                        ? Math.clamp(millis, created - SKEW_MILLIS_MAX, created)
                        : Math.max(created, millis + 1));
    }

    private Optional<RestorePoint> restorePointIn(ArchiveStatus status) {
        return backup.restorePoint().filter(known -> known.epoch() == status.epoch());
    }

    private boolean isIntact(ArchiveStatus status) {
        return restorePointIn(status)
                .map(BackupRules::pinOf)
                .filter(status.spans().intactPins()::contains)
                .isPresent();
    }

    /** Returns whether the manifest has the backup's items and its record. */
    private boolean isArchived(ArchiveStatus status) {
        return isIntact(status)
                && status.spans().progressOf(TableId.NONE).uploadRequest() >= uploadRequest;
    }

    private Optional<Backup.State> nextState(ArchiveStatus status) {
        Optional<RestorePoint> restorePoint = restorePointIn(status);
        if (isIntact(status)) {
            return checkRequest != 0 && status.spans().backupsChecked() >= checkRequest
                    ? restorePoint.map(Backup.Available::new)
                    : Optional.empty();
        }
        return backup.type() == Backup.Type.SYSTEM
                ? nextOfDeleted(status, restorePoint)
                : nextOfLive(status, restorePoint);
    }

    private Optional<Backup.State> nextOfLive(
            ArchiveStatus status, Optional<RestorePoint> restorePoint) {
        TableId table = backup.table().id();
        if (isTableGone()) {
            return failed("the table was deleted before the archive had it");
        }
        if (status.spans().isFull() || status.spans().oversized().contains(table)) {
            return failed(BackupRules.FULL);
        }
        Optional<String> ahead = rules.aheadOfClock(table);
        if (ahead.isPresent()
                && status.spans().progressOf(table).uploadRequest() >= uploadRequest) {
            return failed(ahead.get());
        }
        RestorableSpans.TableProgress progress = status.spans().progressOf(table);
        Optional<ArchiveStatus.Window> window = status.windowOf(table);

        // The creation time or the restore point may come from a clock that was ahead.
        long limitMicros =
                Math.max(context.wallMillis() * MICROS_PER_MILLI, progress.highestMicros())
                        + TimeRecord.SHORT_JUMP_MICROS;
        if (progress.uploadRequest() < uploadRequest
                || archive.aheadOfClock(table).isPresent()
                || restorePoint
                        .filter(known ->
                                !isMissed(window, known.atMicros())
                                        && known.atMicros() <= limitMicros)
                        .isPresent()) {
            return Optional.empty();
        }
        long micros =
                endOfMillisecond(
                        Math.max(
                                Math.min(backup.createdMillis(), context.wallMillis())
                                        * MICROS_PER_MILLI,
                                progress.highestMicros()));
        return at(
                status,
                isMissed(window, micros)
                        ? endOfMillisecond(window.orElseThrow().latestMicros())
                        : micros);
    }

    private Optional<Backup.State> nextOfDeleted(
            ArchiveStatus status, Optional<RestorePoint> restorePoint) {
        TableId table = backup.table().id();
        // A restore point that was chosen stays, since no other includes as many writes.
        Optional<String> damage =
                backup.restorePoint()
                        .map(known ->
                                restorePoint.isEmpty()
                                        ? "its epoch was left before it was available"
                                        : status.spans().lostPins().get(BackupRules.pinOf(known)));
        if (damage.isPresent() && recordsLosses()) {
            return Optional.of(new Backup.Lost(backup.restorePoint(), damage.get()));
        }
        boolean isOver = context.nowNanos() - expectsSinceNanos >= LAST_WATERMARKS_NANOS;
        if (!isTableGone()
                || (!isOver
                        && status.spans().progressOf(table).uploadRequest()
                                != ArchiveRecord.Watermark.LAST)) {
            return Optional.empty();
        }
        Optional<ArchiveStatus.Window> window = status.windowOf(table);
        List<RestorableSpans.Loss> damaged =
                status.spans().losses().stream()
                        .filter(loss -> loss.table().equals(table) && recordsLosses())
                        .toList();
        // Damaged ranges count too, because they are restorable again once their objects are
        // readable.
        Predicate<Long> isKept =
                micros ->
                        window.filter(known -> known.contains(micros)).isPresent()
                                || damaged.stream()
                                        .anyMatch(loss ->
                                                loss.fromMicros() <= micros
                                                        && micros <= loss.toMicros());
        if (restorePoint.map(RestorePoint::atMicros).filter(isKept).isPresent()) {
            return Optional.empty();
        }
        Optional<Long> last =
                Stream.concat(
                                window.stream().map(ArchiveStatus.Window::latestMicros),
                                damaged.stream().map(RestorableSpans.Loss::toMicros))
                        .map(end -> endOfMillisecond(end + 1) - MICROS_PER_MILLI)
                        .filter(isKept)
                        .max(Long::compare);
        if (last.isPresent()) {
            return at(status, last.get());
        }
        if (!isOver) {
            return Optional.empty();
        }

        String cause = "the archive has no restore point of the deleted table";
        return recordsLosses()
                ? Optional.of(new Backup.Lost(Optional.empty(), cause))
                : failed(cause);
    }

    private boolean recordsLosses() {
        return context.records().level() >= FeatureLevel.LOSSES;
    }

    /** Returns whether the window has gone past a point in time without having it. */
    private static boolean isMissed(Optional<ArchiveStatus.Window> window, long micros) {
        return window.filter(known -> known.latestMicros() >= micros && !known.contains(micros))
                .isPresent();
    }

    /** Restores name a millisecond, which stands for its last microsecond. */
    private static long endOfMillisecond(long micros) {
        return Math.floorDiv(micros, MICROS_PER_MILLI) * MICROS_PER_MILLI + MICROS_PER_MILLI - 1;
    }

    private Optional<Backup.State> at(ArchiveStatus status, long micros) {
        return Optional.of(
                new Backup.Creating(
                        Optional.of(
                                new RestorePoint(status.epoch(), backup.table().id(), micros))));
    }

    private static Optional<Backup.State> failed(String reason) {
        return Optional.of(new Backup.Failed(reason));
    }
}
