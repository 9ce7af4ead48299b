package dev.stator.tools.cli;

import dev.stator.tools.canary.CanaryPlan;
import dev.stator.tools.upgrade.UpgradeResult;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** {@code stator admin upgrade-check}: reports whether the next node may be restarted. */
final class UpgradeCheckCommand implements Callable<Integer> {
    /** The exit code where errors or latency have risen. */
    static final int STOP = 3;

    private final PrintStream out;
    private final Map<String, String> environment;
    private final CommandSpec spec;
    private final ServerOptions server;
    private final OptionSpec wait =
            OptionSpec.builder("--wait")
                    .type(int.class)
                    .paramLabel("SECONDS")
                    .defaultValue("0")
                    .description(
                            "Repeat the check for up to this many seconds, until the verdict is go.")
                    .build();
    private final OptionSpec state =
            Flags.option(
                    "--state",
                    Path.class,
                    "FILE",
                    "Save the figures of passed checks in this file. Use it if two clusters have the same node names, or if each check runs in a new container. Default: a file for the cluster in ~/.local/state/stator, or below XDG_STATE_HOME if that is set.");
    private final OptionSpec factor =
            OptionSpec.builder("--latency-factor")
                    .type(double.class)
                    .paramLabel("X")
                    .defaultValue("2")
                    .description(
                            "The factor by which the median latency may rise. The 99th percentile may rise by twice this factor.")
                    .build();
    private final OptionSpec accept =
            Flags.flag(
                    "--accept",
                    "Discard the saved figures, and accept the current errors and latency as normal.");
    private final OptionSpec json = Flags.flag("--json", "Print the result as JSON.");

    UpgradeCheckCommand(PrintStream out, Map<String, String> environment) {
        this.out = out;
        this.environment = environment;
        spec = CommandSpec.wrapWithoutInspection(this).name("upgrade-check");
        server = ServerOptions.ofSeveralEndpoints(spec, environment);
    }

    CommandLine commandLine() {
        spec.mixinStandardHelpOptions(true);
        server.addTo(spec);
        spec.addOption(wait).addOption(state).addOption(factor).addOption(accept).addOption(json);
        Map<String, String> exitCodes =
                new HashMap<>(
                        ExitCodes.of(
                                "Go: restart the next node.",
                                "Wait: the cluster is not healthy, or could not be checked."));
        exitCodes.put(
                Integer.toString(STOP), "Stop: the canary fails, or errors or latency have risen.");
        spec.usageMessage()
                .header("Says whether the next node may be restarted during an upgrade.")
                .description(
                        "Run it before the first restart and after each one, with the endpoints of all routers. It checks the health, tries a made-up key to see that all routers or none require keys, runs a canary through each endpoint, and compares errors and latency with the first and the last check that passed. The canary creates and deletes a table stator-canary-* in the operator's account, so the key needs all rights to such tables. It must finish its 11 rounds within 30 s. The nodes' own figures cover the last two minutes at most.",
                        "Errors have risen if their share exceeds twice the earlier one plus 0.01 percent, with three failures or more. Latency has risen if the median exceeds twice the earlier one plus 5 ms, or the 99th percentile four times the earlier one plus 100 ms. Latency is compared only if both checks have 100 requests. The saved figures expire after a day.",
                        "It shows the nodes' builds and what holds the feature level, and warns if one more restart can raise that level.",
                        "In JSON, Verdict is GO, WAIT or STOP, beside Reasons, Notes and Figures. If the cluster is healthy, Cluster has what 'stator admin nodes' gives, and Warning the warning, if any.")
                .exitCodeList(exitCodes);
        return new CommandLine(spec);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        int seconds = wait.getValue();
        double latencyFactor = factor.getValue();
        if (seconds < 0) {
            throw new ParameterException(spec.commandLine(), "--wait must not be negative");
        }
        if (!(latencyFactor >= 1)) {
            throw new ParameterException(spec.commandLine(), "--latency-factor must be at least 1");
        }
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        CanaryPlan plan =
                new CanaryPlan(
                        server.targets(false),
                        server.credentials(),
                        server.caBundle(),
                        Optional.empty());
        UpgradeCheck.CheckOptions settings =
                new UpgradeCheck.CheckOptions(
                        Optional.ofNullable(state.getValue()),
                        stateDirectory(),
                        latencyFactor,
                        accept.getValue());
        try (UpgradeCheck check =
                new UpgradeCheck(plan, settings, spec.commandLine().getErr()::println)) {
            UpgradeResult result = check.run();
            while (result.verdict() != UpgradeResult.Verdict.GO
                    && System.nanoTime() - deadlineNanos < 0
                    && !check.isStopping()) {
                Thread.sleep(AdminSubcommand.WAIT_STEP_MILLIS);
                result = check.run();
            }
            out.println(json.getValue() ? result.asJson() : result.asText());
            return switch (result.verdict()) {
                case GO -> ToolsCommand.OK;
                case WAIT -> ToolsCommand.FAILED;
                case STOP -> STOP;
            };
        }
    }

    private Path stateDirectory() {
        String named = environment.getOrDefault("XDG_STATE_HOME", "");
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        return (named.isEmpty() ? Path.of(home, ".local", "state") : Path.of(named))
                .resolve("stator");
    }
}
