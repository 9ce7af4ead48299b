package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.Rank;
import dev.stator.model.key.KeyRange;
import java.util.ArrayList;
import java.util.List;

/**
 * A range of keys and an interval of time that the sorted runs can restore. An item at such a time
 * is its highest-ranked version that counts above the floor and has no later timestamp.
 *
 * @param floor the rank of the full copy that the span builds on; see {@link Rank}
 * @param fromMicros the first restorable time
 * @param toMicros the last restorable time; below the first if there is none yet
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

    /** Returns spans that cover this one, except for some keys at one time. */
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
