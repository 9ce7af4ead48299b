package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.Rank;

/**
 * Keeps later writes out of a pinned moment, although a wrong clock has stamped them with an
 * earlier time. At that moment it takes the place of all spans of its keys.
 *
 * @param span has the pinned moment only
 * @param ceiling the highest rank that counts
 */
public record FrozenPin(Span span, long ceiling) {
    public long micros() {
        return span.fromMicros();
    }

    /** Returns whether a version is one of those from which the moment takes the newest. */
    public boolean takes(long rank, long timestampMicros) {
        return rank <= ceiling && timestampMicros <= micros() && Rank.counts(rank, span.floor());
    }
}
