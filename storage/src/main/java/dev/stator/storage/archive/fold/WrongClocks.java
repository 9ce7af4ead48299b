package dev.stator.storage.archive.fold;

import static dev.stator.core.format.Dating.CORRECTION_MICROS_MAX;
import static dev.stator.core.format.Dating.SHORT_JUMP_MICROS;
import static dev.stator.core.format.Dating.TOLERANCE_MICROS;

import dev.stator.core.format.ArchiveRecord;
import dev.stator.core.format.ArchiveRecord.Version;
import dev.stator.core.format.Dating;
import dev.stator.core.wire.ArchiveStatus.Finding.Kind;
import dev.stator.core.wire.ArchiveStatus.Gap;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.model.table.TableId;
import dev.stator.storage.archive.manifest.Chain;
import dev.stator.storage.archive.manifest.Clocks;
import dev.stator.storage.archive.manifest.Clocks.Reading;
import dev.stator.storage.archive.manifest.Clocks.Refusal;
import dev.stator.storage.archive.manifest.Manifest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps wrong clocks from making a restore wrong. Three things make a gap: a leader's doubt, a mark
 * whose clock lies below the changes before it, and a write below the settled time. Such a mark
 * also ends the gap, once its clock is believed: all changes before it then count from its time on.
 */
final class WrongClocks {
    /** A transaction's timestamp may be so far ahead, and a leader keeps a promise that is. */
    private static final long AHEAD_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

    /** An older mark says nothing about its leader's present clock. */
    private static final long MARK_AGE_MICROS_MAX = TimeUnit.MINUTES.toMicros(5);

    /** A new group's first time is held against so many of its table's groups, the oldest. */
    private static final int SIBLINGS_MAX = 64;

    private final Draft draft;
    private final Manifest.Head opened;

    /** The system group knows that writes before this time may be stamped too early. */
    private long doubtedMicros;

    WrongClocks(Draft draft, Manifest.Head opened) {
        this.draft = draft;
        this.opened = opened;
    }

    /** A manifest of version 1 shows that timestamps are ahead, but not where or since when. */
    void open() {
        long endMicros = endMicros();
        for (DraftTable table : draft.tables()) {
            if (opened.version() == 1 && table.highestMicros() > endMicros) {
                for (DraftChain chain : table.chains()) {
                    chain.clock().highest = new Reading(chain.reachedLsn(), table.highestMicros());
                    refuse(table, chain, chain.reachedLsn(), new Gap(0, table.highestMicros()));
                }
            }
        }
    }

    /** Returns a time that no right timestamp in the draft exceeds, without a look at the clock. */
    private long endMicros() {
        return draft.tables().stream()
                        .filter(table -> !table.hasEnded())
                        .flatMapToLong(DraftTable::settledTimes)
                        .map(settled -> settled + SHORT_JUMP_MICROS)
                        .reduce(opened.publishedMicros(), Math::max)
                + SHORT_JUMP_MICROS;
    }

    void doubt(long untilMicros) {
        doubtedMicros = untilMicros;
    }

    private Stream<DraftTable> system() {
        return Stream.ofNullable(draft.table(TableId.NONE));
    }

    private Stream<Gap> systemGaps() {
        return system().flatMap(table -> table.clocks().gaps().stream());
    }

    /**
     * Runs before a chain begins a span at an LSN. No mark has checked the timestamps up to there,
     * so the span gives no moment before the end of the system group's last gap.
     */
    void beginsSpan(DraftTable table, DraftChain chain, long lsn) {
        long reached =
                system().flatMapToLong(DraftTable::settledTimes)
                        .reduce(draft.steadyMicros(), Math::max);
        long end =
                !draft.isLast() && reached > draft.nowMicros() + AHEAD_MICROS_MAX
                        ? Gap.OPEN
                        : systemGaps().mapToLong(Gap::toMicros).reduce(doubtedMicros, Math::max);
        Gap gap =
                new Gap(
                        chain.hasSpan() || chain.isBroken()
                                ? chain.settledMicros(chain.reachedLsn()) + 1
                                : 0,
                        end);
        if (GroupClock.lengthOf(gap) > 0) {
            table.sparePinsIn(gap);
            if (end == Gap.OPEN) {
                tell(table, chain, lsn, gap);
            }
            chain.clock().refuse(new Refusal(lsn, gap));
            // As in older groups, writes below this time are late, and marks below it end no gap.
            long settled = Math.min(end - 1, reached);
            // No leader has promised that time, so it stays refused wherever the gap ends.
            refuse(table, chain, lsn, new Gap(gap.fromMicros(), settled + 1));
            // A manifest of version 1 would keep the mark without its refusal.
            if (draft.level() >= FeatureLevel.DATINGS) {
                chain.add(new Chain.Mark(lsn, settled));
            }
        }
    }

    /**
     * Returns a new entry's versions. They lie above the settled time, so they change no moment.
     */
    List<Version> take(DraftTable table, DraftChain chain, ArchiveRecord.Entry entry) {
        takeDating(table, chain, entry);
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
            Reading change = new Reading(entry.lsn(), Math.max(first, version.timestampMicros()));
            see(table, chain, change, false);
            stamped(table, chain, change);
        }
        if (oldest == first) {
            return entry.versions();
        }
        refuse(
                table,
                chain,
                entry.lsn(),
                new Gap(first - oldest <= CORRECTION_MICROS_MAX ? oldest : first, Gap.OPEN));
        return entry.versions().stream()
                .map(version -> version.at(Math.max(first, version.timestampMicros())))
                .toList();
    }

    /** A base repeats old timestamps, so it is no sign that a clock has returned to them. */
    void take(DraftTable table, DraftChain chain, ArchiveRecord.BaseEnd base) {
        Reading highest = new Reading(base.lsn(), base.validFromMicros());
        var _ = silenceBefore(table, chain, highest);
        stamped(table, chain, highest);
        beginsSpan(table, chain, base.lsn());
    }

    private void stamped(DraftTable table, DraftChain chain, Reading change) {
        GroupClock clock = chain.clock();
        table.stamped(change.micros());

        if (change.micros() >= clock.highest.micros() || isAhead(change.micros())) {
            clock.highest =
                    new Reading(
                            Math.max(clock.highest.lsn(), change.lsn()),
                            Math.max(clock.highest.micros(), change.micros()));
        }
    }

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
                && mark.settledMicros() <= draft.nowMicros() + AHEAD_MICROS_MAX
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
        takeDating(table, chain, mark);
        long micros = clockOf(mark);
        if (isLatest && micros != 0) {
            clock.mark(new Reading(mark.lsn(), micros));
            clock.settledMicros = mark.settledMicros();
            review(table, chain);
        }
        see(table, chain, new Reading(mark.lsn(), mark.settledMicros()), false);
        chain.add(new Chain.Mark(mark.lsn(), mark.settledMicros()));
    }

    /** Takes only the doubt of a mark out of turn, whose clock would seem to have gone back. */
    void takeLate(ArchiveRecord.Mark mark) {
        DraftTable table = draft.table(mark.table());
        if (table != null && !mark.dating().doubt().isEmpty()) {
            refuse(table, table.chain(mark.group()), mark.lsn(), mark.dating().doubt());
            draft.changed(table);
        }
    }

    private void takeDating(DraftTable table, DraftChain chain, ArchiveRecord record) {
        chain.clock().hasNews = true;
        if (!record.dating().isPresent()) {
            return;
        }
        Dating.Doubt doubt = record.dating().doubt();
        if (doubt.isSkipped()) {
            see(table, chain, new Reading(record.lsn(), doubt.fromMicros() - 1), false);
        }
        see(table, chain, new Reading(record.lsn(), record.dating().micros()), doubt.isSkipped());
        refuse(table, chain, record.lsn(), doubt);
    }

    private void refuse(DraftTable table, DraftChain chain, long lsn, Dating.Doubt doubt) {
        for (Gap possible :
                doubt.isSkipped() ? chain.clock().silences : List.of(new Gap(0, Gap.OPEN))) {
            long from = Math.max(doubt.fromMicros(), possible.fromMicros());
            long to = Math.min(doubt.toMicros(), possible.toMicros());
            refuse(table, chain, lsn, new Gap(from, to));
        }
    }

    /** Notes a time that the group's log has shown, and returns the time that it has skipped. */
    private @Nullable Gap silenceBefore(DraftTable table, DraftChain chain, Reading reading) {
        GroupClock clock = chain.clock();
        clock.hasNews = true;
        if (clock.latestMicros == 0) {
            clock.latestMicros =
                    table.settledTimesOfFirst(SIBLINGS_MAX).reduce(reading.micros(), Math::min);
        }
        boolean skips = reading.micros() - clock.latestMicros > SHORT_JUMP_MICROS;
        if (skips) {
            clock.addSilence(reading.micros());
        }
        if (reading.lsn() > chain.reachedLsn()) {
            return null;
        }
        clock.latestMicros = Math.max(clock.latestMicros, reading.micros());
        return skips ? clock.silences.getLast() : null;
    }

    /**
     * A clock that skips to a time that was taken for ahead may have been behind since. The moments
     * that it has shown meanwhile would then have later writes.
     *
     * @param hasJumpedAhead whether the leader knows that its clock has not just come back
     */
    private void see(DraftTable table, DraftChain chain, Reading reading, boolean hasJumpedAhead) {
        Gap silence = silenceBefore(table, chain, reading);
        if (silence == null) {
            return;
        }
        // An idle table or a new one has no correction of its own.
        var known = Stream.concat(Stream.of(table), system()).map(DraftTable::corrections);
        for (Clocks.Correction correction : known.flatMap(List::stream).toList()) {
            long from = Math.min(correction.fromMicros(), silence.fromMicros());
            boolean isSoon = silence.fromMicros() - from <= RetentionClock.BEHIND_MICROS_MAX;
            if (silence.contains(correction.highestMicros() - 1)) {
                boolean wasBehind = (isSoon && !hasJumpedAhead) || wasSetBackTo(from);
                Gap gap = wasBehind ? new Gap(from, silence.toMicros()) : silence;
                refuse(table, chain, reading.lsn(), gap);
            }
        }
    }

    /** Such a correction has taken the whole window, and is not that of the epoch's first bases. */
    private boolean wasSetBackTo(long micros) {
        return systemGaps().anyMatch(gap -> gap.fromMicros() == 0 && gap.contains(micros - 1))
                && system().allMatch(
                                all -> Math.abs(micros - all.beganMicros()) > MARK_AGE_MICROS_MAX);
    }

    /** Judges what has come since the marks. It runs before a manifest stores the tables. */
    void finish(List<DraftTable> tables) {
        long endMicros = draft.isLast() ? endMicros() : Long.MAX_VALUE;
        for (DraftTable table : tables) {
            for (DraftChain chain : table.chains()) {
                GroupClock clock = chain.clock();
                if (clock.mark().micros() == 0
                        && clock.highest.micros() > endMicros
                        && chain.hasSpan()
                        && !table.hasEnded()) {
                    correctLast(table, chain);
                } else if (clock.mark().micros() != 0
                        && (clock.hasNews || (draft.isLast() && !table.hasEnded()))) {
                    review(table, chain);
                }
                clock.hasNews = false;
            }
        }
    }

    /**
     * No mark will tell when the writes of a lost cluster below the feature level were made. They
     * count from the last moment that its tables have in common.
     */
    private void correctLast(DraftTable table, DraftChain chain) {
        long own = chain.settledMicros(chain.reachedLsn());
        long micros =
                draft.tables().stream()
                        .filter(other -> !other.hasEnded())
                        .flatMapToLong(DraftTable::settledTimes)
                        .filter(settled -> settled >= own - SHORT_JUMP_MICROS)
                        .reduce(own, Math::min);
        refuse(table, chain, chain.reachedLsn(), new Gap(wrongSince(chain, micros), Gap.OPEN));
        table.correct(chain, new Reading(chain.reachedLsn(), micros), micros);
    }

    /** Holds the clock of a group's last mark against the times before that mark. */
    private void review(DraftTable table, DraftChain chain) {
        GroupClock clock = chain.clock();
        Reading mark = clock.mark();
        boolean isBefore = clock.highest.lsn() <= mark.lsn();
        long stamped =
                isBefore || isAhead(clock.highest.micros() - SHORT_JUMP_MICROS)
                        ? clock.highest.micros()
                        : 0;
        long reached = Math.max(stamped, chain.settledMicros(mark.lsn()));
        long limitMicros = mark.micros() + AHEAD_MICROS_MAX + TOLERANCE_MICROS;
        boolean isBelieved =
                reached >= mark.micros() + AHEAD_MICROS_MAX
                        && wasAhead(chain, reached, mark.micros());
        if (stamped > mark.micros() + TOLERANCE_MICROS
                && (isBelieved
                        || chain.settledMicros(mark.lsn()) <= mark.micros()
                        || stamped - mark.micros() <= CORRECTION_MICROS_MAX)) {
            long since = wrongSince(chain, mark.micros());
            refuse(
                    table,
                    chain,
                    clock.highest.lsn(),
                    new Gap(isBefore ? Math.min(since, mark.micros()) : since, stamped));
        }
        if (mark.lsn() > chain.reachedLsn() || !chain.hasSpan()) {
            return;
        }
        if (isBelieved && chain.settledMicros(mark.lsn()) > mark.micros()) {
            turnBack(table, chain);
        }
        if (isBelieved
                && isBefore
                && stamped > limitMicros
                && draft.level() >= FeatureLevel.DATINGS) {
            table.correct(chain, mark, limitMicros);
            draft.changed(table);
        }
        if (chain.settledMicros(mark.lsn()) <= mark.micros()) {
            long whole = Math.max(mark.micros(), clock.highest.micros());
            clock.endGaps(
                    new Reading(mark.lsn(), whole), whole + AHEAD_MICROS_MAX + TOLERANCE_MICROS);
            clock.latestMicros = Math.min(clock.latestMicros, whole);
            clock.silences.removeIf(silence -> silence.toMicros() > whole + TOLERANCE_MICROS);
        }
    }

    /**
     * Returns whether a time was ahead, and not the clock that lies below it behind. That clock
     * must go on where the log was before a jump, or agree with this one.
     */
    private boolean wasAhead(DraftChain chain, long micros, long clockMicros) {
        // The silence may have been a pause, so this clock must not side with the later time.
        boolean isConfirmed =
                draft.mayBeBehind(SHORT_JUMP_MICROS)
                        || (!draft.isLast()
                                && isFresh(micros)
                                && !isFresh(clockMicros)
                                && !isAhead(micros));
        return (chain.clock().wasSilentAt(clockMicros) && !isConfirmed)
                || (isAhead(micros) && (draft.isLast() || isFresh(clockMicros)));
    }

    private boolean isAhead(long micros) {
        return micros > draft.nowMicros() + TOLERANCE_MICROS
                && !draft.mayBeBehind(TOLERANCE_MICROS);
    }

    private boolean isFresh(long micros) {
        return micros >= draft.nowMicros() - MARK_AGE_MICROS_MAX;
    }

    /** Returns since when the times of a group may have been ahead, if this clock is right. */
    private long wrongSince(DraftChain chain, long clockMicros) {
        GroupClock clock = chain.clock();
        // The jump may also have come after this reading.
        long pastMicros = Math.max(clockMicros, draft.nowMicros()) + AHEAD_MICROS_MAX;
        for (Gap silence : clock.silences) {
            if (silence.toMicros() > clockMicros + TOLERANCE_MICROS
                    && silence.fromMicros() <= pastMicros) {
                return silence.fromMicros();
            }
        }
        long aheadMicros = highestOf(chain) - clockMicros;
        if (aheadMicros <= CORRECTION_MICROS_MAX) {
            return clock.refusesAny(new Gap(clockMicros, clockMicros))
                    ? clockMicros
                    : clockMicros - SHORT_JUMP_MICROS;
        }
        return clock.silences.reversed().stream()
                .filter(gap ->
                        gap.fromMicros() <= clockMicros && GroupClock.lengthOf(gap) >= aheadMicros)
                .map(Gap::fromMicros)
                .findFirst()
                .orElse(0L);
    }

    private static long highestOf(DraftChain chain) {
        return Math.max(chain.clock().highest.micros(), chain.settledMicros(Long.MAX_VALUE));
    }

    /** Takes back a group's marks. The table's other groups that were ahead wait for their own. */
    private void turnBack(DraftTable table, DraftChain chain) {
        long micros = chain.clock().mark().micros();
        for (DraftChain other : table.chains()) {
            long highest = highestOf(other);
            if (other != chain
                    && highest >= micros + AHEAD_MICROS_MAX
                    && wasAhead(other, highest, micros)) {
                refuse(
                        table,
                        other,
                        other.reachedLsn(),
                        new Gap(wrongSince(other, micros), highest + 1));
            }
        }
        table.turnBack(chain, Math.min(micros, wrongSince(chain, micros)), draft.nowMicros());
        draft.changed(table);
    }

    private void refuse(DraftTable table, DraftChain chain, long lsn, Gap gap) {
        if (GroupClock.lengthOf(gap) > 0) {
            draft.changed(table);
            tell(table, chain, lsn, gap);
            table.sparePinsIn(gap);
            chain.clock().refuse(new Refusal(lsn, gap));
        }
    }

    private void tell(DraftTable table, DraftChain chain, long lsn, Gap gap) {
        if (!chain.clock().refusesAny(gap)
                && table.chains().stream().noneMatch(other -> other.clock().refusesAny(gap))) {
            draft.found(
                    Kind.LATE_WRITE,
                    chain,
                    lsn,
                    "a wall clock was wrong, so the recovery window has a gap from "
                            + (gap.fromMicros() == 0
                                    ? "its start"
                                    : Instant.EPOCH.plus(gap.fromMicros(), ChronoUnit.MICROS)));
        }
    }
}
