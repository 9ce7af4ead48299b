package dev.stator.protocol.speed;

/** The mean of the durations since it was last taken. Any thread may use it. */
public final class MeanTime {
    private long sumNanos;
    private long count;

    public synchronized void add(long nanos) {
        sumNanos += nanos;
        count++;
    }

    /** Returns the mean, and begins again. It is zero only if nothing was added. */
    public synchronized long takeNanos() {
        long mean = count == 0 ? 0 : Math.max(1, sumNanos / count);
        sumNanos = 0;
        count = 0;
        return mean;
    }
}
