package dev.stator.storagenode.indexes;

import dev.stator.storagenode.indexes.FeedSender.Lag;

/**
 * How far one index is behind. In time that is known from marks: so many bytes were recorded by
 * then, and when the index has taken them, it has all that is older. One mark at a time is enough
 * for a bound.
 */
final class LagMeter {
    private boolean behind;

    /** All that was recorded by this time is in the index. */
    private long currentAtNanos;

    /** So many bytes were recorded... */
    private long sampleBytes;

    /** ...at this time. */
    private long sampleNanos;

    /** To be told often: as records come, and as the index takes them. */
    void update(long recordedBytes, long doneBytes, long nowNanos) {
        if (recordedBytes == doneBytes) {
            behind = false;
        } else if (!behind) {
            behind = true;
            currentAtNanos = nowNanos;
            sample(recordedBytes, nowNanos);
        } else if (doneBytes >= sampleBytes) {
            currentAtNanos = sampleNanos;
            sample(recordedBytes, nowNanos);
        }
    }

    private void sample(long recordedBytes, long nowNanos) {
        sampleBytes = recordedBytes;
        sampleNanos = nowNanos;
    }

    Lag read(long recordedBytes, long doneBytes, long nowNanos) {
        return behind ? new Lag(recordedBytes - doneBytes, nowNanos - currentAtNanos) : Lag.NONE;
    }
}
