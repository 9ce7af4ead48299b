package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.Rank;

/**
 * Keeps later writes out of a pinned time, although a wrong clock has given them earlier
 * timestamps. At that time it replaces all spans of its keys.
 *
 * @param span contains only the pinned time
 * @param ceiling the highest rank that is visible
 */
public record FrozenPin(Span span, long ceiling) {
    public long micros() {
        return span.fromMicros();
    }

    /**
     * Returns whether a version is a candidate at the pinned time. A read returns the newest
     * candidate.
     */
    public boolean takes(long rank, long timestampMicros) {
        return rank <= ceiling && timestampMicros <= micros() && Rank.counts(rank, span.floor());
    }
}
