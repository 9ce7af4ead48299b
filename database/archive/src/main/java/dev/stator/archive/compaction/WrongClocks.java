package dev.stator.archive.compaction;

import static dev.stator.protocol.format.TimeRecord.AHEAD_BEFORE_MICROS;
import static dev.stator.protocol.format.TimeRecord.SET_BACK_MICROS_MAX;
import static dev.stator.protocol.format.TimeRecord.SHORT_JUMP_MICROS;
import static dev.stator.protocol.format.TimeRecord.TOLERANCE_MICROS;

import dev.stator.archive.manifest.ArchivedLog;
import dev.stator.archive.manifest.Clocks.Reading;
import dev.stator.archive.manifest.Clocks.Refusal;
import dev.stator.archive.parts.Outline;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.Invariants;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Keeps wrong clocks from making a restore wrong; docs/adr/clocks.md has the rule, and Clocks.tla
 * its model. A restore selects versions by timestamp, so a clock that jumps could add later writes
 * to it or hide earlier ones. This class never decides which clock was right. It refuses the
 * affected times, as gaps:
 *
 * <ul>
 *   <li>An interval that a leader has recorded as uncertain is refused.
 *   <li>If time goes back in a group's log, or this node's clock is below the closed timestamp, the
 *       times that occur twice are refused.
 *   <li>A watermark whose clock is not below the closed timestamp ends these gaps. All entries up
 *       to it were written before it, so they are visible from its time on, whatever their
 *       timestamps are.
 * </ul>
 *
 * <p>Two invariants hold. A group's closed timestamp only rises, unless an operator has confirmed
 * the clock or this is a {@link FinalCompaction}. No version is visible at or below the closed
 * timestamp of the watermarks before its entry.
 */
final class WrongClocks {
    /**
     * How far a time may be ahead of this node's clock. A transaction's timestamp may be this far
     * ahead, and a leader still honours a closed timestamp that is this far ahead.
     */
    private static final long AHEAD_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

    /** An older watermark says nothing about its leader's present clock. */
    private static final long WATERMARK_AGE_MICROS_MAX = TimeUnit.MINUTES.toMicros(5);

    /**
     * How many of a table's groups, the oldest, are consulted for what a new group does not know.
     */
    private static final int SIBLINGS_MAX = 64;

    private final DraftManifest draft;
    private long confirmedMicros;

    WrongClocks(DraftManifest draft) {
        this.draft = draft;
    }

    /** Records when an operator has confirmed that the clocks are right. */
    void confirm(long micros) {
        confirmedMicros = micros;
    }

    // ---- Entries and full copies

    /**
     * Takes new entries, among which no watermark lies. Returns the time to which their timestamps
     * must be raised so that they change no restorable time, or nothing if they are above the
     * closed timestamp.
     */
    OptionalLong take(DraftTable table, DraftLog log, Outline.Entries entries) {
        long lsn = entries.record().lsn();
        takeUncertainty(table, log, entries.uncertainty(), lsn, lsn - 1);
        if (!entries.hasVersions()) {
            return OptionalLong.empty();
        }
        long oldest = entries.oldestMicros();
        long created = table.createdMicros() - 2 * TOLERANCE_MICROS;
        if (created <= draft.nowMicros() && log.clock().refusals.isEmpty() && oldest < created) {
            log.add(new ArchivedLog.Watermark(entries.record().firstLsn() - 1, created));
        }
        long first = log.closedMicros(lsn - 1) + 1;
        long highest = Math.max(first, entries.highest().micros());
        boolean mayAllCount = highest == first || highest >= draft.nowMicros() + TOLERANCE_MICROS;
        noteTimestamp(
                table, log, new Reading(mayAllCount ? lsn : entries.highest().lsn(), highest));
        if (oldest >= first) {
            return OptionalLong.empty();
        }
        long limit = first - SET_BACK_MICROS_MAX;
        refuse(
                table,
                log,
                lsn,
                new Gap(
                        entries.highest().micros() >= limit ? Math.max(oldest, limit) : first,
                        Gap.OPEN));
        return OptionalLong.of(first);
    }

    void take(DraftTable table, DraftLog log, ArchiveRecord.FullCopyEnd fullCopy) {
        noteTimestamp(table, log, new Reading(fullCopy.lsn(), fullCopy.validFromMicros()));
    }

    private void noteTimestamp(DraftTable table, DraftLog log, Reading change) {
        GroupClock clock = log.clock();
        table.noteTimestamp(change.micros());
        if (change.micros()
                >= Math.min(clock.highest.micros(), draft.nowMicros() + TOLERANCE_MICROS)) {
            clock.highest =
                    new Reading(
                            Math.max(clock.highest.lsn(), change.lsn()),
                            Math.max(clock.highest.micros(), change.micros()));
        }
    }

    private void takeUncertainty(
            DraftTable table, DraftLog log, ArchiveRecord.Watermark watermark) {
        takeUncertainty(
                table, log, watermark.timeRecord().uncertainty(), watermark.lsn(), watermark.lsn());
    }

    /**
     * @param passedLsn the watermarks up to it show which times the group had passed by then
     */
    private void takeUncertainty(
            DraftTable table,
            DraftLog log,
            TimeRecord.UncertainInterval uncertainty,
            long lsn,
            long passedLsn) {
        long from = uncertainty.fromMicros();
        if (uncertainty.isSkipped()) {
            long closedMicros = log.closedMicros(passedLsn);
            from =
                    Math.max(
                            from,
                            closedMicros > 0
                                    ? closedMicros + 1
                                    : table.closedTimestampsOfFirst(SIBLINGS_MAX).min().orElse(0)
                                            - AHEAD_BEFORE_MICROS);
        }
        refuse(table, log, lsn, new Gap(from, uncertainty.toMicros()));
    }

    // ---- Watermarks

    /**
     * Returns whether a watermark only extends a span that has all changes of its group, and its
     * clock has not gone back.
     */
    boolean isRoutine(DraftLog log, ArchiveRecord.Watermark watermark) {
        Reading last = log.clock().watermark();
        return log.hasSpan()
                && !log.hasHole()
                && watermark.lsn() == log.reachedLsn()
                && watermark.lsn() == last.lsn()
                && watermark.uploadRequest() != ArchiveRecord.Watermark.LAST
                && watermark.timeRecord().uncertainty().isEmpty()
                && !isAhead(watermark.closedMicros())
                && log.closedMicros(watermark.lsn()) >= log.clock().highest.micros()
                && last.micros() != 0
                && last.micros() <= clockOf(watermark)
                && !log.clock().refusesAny(new Gap(last.micros() + 1, Gap.OPEN));
    }

    /**
     * Returns the leader's clock at a watermark. This node's clock replaces it in a recent
     * watermark that has none.
     */
    private long clockOf(ArchiveRecord.Watermark watermark) {
        return watermark.timeRecord().isPresent()
                        || draft.isLast()
                        || !isFresh(watermark.closedMicros())
                ? watermark.timeRecord().micros()
                : draft.nowMicros();
    }

    /** Takes a watermark, unless this clock or a later watermark shows that it is ahead. */
    void take(DraftTable table, DraftLog log, ArchiveRecord.Watermark watermark) {
        GroupClock clock = log.clock();
        boolean isLatest = watermark.lsn() >= clock.watermark().lsn();
        if (watermark.closedMicros()
                > (isLatest ? draft.nowMicros() : clock.watermark().micros()) + AHEAD_MICROS_MAX) {
            return;
        }
        takeUncertainty(table, log, watermark);
        long micros = clockOf(watermark);
        if (isLatest && micros != 0) {
            clock.watermark(new Reading(watermark.lsn(), micros));
            clock.closedMicros = watermark.closedMicros();
            review(table, log);
        }
        log.add(new ArchivedLog.Watermark(watermark.lsn(), watermark.closedMicros()));
    }

    /**
     * Takes only the uncertain interval of a watermark that is read out of order, since its clock
     * would seem to have gone back.
     */
    void takeLate(ArchiveRecord.Watermark watermark) {
        DraftTable table = draft.table(watermark.table());
        if (table != null && !watermark.timeRecord().uncertainty().isEmpty()) {
            takeUncertainty(table, table.log(watermark.group()), watermark);
        }
    }

    /** Runs before a manifest stores a table. An entry may have come after its watermark. */
    void finish(DraftTable table) {
        table.logs().forEach(log -> review(table, log));
    }

    /**
     * Compares the times in a group's log with this node's clock, and with the group's last
     * watermark.
     */
    private void review(DraftTable table, DraftLog log) {
        GroupClock clock = log.clock();
        Reading watermark = clock.watermark();
        long closedMicros = log.closedMicros(Long.MAX_VALUE);
        if (!isAhead(closedMicros)
                && clock.refusals.isEmpty()
                && clock.highest.micros() <= watermark.micros()) {
            return;
        }
        if (!isAhead(closedMicros)) {
            draft.changedIf(clock.allowTimesBefore(closedMicros - SET_BACK_MICROS_MAX), table);
        } else if (!table.hasEnded()) {
            reviewSetBack(table, log, closedMicros);
        }
        if (watermark.micros() == 0 || !log.hasSpan()) {
            return;
        }
        closedMicros = log.closedMicros(Math.min(watermark.lsn(), log.reachedLsn()));
        long spanMicros = Objects.requireNonNull(log.span()).fromMicros();
        boolean isBefore = clock.highest.lsn() <= watermark.lsn() && !clock.hasOnlyBound();
        if (isBefore
                && clock.highest.micros()
                        > Math.max(watermark.micros() + TOLERANCE_MICROS, spanMicros)
                && closedMicros - watermark.micros() <= SET_BACK_MICROS_MAX) {
            long from = Math.min(watermark.micros(), Math.max(closedMicros + 1, spanMicros));
            from -= isRecorded(table, log, watermark.micros()) ? 0 : AHEAD_BEFORE_MICROS;
            refuse(
                    table,
                    log,
                    clock.highest.lsn(),
                    new Gap(Math.max(0, from), clock.highest.micros()));
        }
        if (watermark.lsn() <= log.reachedLsn()
                && closedMicros <= watermark.micros()
                && !isAhead(watermark.micros())
                && (draft.isLast() || isFresh(watermark.micros()))) {
            endGaps(table, log, isBefore);
        }
    }

    /**
     * Handles a closed timestamp in the future: the clock is behind now, or was ahead. After a long
     * jump all earlier times are refused. They return if the clock jumps forward again, and stay
     * refused if it runs through them.
     */
    private void reviewSetBack(DraftTable table, DraftLog log, long closedMicros) {
        GroupClock clock = log.clock();
        Reading watermark = clock.watermark();
        // No operator can confirm the clock of a lost cluster, whose last writes could otherwise
        // not be restored.
        boolean isConfirmed =
                draft.isLast()
                        || (confirmedMicros != 0
                                && watermark.micros() >= confirmedMicros - TOLERANCE_MICROS
                                && draft.nowMicros() - confirmedMicros < WATERMARK_AGE_MICROS_MAX);
        boolean rewinds =
                isConfirmed
                        && watermark.micros() != 0
                        && watermark.micros() < closedMicros
                        && !isAhead(watermark.micros())
                        && watermark.lsn() <= log.reachedLsn()
                        && log.hasSpan();
        if (draft.isLast() && !rewinds) {
            return;
        }
        long micros = rewinds ? Math.min(watermark.micros(), draft.nowMicros()) : draft.nowMicros();
        boolean isLong = closedMicros - micros > SET_BACK_MICROS_MAX;

        boolean isKnown =
                (isLong && clock.refusesAny(new Gap(micros, micros)))
                        || isRecorded(table, log, micros);
        long from = isKnown ? micros : isLong ? 0 : Math.max(0, micros - AHEAD_BEFORE_MICROS);
        refuse(table, log, watermark.lsn(), new Gap(from, Gap.OPEN));
        if (rewinds || !isLong) {
            clock.splitOpenGaps(rewinds ? micros : closedMicros);
        }
        if (rewinds) {
            Invariants.check(
                    clock.refusesAny(new Gap(micros, micros)),
                    "a closed timestamp is taken back only where it is refused",
                    log.group(),
                    micros);
            table.rewindWatermarks(log, micros, draft.nowMicros());
            if (draft.trustedFromMicros(table, 0) > 0) {
                // The span may begin at a finding that was dated by the wrong clock.
                log.beginNoLaterThan(Math.max(draft.nowMicros(), clock.highest.micros()));
            }
        }
    }

    private void endGaps(DraftTable table, DraftLog log, boolean isBefore) {
        GroupClock clock = log.clock();
        Reading watermark = clock.watermark();
        long marginMicros = AHEAD_MICROS_MAX + TOLERANCE_MICROS;
        if (isBefore
                && clock.highest.micros() > watermark.micros() + marginMicros
                && draft.level() >= FeatureLevel.TIME_RECORDS) {
            refuseUpToBounds(table, watermark.micros());
            table.correct(log, watermark, watermark.micros() + marginMicros);
            draft.changed(table);
        }
        long visibleMicros = Math.max(watermark.micros(), clock.highest.micros());
        clock.endGaps(new Reading(watermark.lsn(), visibleMicros), visibleMicros + marginMicros);
    }

    /**
     * Keeps the gap open for the children of splits, before a correction ends their parent's. They
     * may have items that are ahead, and the correction applies only to the parent's keys.
     */
    private void refuseUpToBounds(DraftTable table, long fromMicros) {
        for (DraftLog log : table.logs()) {
            long boundMicros = log.clock().highest.micros();
            if (log.clock().hasOnlyBound() && boundMicros > fromMicros + TOLERANCE_MICROS) {
                refuse(table, log, 0, new Gap(fromMicros - 1, boundMicros));
            }
        }
    }

    private boolean isAhead(long micros) {
        return micros > draft.nowMicros() + AHEAD_MICROS_MAX;
    }

    private boolean isFresh(long micros) {
        return micros >= draft.nowMicros() - WATERMARK_AGE_MICROS_MAX;
    }

    // ---- Gaps

    void refuse(DraftTable table, DraftLog log, long lsn, Gap gap) {
        if (GroupClock.lengthOf(gap) <= 0) {
            return;
        }
        draft.changed(table);
        if (!isRefused(table, log, reportableRangeOf(gap))) {
            Object from =
                    gap.fromMicros() == 0
                            ? "its start"
                            : Instant.EPOCH.plus(gap.fromMicros(), ChronoUnit.MICROS);
            draft.addFinding(
                    Kind.LATE_WRITE,
                    log,
                    lsn,
                    "a wall clock was wrong, so the recovery window has a gap from %s. If the gap does not end although the clocks are right, run 'stator admin confirm-clock'"
                            .formatted(from));
        }
        table.exemptPinsIn(gap);
        GroupClock clock = log.clock();
        if (clock.hasOnlyBound()) {
            // Any of the group's own writes may be ahead too, hidden by the bound.
            clock.highest = new Reading(log.lastLsn(), clock.highest.micros());
        }
        clock.refuse(new Refusal(lsn, gap));
    }

    /**
     * Returns the times that a known gap must overlap for this gap to go unreported. So a gap is
     * reported if it is the first open one, or begins well before the others.
     */
    private static Gap reportableRangeOf(Gap gap) {
        return gap.toMicros() == Gap.OPEN
                ? new Gap(Gap.OPEN, Gap.OPEN)
                : new Gap(
                        gap.fromMicros(),
                        Math.min(gap.toMicros(), gap.fromMicros() + SHORT_JUMP_MICROS));
    }

    /**
     * Returns whether a gap with an end contains a time. Such a gap begins where the clock went
     * wrong.
     */
    private static boolean isRecorded(DraftTable table, DraftLog first, long micros) {
        return Stream.concat(Stream.of(first), table.logs().stream().limit(SIBLINGS_MAX))
                .flatMap(log -> log.clock().refusals.stream())
                .anyMatch(each ->
                        each.gap().toMicros() != Gap.OPEN
                                && each.gap().contains(micros + TOLERANCE_MICROS));
    }

    private static boolean isRefused(DraftTable table, DraftLog first, Gap gap) {
        return first.clock().refusesAny(gap)
                || table.logs().stream().anyMatch(log -> log.clock().refusesAny(gap));
    }
}
