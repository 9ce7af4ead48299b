package dev.stator.controlplane.autoadmin.archive;

import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Clips, subtracts and joins recovery windows. */
final class RecoveryWindows {
    /** A range of time that includes both ends. */
    record TimeRange(long fromMicros, long toMicros) {}

    private RecoveryWindows() {}

    /** Returns the restorable ranges of a window between two times. */
    static Stream<TimeRange> within(Window window, long fromMicros, long toMicros) {
        return without(
                new TimeRange(
                        Math.max(fromMicros, window.earliestMicros()),
                        Math.min(toMicros, window.latestMicros())),
                window.gaps().stream()
                        .map(gap -> new TimeRange(gap.fromMicros(), gap.toMicros() - 1))
                        .toList());
    }

    /** Returns the parts of a range that none of the others covers. */
    static Stream<TimeRange> without(TimeRange range, List<TimeRange> others) {
        List<TimeRange> rest = new ArrayList<>();
        long next = range.fromMicros();
        for (TimeRange other :
                others.stream().sorted(Comparator.comparingLong(TimeRange::fromMicros)).toList()) {
            rest.add(new TimeRange(next, Math.min(range.toMicros(), other.fromMicros() - 1)));
            next = Math.max(next, other.toMicros() + 1);
        }
        rest.add(new TimeRange(next, range.toMicros()));
        return rest.stream().filter(each -> each.fromMicros() <= each.toMicros());
    }

    /** Returns the window of one or more ranges, which may overlap. */
    static Window of(TableId table, List<TimeRange> ranges, boolean endsInGap) {
        long earliest = ranges.stream().mapToLong(TimeRange::fromMicros).min().orElseThrow();
        long latest = ranges.stream().mapToLong(TimeRange::toMicros).max().orElseThrow();
        return new Window(
                table,
                earliest,
                latest,
                without(new TimeRange(earliest, endsInGap ? Gap.OPEN - 1 : latest), ranges)
                        .map(gap -> new Gap(gap.fromMicros(), gap.toMicros() + 1))
                        .toList());
    }
}
