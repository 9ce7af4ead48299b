package dev.stator.core.autoadmin.backups;

import dev.stator.core.autoadmin.archive.ArchiveAdmin;
import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.format.ArchiveRecord;
import dev.stator.core.jobs.TableMoment;
import dev.stator.core.wire.ArchiveStatus;
import dev.stator.core.wire.ArchivedMoments;
import dev.stator.core.wire.Backup;
import dev.stator.model.table.TableId;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Takes one backup from its first record to its last, during one tenure. A new tenure repeats the
 * present step with a demand of its own.
 *
 * <pre>
 * no moment  it waits until all keys of the table have a mark from a demand after the call. The
 *            archive then has every write that was acknowledged before the call. The moment is
 *            the later of the call's time and the highest timestamp in the archive
 * a moment   it waits until the pinned moment is whole, and the archive has the record with that
 *            moment. If the moment falls into a gap, it takes a later one
 * available  or failed
 * </pre>
 *
 * A system backup waits for the last marks of its deleted table, and takes the window's end.
 */
final class Creation {
    /**
     * A partition without a leader gives no last mark. Once the archive has worked for so long
     * after the deletion, nothing more is expected.
     */
    static final long LAST_MARKS_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** Demands are spaced by this part of the time that the present step has taken. */
    private static final int DEMAND_SPACING = 4;

    private static final long DEMAND_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final long MICROS = 1_000;

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final BackupRules rules;
    private final Backup backup;

    /** The first demand after the record was written or read. */
    private final long demand;

    private final long beganNanos;
    private long demandedNanos;
    private long expectsSinceNanos;

    Creation(AdminContext context, ArchiveAdmin archive, BackupRules rules, Backup backup) {
        this.context = context;
        this.archive = archive;
        this.rules = rules;
        this.backup = backup;
        demand = archive.demand();
        beganNanos = context.nowNanos();
        demandedNanos = beganNanos;
        expectsSinceNanos = beganNanos;
    }

    Backup backup() {
        return backup;
    }

    /** Asks for uploads, and notes outages. */
    void tick() {
        long nowNanos = context.nowNanos();
        if (!isTableGone() || archive.status().isEmpty() || archive.outage().isPresent()) {
            expectsSinceNanos = nowNanos;
        }
        if (nowNanos - demandedNanos
                >= Math.min(DEMAND_NANOS_MAX, (nowNanos - beganNanos) / DEMAND_SPACING)) {
            demandedNanos = nowNanos;
            archive.demand();
        }
    }

    private boolean isTableGone() {
        return context.tables().find(backup.table().id()).isEmpty();
    }

    /** Returns the state that the record must get now. */
    Optional<Backup.State> next() {
        ArchiveStatus status = archive.status().orElse(null);
        if (status == null) {
            return Optional.empty();
        }
        Optional<TableMoment> moment =
                backup.moment().filter(known -> known.epoch() == status.epoch());
        if (moment.map(BackupRules::pinOf)
                .filter(status.moments().wholePins()::contains)
                .isPresent()) {
            return status.moments().reachOf(TableId.NONE).demand() >= demand
                    ? Optional.of(new Backup.Available(moment.get()))
                    : Optional.empty();
        }
        return backup.type() == Backup.Type.SYSTEM
                ? nextOfDeleted(status, moment)
                : nextOfLive(status, moment);
    }

    private Optional<Backup.State> nextOfLive(ArchiveStatus status, Optional<TableMoment> moment) {
        TableId table = backup.table().id();
        if (isTableGone()) {
            return failed("the table was deleted before the archive had it");
        }
        if (status.moments().isFull() || status.moments().givenUp().contains(table)) {
            return failed(BackupRules.FULL);
        }
        Optional<String> ahead = rules.aheadOfClock(table);
        if (ahead.isPresent()) {
            return failed(ahead.get());
        }
        ArchivedMoments.Reach reach = status.moments().reachOf(table);
        Optional<ArchiveStatus.Window> window = status.windowOf(table);
        if (reach.demand() < demand
                || moment.filter(known -> !isMissed(window, known.atMicros())).isPresent()) {
            return Optional.empty();
        }
        long micros =
                endOfMillisecond(Math.max(backup.createdMillis() * MICROS, reach.highestMicros()));
        return at(
                status,
                isMissed(window, micros)
                        ? endOfMillisecond(window.orElseThrow().latestMicros())
                        : micros);
    }

    private Optional<Backup.State> nextOfDeleted(
            ArchiveStatus status, Optional<TableMoment> moment) {
        TableId table = backup.table().id();
        boolean isOver = context.nowNanos() - expectsSinceNanos >= LAST_MARKS_NANOS;
        if (!isTableGone()
                || (!isOver
                        && status.moments().reachOf(table).demand() != ArchiveRecord.Mark.LAST)) {
            return Optional.empty();
        }
        Optional<ArchiveStatus.Window> window = status.windowOf(table);
        if (moment.isPresent()
                && window.filter(known -> known.contains(moment.get().atMicros())).isPresent()) {
            return Optional.empty();
        }
        Optional<Long> last =
                window.flatMap(known ->
                        Optional.of(endOfMillisecond(known.latestMicros() + 1) - MICROS)
                                .filter(known::contains));
        if (last.isPresent()) {
            return at(status, last.get());
        }
        return isOver ? failed("the archive has no moment of the deleted table") : Optional.empty();
    }

    /** Returns whether the window has gone past a moment without having it. */
    private static boolean isMissed(Optional<ArchiveStatus.Window> window, long micros) {
        return window.filter(known -> known.latestMicros() >= micros && !known.contains(micros))
                .isPresent();
    }

    /** Restores name a millisecond, which stands for its last microsecond. */
    private static long endOfMillisecond(long micros) {
        return Math.floorDiv(micros, MICROS) * MICROS + MICROS - 1;
    }

    private Optional<Backup.State> at(ArchiveStatus status, long micros) {
        return Optional.of(
                new Backup.Creating(
                        Optional.of(new TableMoment(status.epoch(), backup.table().id(), micros))));
    }

    private static Optional<Backup.State> failed(String reason) {
        return Optional.of(new Backup.Failed(reason));
    }
}
