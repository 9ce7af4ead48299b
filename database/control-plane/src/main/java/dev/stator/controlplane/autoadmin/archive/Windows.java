package dev.stator.controlplane.autoadmin.archive;

import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Cuts and joins windows. */
final class Windows {
    /** Consecutive moments, both ends included. */
    record Stretch(long fromMicros, long toMicros) {}

    private Windows() {}

    /** Returns the moments of a window from one up to another. */
    static Stream<Stretch> within(Window window, long fromMicros, long toMicros) {
        return without(
                new Stretch(
                        Math.max(fromMicros, window.earliestMicros()),
                        Math.min(toMicros, window.latestMicros())),
                window.gaps().stream()
                        .map(gap -> new Stretch(gap.fromMicros(), gap.toMicros() - 1))
                        .toList());
    }

    /** Returns the moments of a stretch that none of the others has. */
    static Stream<Stretch> without(Stretch whole, List<Stretch> others) {
        List<Stretch> rest = new ArrayList<>();
        long next = whole.fromMicros();
        for (Stretch other :
                others.stream().sorted(Comparator.comparingLong(Stretch::fromMicros)).toList()) {
            rest.add(new Stretch(next, Math.min(whole.toMicros(), other.fromMicros() - 1)));
            next = Math.max(next, other.toMicros() + 1);
        }
        rest.add(new Stretch(next, whole.toMicros()));
        return rest.stream().filter(each -> each.fromMicros() <= each.toMicros());
    }

    /** Returns the window of one or more stretches, which may overlap. */
    static Window of(TableId table, List<Stretch> stretches, boolean endsInGap) {
        long earliest = stretches.stream().mapToLong(Stretch::fromMicros).min().orElseThrow();
        long latest = stretches.stream().mapToLong(Stretch::toMicros).max().orElseThrow();
        return new Window(
                table,
                earliest,
                latest,
                without(new Stretch(earliest, endsInGap ? Gap.OPEN - 1 : latest), stretches)
                        .map(gap -> new Gap(gap.fromMicros(), gap.toMicros() + 1))
                        .toList());
    }
}
