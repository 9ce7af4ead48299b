package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.controlplane.autoadmin.records.EpochRecord;
import dev.stator.controlplane.autoadmin.records.TableRecord;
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
 * The archive as the other features of a tenure see it. On a node without an archive it sends and
 * stores nothing. An action that waits here is not run if the tenure ends first.
 */
public final class ArchiveAdmin {
    private static final long ACCEPT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** For so long after its creation, an archived table may lack a window although all is well. */
    private static final long NEW_TABLE_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private static final ControlCall.ArchiveChecked NO_ARCHIVE =
            ControlCall.ArchiveChecked.failed(
                    "the node that leads the control plane has no archive");

    private final AdminContext context;
    private final Optional<ArchiveControl> control;
    private final Optional<ArchiveCheck> check;
    private long tickMillis;

    public ArchiveAdmin(AdminContext context, long term) {
        this.context = context;
        control = context.host().archive().map(port -> new ArchiveControl(context, port, term));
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
     * Returns whether a table is young, and was archived from its creation on. Only such a table is
     * sure to get its moments while it has no window: that of an older one begins with a base.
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

    /** Returns what the archivist has last told of that epoch. */
    public Optional<ArchiveStatus> status() {
        return control.flatMap(ArchiveControl::confirmed);
    }

    /**
     * Returns the time by which things expire, which no jump advances; zero while it is unknown. In
     * a cluster that has never archived, it is the wall clock.
     */
    public long retentionMillis() {
        if (!isArchived(TableId.NONE) && !context.records().epoch().exists()) {
            return context.wallMillis();
        }
        long micros = status().map(status -> status.spans().retentionMicros()).orElse(0L);
        return Math.min(context.wallMillis(), TimeUnit.MICROSECONDS.toMillis(micros));
    }

    /** Returns the moments of the table in the present epoch; empty while there is none. */
    public Optional<ArchiveStatus.Window> window(TableId table) {
        return status().flatMap(status -> status.windowOf(table));
    }

    /** Returns the moments to which the table can be restored, from whichever epoch. */
    public Optional<ArchiveStatus.Window> restorable(TableId table) {
        return status().flatMap(
                        status -> control.orElseThrow().restorable(table, status.windowOf(table)));
    }

    /** Returns whether {@link #restorable} ends no earlier than in any former tenure. */
    public boolean knowsLatest(TableId table) {
        EpochRecord record = context.records().epoch();
        if (status().isPresent()) {
            // The next tenure goes by the record, which notes the first manifest a moment later.
            return (record.hasManifest() || status().get().manifest().number() == 0)
                    && (window(table).isPresent() || !isReading(0));
        }
        boolean isRecordRead =
                record.exists() || control.filter(ArchiveControl::isSettled).isPresent();
        return isRecordRead && !record.hasManifest() && record.cause().isEmpty();
    }

    /**
     * Returns whether the archive has any moment of a table with point-in-time recovery. Until this
     * tenure has read the archive, what the last one has recorded of the same place stands. None
     * counts while a check that an outage has held up may still find a loss.
     */
    public boolean hasRestorePoint(TableId table) {
        return control.filter(active -> active.hasRestorePoint(table)).isPresent();
    }

    public boolean isCheckStalled() {
        return control.filter(ArchiveControl::isCheckStalled).isPresent();
    }

    /** Returns whether an earlier epoch that is not read yet may add this moment, or later ones. */
    public boolean isReading(long micros) {
        return control.filter(active -> active.others().isReading(micros)).isPresent();
    }

    /**
     * Returns where to read a moment: in the present epoch, unless only an earlier one has it. It
     * is empty while that is not known.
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

    /** Returns where to read the moment of a backup; empty while that is not known. */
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

    /** Returns the last moment that earlier epochs have of a table, once they are checked. */
    public Optional<RestorePoint> lastEarlierRestorePoint(TableId table) {
        return control.map(ArchiveControl::others)
                .filter(others -> others.isComplete() && !others.isReading(0))
                .flatMap(others -> others.history().last(table));
    }

    private boolean isInCurrentEpoch(RestorePoint restorePoint) {
        return restorePoint.old().isEmpty()
                && restorePoint.epoch() == context.records().epoch().epoch();
    }

    /** Judges the moment of a backup that has been available, wherever it lies. */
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

    /** Returns the moments that windows have lost in any epoch, unless that was accepted. */
    public List<Loss> lostWindows() {
        if (isAvailable() && status().isEmpty()) {
            return context.records().epoch().lost();
        }
        return control.stream()
                .flatMap(
                        active -> Stream.concat(active.others().losses(), active.losses().stream()))
                .toList();
    }

    /** Returns why a moment that no window has is lost, as the end of a sentence. */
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

    /** Returns the moments that the present epoch refuses because of wrong clocks. */
    public Stream<ArchiveStatus.Gap> clockGaps(TableId table) {
        return status().stream()
                .flatMap(status ->
                        status.spans().clockGaps().getOrDefault(table, List.of()).stream());
    }

    /**
     * Returns why no moment of a table is certain: the clock has gone back below its window's end.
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

    /** Returns the earliest moment that a table's setting allows. */
    public long earliestMillis(PointInTimeRecovery recovery) {
        long wallMillis = context.wallMillis();
        return EpochHistory.earliestMillis(
                recovery, status().isPresent() ? retentionMillis() : wallMillis, wallMillis);
    }

    /** Returns whether this tenure has read every epoch that a backup or a window needs. */
    public boolean knowsAllLosses() {
        return !isAvailable()
                || (control.orElseThrow().others().isComplete()
                        && (status().isPresent() || !context.records().epoch().exists()));
    }

    /**
     * Gives up the {@link #lostWindows} of a table.
     *
     * @param then runs when that is stored, or the object store has not taken it in time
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
     * Makes the leaders of a table take marks, all nodes upload now, and the archivist fold that.
     *
     * @param then runs when that is done or has failed, and after {@code waitNanos} at the latest
     */
    public void flush(TableId table, long waitNanos, Runnable then) {
        control.ifPresentOrElse(
                active -> active.uploadRequests().flush(table, waitNanos, then),
                () -> context.next(then));
    }

    /**
     * Settles again and again until a condition holds, for example that a table has a window.
     *
     * @param then runs when it holds, and after {@code waitNanos} at the latest
     */
    public void flushUntil(TableId table, BooleanSupplier isDone, long waitNanos, Runnable then) {
        control.ifPresentOrElse(
                active -> active.uploadRequests().await(table, isDone, waitNanos, then),
                () -> context.next(then));
    }

    /**
     * Keeps moments of tables in the archive, and these tables archived.
     *
     * @param source is asked with every tick, and before every assignment
     */
    public void addPinSource(Supplier<List<ArchiveAssignment.Pin>> source) {
        control.ifPresent(active -> active.tables().addPinSource(source));
    }

    /**
     * Asks for a demand that begins after this call, and returns its number; zero without an
     * archive.
     */
    public long requestUpload(TableId table) {
        return control.map(active -> active.uploadRequests().request(table)).orElse(0L);
    }

    /** Returns whether a base that was ordered before that time has neither come nor failed. */
    public boolean awaitsFullCopyOrderedBefore(long nanos) {
        return control.filter(active -> active.fullCopies().hasOrderBefore(nanos)).isPresent();
    }

    /** Returns why the object store takes no changes at present. */
    public Optional<String> outage() {
        return control.flatMap(ArchiveControl::outage);
    }

    /** Asks the archivist to read all objects now, because a reader may have met a bad one. */
    public void checkObjects() {
        control.ifPresent(ArchiveControl::check);
    }

    /**
     * Asks the archivist whether the store has what a new backup of the table needs. It has
     * answered once {@link RestorableSpans#backupsChecked} reaches the result.
     */
    public long checkForBackup(TableId table) {
        return control.orElseThrow().checkForBackup(table);
    }

    /** Returns whether a node that is not away has entries that the archive has not folded yet. */
    public boolean hasUncompacted(NodeId node) {
        return control.filter(active -> active.hasUncompacted(node)).isPresent();
    }

    /** Returns the error that keeps such entries of the node from being folded. */
    public Optional<String> obstacleOf(NodeId node) {
        return control.flatMap(active -> active.obstacleOf(node));
    }

    // ---- For the tenure

    public void changed(TableRecord record) {
        control.ifPresent(active -> active.changed(record));
    }

    public void removed(TableId table) {
        control.ifPresent(active -> active.tables().removed(table));
    }

    public void tick() {
        if (TimeUnit.MILLISECONDS.toMicros(tickMillis - context.wallMillis())
                > TimeRecord.TOLERANCE_MICROS) {
            // The next marks end the gap of a clock that was ahead.
            control.ifPresent(active -> active.uploadRequests().requestAll());
        }
        tickMillis = context.wallMillis();
        control.ifPresent(ArchiveControl::tick);
    }

    public boolean isIdle() {
        return !isAvailable() || control.orElseThrow().isIdle();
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

    /** The archivist acts on it with the next marks. A new tenure must be told again. */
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

    /** Stops the archivist, because the tenure ends. */
    public void end() {
        control.ifPresent(ArchiveControl::end);
    }
}
