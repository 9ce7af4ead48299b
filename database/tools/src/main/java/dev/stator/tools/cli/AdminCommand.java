package dev.stator.tools.cli;

import dev.stator.interchange.command.CommandList;
import dev.stator.tools.cli.Question.Terminal;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
        Map<String, List<CommandLine>> groups = groups(new Terminal(out, environment));
        List<CommandList.Group> listed = new ArrayList<>();
        groups.forEach((heading, commands) ->
                listed.add(
                        new CommandList.Group(
                                heading, commands.stream().map(AdminCommand::entryOf).toList())));
        CommandSpec spec =
                CommandSpec.wrapWithoutInspection(new CommandList(listed))
                        .name("admin")
                        .mixinStandardHelpOptions(true);
        for (List<CommandLine> commands : groups.values()) {
            commands.forEach(command -> spec.addSubcommand(command.getCommandName(), command));
        }
        spec.usageMessage()
                .description(
                        "Any node with the role router answers. If the cluster has credentials, sign with an access key that has 'operator: true'.")
                .footer(
                        "Examples:",
                        "  stator admin health --replicas --wait 600",
                        "  stator admin nodes --endpoint http://10.0.0.1:8000",
                        "  stator admin drain beta");
        return spec;
    }

    /** The header of a subcommand is its line in the list. */
    private static CommandList.Entry entryOf(CommandLine command) {
        return new CommandList.Entry(
                command.getCommandName(), command.getCommandSpec().usageMessage().header()[0]);
    }

    private Map<String, List<CommandLine>> groups(Terminal terminal) {
        Map<String, List<CommandLine>> groups = new LinkedHashMap<>();
        groups.put(
                "Health",
                List.of(
                        new NodeQuestions.HealthCheck(terminal).commandLine(),
                        new AlarmsQuestion(terminal).commandLine(),
                        new AvailabilityQuestion(terminal).commandLine(),
                        new NodeQuestions.Events(terminal).commandLine(),
                        new ScrubQuestion(terminal).commandLine()));
        groups.put(
                "Nodes",
                List.of(
                        new NodeQuestions.Nodes(terminal).commandLine(),
                        new NodeQuestions.Drain(terminal, "drain", true).commandLine(),
                        new NodeQuestions.Drain(terminal, "undrain", false).commandLine(),
                        new NodeQuestions.Replace(terminal).commandLine(),
                        new NodeQuestions.Remove(terminal).commandLine(),
                        new UpgradeCheckCommand(out, environment).commandLine()));
        groups.put(
                "Tables and load",
                List.of(
                        new PartitionQuestions.Tables(terminal).commandLine(),
                        new PartitionQuestions.Partitions(terminal).commandLine(),
                        new PartitionQuestions.Groups(terminal).commandLine(),
                        new HotQuestion(terminal).commandLine(),
                        new ThrottlingQuestion(terminal).commandLine()));
        groups.put("Policies", List.of(new ExplainQuestion(terminal).commandLine()));
        groups.put(
                "Global tables",
                List.of(
                        new ReplicationQuestion(terminal).commandLine(),
                        new PauseQuestion(terminal, true).commandLine(),
                        new PauseQuestion(terminal, false).commandLine(),
                        new RemoveRegionQuestion(terminal).commandLine(),
                        new ReconcileQuestion(terminal).commandLine(),
                        new AcceptRemovalQuestion(terminal).commandLine()));
        groups.put(
                "Backups and restores",
                List.of(
                        new ArchiveQuestions.Archive(terminal).commandLine(),
                        new ArchiveCheckQuestion(terminal).commandLine(),
                        new ArchiveQuestions.Restore(terminal).commandLine(),
                        new RestoreClusterCommand(out, environment).commandLine(),
                        new ArchiveQuestions.Jobs(terminal).commandLine(),
                        new AcceptLossQuestion(terminal).commandLine(),
                        new ConfirmClockQuestion(terminal).commandLine()));
        return groups;
    }
}
