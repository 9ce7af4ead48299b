package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.Damage;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.RestorableSpans;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Computes which keys and times of a table are lost to damaged run files, and why. */
public record TableLosses(Manifest manifest, TableHistory table) {
    /**
     * Returns the intervals that the recovery window has lost from a time on, except accepted
     * losses.
     */
    public List<RestorableSpans.Loss> ofWindow(long notBeforeMicros) {
        List<DamageGap> accepted =
                table.damageGaps().stream().filter(DamageGap::isAccepted).toList();
        if (accepted.size() == table.damageGaps().size()) {
            return List.of();
        }
        Optional<Window> promised = table.without(accepted).window(notBeforeMicros);
        Optional<Window> left = table.window(notBeforeMicros);
        NavigableSet<Long> edges = new TreeSet<>();
        Stream.concat(promised.stream(), left.stream())
                .forEach(window -> {
                    edges.addAll(List.of(window.earliestMicros(), window.latestMicros() + 1));
                    window.gaps()
                            .forEach(
                                    gap -> edges.addAll(List.of(gap.fromMicros(), gap.toMicros())));
                });
        List<RestorableSpans.Loss> losses = new ArrayList<>();
        for (long from : edges) {
            if (promised.filter(window -> window.contains(from)).isPresent()
                    && left.filter(window -> window.contains(from)).isEmpty()) {
                long to = Objects.requireNonNull(edges.higher(from)) - 1;
                losses.add(new RestorableSpans.Loss(table.id(), from, to, causeAt(from)));
            }
        }
        return losses;
    }

    /**
     * Returns the losses of {@link #ofWindow} within the table's recovery period, as of a
     * manifest's publication.
     */
    public List<RestorableSpans.Loss> ofPeriod(Manifest.Head head) {
        return ofWindow(
                Math.min(head.publishedMicros(), head.retentionMicros())
                        - table.retention().periodMicros());
    }

    /** Returns the cause for each pin that damage has made unrestorable. */
    public SortedMap<Long, String> ofPins() {
        SortedMap<Long, String> causes = new TreeMap<>();
        if (!table.damageGaps().isEmpty()) {
            Set<Long> lost = new TreeSet<>(table.without(List.of()).intactPins());
            table.intactPins().forEach(lost::remove);
            lost.forEach(micros -> causes.put(micros, causeAt(micros)));
        }
        return causes;
    }

    /** Returns the keys that are lost at a point in time, in order. */
    public List<KeyRange> keysAt(long micros) {
        if (table.damageGaps().isEmpty()) {
            return List.of();
        }
        List<DamageGap> damageGaps = damageGapsAt(micros).toList();
        return KeySlices.besides(spansAt(table.intact(), micros).stream().map(Span::range).toList())
                .stream()
                .filter(keys ->
                        damageGaps.stream()
                                .anyMatch(gap -> gap.range().intersect(keys).isPresent()))
                .toList();
    }

    /** Names a damaged object that a lost time needs. */
    public String causeAt(long micros) {
        return damageGapsAt(micros)
                .flatMap(this::damageOf)
                .map(Damage::cause)
                .findFirst()
                .orElse("an object was missing or damaged");
    }

    private Stream<DamageGap> damageGapsAt(long micros) {
        List<Span> spans = spansAt(table, micros);
        return table.damageGaps().stream()
                .filter(gap -> gap.fromMicros() <= micros && spans.stream().anyMatch(gap::covers));
    }

    private static List<Span> spansAt(TableHistory history, long micros) {
        return history.allSpans().stream().filter(span -> span.contains(micros)).toList();
    }

    private Stream<Damage> damageOf(DamageGap gap) {
        return manifest.sortedRuns().stream()
                .filter(sortedRun -> sortedRun.id().equals(gap.sortedRun()))
                .flatMap(sortedRun -> sortedRun.files().stream())
                .filter(file -> file.number() == gap.file())
                .flatMap(file -> file.damage().stream());
    }
}
