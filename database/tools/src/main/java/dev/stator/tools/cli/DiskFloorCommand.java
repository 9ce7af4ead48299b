package dev.stator.tools.cli;

import dev.stator.tools.floor.DiskFloor;
import dev.stator.tools.floor.PauseMonitor;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** {@code stator disk-floor}. */
final class DiskFloorCommand implements Callable<Integer> {
    private static final int SIZE_BYTES_MAX = 63 << 20;

    private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);
    private final PrintStream out;
    private final OptionSpec directory =
            OptionSpec.builder("--dir")
                    .type(Path.class)
                    .paramLabel("DIR")
                    .defaultValue(".")
                    .description(
                            "Write a temporary file in this directory. Default: the current directory.")
                    .build();
    private final OptionSpec size =
            OptionSpec.builder("--size")
                    .type(Integer.class)
                    .paramLabel("BYTES")
                    .defaultValue("4096")
                    .description("The size of each append.")
                    .build();
    private final OptionSpec duration =
            OptionSpec.builder("--duration")
                    .type(Integer.class)
                    .paramLabel("N")
                    .defaultValue("5")
                    .description("How many seconds to measure.")
                    .build();

    private final OptionSpec monitorPauses =
            OptionSpec.builder("--watch")
                    .type(Boolean.class)
                    .arity("0")
                    .defaultValue("false")
                    .description(
                            "Also keep one processor busy, and report how long the machine paused it.")
                    .build();

    DiskFloorCommand(PrintStream out) {
        this.out = out;
    }

    CommandSpec spec() {
        spec.name("disk-floor")
                .mixinStandardHelpOptions(true)
                .addOption(directory)
                .addOption(size)
                .addOption(duration)
                .addOption(monitorPauses);
        spec.usageMessage()
                .description(
                        "It appends to a file, and syncs after each append. No write of Stator on this disk is faster than one such sync.");
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        int bytes = size.getValue();
        if (bytes < 1 || bytes > SIZE_BYTES_MAX) {
            throw new ParameterException(
                    spec.commandLine(), "--size is from 1 to " + SIZE_BYTES_MAX);
        }
        if (duration.<Integer>getValue() < 1) {
            throw new ParameterException(spec.commandLine(), "--duration is at least 1");
        }
        if (monitorPauses.getValue()) {
            try (PauseMonitor monitor = PauseMonitor.start()) {
                DiskFloor.Result result = measure();
                printPauses(monitor.end(), result);
            }
        } else {
            measure();
        }
        return ToolsCommand.OK;
    }

    private void printPauses(Histogram pauses, DiskFloor.Result result) {
        double seconds = result.elapsedNanos() / (double) TimeUnit.SECONDS.toNanos(1);
        double millis = pauses.getTotalCount() * pauses.getMean() / 1000;
        out.printf(
                "A busy processor was paused for a millisecond or more %.1f times a second,"
                        + " %.0f ms of each: p50 %.1f ms, max %.1f ms%n",
                pauses.getTotalCount() / seconds,
                millis / seconds,
                pauses.getValueAtPercentile(50) / 1000.0,
                pauses.getMaxValue() / 1000.0);
    }

    private DiskFloor.Result measure() throws IOException {
        DiskFloor.Result result =
                DiskFloor.measure(directory.getValue(), size.getValue(), duration.getValue());
        out.printf(
                "%.0f appends/s with fdatasync: p50 %.2f ms, p99 %.2f ms, max %.2f ms%n",
                result.appendsPerSecond(),
                result.micros().getValueAtPercentile(50) / 1000.0,
                result.micros().getValueAtPercentile(99) / 1000.0,
                result.micros().getMaxValue() / 1000.0);
        return result;
    }
}
