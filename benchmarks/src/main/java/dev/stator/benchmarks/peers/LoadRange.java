package dev.stator.benchmarks.peers;

import dev.stator.model.plot.Plot;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Offers each system the same rates, from a twentieth to a half of the first system's maximum.
 *
 * <p>The systems take turns, every other round in reverse. A figure is of all rounds' requests
 * together, so a stall in one round counts.
 */
final class LoadRange {
    private static final List<Integer> PERCENTS = List.of(5, 10, 20, 35, 50);
    private static final List<Plot.Pen> PENS =
            List.of(Plot.Pen.SERVED, Plot.Pen.OTHER, Plot.Pen.OFFERED, Plot.Pen.LIMIT);

    private final List<LoadedSystem> systems;
    private final Workload workload;
    private final List<Long> rates;
    private final List<Point> points = new ArrayList<>();

    private record Point(LoadedSystem system, long rate, RequestStats stats) {}

    LoadRange(List<LoadedSystem> systems, Workload workload, double maximum) {
        this.systems = systems;
        this.workload = workload;
        this.rates =
                PERCENTS.stream()
                        .map(percent -> Math.max(1, Math.round(maximum * percent / 100)))
                        .toList();
        rates.forEach(rate ->
                systems.forEach(system -> points.add(new Point(system, rate, new RequestStats()))));
    }

    void measure(int rounds, Duration turn, Consumer<String> notes)
            throws InterruptedException, BenchException {
        for (int round = 0; round < rounds; round++) {
            for (Point point : round % 2 == 0 ? points : points.reversed()) {
                LoadedSystem.awaitIdle(systems);
                RequestStats stats = point.system().offer(workload, point.rate(), turn);
                point.stats().addLater(stats);
                notes.accept(
                        "round %d, %s %s at %d:%s"
                                .formatted(
                                        round + 1,
                                        point.system().name(),
                                        workload.label(),
                                        point.rate(),
                                        LatencyTable.cells(stats)));
            }
        }
    }

    boolean hasErrors() {
        return points.stream().anyMatch(point -> point.stats().errorCount() > 0);
    }

    List<String> table() {
        List<String> lines = new ArrayList<>();
        lines.add("| requests a second | system |" + LatencyTable.COLUMNS);
        lines.add("|---|---|" + LatencyTable.RULE);
        points.forEach(point ->
                lines.add(
                        "| %d | %s |%s"
                                .formatted(
                                        point.rate(),
                                        point.system().name(),
                                        LatencyTable.cells(point.stats()))));
        return lines;
    }

    Plot plot(int percentile) {
        Plot plot =
                new Plot(
                        "p%d: %s".formatted(percentile, workload.description()),
                        "ms",
                        "requests a second");
        for (int i = 0; i < systems.size(); i++) {
            LoadedSystem system = systems.get(i);
            plot.line(
                    system.name(),
                    PENS.get(i),
                    rates.stream().mapToDouble(Long::doubleValue).toArray(),
                    points.stream()
                            .filter(point -> point.system().equals(system))
                            .mapToDouble(point -> LatencyTable.millis(point.stats(), percentile))
                            .toArray());
        }
        return plot;
    }
}
