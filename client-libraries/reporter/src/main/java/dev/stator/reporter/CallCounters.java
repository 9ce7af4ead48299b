package dev.stator.reporter;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts calls in a fixed number of cells: by access, outcome and latency. No locks. */
final class CallCounters {
    /** The most calls that one report may name in a cell. The rest waits for the next report. */
    static final long COUNT_MAX = 10_000_000;

    private static final double FIRST_MICROS = 100;

    /** Each bucket is a factor of √2 above the one before, from 0.1 ms to 52 s. */
    private static final int LATENCY_BUCKETS = 39;

    private static final List<String> ROWS = List.of("r", "rf", "w", "wf");

    private final AtomicLongArray cells = new AtomicLongArray(ROWS.size() * LATENCY_BUCKETS);

    void count(boolean writes, boolean failed, long nanos) {
        double micros = (double) Math.max(1, TimeUnit.NANOSECONDS.toMicros(nanos));
        long bucket = Math.round(2 * Math.log(micros / FIRST_MICROS) / Math.log(2));
        int row = (writes ? 2 : 0) + (failed ? 1 : 0);
        cells.incrementAndGet(
                row * LATENCY_BUCKETS + (int) Math.max(0, Math.min(LATENCY_BUCKETS - 1, bucket)));
    }

    /** Removes and returns the counts for one report. */
    long[] take() {
        long[] taken = new long[cells.length()];
        for (int i = 0; i < taken.length; i++) {
            long before = cells.getAndUpdate(i, count -> count - Math.min(count, COUNT_MAX));
            taken[i] = Math.min(before, COUNT_MAX);
        }
        return taken;
    }

    void restore(long[] taken) {
        for (int i = 0; i < taken.length; i++) {
            cells.addAndGet(i, taken[i]);
        }
    }

    /** Returns the entries of a report, each after a space; empty if nothing was counted. */
    static String entries(long[] taken) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < taken.length; i++) {
            if (taken[i] > 0) {
                text.append(' ')
                        .append(ROWS.get(i / LATENCY_BUCKETS))
                        .append(micros(i % LATENCY_BUCKETS))
                        .append('=')
                        .append(taken[i]);
            }
        }
        return text.toString();
    }

    private static long micros(int bucket) {
        return Math.round(FIRST_MICROS * Math.pow(2, bucket / 2.0));
    }
}
