package dev.stator.archive.compaction;

import static dev.stator.protocol.format.TimeRecord.SHORT_JUMP_MICROS;

import dev.stator.archive.manifest.Clocks;
import dev.stator.archive.manifest.Clocks.Reading;
import dev.stator.archive.manifest.Clocks.Refusal;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** A {@link Clocks.Group} as {@link WrongClocks} changes it. */
final class GroupClock {

    /** Beyond this number the two nearest gaps become one. */
    private static final int REFUSALS_MAX = 16;

    Reading highest = new Reading(0, 0);
    long closedMicros;

    final List<Refusal> refusals = new ArrayList<>();

    /**
     * The last watermark, as two numbers. Every group has one twice a minute, and an object for
     * each would lengthen the JVM's garbage collections.
     */
    private long watermarkLsn;

    private long watermarkMicros;

    Reading watermark() {
        return new Reading(watermarkLsn, watermarkMicros);
    }

    void watermark(Reading reading) {
        watermarkLsn = reading.lsn();
        watermarkMicros = reading.micros();
    }

    void load(Clocks.Group group) {
        highest = group.highest();
        watermark(group.watermark());
        closedMicros = group.closedMicros();

        refusals.addAll(group.refusals());
    }

    Clocks.Group toGroup(GroupId id) {
        return new Clocks.Group(id, highest, watermark(), closedMicros, List.copyOf(refusals));
    }

    /**
     * Takes over the parent's highest timestamp, since the child of a split has its parent's items.
     * If it may be of a write after the split, it is {@linkplain #hasOnlyBound only a bound}.
     */
    void inherit(GroupClock parent, long splitLsn, int level) {
        long micros = parent.highest.micros();
        if (micros <= highest.micros()) {
            return;
        }
        boolean allowsBounds = level >= FeatureLevel.INHERITED_BOUNDS;
        boolean hasGap = !(allowsBounds ? refusals : parent.refusals).isEmpty();
        if (hasGap || (parent.highest.lsn() <= splitLsn && !parent.hasOnlyBound())) {
            highest = new Reading(Math.max(splitLsn, highest.lsn()), micros);
        } else if (allowsBounds) {
            highest = new Reading(0, micros);
        }
    }

    /**
     * Returns whether the highest timestamp is only an upper bound. A watermark below it may just
     * be older than the parent's write, so it shows no wrong clock. The parent has that timestamp
     * too, and refuses the times up to it if it is ahead. Once this group has a gap, the bound
     * counts like its own timestamp.
     */
    boolean hasOnlyBound() {
        return highest.lsn() == 0 && highest.micros() > 0 && refusals.isEmpty();
    }

    static long lengthOf(Gap gap) {
        return gap.toMicros() - gap.fromMicros();
    }

    /**
     * Adds a gap. Overlapping gaps whose ends lie far apart are not joined, since only one of them
     * may be shortened later.
     */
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

    /**
     * Moves the start of each gap that covers all times to the given time, and returns whether
     * there was such a gap.
     */
    boolean allowTimesBefore(long untilMicros) {
        List<Refusal> unbounded =
                refusals.stream()
                        .filter(each -> each.gap().equals(new Gap(0, Gap.OPEN)) && untilMicros > 0)
                        .toList();
        refusals.removeAll(unbounded);
        unbounded.forEach(each -> refuse(new Refusal(each.lsn(), new Gap(untilMicros, Gap.OPEN))));
        return !unbounded.isEmpty();
    }

    /** Splits the open gaps at a time. The times before it then stay refused for good. */
    void splitOpenGaps(long micros) {
        List<Refusal> open =
                refusals.stream()
                        .filter(each ->
                                each.gap().toMicros() == Gap.OPEN
                                        && each.gap().fromMicros() < micros)
                        .toList();
        refusals.removeAll(open);
        for (Refusal each : open) {
            refuse(new Refusal(each.lsn(), new Gap(micros, Gap.OPEN)));
            refuse(new Refusal(each.lsn(), new Gap(each.gap().fromMicros(), micros)));
        }
    }

    /**
     * Shortens the gaps that changes up to an LSN have caused, since all these changes are visible
     * from the given time on. Gaps that end by the limit stay.
     */
    void endGaps(Reading upTo, long limitMicros) {
        refusals.replaceAll(refusal ->
                refusal.lsn() <= upTo.lsn() && refusal.gap().toMicros() > limitMicros
                        ? new Refusal(
                                refusal.lsn(), new Gap(refusal.gap().fromMicros(), upTo.micros()))
                        : refusal);
        refusals.removeIf(refusal -> lengthOf(refusal.gap()) <= 0);
    }
}
