package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.Rank;
import dev.stator.model.key.KeyRange;
import java.util.ArrayList;
import java.util.List;

/**
 * A range of keys and of moments that the layers give rightly. An item at such a moment is its
 * version of the highest rank that counts above the floor and has no later timestamp.
 *
 * @param floor see {@link Rank}
 * @param fromMicros the first moment
 * @param toMicros the last moment; below the first where there is none yet
 */
public record Span(KeyRange range, long floor, long fromMicros, long toMicros) {
    public boolean contains(long micros) {
        return fromMicros <= micros && micros <= toMicros;
    }

    public boolean isEmpty() {
        return toMicros < fromMicros;
    }

    Span from(long micros) {
        return new Span(range, floor, micros, toMicros);
    }

    public Span to(long micros) {
        return new Span(range, floor, fromMicros, micros);
    }

    /** Returns spans that have all of this one, but one moment of some keys. */
    List<Span> without(KeyRange keys, long micros) {
        if (!contains(micros) || range.intersect(keys).isEmpty()) {
            return List.of(this);
        }
        List<Span> rest =
                new ArrayList<>(
                        List.of(to(micros - 1), new Span(range, floor, micros + 1, toMicros)));
        KeySlices.besides(List.of(keys)).stream()
                .flatMap(others -> others.intersect(range).stream())
                .forEach(others -> rest.add(new Span(others, floor, micros, micros)));
        return rest;
    }
}
