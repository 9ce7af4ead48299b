package dev.stator.storagenode.indexes;

import dev.stator.storagenode.indexes.FeedSender.Lag;

/**
 * Measures how far an index lags. It samples the size of the change records at some time. Once the
 * index has applied that many bytes, it has every change from before that time. One sample at a
 * time is enough for an upper bound.
 */
final class LagMeter {
    private boolean behind;

    /** The index has every change that was recorded by this time. */
    private long currentAtNanos;

    /** The size of all change records at {@link #sampleNanos}. */
    private long sampleBytes;

    private long sampleNanos;

    /** Takes the current sizes. Call it whenever records are added or applied. */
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
