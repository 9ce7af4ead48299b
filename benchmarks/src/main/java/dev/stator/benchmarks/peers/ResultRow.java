package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchResult;
import dev.stator.tools.load.Ratio;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.report.BenchTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/** The turns of one system with one workload or in one load, as a row of a table in Markdown. */
final class ResultRow {
    private static final String CONDITIONS =
            "compilers % | disk KB read | other systems, % of a processor | first over it |\n";
    static final String LOAD_HEADER =
            "| load | system | items/s | with the work that it leaves | servers' µs | "
                    + CONDITIONS
                    + "|---".repeat(9)
                    + "|";
    static final String HEADER =
            "| workload | system | requests/s | p50 ms | p99 ms | p99.9 ms | errors | servers' µs | "
                    + CONDITIONS
                    + "|---".repeat(12)
                    + "|";

    private static final double NANOS_PER_SECOND = 1e9;

    private final BenchResult.Series series;
    private final List<Turn> turns = new ArrayList<>();

    /**
     * One turn, or one slice of a load.
     *
     * @param backgroundNanos for how long the servers went on working afterwards
     * @param othersNanos the processor time that the other systems took within it
     */
    record Turn(
            BenchResult.SliceResult measured,
            long backgroundNanos,
            long othersNanos,
            long diskReadBytes) {}

    ResultRow(BenchResult.Series series) {
        this.series = series;
    }

    void add(Turn turn) {
        turns.add(turn);
        series.slices().add(turn.measured());
    }

    boolean hasAnswers() {
        return series.total().successes() > 0;
    }

    /**
     * Formats a workload's row. The ratio to the first system is given as the median and range of
     * the rounds.
     */
    String row(ResultRow first) {
        RequestStats total = series.total();
        Histogram micros = total.latencyMicros();
        Ratio ratio = Ratio.of(first.series, series);
        return String.format(
                Locale.ROOT,
                "| %s | %s | %,.0f | %.1f | %.1f | %.1f | %s | %s | %s |",
                series.workload().label(),
                series.endpoint().name(),
                series.requestsPerSecond(),
                micros.getValueAtPercentile(50) / 1000.0,
                micros.getValueAtPercentile(99) / 1000.0,
                micros.getValueAtPercentile(99.9) / 1000.0,
                total.errorCount() == 0 ? "0" : total.errors(),
                conditions(total.successes()),
                first.equals(this)
                        ? ""
                        : String.format(
                                Locale.ROOT,
                                "%.2f (%.2f to %.2f)",
                                ratio.median(),
                                ratio.min(),
                                ratio.max()));
    }

    /**
     * Formats a load's row. The two ratios to the first system exclude and include the background
     * work after the load.
     */
    String loadRow(long items, ResultRow first) {
        return String.format(
                Locale.ROOT,
                "| %,d items | %s | %,.0f | %,.0f | %s | %s |",
                items,
                series.endpoint().name(),
                items / seconds(),
                items / secondsUntilIdle(),
                conditions(items),
                first.equals(this)
                        ? ""
                        : String.format(
                                Locale.ROOT,
                                "%.2f, %.2f",
                                seconds() / first.seconds(),
                                secondsUntilIdle() / first.secondsUntilIdle()));
    }

    private double seconds() {
        return series.total().elapsedNanos() / NANOS_PER_SECOND;
    }

    private double secondsUntilIdle() {
        return seconds() + turns.stream().mapToLong(Turn::backgroundNanos).sum() / NANOS_PER_SECOND;
    }

    private String conditions(long requests) {
        double thousands = 1000.0 * Math.max(1, requests);
        return String.format(
                Locale.ROOT,
                "%,.0f | %s | %.1f | %.0f",
                turns.stream().mapToLong(turn -> turn.measured().serverNanos().orElse(0L)).sum()
                        / thousands,
                BenchTable.compilers(series),
                turns.stream().mapToLong(Turn::diskReadBytes).sum() / thousands,
                100
                        * turns.stream().mapToLong(Turn::othersNanos).sum()
                        / NANOS_PER_SECOND
                        / seconds());
    }
}
