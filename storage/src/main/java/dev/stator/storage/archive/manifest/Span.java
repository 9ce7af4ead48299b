package dev.stator.storage.archive.manifest;

import dev.stator.model.key.KeyRange;
import dev.stator.storage.archive.layer.Rank;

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

    public Span to(long micros) {
        return new Span(range, floor, fromMicros, micros);
    }
}
