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

/** The damage gaps of one table, as the archiver changes them. */
final class DraftDamageGaps {
    private final List<DamageGap> all = new ArrayList<>();

    List<DamageGap> all() {
        return all;
    }

    /**
     * Adds a gap for lost keys of a run file. It covers the spans that are not known to have begun
     * after the file's sorted run.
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

    /** Narrows the gaps of a run file to the keys that are still lost. */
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
     * Exempts a new full copy from the gaps that cover its floor. It has the same items as the
     * earlier copy with that floor, and no entry lies between them.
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

    /**
     * Moves the gaps' starts back after a clock correction, which can make lost versions visible
     * before their timestamps.
     */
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

    /** Accepts the loss of all gaps, and returns whether any has changed. */
    boolean accept() {
        boolean changes = !all.stream().allMatch(DamageGap::isAccepted);
        all.replaceAll(DamageGap::accepted);
        return changes;
    }

    /** Lets each gap cover the spans that have begun since. */
    void widen(TableHistory table) {
        all.replaceAll(gap -> gap.with(gap.range(), floorsOf(table.allSpans(), gap.range())));
    }

    /** Forgets the floors that no span has, and the gaps that are left without one. */
    void prune(TableHistory table) {
        List<Span> spans = table.allSpans();
        all.replaceAll(gap ->
                gap.with(
                        gap.range(),
                        floorsOf(spans.stream().filter(gap::covers).toList(), gap.range())));
        all.removeIf(gap -> gap.floors().isEmpty());
    }
}
