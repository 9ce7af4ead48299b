package dev.stator.storage.archive.fold;

import static dev.stator.core.format.Dating.SHORT_JUMP_MICROS;
import static dev.stator.core.format.Dating.TOLERANCE_MICROS;

import dev.stator.core.wire.ArchiveStatus.Gap;
import dev.stator.replication.GroupId;
import dev.stator.storage.archive.manifest.Clocks;
import dev.stator.storage.archive.manifest.Clocks.Reading;
import dev.stator.storage.archive.manifest.Clocks.Refusal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** A {@link Clocks.Group} as {@link WrongClocks} changes it. */
final class GroupClock {
    private static final int SILENCES_MAX = 4;

    /** Beyond this number the two nearest gaps become one. */
    private static final int REFUSALS_MAX = 16;

    Reading highest = new Reading(0, 0);
    long settledMicros;
    long latestMicros;
    final List<Gap> silences = new ArrayList<>();
    final List<Refusal> refusals = new ArrayList<>();

    /** Whether records have come since the last mark was held against the timestamps. */
    boolean hasNews;

    /** Every group has a mark twice a minute. A new object for each would lengthen collections. */
    private long markLsn;

    private long markMicros;

    Reading mark() {
        return new Reading(markLsn, markMicros);
    }

    void mark(Reading reading) {
        markLsn = reading.lsn();
        markMicros = reading.micros();
    }

    void load(Clocks.Group group) {
        highest = group.highest();
        mark(group.mark());
        settledMicros = group.settledMicros();
        latestMicros = group.latestMicros();
        silences.addAll(group.silences());
        refusals.addAll(group.refusals());
    }

    Clocks.Group toGroup(GroupId id) {
        return new Clocks.Group(
                id,
                highest,
                mark(),
                settledMicros,
                latestMicros,
                List.copyOf(silences),
                List.copyOf(refusals));
    }

    /** The child of a split has its parent's items, with their timestamps. */
    void inherit(GroupClock parent, long splitLsn) {
        long micros = parent.highest.micros();
        if (micros > highest.micros()
                && (parent.highest.lsn() <= splitLsn || !parent.refusals.isEmpty())) {
            highest = new Reading(Math.max(splitLsn, highest.lsn()), micros);
        }
        silences.addAll(0, parent.silences);
        boundSilences();
        hasNews = true;
    }

    void addSilence(long toMicros) {
        silences.removeIf(
                known -> known.fromMicros() == latestMicros + 1 && known.toMicros() <= toMicros);
        silences.add(new Gap(latestMicros + 1, toMicros));
        boundSilences();
    }

    private void boundSilences() {
        while (silences.size() > SILENCES_MAX) {
            silences.remove(
                    Collections.min(
                            silences.subList(0, silences.size() - 1),
                            Comparator.comparingLong(GroupClock::lengthOf)));
        }
    }

    static long lengthOf(Gap gap) {
        return gap.toMicros() - gap.fromMicros();
    }

    /** A silence into which a clock goes back was a jump. */
    boolean wasSilentAt(long micros) {
        return silences.stream().anyMatch(gap -> gap.contains(micros + TOLERANCE_MICROS));
    }

    /** Gaps whose ends lie far apart stay apart, since only one of them may be shortened later. */
    void refuse(Refusal added) {
        for (int i = refusals.size() - 1; i >= 0; i--) {
            Gap known = refusals.get(i).gap();
            if (overlap(known, added.gap())
                    && Math.abs(known.toMicros() - added.gap().toMicros()) <= SHORT_JUMP_MICROS) {
                refusals.set(i, joined(refusals.get(i), added));
                return;
            }
        }
        refusals.add(added);
        refusals.sort(Comparator.comparingLong(refusal -> refusal.gap().fromMicros()));
        if (refusals.size() > REFUSALS_MAX) {
            int nearest =
                    IntStream.range(0, REFUSALS_MAX)
                            .boxed()
                            .min(
                                    Comparator.comparingLong(i ->
                                            refusals.get(i + 1).gap().fromMicros()
                                                    - refusals.get(i).gap().toMicros()))
                            .orElseThrow();
            refusals.set(nearest, joined(refusals.get(nearest), refusals.remove(nearest + 1)));
        }
    }

    boolean refusesAny(Gap gap) {
        return refusals.stream().anyMatch(refusal -> overlap(refusal.gap(), gap));
    }

    private static boolean overlap(Gap a, Gap b) {
        return a.fromMicros() <= b.toMicros() && b.fromMicros() <= a.toMicros();
    }

    private static Refusal joined(Refusal a, Refusal b) {
        return new Refusal(
                Math.max(a.lsn(), b.lsn()),
                new Gap(
                        Math.min(a.gap().fromMicros(), b.gap().fromMicros()),
                        Math.max(a.gap().toMicros(), b.gap().toMicros())));
    }

    /** Every change up to an LSN counts from a time on, so their gaps beyond a limit end there. */
    void endGaps(Reading whole, long limitMicros) {
        refusals.replaceAll(refusal ->
                refusal.lsn() <= whole.lsn() && refusal.gap().toMicros() > limitMicros
                        ? new Refusal(
                                refusal.lsn(), new Gap(refusal.gap().fromMicros(), whole.micros()))
                        : refusal);
        refusals.removeIf(refusal -> lengthOf(refusal.gap()) <= 0);
    }
}
