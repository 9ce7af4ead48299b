package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.model.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/**
 * Takes the moments that may need a damaged part out of some spans. The spans stay as they are, so
 * they count again when the part reads well.
 *
 * @param file the number of the part in the layer
 * @param floors those of the spans that there were when the damage was found. A later base needs
 *     nothing of the part
 * @param fromMicros no lost version is older
 * @param isAccepted whether an operator has given the moments up, so that they are not reported
 */
public record DamageGap(
        SortedRun.Id sortedRun,
        int file,
        KeyRange range,
        SortedSet<Long> floors,
        long fromMicros,
        boolean isAccepted) {
    /** Returns whether the span loses its moments from this doubt's first on, for some keys. */
    public boolean covers(Span span) {
        return floors.contains(span.floor()) && range.intersect(span.range()).isPresent();
    }

    public DamageGap with(KeyRange keys, SortedSet<Long> others) {
        return new DamageGap(sortedRun, file, keys, others, fromMicros, isAccepted);
    }

    public DamageGap accepted() {
        return new DamageGap(sortedRun, file, range, floors, fromMicros, true);
    }

    /** Returns what some doubts leave of a span. */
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
