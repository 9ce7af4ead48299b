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
import dev.stator.protocol.archive.ArchivedMoments;
import dev.stator.protocol.archive.ArchivedMoments.Loss;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.Dating;
import dev.stator.protocol.jobs.TableMoment;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Message.ArchiveSettingsTold;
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
    private static final long YOUNG_MILLIS = TimeUnit.MINUTES.toMillis(10);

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
                && context.wallMillis() - createdMillis < YOUNG_MILLIS;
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
        long micros = status().map(status -> status.moments().retentionMicros()).orElse(0L);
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
    public boolean hasMomentOf(TableId table) {
        return control.filter(present -> present.hasMomentOf(table)).isPresent();
    }

    public boolean isCheckHeldUp() {
        return control.filter(ArchiveControl::isCheckHeldUp).isPresent();
    }

    /** Returns whether an earlier epoch that is not read yet may add this moment, or later ones. */
    public boolean isReading(long micros) {
        return control.filter(present -> present.others().isReading(micros)).isPresent();
    }

    /**
     * Returns where to read a moment: in the present epoch, unless only an earlier one has it. It
     * is empty while that is not known.
     */
    public Optional<TableMoment> locate(TableId table, long micros) {
        Optional<TableMoment> present = epoch().map(epoch -> new TableMoment(epoch, table, micros));
        if (present.isEmpty()
                || window(table).filter(window -> window.contains(micros)).isPresent()) {
            return present;
        }
        return control.orElseThrow()
                .others()
                .history()
                .find(table, micros)
                .or(() -> present.filter(_ -> !isReading(micros)));
    }

    /** Returns where to read the moment of a backup; empty while that is not known. */
    public Optional<TableMoment> locate(TableMoment moment) {
        if (isPresent(moment) || context.host().oldArchives().isEmpty()) {
            return Optional.of(moment);
        }
        return control.flatMap(present -> present.others().history().checkOf(moment).contents())
                .map(contents ->
                        contents instanceof EpochCheck.Found found
                                ? TableMoment.of(found.where(), moment.table(), moment.atMicros())
                                : moment);
    }

    /** Returns the last moment that earlier epochs have of a table, once they are checked. */
    public Optional<TableMoment> lastEarlierMoment(TableId table) {
        return control.map(ArchiveControl::others)
                .filter(others -> others.isComplete() && !others.isReading(0))
                .flatMap(others -> others.history().last(table));
    }

    private boolean isPresent(TableMoment moment) {
        return moment.old().isEmpty() && moment.epoch() == context.records().epoch().epoch();
    }

    /** Judges the moment of a backup that has been available, wherever it lies. */
    public Verdict verdict(TableMoment moment) {
        if (control.isPresent() && !isPresent(moment)) {
            return control.get().others().history().verdict(moment);
        }
        ArchiveAssignment.Pin pin = EpochHistory.pinOf(moment);
        return status().map(ArchiveStatus::moments)
                .<Verdict>map(moments ->
                        moments.wholePins().contains(pin)
                                ? new Verdict.Whole()
                                : new Verdict.Lost(
                                        moments.lostPins()
                                                .getOrDefault(
                                                        pin,
                                                        "the archive lacks some of its items")))
                .orElseGet(Verdict.Unchecked::new);
    }

    /** Returns the moments that windows have lost in any epoch, unless that was accepted. */
    public List<Loss> lostWindows() {
        if (isAvailable() && status().isEmpty()) {
            return context.records().epoch().lost();
        }
        return control.stream()
                .flatMap(present ->
                        Stream.concat(present.others().losses(), present.losses().stream()))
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
                                ? ": " + ArchivedMoments.WRONG_CLOCK
                                : "");
    }

    /** Returns the moments that the present epoch refuses because of wrong clocks. */
    public Stream<ArchiveStatus.Gap> clockGaps(TableId table) {
        return status().stream()
                .flatMap(status ->
                        status.moments().clockGaps().getOrDefault(table, List.of()).stream());
    }

    /**
     * Returns why no moment of a table is certain: the clock has gone back below its window's end.
     */
    public Optional<String> aheadOfClock(TableId table) {
        long limitMicros =
                TimeUnit.MILLISECONDS.toMicros(context.wallMillis()) + Dating.TOLERANCE_MICROS;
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
                present -> {
                    present.accept(table);
                    present.others()
                            .accept(
                                    table,
                                    () ->
                                            settle(
                                                    table,
                                                    ACCEPT_NANOS,
                                                    () ->
                                                            settleUntil(
                                                                    table,
                                                                    () -> !present.hasLost(table),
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
    public void settle(TableId table, long waitNanos, Runnable then) {
        control.ifPresentOrElse(
                present -> present.demands().settle(table, waitNanos, then),
                () -> context.next(then));
    }

    /**
     * Settles again and again until a condition holds, for example that a table has a window.
     *
     * @param then runs when it holds, and after {@code waitNanos} at the latest
     */
    public void settleUntil(TableId table, BooleanSupplier isDone, long waitNanos, Runnable then) {
        control.ifPresentOrElse(
                present -> present.demands().await(table, isDone, waitNanos, then),
                () -> context.next(then));
    }

    /**
     * Keeps moments of tables in the archive, and these tables archived.
     *
     * @param holder is asked with every tick, and before every assignment
     */
    public void pinBy(Supplier<List<ArchiveAssignment.Pin>> holder) {
        control.ifPresent(present -> present.tables().pinBy(holder));
    }

    /**
     * Asks for a demand that begins after this call, and returns its number; zero without an
     * archive.
     */
    public long demand(TableId table) {
        return control.map(present -> present.demands().want(table)).orElse(0L);
    }

    /** Returns whether a base that was ordered before that time has neither come nor failed. */
    public boolean awaitsBaseOrderedBefore(long nanos) {
        return control.filter(present -> present.bases().hasOrderBefore(nanos)).isPresent();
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
     * answered once {@link ArchivedMoments#backupsChecked} reaches the result.
     */
    public long checkForBackup(TableId table) {
        return control.orElseThrow().checkForBackup(table);
    }

    /** Returns whether a node that is not away has entries that the archive has not folded yet. */
    public boolean hasUnfolded(NodeId node) {
        return control.filter(present -> present.hasUnfolded(node)).isPresent();
    }

    /** Returns the error that keeps such entries of the node from being folded. */
    public Optional<String> obstacleOf(NodeId node) {
        return control.flatMap(present -> present.obstacleOf(node));
    }

    // ---- For the tenure

    public void changed(TableRecord record) {
        control.ifPresent(present -> present.changed(record));
    }

    public void removed(TableId table) {
        control.ifPresent(present -> present.tables().removed(table));
    }

    public void tick() {
        if (TimeUnit.MILLISECONDS.toMicros(tickMillis - context.wallMillis())
                > Dating.TOLERANCE_MICROS) {
            // The next marks end the gap of a clock that was ahead.
            control.ifPresent(present -> present.demands().wantAll());
        }
        tickMillis = context.wallMillis();
        control.ifPresent(ArchiveControl::tick);
    }

    public boolean isQuiet() {
        return !isAvailable() || control.orElseThrow().isQuiet();
    }

    public void reported(NodeId node, SpoolReported told) {
        control.ifPresent(present -> present.reported(node, told));
    }

    public void describe(ArchiveCall.DescribeArchive request, Consumer<AdminResponse> reply) {
        context.answerAsLeader(
                () -> {
                    if (request.checkObjects()) {
                        checkObjects();
                    }
                    return new AdminResponse.Archive(
                            control.map(present -> present.list(request.startAfter()))
                                    .orElseGet(this::listNone));
                },
                reply);
    }

    /** The archivist acts on it with the next marks. A new tenure must be told again. */
    public void confirmClock() {
        control.ifPresent(ArchiveControl::confirmClock);
    }

    public void told(NodeId node, ArchiveSettingsTold told) {
        check.ifPresent(present -> present.told(node, told));
    }

    public void check(ControlCall.CheckArchive call, Consumer<AdminResponse> reply) {
        context.answerAsLeader(
                () ->
                        context.records().level() < FeatureLevel.ARCHIVE_CHECKS
                                ? Compatibility.answerOfOlder(call)
                                : AdminResponse.Answered.to(
                                        call,
                                        check.map(present -> present.answer(call))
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
