package dev.stator.tools.cli;

import dev.stator.tools.rollout.ClusterClient;
import dev.stator.tools.rollout.Finish;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code stator admin finish-upgrade}: lets the feature level rise after a rollout. */
final class FinishUpgradeCommand implements Callable<Integer> {
    private final PrintStream out;
    private final CommandSpec spec;
    private final ServerOptions server;
    private final OptionSpec abandon =
            Flags.flag(
                    "--abandon",
                    "Finish although the rollout is not complete, and delete its progress. All nodes must have the same highest feature level.");
    private final OptionSpec takeOver =
            Flags.flag(
                    "--take-over",
                    "Finish a rollout that another user of the same account has begun.");
    private final OptionSpec dryRun =
            Flags.flag("--dry-run", "Say what would happen, and change nothing.");

    FinishUpgradeCommand(PrintStream out, Map<String, String> environment) {
        this.out = out;
        spec = CommandSpec.wrapWithoutInspection(this).name("finish-upgrade");
        server = ServerOptions.ofSeveralEndpoints(spec, environment);
    }

    CommandLine commandLine() {
        spec.mixinStandardHelpOptions(true);
        server.addTo(spec);
        spec.addOption(abandon).addOption(takeOver).addOption(dryRun);
        spec.usageMessage()
                .header("Raises the feature level after a rollout, which ends the way back.")
                .description(
                        "No node is restarted, and one endpoint is enough. It is refused while a node is down, runs an older build, or has featureLevel in its configuration.")
                .exitCodeList(
                        ExitCodes.of(
                                "All nodes have the highest feature level of their build.",
                                "It was refused, or the level has not risen yet."));
        return new CommandLine(spec);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (ClusterClient cluster = new ClusterClient(RolloutCommand.plan(server))) {
            new Finish(cluster, out::println)
                    .run(abandon.getValue(), takeOver.getValue(), dryRun.getValue());
            return ToolsCommand.OK;
        }
    }
}
