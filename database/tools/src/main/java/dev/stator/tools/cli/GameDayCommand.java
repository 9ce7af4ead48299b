package dev.stator.tools.cli;

import dev.stator.model.validation.Misspelling;
import dev.stator.tools.gameday.GameDay;
import dev.stator.tools.gameday.GameDayPlan;
import dev.stator.tools.gameday.GameDayResult;
import dev.stator.tools.gameday.HtmlReport;
import dev.stator.tools.gameday.Scenario;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/** {@code stator gameday}. */
final class GameDayCommand implements Callable<Integer> {
    private static final int HOLD_SECONDS_MAX = 300;

    private final PrintStream out;
    private final CommandSpec spec;
    private final PositionalParamSpec names =
            PositionalParamSpec.builder()
                    .type(List.class)
                    .auxiliaryTypes(String.class)
                    .arity("0..*")
                    .paramLabel("SCENARIO")
                    .description(
                            "The scenarios to run, in this order, but region-lost last. Default: all.")
                    .build();
    private final OptionSpec list = Flags.flag("--list", "Print the scenarios, and run none.");
    private final OptionSpec report =
            OptionSpec.builder("--report")
                    .type(Path.class)
                    .paramLabel("FILE")
                    .defaultValue("gameday.html")
                    .description("The HTML report, which is rewritten after each scenario.")
                    .build();
    private final OptionSpec hold =
            OptionSpec.builder("--hold")
                    .type(Integer.class)
                    .paramLabel("SECONDS")
                    .defaultValue("15")
                    .description(
                            "The least duration of each fault, from 1 to 300. Most alarms need 30 to 60 s to fire.")
                    .build();
    private final ClusterDirectory directory = new ClusterDirectory();

    GameDayCommand(PrintStream out) {
        this.out = out;
        spec = CommandSpec.wrapWithoutInspection(this).name("gameday");
    }

    CommandSpec spec() {
        spec.mixinStandardHelpOptions(true)
                .addPositional(names)
                .addOption(list)
                .addOption(report)
                .addOption(hold)
                .addOption(directory.option());
        spec.usageMessage()
                .description(
                        "It starts six nodes on this machine, at addresses in 127.0.0.0/8, and injects one fault after another while clients send requests. It measures what the clients see, and how long Stator takes to report each fault and to recover. It checks that no acknowledged write is lost. For region-lost it starts two clusters with a global table. All scenarios together take about seven minutes. It needs Linux and about 3 GB of memory. It ends early if a node stops by itself, or the cluster does not recover within 180 s.")
                .exitCodeList(
                        ExitCodes.of(
                                "All objectives were met.",
                                "An objective was missed, or the run failed."));
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Scenario> scenarios = scenarios();
        if (list.<Boolean>getValue()) {
            scenarios.forEach(
                    scenario -> out.printf("%-14s%s%n", scenario.label(), scenario.description()));
            return ToolsCommand.OK;
        }
        int holdSeconds = hold.getValue();
        if (holdSeconds < 1 || holdSeconds > HOLD_SECONDS_MAX) {
            throw usageError("--hold is from 1 to " + HOLD_SECONDS_MAX);
        }
        Path file = report.getValue();
        checkWritable(file);
        directory.check(spec.commandLine());
        List<String> program = ClusterDirectory.preparedProgram();
        Path used = directory.choose("stator-gameday-");
        out.println("data and logs in " + used);
        // If this run fails at its start, an earlier report must not be mistaken for its result.
        Files.writeString(
                file,
                HtmlReport.of(
                        new GameDayResult(scenarios, List.of(), "The cluster has not started.")));
        GameDayResult result =
                GameDay.run(new GameDayPlan(program, used, scenarios, holdSeconds), listener(file));
        out.println(result.verdict() + "; the report is " + file);
        if (!result.isMet()) {
            return ToolsCommand.FAILED;
        }
        directory.deleteIfTemporary(used);
        return ToolsCommand.OK;
    }

    private GameDay.Listener listener(Path file) {
        long begunNanos = System.nanoTime();
        return new GameDay.Listener() {
            @Override
            public void log(String line) {
                out.printf("%7.1f s  %s%n", (System.nanoTime() - begunNanos) / 1e9, line);
            }

            @Override
            public void show(GameDayResult soFar) throws IOException {
                Files.writeString(file, HtmlReport.of(soFar));
            }
        };
    }

    private List<Scenario> scenarios() {
        Map<String, Scenario> known = new LinkedHashMap<>();
        for (Scenario scenario : Scenario.values()) {
            known.put(scenario.label(), scenario);
        }
        List<String> words = names.getValue();
        if (words == null) {
            return List.copyOf(known.values());
        }
        for (String word : words) {
            if (!known.containsKey(word)) {
                throw usageError(
                        "there is no scenario '%s' (%s)"
                                .formatted(
                                        word,
                                        Misspelling.nearest(word, known.keySet())
                                                .map(meant -> "did you mean '" + meant + "'?")
                                                .orElse("--list names them")));
            }
            if (words.indexOf(word) != words.lastIndexOf(word)) {
                throw usageError("the scenario '%s' is named twice".formatted(word));
            }
        }
        return words.stream().map(known::get).toList();
    }

    private void checkWritable(Path file) {
        Path parent = file.toAbsolutePath().getParent();
        if (Files.isDirectory(file) || parent == null) {
            throw usageError("--report names a directory: " + file);
        }
        if (!Files.isDirectory(parent) || !Files.isWritable(Files.exists(file) ? file : parent)) {
            throw usageError("--report cannot be written: " + file);
        }
    }

    private ParameterException usageError(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
