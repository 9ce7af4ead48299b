package dev.stator.router.metering;

import java.util.Arrays;

/** The requests of one operation to one table. */
@SuppressWarnings("EnumOrdinal") // The ordinals are never stored or sent.
public final class OperationCounts {
    /**
     * The number of latency buckets; the last is unbounded. It is small, to limit the metric series
     * of many tables.
     */
    public static final int BUCKETS = 8;

    private static final long FIRST_BOUND_NANOS = 250_000;

    private final long[] outcomes = new long[RequestOutcome.values().length];
    private final long[] durations = new long[BUCKETS];
    private long successNanos;
    private long returnedItems;
    private long returnedBytes;

    /** Returns the longest duration of a bucket but the last. Each is four times the one before. */
    public static long boundNanos(int bucket) {
        return FIRST_BOUND_NANOS << (2 * bucket);
    }

    public void count(RequestOutcome outcome, long nanos) {
        outcomes[outcome.ordinal()]++;
        if (outcome == RequestOutcome.SUCCESS) {
            int bucket = 0;
            while (bucket < BUCKETS - 1 && nanos > boundNanos(bucket)) {
                bucket++;
            }
            durations[bucket]++;
            successNanos += nanos;
        }
    }

    /**
     * @param bytes only of the records of a stream
     */
    public void countReturned(long items, long bytes) {
        returnedItems += items;
        returnedBytes += bytes;
    }

    void add(OperationCounts other) {
        Arrays.setAll(outcomes, i -> outcomes[i] + other.outcomes[i]);
        Arrays.setAll(durations, i -> durations[i] + other.durations[i]);
        successNanos += other.successNanos;
        countReturned(other.returnedItems, other.returnedBytes);
    }

    public long requests(RequestOutcome outcome) {
        return outcomes[outcome.ordinal()];
    }

    /** Returns the successful requests whose duration falls into a bucket. */
    public long successes(int bucket) {
        return durations[bucket];
    }

    public long successNanos() {
        return successNanos;
    }

    public long returnedItems() {
        return returnedItems;
    }

    public long returnedBytes() {
        return returnedBytes;
    }
}
