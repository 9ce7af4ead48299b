package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.Damage;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.ArchivedMoments;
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

/** Says what the damaged parts of a manifest take from a table, and why. */
public record Losses(Manifest manifest, TableHistory table) {
    /** Returns the moments from one on that the window lacks, but for accepted losses. */
    public List<ArchivedMoments.Loss> ofWindow(long notBeforeMicros) {
        List<Doubt> accepted = table.doubts().stream().filter(Doubt::isAccepted).toList();
        if (accepted.size() == table.doubts().size()) {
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
        List<ArchivedMoments.Loss> losses = new ArrayList<>();
        for (long from : edges) {
            if (promised.filter(window -> window.contains(from)).isPresent()
                    && left.filter(window -> window.contains(from)).isEmpty()) {
                long to = Objects.requireNonNull(edges.higher(from)) - 1;
                losses.add(new ArchivedMoments.Loss(table.id(), from, to, causeAt(from)));
            }
        }
        return losses;
    }

    /** Returns those of {@link #ofWindow} that the table's period had at a publication. */
    public List<ArchivedMoments.Loss> ofPeriod(Manifest.Head head) {
        return ofWindow(
                Math.min(head.publishedMicros(), head.retentionMicros())
                        - table.retention().periodMicros());
    }

    /** Returns the cause for each pin that would be whole without the damage, and is not. */
    public SortedMap<Long, String> ofPins() {
        SortedMap<Long, String> causes = new TreeMap<>();
        if (!table.doubts().isEmpty()) {
            Set<Long> lost = new TreeSet<>(table.without(List.of()).wholePins());
            table.wholePins().forEach(lost::remove);
            lost.forEach(micros -> causes.put(micros, causeAt(micros)));
        }
        return causes;
    }

    /** Returns the keys that damage takes from a moment, in order. */
    public List<KeyRange> keysAt(long micros) {
        if (table.doubts().isEmpty()) {
            return List.of();
        }
        List<Doubt> doubts = doubtsAt(micros).toList();
        return KeySlices.besides(spansAt(table.sound(), micros).stream().map(Span::range).toList())
                .stream()
                .filter(keys ->
                        doubts.stream()
                                .anyMatch(doubt -> doubt.range().intersect(keys).isPresent()))
                .toList();
    }

    /** Names a damaged object that a lost moment needs. */
    public String causeAt(long micros) {
        return doubtsAt(micros)
                .flatMap(this::damageOf)
                .map(Damage::cause)
                .findFirst()
                .orElse("an object was missing or damaged");
    }

    private Stream<Doubt> doubtsAt(long micros) {
        List<Span> spans = spansAt(table, micros);
        return table.doubts().stream()
                .filter(doubt ->
                        doubt.fromMicros() <= micros && spans.stream().anyMatch(doubt::covers));
    }

    private static List<Span> spansAt(TableHistory history, long micros) {
        return history.allSpans().stream().filter(span -> span.contains(micros)).toList();
    }

    private Stream<Damage> damageOf(Doubt doubt) {
        return manifest.layers().stream()
                .filter(layer -> layer.id().equals(doubt.layer()))
                .flatMap(layer -> layer.parts().stream())
                .filter(part -> part.number() == doubt.part())
                .flatMap(part -> part.damage().stream());
    }
}
