package dev.stator.simulator.capacity;

import dev.stator.model.plot.Plot;
import dev.stator.simulator.capacity.CapacityTrial.Measurement;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code stator-simulator capacity}. */
@Command(
        name = "capacity",
        sortOptions = false,
        description = {
            "Measures what a throttled table serves, or draws it.",
            "Without --plots, it offers a table more than its provision through 1 to 16 routers, with"
                    + " skews, shifts and lost GAC nodes. It prints the range of each figure, and"
                    + " exits with 1 if one is out of its bounds."
        })
public final class CapacityCommand implements Callable<Integer> {
    private static final int ROUTERS_MAX = 16;

    @Spec private @Nullable CommandSpec spec;

    @Option(names = "--seed", paramLabel = "N", description = "${DEFAULT-VALUE} by default.")
    private long seed = 1;

    @Option(
            names = "--routers",
            paramLabel = "N",
            split = ",",
            description = "Only with so many routers, 1 to " + ROUTERS_MAX + ".")
    private @Nullable List<Integer> routers;

    @Option(
            names = "--plots",
            paramLabel = "DIR",
            description = "Writes the four plots of docs/internals/capacity into this directory.")
    private @Nullable Path plots;

    @SuppressWarnings("UnusedVariable") // Read by picocli.
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Override
    public Integer call() {
        CommandLine line = Objects.requireNonNull(spec).commandLine();
        Path directory = plots;
        List<Integer> counts =
                routers != null ? routers : IntStream.rangeClosed(1, ROUTERS_MAX).boxed().toList();
        if (counts.stream().anyMatch(count -> count < 1 || count > ROUTERS_MAX)) {
            throw new ParameterException(line, "--routers must be from 1 to " + ROUTERS_MAX + ".");
        }
        if (directory == null) {
            return measure(counts, line.getOut()) ? 0 : 1;
        }
        if (routers != null) {
            throw new ParameterException(line, "--plots and --routers do not go together.");
        }
        try {
            Files.createDirectories(directory);
            write(directory.resolve("burst.svg"), CapacityPlots.burst(seed), line.getOut());
            write(directory.resolve("skew.svg"), CapacityPlots.skew(seed), line.getOut());
            write(
                    directory.resolve("hot-partition.svg"),
                    CapacityPlots.hotPartition(seed),
                    line.getOut());
            write(directory.resolve("on-demand.svg"), CapacityPlots.onDemand(seed), line.getOut());
        } catch (IOException e) {
            throw new ParameterException(line, "Cannot write into " + directory + ": " + e + ".");
        }
        return 0;
    }

    private static void write(Path file, Plot plot, PrintWriter out) throws IOException {
        Files.writeString(file, plot.toSvg());
        out.println(file);
        out.flush();
    }

    private boolean measure(List<Integer> counts, PrintWriter out) {
        Map<String, DoubleSummaryStatistics> ranges = new LinkedHashMap<>();
        List<Measurement> missed = new ArrayList<>();
        for (int count : counts) {
            List<Measurement> measurements = CapacityTrial.run(seed * ROUTERS_MAX + count, count);
            for (Measurement measurement : measurements) {
                ranges.computeIfAbsent(measurement.name(), _ -> new DoubleSummaryStatistics())
                        .accept(measurement.value());
            }
            List<Measurement> wrong =
                    measurements.stream().filter(measurement -> !measurement.holds()).toList();
            out.println(
                    "routers: "
                            + count
                            + (wrong.isEmpty() ? "  within bounds" : "  MISSED " + wrong));
            out.flush();
            missed.addAll(wrong);
        }
        out.println();
        ranges.forEach((name, range) ->
                out.printf(
                        Locale.ROOT, "%6.1f to %6.1f  %s%n", range.getMin(), range.getMax(), name));
        out.flush();
        return missed.isEmpty();
    }
}
