package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Clocks;
import dev.stator.archive.manifest.Doubt;
import dev.stator.archive.manifest.KeySlices;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Layer;
import dev.stator.model.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The doubts of one table, as the archivist changes them. */
final class DraftDoubts {
    private final List<Doubt> all = new ArrayList<>();

    List<Doubt> all() {
        return all;
    }

    /**
     * Puts keys of a part in doubt, for the spans that are not known to have begun after its layer.
     */
    void add(Layer.Id layer, Layer.Part part, KeyRange keys, TableHistory table) {
        List<Span> spans =
                table.allSpans().stream()
                        .filter(span ->
                                span.range().intersect(keys).isPresent() && !isLater(span, layer))
                        .toList();
        all.add(
                new Doubt(
                        layer,
                        part.number(),
                        keys,
                        floorsOf(spans, keys),
                        table.clocks().countsFrom(part.oldestMicrosOf(table.id()).orElseThrow()),
                        false));
    }

    private boolean isLater(Span span, Layer.Id layer) {
        List<Doubt> earlier =
                all.stream()
                        .filter(doubt ->
                                doubt.layer().equals(layer)
                                        && doubt.range().intersect(span.range()).isPresent())
                        .toList();
        return !earlier.isEmpty() && earlier.stream().noneMatch(doubt -> doubt.covers(span));
    }

    private static SortedSet<Long> floorsOf(List<Span> spans, KeyRange keys) {
        return spans.stream()
                .filter(span -> span.range().intersect(keys).isPresent())
                .map(Span::floor)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Ends the doubts about a part, but for the keys that are still lost. */
    void narrow(Layer.Id layer, int part, List<KeyRange> lost) {
        for (Doubt doubt : take(each -> each.layer().equals(layer) && each.part() == part)) {
            lost.stream()
                    .flatMap(keys -> keys.intersect(doubt.range()).stream())
                    .map(keys -> doubt.with(keys, doubt.floors()))
                    .forEach(all::add);
        }
    }

    /**
     * A new base with the floor of an earlier one has the same items, and no entry lies between.
     */
    void rebased(Span base) {
        for (Doubt doubt : take(each -> each.covers(base))) {
            SortedSet<Long> others = new TreeSet<>(doubt.floors());
            others.remove(base.floor());
            all.add(doubt.with(doubt.range().intersect(base.range()).orElseThrow(), others));
            KeySlices.besides(List.of(base.range())).stream()
                    .flatMap(keys -> keys.intersect(doubt.range()).stream())
                    .forEach(keys -> all.add(doubt.with(keys, doubt.floors())));
        }
    }

    /** Lost versions may count before their timestamps from now on. */
    void countFrom(Clocks clocks) {
        all.replaceAll(doubt ->
                new Doubt(
                        doubt.layer(),
                        doubt.part(),
                        doubt.range(),
                        doubt.floors(),
                        clocks.countsFrom(doubt.fromMicros()),
                        doubt.isAccepted()));
    }

    private List<Doubt> take(Predicate<Doubt> isTaken) {
        List<Doubt> taken = all.stream().filter(isTaken).toList();
        all.removeIf(isTaken);
        return taken;
    }

    /** Returns whether that changes one. */
    boolean accept() {
        boolean changes = !all.stream().allMatch(Doubt::isAccepted);
        all.replaceAll(Doubt::accepted);
        return changes;
    }

    /** Lets each doubt cover the spans that have begun since. */
    void widen(TableHistory table) {
        all.replaceAll(
                doubt -> doubt.with(doubt.range(), floorsOf(table.allSpans(), doubt.range())));
    }

    /** Forgets the floors that no span has, and the doubts that are left without one. */
    void prune(TableHistory table) {
        List<Span> spans = table.allSpans();
        all.replaceAll(doubt ->
                doubt.with(
                        doubt.range(),
                        floorsOf(spans.stream().filter(doubt::covers).toList(), doubt.range())));
        all.removeIf(doubt -> doubt.floors().isEmpty());
    }
}
