package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.model.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/**
 * Hides the keys and times that may need a damaged run file. The spans stay unchanged, so the times
 * return once the file is readable again.
 *
 * @param file the number of the file in the sorted run
 * @param floors the floors of the spans that existed when the damage was found. A later full copy
 *     needs nothing of the file
 * @param fromMicros no lost version is older
 * @param isAccepted whether an operator has accepted the loss, so that it is not reported
 */
public record DamageGap(
        SortedRun.Id sortedRun,
        int file,
        KeyRange range,
        SortedSet<Long> floors,
        long fromMicros,
        boolean isAccepted) {
    /** Returns whether the gap applies to some keys of a span. */
    public boolean covers(Span span) {
        return floors.contains(span.floor()) && range.intersect(span.range()).isPresent();
    }

    public DamageGap with(KeyRange keys, SortedSet<Long> others) {
        return new DamageGap(sortedRun, file, keys, others, fromMicros, isAccepted);
    }

    public DamageGap accepted() {
        return new DamageGap(sortedRun, file, range, floors, fromMicros, true);
    }

    /** Returns what some gaps leave of a span. */
    static List<Span> subtract(Span span, List<DamageGap> damageGaps) {
        var slices =
                KeySlices.of(
                        damageGaps.stream().filter(gap -> gap.covers(span)).toList(),
                        DamageGap::range);
        List<Span> rest = new ArrayList<>();
        slices.forEach((from, covering) -> {
            long last =
                    covering.stream()
                            .mapToLong(gap -> gap.fromMicros() - 1)
                            .reduce(span.toMicros(), Math::min);
            new KeyRange(from, slices.higherKey(from))
                    .intersect(span.range())
                    .ifPresent(keys ->
                            rest.add(new Span(keys, span.floor(), span.fromMicros(), last)));
        });
        return rest;
    }
}
