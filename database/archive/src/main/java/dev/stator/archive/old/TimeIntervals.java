package dev.stator.archive.old;

import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A set of restorable points in time. A millisecond stands for its last microsecond.
 *
 * @param intervals disjoint, and in order
 */
public record TimeIntervals(List<Interval> intervals) {
    private static final long MICROS = 1_000;

    public TimeIntervals {
        intervals = List.copyOf(intervals);
    }

    /** An interval of time, both ends included. */
    public record Interval(long fromMillis, long toMillis) {}

    /**
     * The restorable times of one table.
     *
     * @param sinceMillis when it began to serve clients; a restore to an earlier time does not need
     *     it
     */
    record TableTimes(long sinceMillis, TimeIntervals times) {}

    static TimeIntervals of(Optional<Window> window) {
        List<Interval> intervals = new ArrayList<>();
        window.ifPresent(known -> {
            long from = known.earliestMicros();
            for (Gap gap : known.gaps()) {
                add(
                        intervals,
                        Math.floorDiv(from, MICROS),
                        Math.floorDiv(gap.fromMicros(), MICROS) - 1);
                from = gap.toMicros();
            }
            add(
                    intervals,
                    Math.floorDiv(from, MICROS),
                    Math.floorDiv(known.latestMicros() + 1, MICROS) - 1);
        });
        return new TimeIntervals(intervals);
    }

    private static void add(List<Interval> intervals, long fromMillis, long toMillis) {
        if (fromMillis <= toMillis) {
            intervals.add(new Interval(fromMillis, toMillis));
        }
    }

    static long microsOf(long millis) {
        return millis * MICROS + MICROS - 1;
    }

    public boolean isEmpty() {
        return intervals.isEmpty();
    }

    /** Returns the latest time, or zero if the set is empty. */
    public long latestMillis() {
        return isEmpty() ? 0 : intervals.getLast().toMillis();
    }

    boolean contains(long millis) {
        return intervals.stream()
                .anyMatch(each -> each.fromMillis() <= millis && millis <= each.toMillis());
    }

    /** Returns the times within an interval, both ends included. */
    TimeIntervals within(long fromMillis, long toMillis) {
        List<Interval> kept = new ArrayList<>();
        intervals.forEach(each ->
                add(
                        kept,
                        Math.max(fromMillis, each.fromMillis()),
                        Math.min(toMillis, each.toMillis())));
        return new TimeIntervals(kept);
    }

    /**
     * Returns the latest of these times at which all tables are restorable, or else the latest at
     * which the most are. A table without any restorable time is ignored.
     */
    long latestRestorable(List<TableTimes> tables) {
        // How the number of tables that are not restorable changes at each time.
        NavigableMap<Long, Integer> changes = new TreeMap<>();
        NavigableSet<Long> ends = new TreeSet<>();
        for (TableTimes table : tables) {
            if (table.times().isEmpty()) {
                continue;
            }
            TimeIntervals needed = table.times().within(table.sinceMillis(), Long.MAX_VALUE);
            changes.merge(table.sinceMillis(), 1, Integer::sum);
            for (Interval interval : needed.intervals()) {
                changes.merge(interval.fromMillis(), -1, Integer::sum);
                changes.merge(interval.toMillis() + 1, 1, Integer::sum);
                ends.add(within(0, interval.toMillis()).latestMillis());
            }
            if (needed.isEmpty()) {
                ends.add(within(0, table.sinceMillis() - 1).latestMillis());
            }
        }
        long best = latestMillis();
        int fewest = Integer.MAX_VALUE;
        int missing = 0;
        for (long end : ends.tailSet(0L, false)) {
            while (!changes.isEmpty() && changes.firstKey() <= end) {
                missing += changes.pollFirstEntry().getValue();
            }
            if (missing <= fewest) {
                fewest = missing;
                best = end;
            }
        }
        return best;
    }

    @Override
    public String toString() {
        return isEmpty()
                ? "no restore point"
                : intervals.stream()
                        .map(each ->
                                Instant.ofEpochMilli(each.fromMillis())
                                        + " to "
                                        + Instant.ofEpochMilli(each.toMillis()))
                        .collect(Collectors.joining(", "));
    }
}
