package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.controlplane.autoadmin.records.EpochRecord;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.workers.Workers;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Claim;
import dev.stator.protocol.archive.ArchiveListing;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.archive.RestorableSpans.Loss;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Message.ArchiveSettingsReported;
import dev.stator.protocol.messages.Message.SpoolReported;
import dev.stator.replication.NodeId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The interface of the archive to the other features of a term. On a node without an archive it
 * sends and stores nothing. An action that waits here is not run if the term ends first.
 */
public final class ArchiveAdmin {
    private static final long ACCEPT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /**
     * For this long after its creation, it is normal for an archived table to have no recovery
     * window.
     */
    private static final long NEW_TABLE_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private static final ControlCall.ArchiveChecked NO_ARCHIVE =
            ControlCall.ArchiveChecked.failed(
                    "the node that leads the control plane has no archive");

    private final AdminContext context;
    private final Optional<ArchiveControl> control;
    private final Optional<ArchiveCheck> check;
    private long tickMillis;

    public ArchiveAdmin(AdminContext context, Workers workers, long term) {
        this.context = context;
        control =
                context.host()
                        .archive()
                        .map(port -> new ArchiveControl(context, port, workers, term));
        check =
                context.host()
                        .archive()
                        .map(port ->
                                new ArchiveCheck(
                                        context, port, control.orElseThrow(), this::verdict));
    }

    // ---- For other features

    /** Returns whether this node has an archive, and the feature level for it is in force. */
    public boolean isAvailable() {
        return control.isPresent() && context.records().level() >= FeatureLevel.ARCHIVE;
    }

    /** Returns whether the table is archived; {@link TableId#NONE} is the system group's. */
    public boolean isArchived(TableId table) {
        return isAvailable() && control.orElseThrow().tables().contains(table);
    }

    /**
     * Returns whether a table is new, and was archived from its creation on. Only then is a missing
     * recovery window sure to reach back to the creation once it appears. The window of an older
     * table begins with a full copy.
     */
    public boolean awaitsWindowFromCreation(TableDescriptor table) {
        EpochRecord epoch = context.records().epoch();
        long createdMillis = context.pastMillis(table.identity().createdAtMillis());
        return context.host().archive().filter(ArchivePort::archivesAll).isPresent()
                && epoch.exists()
                && createdMillis >= context.pastMillis(epoch.sinceMillis())
                && context.wallMillis() - createdMillis < NEW_TABLE_MILLIS;
    }

    /** Returns the epoch to read from, once it is known to hold this cluster's history. */
    public Optional<Long> epoch() {
        return control.flatMap(ArchiveControl::claim).filter(Claim::isConfirmed).map(Claim::epoch);
    }

    /** Returns the archiver's latest status of the confirmed epoch. */
    public Optional<ArchiveStatus> status() {
        return control.flatMap(ArchiveControl::confirmed);
    }

    /**
     * Returns the time against which expiry is measured, or zero while it is unknown. A jump of the
     * wall clock does not advance it. In a cluster that has never archived, it is the wall clock.
     */
    public long retentionMillis() {
        if (!isArchived(TableId.NONE) && !context.records().epoch().exists()) {
            return context.wallMillis();
        }
        long micros = status().map(status -> status.spans().retentionMicros()).orElse(0L);
        return Math.min(context.wallMillis(), TimeUnit.MICROSECONDS.toMillis(micros));
    }

    /** Returns the table's recovery window in the current epoch, if it has one. */
    public Optional<ArchiveStatus.Window> window(TableId table) {
        return status().flatMap(status -> status.windowOf(table));
    }

    /** Returns the table's recovery window over all epochs. */
    public Optional<ArchiveStatus.Window> restorable(TableId table) {
        return status().flatMap(
                        status -> control.orElseThrow().restorable(table, status.windowOf(table)));
    }

    /** Returns whether {@link #restorable} ends no earlier than in any former term. */
    public boolean knowsLatest(TableId table) {
        EpochRecord record = context.records().epoch();
        if (status().isPresent()) {
            // The next term relies on the epoch record, which notes the first manifest shortly
            // after it is published.
            return (record.hasManifest() || status().get().manifest().number() == 0)
                    && (window(table).isPresent() || !isReading(0));
        }
        boolean isRecordRead =
                record.exists() || control.filter(ArchiveControl::isLoaded).isPresent();
        return isRecordRead && !record.hasManifest() && record.cause().isEmpty();
    }

    /**
     * Returns whether the archive has a restore point of a table with point-in-time recovery. Until
     * this term has read the archive, it uses what the previous term recorded for the same
     * location. The result is false while an outage has stalled a check of the objects, because
     * that check may still find a loss.
     */
    public boolean hasRestorePoint(TableId table) {
        return control.filter(active -> active.hasRestorePoint(table)).isPresent();
    }

    public boolean isCheckStalled() {
        return control.filter(ArchiveControl::isCheckStalled).isPresent();
    }

    /**
     * Returns whether an earlier epoch that is not read yet may provide this point in time, or
     * later ones.
     */
    public boolean isReading(long micros) {
        return control.filter(active -> active.others().isReading(micros)).isPresent();
    }

    /**
     * Returns where to read a point in time: in the current epoch, unless only an earlier one has
     * it. It is empty while that is not known.
     */
    public Optional<RestorePoint> locate(TableId table, long micros) {
        Optional<RestorePoint> located =
                epoch().map(epoch -> new RestorePoint(epoch, table, micros));
        if (located.isEmpty()
                || window(table).filter(window -> window.contains(micros)).isPresent()) {
            return located;
        }
        return control.orElseThrow()
                .others()
                .history()
                .find(table, micros)
                .or(() -> located.filter(_ -> !isReading(micros)));
    }

    /** Returns where to read a backup's restore point; empty while that is not known. */
    public Optional<RestorePoint> locate(RestorePoint restorePoint) {
        if (isInCurrentEpoch(restorePoint) || context.host().oldArchives().isEmpty()) {
            return Optional.of(restorePoint);
        }
        return control.flatMap(
                        located -> located.others().history().checkOf(restorePoint).contents())
                .map(contents ->
                        contents instanceof EpochCheck.Found found
                                ? RestorePoint.of(
                                        found.where(),
                                        restorePoint.table(),
                                        restorePoint.atMicros())
                                : restorePoint);
    }

    /** Returns the table's last restore point in the earlier epochs, once they are checked. */
    public Optional<RestorePoint> lastEarlierRestorePoint(TableId table) {
        return control.map(ArchiveControl::others)
                .filter(others -> others.isComplete() && !others.isReading(0))
                .flatMap(others -> others.history().last(table));
    }

    private boolean isInCurrentEpoch(RestorePoint restorePoint) {
        return restorePoint.old().isEmpty()
                && restorePoint.epoch() == context.records().epoch().epoch();
    }

    /**
     * Returns whether the restore point of a completed backup is still readable, in whichever epoch
     * it lies.
     */
    public RestorePointVerdict verdict(RestorePoint restorePoint) {
        if (control.isPresent() && !isInCurrentEpoch(restorePoint)) {
            return control.get().others().history().verdict(restorePoint);
        }
        ArchiveAssignment.Pin pin = EpochHistory.pinOf(restorePoint);
        return status().map(ArchiveStatus::spans)
                .<RestorePointVerdict>map(spans ->
                        spans.intactPins().contains(pin)
                                ? new RestorePointVerdict.Intact()
                                : new RestorePointVerdict.Lost(
                                        spans.lostPins()
                                                .getOrDefault(
                                                        pin,
                                                        "the archive lacks some of its items")))
                .orElseGet(RestorePointVerdict.Unchecked::new);
    }

    /**
     * Returns the ranges that recovery windows have lost in any epoch, except for the losses that
     * an operator has accepted.
     */
    public List<Loss> lostWindows() {
        if (isAvailable() && status().isEmpty()) {
            return context.records().epoch().lost();
        }
        return control.stream()
                .flatMap(
                        active -> Stream.concat(active.others().losses(), active.losses().stream()))
                .toList();
    }

    /**
     * Returns a suffix for an error message that explains why a point in time is lost; empty if no
     * cause is known.
     */
    public String causeOfLoss(TableId table, long micros) {
        return lostWindows().stream()
                .filter(loss ->
                        loss.table().equals(table)
                                && loss.fromMicros() <= micros
                                && micros <= loss.toMicros())
                .map(loss -> ": " + loss.cause())
                .findFirst()
                .orElse(
                        clockGaps(table).anyMatch(gap -> gap.contains(micros))
                                ? ": " + RestorableSpans.WRONG_CLOCK
                                : "");
    }

    /** Returns the gaps that wrong clocks have caused in the current epoch. */
    public Stream<ArchiveStatus.Gap> clockGaps(TableId table) {
        return status().stream()
                .flatMap(status ->
                        status.spans().clockGaps().getOrDefault(table, List.of()).stream());
    }

    /**
     * Returns an explanation if the table's recovery window ends in the future. The clock has then
     * gone back, and all restore points of the table are uncertain.
     */
    public Optional<String> aheadOfClock(TableId table) {
        long limitMicros =
                TimeUnit.MILLISECONDS.toMicros(context.wallMillis()) + TimeRecord.TOLERANCE_MICROS;
        return window(table)
                .filter(window ->
                        window.latestMicros() > limitMicros
                                && isArchived(table)
                                && context.tables().find(table).isPresent())
                .map(window ->
                        "the archive has restore points up to %s, so a wall clock was ahead or is behind. If the clocks are right now, run 'stator admin confirm-clock'"
                                .formatted(
                                        Instant.EPOCH.plus(
                                                window.latestMicros(), ChronoUnit.MICROS)));
    }

    /** Returns the earliest point in time that a table's setting allows. */
    public long earliestMillis(PointInTimeRecovery recovery) {
        long wallMillis = context.wallMillis();
        return EpochHistory.earliestMillis(
                recovery, status().isPresent() ? retentionMillis() : wallMillis, wallMillis);
    }

    /** Returns whether this term has read every epoch that a backup or a window needs. */
    public boolean knowsAllLosses() {
        return !isAvailable()
                || (control.orElseThrow().others().isComplete()
                        && (status().isPresent() || !context.records().epoch().exists()));
    }

    /**
     * Accepts the table's {@link #lostWindows} as lost.
     *
     * @param then runs when that is stored, or when the wait for the object store times out
     */
    public void acceptLoss(TableId table, Runnable then) {
        control.ifPresentOrElse(
                active -> {
                    active.accept(table);
                    active.others()
                            .accept(
                                    table,
                                    () ->
                                            flush(
                                                    table,
                                                    ACCEPT_NANOS,
                                                    () ->
                                                            flushUntil(
                                                                    table,
                                                                    () -> !active.hasLost(table),
                                                                    ACCEPT_NANOS,
                                                                    then)));
                },
                () -> context.next(then));
    }

    /**
     * Brings the archive of a table up to date: its leaders issue watermarks, all nodes upload, and
     * the archiver compacts the uploads.
     *
     * @param then runs when that is done or has failed, and after {@code waitNanos} at the latest
     */
    public void flush(TableId table, long waitNanos, Runnable then) {
        control.ifPresentOrElse(
                active -> active.uploadRequests().flush(table, waitNanos, then),
                () -> context.next(then));
    }

    /**
     * Flushes repeatedly until a condition holds, for example that a table has a window.
     *
     * @param then runs when it holds, and after {@code waitNanos} at the latest
     */
    public void flushUntil(TableId table, BooleanSupplier isDone, long waitNanos, Runnable then) {
        control.ifPresentOrElse(
                active -> active.uploadRequests().await(table, isDone, waitNanos, then),
                () -> context.next(then));
    }

    /**
     * Registers a source of pins. The archive keeps their points in time, and their tables stay
     * archived.
     *
     * @param source is called with every tick, and before every assignment
     */
    public void addPinSource(Supplier<List<ArchiveAssignment.Pin>> source) {
        control.ifPresent(active -> active.tables().addPinSource(source));
    }

    /**
     * Schedules an upload request that begins after this call, and returns its number; zero without
     * an archive.
     */
    public long requestUpload(TableId table) {
        return control.map(active -> active.uploadRequests().request(table)).orElse(0L);
    }

    /**
     * Returns whether a full copy that was ordered before that time has neither arrived nor failed.
     */
    public boolean awaitsFullCopyOrderedBefore(long nanos) {
        return control.filter(active -> active.fullCopies().hasOrderBefore(nanos)).isPresent();
    }

    /** Returns why the object store takes no changes at present. */
    public Optional<String> outage() {
        return control.flatMap(ArchiveControl::outage);
    }

    /** Asks the archiver to read all objects now, because a reader may have met a bad one. */
    public void checkObjects() {
        control.ifPresent(ArchiveControl::check);
    }

    /**
     * Asks the archiver whether the store has what a new backup of the table needs. It has answered
     * once {@link RestorableSpans#backupsChecked} reaches the result.
     */
    public long checkForBackup(TableId table) {
        return control.orElseThrow().checkForBackup(table);
    }

    /**
     * Returns whether a node that is not down has entries that the archive has not compacted yet.
     */
    public boolean hasUncompacted(NodeId node) {
        return control.filter(active -> active.hasUncompacted(node)).isPresent();
    }

    /** Returns the error that keeps such entries of the node from being compacted. */
    public Optional<String> obstacleOf(NodeId node) {
        return control.flatMap(active -> active.obstacleOf(node));
    }

    // ---- For the term

    public void changed(TableRecord record) {
        control.ifPresent(active -> active.changed(record));
    }

    public void removed(TableId table) {
        control.ifPresent(active -> active.tables().removed(table));
    }

    public void tick() {
        if (TimeUnit.MILLISECONDS.toMicros(tickMillis - context.wallMillis())
                > TimeRecord.TOLERANCE_MICROS) {
            // The next watermarks close the gap that the clock caused while it was ahead.
            control.ifPresent(active -> active.uploadRequests().requestAll());
        }
        tickMillis = context.wallMillis();
        control.ifPresent(ArchiveControl::tick);
    }

    public boolean isIdle() {
        return !isAvailable() || control.orElseThrow().isIdle();
    }

    public List<ControlCall.Backlog> backlog() {
        return control.map(ArchiveControl::backlog).orElse(List.of());
    }

    public void reported(NodeId node, SpoolReported response) {
        control.ifPresent(active -> active.reported(node, response));
    }

    public void describe(ArchiveCall.DescribeArchive request, Consumer<AdminResponse> reply) {
        context.answerAsLeader(
                () -> {
                    if (request.checkObjects()) {
                        checkObjects();
                    }
                    return new AdminResponse.Archive(
                            control.map(active -> active.list(request.startAfter()))
                                    .orElseGet(this::listNone));
                },
                reply);
    }

    /**
     * Passes on an operator's confirmation that the clocks are right. The archiver applies it with
     * the next watermarks. It is not stored, so it must be repeated in a new term.
     */
    public void confirmClock() {
        control.ifPresent(ArchiveControl::confirmClock);
    }

    public void onSettings(NodeId node, ArchiveSettingsReported response) {
        check.ifPresent(active -> active.onSettings(node, response));
    }

    public void check(ControlCall.CheckArchive call, Consumer<AdminResponse> reply) {
        context.answerAsLeader(
                () ->
                        context.records().level() < FeatureLevel.ARCHIVE_CHECKS
                                ? Compatibility.answerOfOlder(call)
                                : AdminResponse.Answered.to(
                                        call,
                                        check.map(active -> active.answer(call))
                                                .orElse(NO_ARCHIVE)),
                reply);
    }

    private ArchiveListing listNone() {
        return new ArchiveListing(
                "",
                context.wallMillis(),
                Optional.empty(),
                Optional.empty(),
                false,
                List.of(),
                List.of(),
                Optional.empty());
    }

    /** Stops the archiver, because the term ends. */
    public void end() {
        control.ifPresent(ArchiveControl::end);
    }
}
