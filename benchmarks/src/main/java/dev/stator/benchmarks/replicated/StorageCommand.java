package dev.stator.benchmarks.replicated;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Reads the command line, measures, and prints tables. */
public final class StorageCommand {
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final long MILLIS_PER_SECOND = 1_000;

    private final PrintStream out;
    private final PrintStream errors;

    private final OptionSpec seconds = option("--seconds", "S", "Measured in each round.", "10");
    private final OptionSpec warmUp =
            option("--warm-up", "S", "Not measured at the beginning of each round.", "4");
    private final OptionSpec rounds =
            option("--rounds", "N", "Times that all contenders take their turn.", "3");
    private final OptionSpec writers =
            option("--writers", "N", "Writers, each with one write under way.", "32");
    private final OptionSpec items =
            option("--items", "N", "Items of 900 bytes, chosen uniformly.", "10000");
    private final OptionSpec directory =
            option(
                    "--dir",
                    "DIR",
                    "Where all of them write, on the disk that is meant.",
                    System.getProperty("java.io.tmpdir"));
    private final OptionSpec contenders =
            option(
                    "--contenders",
                    "LIST",
                    "bare, stator-N and ratis-N with N partitions or groups.",
                    "bare,stator-1,stator-64,ratis-1,stator-16,ratis-16");

    public StorageCommand(PrintStream out, PrintStream errors) {
        this.out = out;
        this.errors = errors;
    }

    private static OptionSpec option(String name, String label, String description, String value) {
        return OptionSpec.builder(name)
                .type(String.class)
                .paramLabel(label)
                .description(description + " Default: " + value + ".")
                .defaultValue(value)
                .build();
    }

    /** Returns the exit code. */
    public int execute(List<String> arguments) {
        CommandSpec spec =
                CommandSpec.create().name("bin/bench-storage").mixinStandardHelpOptions(true);
        List.of(seconds, warmUp, rounds, writers, items, directory, contenders)
                .forEach(spec::addOption);
        spec.usageMessage()
                .description(
                        "Replicated durable writes of storage nodes, without HTTP, beside a bare log in three"
                                + " copies and Apache Ratis, in one run.");
        CommandLine commandLine = new CommandLine(spec);
        commandLine.setOut(new PrintWriter(out, true, UTF_8));
        commandLine.setErr(new PrintWriter(errors, true, UTF_8));
        commandLine.setExecutionStrategy(this::measure);
        return commandLine.execute(arguments.toArray(new String[0]));
    }

    private int measure(ParseResult parsed) {
        Integer help = CommandLine.executeHelpRequest(parsed);
        if (help != null) {
            return help;
        }
        StorageComparison comparison;
        int roundCount;
        try {
            comparison = comparison();
            roundCount = positive(rounds);
        } catch (IllegalArgumentException e) {
            errors.println("bench-storage: " + e.getMessage());
            return USAGE;
        }
        silenceRatis();
        try {
            var results =
                    comparison.run(
                            roundCount,
                            (kind, result) ->
                                    errors.println(
                                            String.format(
                                                    Locale.ROOT,
                                                    "%-10s %8.0f writes/s",
                                                    kind,
                                                    result.writesPerSecond())));
            out.print(StorageReport.of(results));
            return allAcknowledged(results) ? 0 : FAILED;
        } catch (IOException e) {
            errors.println("bench-storage: " + e);
            return FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return FAILED;
        }
    }

    /**
     * Returns whether Stator and the bare log acknowledged all writes. Failures of Ratis are only
     * reported.
     */
    private static boolean allAcknowledged(Map<ContenderKind, List<RoundResult>> results) {
        return results.entrySet().stream()
                .filter(entry -> entry.getKey().type() != ContenderKind.Type.RATIS)
                .flatMap(entry -> entry.getValue().stream())
                .allMatch(result -> result.failures().isEmpty());
    }

    /**
     * Turns off the log of Ratis, which has a stack trace for each request in flight when a client
     * closes.
     */
    private static void silenceRatis() {
        if (LoggerFactory.getLogger("org.apache.ratis") instanceof Logger ratis) {
            ratis.setLevel(Level.OFF);
        }
    }

    private StorageComparison comparison() {
        List<ContenderKind> kinds = new ArrayList<>();
        for (String name : contenders.<String>getValue().split(",", -1)) {
            kinds.add(kind(name));
        }
        return new StorageComparison(
                kinds,
                new WriteLoad(positive(writers), positive(items)),
                Path.of(directory.<String>getValue()),
                positive(warmUp) * MILLIS_PER_SECOND,
                positive(seconds) * MILLIS_PER_SECOND);
    }

    private static ContenderKind kind(String name) {
        try {
            return ContenderKind.parse(name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("no such contender: " + name, e);
        }
    }

    private static int positive(OptionSpec option) {
        String text = option.getValue();
        try {
            int value = Integer.parseInt(text);
            if (value > 0) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw new IllegalArgumentException(
                option.longestName() + " is to be a positive number, not " + text);
    }
}
