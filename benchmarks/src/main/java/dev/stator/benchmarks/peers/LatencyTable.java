package dev.stator.benchmarks.peers;

import dev.stator.tools.load.RequestStats;
import java.util.Locale;

/** Formats the latencies of bin/bench-latency. */
final class LatencyTable {
    static final String COLUMNS = " p50 ms | p99 ms | p99.9 ms | max ms | errors |";
    static final String RULE = "---|---|---|---|---|";

    private LatencyTable() {}

    static double millis(RequestStats stats, double percentile) {
        return stats.latencyMicros().getValueAtPercentile(percentile) / 1e3;
    }

    /** Returns the cells for {@link #COLUMNS}. */
    static String cells(RequestStats stats) {
        return String.format(
                Locale.ROOT,
                " %.1f | %.1f | %.1f | %.0f | %s |",
                millis(stats, 50),
                millis(stats, 99),
                millis(stats, 99.9),
                millis(stats, 100),
                stats.errors().isEmpty() ? "0" : stats.errors());
    }
}
