package dev.stator.benchmarks.peers;

import dev.stator.model.plot.Plot;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.StatsBySecond;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One load that goes on at the same rate while one event after the other happens. */
final class SteadyRun {
    private final StatsBySecond bySecond = new StatsBySecond();
    private final List<Span> spans = new ArrayList<>();
    private final Duration pause;
    private int usualSeconds;
    private int seconds;

    /** The seconds of an event, from the first to before the last. */
    private record Span(String name, int from, int to) {}

    interface Load {
        RequestStats offerUntilEnd(StatsBySecond bySecond)
                throws InterruptedException, BenchException;
    }

    /**
     * @param pause between two events. The usual latency is measured for twice as long before them.
     */
    SteadyRun(Duration pause) {
        this.pause = pause;
    }

    void measure(
            Load load,
            ClusterEvents cluster,
            List<ClusterEvents.Event> events,
            Consumer<String> notes)
            throws IOException, InterruptedException, BenchException {
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<RequestStats> offered = thread.submit(() -> load.offerUntilEnd(bySecond));
            try {
                Thread.sleep(pause.multipliedBy(2));
                usualSeconds = bySecond.second();
                for (ClusterEvents.Event event : events) {
                    int from = bySecond.second();
                    notes.accept(
                            "%s begins at second %d, %s"
                                    .formatted(event.label(), from, Instant.now()));
                    cluster.run(event);
                    spans.add(new Span(event.label(), from, bySecond.second() + 1));
                    Thread.sleep(pause);
                }
                seconds = bySecond.second();
            } finally {
                bySecond.end();
            }
            offered.get();
        } catch (ExecutionException e) {
            throw new BenchException("the client failed: " + e.getCause());
        }
    }

    boolean hasErrors() {
        return bySecond.between(0, Integer.MAX_VALUE).errorCount() > 0;
    }

    List<String> table() {
        RequestStats usual = bySecond.between(0, usualSeconds);
        List<String> lines = new ArrayList<>();
        lines.add("| event | seconds | p99 over the usual |" + LatencyTable.COLUMNS);
        lines.add("|---|---|---|" + LatencyTable.RULE);
        for (Span span :
                Stream.concat(Stream.of(new Span("none", 0, usualSeconds)), spans.stream())
                        .toList()) {
            RequestStats stats = bySecond.between(span.from(), span.to());
            lines.add(
                    String.format(
                            Locale.ROOT,
                            "| %s | %d | %.1f |%s",
                            span.name(),
                            span.to() - span.from(),
                            LatencyTable.millis(stats, 99) / LatencyTable.millis(usual, 99),
                            LatencyTable.cells(stats)));
        }
        return lines;
    }

    Plot plot(String title) {
        Plot plot = new Plot(title, "ms");
        spans.forEach(span -> plot.shade(span.from(), span.to(), span.name()));
        return plot.line("p99 of each second", Plot.Pen.OTHER, ofEachSecond(99))
                .line("p50", Plot.Pen.SERVED, ofEachSecond(50));
    }

    private double[] ofEachSecond(int percentile) {
        return IntStream.range(0, seconds)
                .mapToDouble(second ->
                        LatencyTable.millis(bySecond.between(second, second + 1), percentile))
                .toArray();
    }
}
