package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Clocks;
import dev.stator.archive.manifest.DamageGap;
import dev.stator.archive.manifest.KeySlices;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.model.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The doubts of one table, as the archivist changes them. */
final class DraftDamageGaps {
    private final List<DamageGap> all = new ArrayList<>();

    List<DamageGap> all() {
        return all;
    }

    /**
     * Puts keys of a part in doubt, for the spans that are not known to have begun after its layer.
     */
    void add(SortedRun.Id sortedRun, SortedRun.RunFile file, KeyRange keys, TableHistory table) {
        List<Span> spans =
                table.allSpans().stream()
                        .filter(span ->
                                span.range().intersect(keys).isPresent()
                                        && !isLater(span, sortedRun))
                        .toList();
        all.add(
                new DamageGap(
                        sortedRun,
                        file.number(),
                        keys,
                        floorsOf(spans, keys),
                        table.clocks().countsFrom(file.oldestMicrosOf(table.id()).orElseThrow()),
                        false));
    }

    private boolean isLater(Span span, SortedRun.Id sortedRun) {
        List<DamageGap> earlier =
                all.stream()
                        .filter(gap ->
                                gap.sortedRun().equals(sortedRun)
                                        && gap.range().intersect(span.range()).isPresent())
                        .toList();
        return !earlier.isEmpty() && earlier.stream().noneMatch(gap -> gap.covers(span));
    }

    private static SortedSet<Long> floorsOf(List<Span> spans, KeyRange keys) {
        return spans.stream()
                .filter(span -> span.range().intersect(keys).isPresent())
                .map(Span::floor)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Ends the doubts about a part, but for the keys that are still lost. */
    void narrow(SortedRun.Id sortedRun, int file, List<KeyRange> lost) {
        for (DamageGap gap :
                take(each -> each.sortedRun().equals(sortedRun) && each.file() == file)) {
            lost.stream()
                    .flatMap(keys -> keys.intersect(gap.range()).stream())
                    .map(keys -> gap.with(keys, gap.floors()))
                    .forEach(all::add);
        }
    }

    /**
     * A new base with the floor of an earlier one has the same items, and no entry lies between.
     */
    void onFullCopy(Span fullCopy) {
        for (DamageGap gap : take(each -> each.covers(fullCopy))) {
            SortedSet<Long> others = new TreeSet<>(gap.floors());
            others.remove(fullCopy.floor());
            all.add(gap.with(gap.range().intersect(fullCopy.range()).orElseThrow(), others));
            KeySlices.besides(List.of(fullCopy.range())).stream()
                    .flatMap(keys -> keys.intersect(gap.range()).stream())
                    .forEach(keys -> all.add(gap.with(keys, gap.floors())));
        }
    }

    /** Lost versions may count before their timestamps from now on. */
    void countFrom(Clocks clocks) {
        all.replaceAll(gap ->
                new DamageGap(
                        gap.sortedRun(),
                        gap.file(),
                        gap.range(),
                        gap.floors(),
                        clocks.countsFrom(gap.fromMicros()),
                        gap.isAccepted()));
    }

    private List<DamageGap> take(Predicate<DamageGap> isTaken) {
        List<DamageGap> taken = all.stream().filter(isTaken).toList();
        all.removeIf(isTaken);
        return taken;
    }

    /** Returns whether that changes one. */
    boolean accept() {
        boolean changes = !all.stream().allMatch(DamageGap::isAccepted);
        all.replaceAll(DamageGap::accepted);
        return changes;
    }

    /** Lets each doubt cover the spans that have begun since. */
    void widen(TableHistory table) {
        all.replaceAll(gap -> gap.with(gap.range(), floorsOf(table.allSpans(), gap.range())));
    }

    /** Forgets the floors that no span has, and the doubts that are left without one. */
    void prune(TableHistory table) {
        List<Span> spans = table.allSpans();
        all.replaceAll(gap ->
                gap.with(
                        gap.range(),
                        floorsOf(spans.stream().filter(gap::covers).toList(), gap.range())));
        all.removeIf(gap -> gap.floors().isEmpty());
    }
}
