package dev.stator.protocol.availability;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A set of points in time, as sorted ranges that neither touch nor overlap. */
public record TimeRanges(List<Range> ranges) {
    static final TimeRanges NONE = new TimeRanges(List.of());

    /** An interval that includes its start and excludes its end. */
    public record Range(long fromMillis, long toMillis) {}

    static TimeRanges of(Stream<Range> any) {
        List<Range> joined = new ArrayList<>();
        any.filter(range -> range.fromMillis < range.toMillis)
                .sorted(Comparator.comparingLong(Range::fromMillis))
                .forEachOrdered(range -> {
                    if (joined.isEmpty() || joined.getLast().toMillis < range.fromMillis) {
                        joined.add(range);
                    } else {
                        Range last = joined.removeLast();
                        long toMillis = Math.max(last.toMillis, range.toMillis);
                        joined.add(new Range(last.fromMillis, toMillis));
                    }
                });
        return new TimeRanges(joined);
    }

    TimeRanges or(TimeRanges other) {
        return of(Stream.concat(ranges.stream(), other.ranges.stream()));
    }

    TimeRanges and(TimeRanges other) {
        List<Range> common = new ArrayList<>();
        int mine = 0;
        int theirs = 0;
        while (mine < ranges.size() && theirs < other.ranges.size()) {
            Range one = ranges.get(mine);
            Range two = other.ranges.get(theirs);
            common.add(
                    new Range(
                            Math.max(one.fromMillis, two.fromMillis),
                            Math.min(one.toMillis, two.toMillis)));
            if (one.toMillis < two.toMillis) {
                mine++;
            } else {
                theirs++;
            }
        }
        return of(common.stream());
    }

    public long millis() {
        return millisWithin(0, Long.MAX_VALUE);
    }

    public long millisWithin(long fromMillis, long toMillis) {
        long sum = 0;
        for (Range range : ranges) {
            long from = Math.max(range.fromMillis, fromMillis);
            sum += Math.max(0, Math.min(range.toMillis, toMillis) - from);
        }
        return sum;
    }
}
