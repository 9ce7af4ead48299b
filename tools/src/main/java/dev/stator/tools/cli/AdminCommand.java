package dev.stator.tools.cli;

import dev.stator.tools.cli.Question.Terminal;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** {@code stator admin}: what operators ask of a cluster, by way of any of its nodes. */
final class AdminCommand {
    private final PrintStream out;
    private final Map<String, String> environment;

    AdminCommand(PrintStream out, Map<String, String> environment) {
        this.out = out;
        this.environment = environment;
    }

    CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("admin").mixinStandardHelpOptions(true);
        subcommands().forEach(command -> spec.addSubcommand(command.getCommandName(), command));
        spec.usageMessage()
                .header(
                        "Shows the health, nodes, groups and partitions of a cluster, and changes its nodes.",
                        "")
                .synopsisSubcommandLabel("COMMAND")
                .footer(
                        "",
                        "Examples:",
                        "  stator admin health --replicas --wait 600",
                        "  stator admin nodes",
                        "  stator admin drain beta",
                        "",
                        "Where the server has credentials, AWS_ACCESS_KEY_ID names an operator's key.",
                        "");
        return spec;
    }

    private List<CommandLine> subcommands() {
        Terminal terminal = new Terminal(out, environment);
        return List.of(
                new NodeQuestions.HealthCheck(terminal).commandLine(),
                new AvailabilityQuestion(terminal).commandLine(),
                new AlarmsQuestion(terminal).commandLine(),
                new UpgradeCheckCommand(out, environment).commandLine(),
                new NodeQuestions.Nodes(terminal).commandLine(),
                new PartitionQuestions.Groups(terminal).commandLine(),
                new PartitionQuestions.Tables(terminal).commandLine(),
                new PartitionQuestions.Partitions(terminal).commandLine(),
                new ScrubQuestion(terminal).commandLine(),
                new ArchiveQuestions.Archive(terminal).commandLine(),
                new AcceptLossQuestion(terminal).commandLine(),
                new ThrottlingQuestion(terminal).commandLine(),
                new HotQuestion(terminal).commandLine(),
                new NodeQuestions.Events(terminal).commandLine(),
                new ArchiveQuestions.Jobs(terminal).commandLine(),
                new ArchiveQuestions.Restore(terminal).commandLine(),
                new RestoreClusterCommand(out, environment).commandLine(),
                new NodeQuestions.Drain(terminal, "drain", true).commandLine(),
                new NodeQuestions.Drain(terminal, "undrain", false).commandLine(),
                new NodeQuestions.Replace(terminal).commandLine(),
                new NodeQuestions.Remove(terminal).commandLine());
    }
}
