package dev.stator.tools.cli;

import dev.stator.interchange.DisplayText;
import dev.stator.tools.canary.CanaryPlan;
import dev.stator.tools.rollout.ClusterClient;
import dev.stator.tools.rollout.NodeCommand;
import dev.stator.tools.rollout.Rollout;
import dev.stator.tools.rollout.RolloutOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** {@code stator admin rollout}: takes a cluster to a new build or configuration. */
final class RolloutCommand implements Callable<Integer> {
    static final int ROLLED_BACK = 3;
    static final int STOPPED = 4;

    private static final int SECONDS_MAX = 86_400;
    private static final int LINE_CHARS_MAX = 3_000;
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private final PrintStream out;
    private final CommandSpec spec;
    private final ServerOptions server;
    private final OptionSpec newCommand =
            Flags.text(
                            "--new-command",
                            "COMMAND",
                            "The shell command that restarts the node $STATOR_NODE, of the zone $STATOR_ZONE, with the new build and configuration. It may run twice for a node.")
                    .build();
    private final OptionSpec oldCommand =
            Flags.text(
                            "--old-command",
                            "COMMAND",
                            "The same for the old build and the old configuration. It must also start a node that is down.")
                    .build();
    private final OptionSpec watch =
            seconds(
                    "--watch",
                    120,
                    "How long each node must work well before the next is restarted; 15 at least.");
    private final OptionSpec warmUp =
            seconds(
                    "--warm-up",
                    180,
                    "How much longer a node may take to lead partitions, and to become as fast as before. With --watch, it is 90 at least.");
    private final OptionSpec timeout =
            seconds(
                    "--timeout",
                    300,
                    "How long a restart may take, and then the cluster to become healthy.");
    private final OptionSpec factor =
            OptionSpec.builder("--latency-factor")
                    .type(double.class)
                    .paramLabel("X")
                    .defaultValue("2")
                    .description(
                            "The factor by which a node's median latency may grow, beside that of the other nodes. Its slowest requests may grow by twice this factor.")
                    .build();
    private final OptionSpec sameBuild =
            Flags.flag(
                    "--same-build",
                    "Change only the configuration. Without this flag, the rollout stops if the first node comes back with the build that all nodes had.");
    private final OptionSpec allowRefusals =
            Flags.flag(
                    "--allow-refusals",
                    "Accept that the restarted nodes refuse or throttle more requests than before, as when you remove a key or turn throttling on.");
    private final OptionSpec back =
            Flags.flag(
                    "--back",
                    "Go back: run --old-command for each node that the last rollout has changed.");
    private final OptionSpec takeOver =
            Flags.flag(
                    "--take-over",
                    "Continue a rollout that another user of the same account has begun. If that command still runs, it stops. Nodes that it has passed are restarted again.");
    private final OptionSpec dryRun =
            Flags.flag("--dry-run", "Print the plan, and change nothing.");

    RolloutCommand(PrintStream out, Map<String, String> environment) {
        this.out = out;
        spec = CommandSpec.wrapWithoutInspection(this).name("rollout");
        server = ServerOptions.ofSeveralEndpoints(spec, environment);
    }

    private static OptionSpec seconds(String name, int byDefault, String description) {
        return OptionSpec.builder(name)
                .type(int.class)
                .paramLabel("SECONDS")
                .defaultValue(Integer.toString(byDefault))
                .description(description)
                .build();
    }

    CommandLine commandLine() {
        spec.mixinStandardHelpOptions(true);
        server.addTo(spec);
        List.of(
                        newCommand,
                        oldCommand,
                        watch,
                        warmUp,
                        timeout,
                        factor,
                        sameBuild,
                        allowRefusals,
                        back,
                        takeOver,
                        dryRun)
                .forEach(spec::addOption);
        Map<String, String> exitCodes =
                new HashMap<>(
                        ExitCodes.of(
                                "All nodes were restarted and work well. With --back, they have gone back.",
                                "The rollout could not begin or continue, and this run has restarted no node."));
        exitCodes.put(
                Integer.toString(ROLLED_BACK),
                "The new build or configuration was bad, and all nodes have gone back.");
        exitCodes.put(
                Integer.toString(STOPPED),
                "The rollout has stopped half-way. Remove the cause, and run the command again.");
        spec.usageMessage()
                .header("Upgrades the nodes one at a time, and goes back if the new build is bad.")
                .description(
                        "Give the endpoints of all routers. It holds the feature level, restarts a node with your command, watches it, and continues with the next. With --same-build, it serves for a change of the configuration. If it is interrupted, run it again, from any machine. docs/operate/upgrade.md has the commands for systemd and Kubernetes.",
                        "The key needs 'operator: true', and all rights to the tables stator-rollout and stator-canary-* of its account. The cluster must have feature level 10 or higher.")
                .exitCodeList(exitCodes);
        return new CommandLine(spec);
    }

    @Override
    public Integer call() throws IOException {
        double latencyFactor = factor.getValue();
        if (!(latencyFactor >= 1)) {
            throw new ParameterException(spec.commandLine(), "--latency-factor must be at least 1");
        }
        var options =
                new RolloutOptions(
                        duration(watch, 15),
                        duration(warmUp, 0),
                        duration(timeout, 1),
                        latencyFactor,
                        sameBuild.getValue(),
                        allowRefusals.getValue());
        Optional<NodeCommand> forward =
                back.<Boolean>getValue() ? Optional.empty() : Optional.of(command(newCommand));
        NodeCommand backward = command(oldCommand);
        Thread main = Thread.currentThread();
        CountDownLatch ended = new CountDownLatch(1);
        Thread hook = new Thread(() -> interrupt(main, ended));
        Runtime.getRuntime().addShutdownHook(hook);
        try (ClusterClient cluster = new ClusterClient(plan(server))) {
            try {
                return run(cluster, options, forward, backward);
            } catch (IOException e) {
                throw cluster.explain(e);
            }
        } catch (InterruptedException e) {
            log("interrupted; run the command again to continue");
            return STOPPED;
        } finally {
            ended.countDown();
            removeHook(hook);
        }
    }

    private int run(
            ClusterClient cluster,
            RolloutOptions options,
            Optional<NodeCommand> forward,
            NodeCommand backward)
            throws IOException, InterruptedException {
        if (dryRun.<Boolean>getValue()) {
            new Rollout(
                            cluster,
                            options,
                            line -> out.println(DisplayText.text(line, LINE_CHARS_MAX)))
                    .plan(forward.isEmpty());
            return ToolsCommand.OK;
        }
        Rollout rollout = new Rollout(cluster, options, this::log);
        Rollout.Result result =
                forward.isPresent()
                        ? rollout.run(forward.get(), backward, takeOver.getValue())
                        : rollout.back(backward, takeOver.getValue());
        return switch (result) {
            case DONE -> ToolsCommand.OK;
            case ROLLED_BACK -> ROLLED_BACK;
            case STOPPED -> STOPPED;
        };
    }

    static CanaryPlan plan(ServerOptions server) {
        return new CanaryPlan(
                server.targets(false), server.credentials(), server.caBundle(), Optional.empty());
    }

    private static void interrupt(Thread main, CountDownLatch ended) {
        main.interrupt();
        try {
            var _ = ended.await(STOP_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The hook runs already.
        }
    }

    private void log(String line) {
        out.println(
                Instant.now().truncatedTo(ChronoUnit.SECONDS)
                        + " "
                        + DisplayText.text(line, LINE_CHARS_MAX));
    }

    private NodeCommand command(OptionSpec flag) {
        String text = flag.getValue();
        if (text == null || text.isBlank()) {
            throw new ParameterException(spec.commandLine(), flag.longestName() + " is required");
        }
        return new NodeCommand(flag.longestName(), text);
    }

    private Duration duration(OptionSpec flag, int secondsMin) {
        int seconds = flag.getValue();
        if (seconds < secondsMin || seconds > SECONDS_MAX) {
            throw new ParameterException(
                    spec.commandLine(),
                    "%s must be from %d to %d"
                            .formatted(flag.longestName(), secondsMin, SECONDS_MAX));
        }
        return Duration.ofSeconds(seconds);
    }
}
