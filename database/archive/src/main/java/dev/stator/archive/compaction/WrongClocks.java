package dev.stator.archive.compaction;

import static dev.stator.protocol.format.Dating.AHEAD_BEFORE_MICROS;
import static dev.stator.protocol.format.Dating.SET_BACK_MICROS_MAX;
import static dev.stator.protocol.format.Dating.SHORT_JUMP_MICROS;
import static dev.stator.protocol.format.Dating.TOLERANCE_MICROS;

import dev.stator.archive.manifest.Chain;
import dev.stator.archive.manifest.Clocks.Reading;
import dev.stator.archive.manifest.Clocks.Refusal;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.Version;
import dev.stator.protocol.format.Dating;
import dev.stator.replication.Invariants;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Keeps wrong clocks from making a restore wrong; docs/adr/clocks.md has the rule, and Clocks.tla
 * its model. It never decides which clock was right.
 *
 * <ul>
 *   <li>The interval that a leader has recorded is refused.
 *   <li>Where time goes back in a group's log, or this node's clock lies below the settled time,
 *       the moments that come twice are refused.
 *   <li>A mark whose clock is not below the settled time ends these gaps. All entries up to it were
 *       made before it, so they count from its time on, whatever their timestamps are.
 * </ul>
 *
 * <p>A group's settled time only rises, unless an operator has confirmed the clock. No version
 * counts at or below the settled time of the marks before its entry.
 */
final class WrongClocks {
    /** A transaction's timestamp may be so far ahead, and a leader keeps a promise that is. */
    private static final long AHEAD_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

    /** An older mark says nothing about its leader's present clock. */
    private static final long MARK_AGE_MICROS_MAX = TimeUnit.MINUTES.toMicros(5);

    /** A new group lacks what so many of its table's groups know, the oldest. */
    private static final int SIBLINGS_MAX = 64;

    private final Draft draft;
    private long confirmedMicros;

    WrongClocks(Draft draft) {
        this.draft = draft;
    }

    /** Takes when an operator has said that the clocks are right. */
    void confirm(long micros) {
        confirmedMicros = micros;
    }

    // ---- Entries and bases

    /**
     * Returns a new entry's versions. They lie above the settled time, so they change no moment.
     */
    List<Version> take(DraftTable table, DraftChain chain, ArchiveRecord.Entry entry) {
        takeDoubt(table, chain, entry);
        long created = table.createdMicros() - 2 * TOLERANCE_MICROS;
        if (created <= draft.nowMicros()
                && chain.clock().refusals.isEmpty()
                && entry.versions().stream().anyMatch(each -> each.timestampMicros() < created)) {
            chain.add(new Chain.Mark(entry.lsn() - 1, created));
        }
        long first = chain.settledMicros(entry.lsn() - 1) + 1;
        long oldest = first;
        for (Version version : entry.versions()) {
            oldest = Math.min(oldest, version.timestampMicros());
            stamped(
                    table,
                    chain,
                    new Reading(entry.lsn(), Math.max(first, version.timestampMicros())));
        }
        if (oldest == first) {
            return entry.versions();
        }
        refuse(
                table,
                chain,
                entry.lsn(),
                new Gap(first - oldest <= SET_BACK_MICROS_MAX ? oldest : first, Gap.OPEN));
        return entry.versions().stream()
                .map(version -> version.at(Math.max(first, version.timestampMicros())))
                .toList();
    }

    void take(DraftTable table, DraftChain chain, ArchiveRecord.BaseEnd base) {
        stamped(table, chain, new Reading(base.lsn(), base.validFromMicros()));
    }

    private void stamped(DraftTable table, DraftChain chain, Reading change) {
        GroupClock clock = chain.clock();
        table.stamped(change.micros());
        if (change.micros()
                >= Math.min(clock.highest.micros(), draft.nowMicros() + TOLERANCE_MICROS)) {
            clock.highest =
                    new Reading(
                            Math.max(clock.highest.lsn(), change.lsn()),
                            Math.max(clock.highest.micros(), change.micros()));
        }
    }

    private void takeDoubt(DraftTable table, DraftChain chain, ArchiveRecord record) {
        Dating.Doubt doubt = record.dating().doubt();
        long from = doubt.fromMicros();
        if (doubt.isSkipped()) {
            // Only the marks before an entry show which times the group had lived through by then.
            long settled =
                    chain.settledMicros(
                            record.lsn() - (record instanceof ArchiveRecord.Mark ? 0 : 1));
            from =
                    Math.max(
                            from,
                            settled > 0
                                    ? settled + 1
                                    : table.settledTimesOfFirst(SIBLINGS_MAX).min().orElse(0)
                                            - AHEAD_BEFORE_MICROS);
        }
        refuse(table, chain, record.lsn(), new Gap(from, doubt.toMicros()));
    }

    // ---- Marks

    /**
     * Returns whether a mark only prolongs a span that has all changes of its group, with a clock
     * that goes on.
     */
    boolean isRoutine(DraftChain chain, ArchiveRecord.Mark mark) {
        Reading last = chain.clock().mark();
        return chain.hasSpan()
                && !chain.hasHole()
                && mark.lsn() == chain.reachedLsn()
                && mark.lsn() == last.lsn()
                && mark.demand() != ArchiveRecord.Mark.LAST
                && mark.dating().doubt().isEmpty()
                && !isAhead(mark.settledMicros())
                && chain.settledMicros(mark.lsn()) >= chain.clock().highest.micros()
                && last.micros() != 0
                && last.micros() <= clockOf(mark)
                && !chain.clock().refusesAny(new Gap(last.micros() + 1, Gap.OPEN));
    }

    /** This clock stands in for that of a leader that does not tell its own. */
    private long clockOf(ArchiveRecord.Mark mark) {
        return mark.dating().isPresent() || draft.isLast() || !isFresh(mark.settledMicros())
                ? mark.dating().micros()
                : draft.nowMicros();
    }

    /** Takes a mark, unless this clock or a later mark shows that it is ahead. */
    void take(DraftTable table, DraftChain chain, ArchiveRecord.Mark mark) {
        GroupClock clock = chain.clock();
        boolean isLatest = mark.lsn() >= clock.mark().lsn();
        if (mark.settledMicros()
                > (isLatest ? draft.nowMicros() : clock.mark().micros()) + AHEAD_MICROS_MAX) {
            return;
        }
        takeDoubt(table, chain, mark);
        long micros = clockOf(mark);
        if (isLatest && micros != 0) {
            clock.mark(new Reading(mark.lsn(), micros));
            clock.settledMicros = mark.settledMicros();
            review(table, chain);
        }
        chain.add(new Chain.Mark(mark.lsn(), mark.settledMicros()));
    }

    /** Takes only the doubt of a mark out of turn, whose clock would seem to have gone back. */
    void takeLate(ArchiveRecord.Mark mark) {
        DraftTable table = draft.table(mark.table());
        if (table != null && !mark.dating().doubt().isEmpty()) {
            takeDoubt(table, table.chain(mark.group()), mark);
        }
    }

    /** Runs before a manifest stores a table. An entry may have come after its mark. */
    void finish(DraftTable table) {
        table.chains().forEach(chain -> review(table, chain));
    }

    /** Holds the times of a group's log against this node's clock, and against its last mark. */
    private void review(DraftTable table, DraftChain chain) {
        GroupClock clock = chain.clock();
        Reading mark = clock.mark();
        long settled = chain.settledMicros(Long.MAX_VALUE);
        if (!isAhead(settled)
                && clock.refusals.isEmpty()
                && clock.highest.micros() <= mark.micros()) {
            return;
        }
        if (!isAhead(settled)) {
            draft.changedIf(clock.giveBackPast(settled - SET_BACK_MICROS_MAX), table);
        } else if (!table.hasEnded()) {
            reviewSetBack(table, chain, settled);
        }
        if (mark.micros() == 0 || !chain.hasSpan()) {
            return;
        }
        settled = chain.settledMicros(Math.min(mark.lsn(), chain.reachedLsn()));
        long spanMicros = Objects.requireNonNull(chain.span()).fromMicros();
        boolean isBefore = clock.highest.lsn() <= mark.lsn();
        if (isBefore
                && clock.highest.micros() > Math.max(mark.micros() + TOLERANCE_MICROS, spanMicros)
                && settled - mark.micros() <= SET_BACK_MICROS_MAX) {
            long from = Math.min(mark.micros(), Math.max(settled + 1, spanMicros));
            from -= isRecorded(table, chain, mark.micros()) ? 0 : AHEAD_BEFORE_MICROS;
            refuse(
                    table,
                    chain,
                    clock.highest.lsn(),
                    new Gap(Math.max(0, from), clock.highest.micros()));
        }
        if (mark.lsn() <= chain.reachedLsn()
                && settled <= mark.micros()
                && !isAhead(mark.micros())
                && (draft.isLast() || isFresh(mark.micros()))) {
            endGaps(table, chain, isBefore);
        }
    }

    /**
     * The clock is behind now, or was ahead. After a long jump all earlier moments are refused.
     * They come back if the clock leaves the past as suddenly, and stay refused if it runs through
     * it.
     */
    private void reviewSetBack(DraftTable table, DraftChain chain, long settled) {
        GroupClock clock = chain.clock();
        Reading mark = clock.mark();
        // Nobody can confirm the clock of a lost cluster, whose last writes would be out of reach.
        boolean isConfirmed =
                draft.isLast()
                        || (confirmedMicros != 0
                                && mark.micros() >= confirmedMicros - TOLERANCE_MICROS
                                && draft.nowMicros() - confirmedMicros < MARK_AGE_MICROS_MAX);
        boolean turnsBack =
                isConfirmed
                        && mark.micros() != 0
                        && mark.micros() < settled
                        && !isAhead(mark.micros())
                        && mark.lsn() <= chain.reachedLsn()
                        && chain.hasSpan();
        if (draft.isLast() && !turnsBack) {
            return;
        }
        long micros = turnsBack ? Math.min(mark.micros(), draft.nowMicros()) : draft.nowMicros();
        boolean isLong = settled - micros > SET_BACK_MICROS_MAX;

        boolean isKnown =
                (isLong && clock.refusesAny(new Gap(micros, micros)))
                        || isRecorded(table, chain, micros);
        long from = isKnown ? micros : isLong ? 0 : Math.max(0, micros - AHEAD_BEFORE_MICROS);
        refuse(table, chain, mark.lsn(), new Gap(from, Gap.OPEN));
        if (turnsBack || !isLong) {
            clock.splitOpenGaps(turnsBack ? micros : settled);
        }
        if (turnsBack) {
            Invariants.check(
                    clock.refusesAny(new Gap(micros, micros)),
                    "a settled time is taken back only where it is refused",
                    chain.group(),
                    micros);
            table.turnBack(chain, micros, draft.nowMicros());
        }
    }

    private void endGaps(DraftTable table, DraftChain chain, boolean isBefore) {
        GroupClock clock = chain.clock();
        Reading mark = clock.mark();
        long marginMicros = AHEAD_MICROS_MAX + TOLERANCE_MICROS;
        if (isBefore
                && clock.highest.micros() > mark.micros() + marginMicros
                && draft.level() >= FeatureLevel.DATINGS) {
            table.correct(chain, mark, mark.micros() + marginMicros);
            draft.changed(table);
        }
        long whole = Math.max(mark.micros(), clock.highest.micros());
        clock.endGaps(new Reading(mark.lsn(), whole), whole + marginMicros);
    }

    private boolean isAhead(long micros) {
        return micros > draft.nowMicros() + AHEAD_MICROS_MAX;
    }

    private boolean isFresh(long micros) {
        return micros >= draft.nowMicros() - MARK_AGE_MICROS_MAX;
    }

    // ---- Gaps

    void refuse(DraftTable table, DraftChain chain, long lsn, Gap gap) {
        if (GroupClock.lengthOf(gap) <= 0) {
            return;
        }
        draft.changed(table);
        if (!isRefused(table, chain, newsOf(gap))) {
            Object from =
                    gap.fromMicros() == 0
                            ? "its start"
                            : Instant.EPOCH.plus(gap.fromMicros(), ChronoUnit.MICROS);
            draft.found(
                    Kind.LATE_WRITE,
                    chain,
                    lsn,
                    "a wall clock was wrong, so the recovery window has a gap from %s. If the gap does not end although the clocks are right, run 'stator admin confirm-clock'"
                            .formatted(from));
        }
        table.sparePinsIn(gap);
        chain.clock().refuse(new Refusal(lsn, gap));
    }

    /** Even beside another, a gap is news if it has no end, or begins well before that one. */
    private static Gap newsOf(Gap gap) {
        return gap.toMicros() == Gap.OPEN
                ? new Gap(Gap.OPEN, Gap.OPEN)
                : new Gap(
                        gap.fromMicros(),
                        Math.min(gap.toMicros(), gap.fromMicros() + SHORT_JUMP_MICROS));
    }

    /**
     * Returns whether a gap with an end has a moment. It then begins where the clock went wrong.
     */
    private static boolean isRecorded(DraftTable table, DraftChain first, long micros) {
        return Stream.concat(Stream.of(first), table.chains().stream().limit(SIBLINGS_MAX))
                .flatMap(chain -> chain.clock().refusals.stream())
                .anyMatch(each ->
                        each.gap().toMicros() != Gap.OPEN
                                && each.gap().contains(micros + TOLERANCE_MICROS));
    }

    private static boolean isRefused(DraftTable table, DraftChain first, Gap gap) {
        return first.clock().refusesAny(gap)
                || table.chains().stream().anyMatch(chain -> chain.clock().refusesAny(gap));
    }
}
