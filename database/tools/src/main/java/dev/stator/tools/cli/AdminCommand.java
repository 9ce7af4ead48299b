package dev.stator.tools.cli;

import dev.stator.interchange.command.CommandList;
import dev.stator.tools.cli.AdminSubcommand.Terminal;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code stator admin}: the operators' subcommands, which reach a cluster through any of its nodes.
 */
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
                        new NodeCommands.HealthCommand(terminal).commandLine(),
                        new AlarmsCommand(terminal).commandLine(),
                        new AvailabilityCommand(terminal).commandLine(),
                        new NodeCommands.EventsCommand(terminal).commandLine(),
                        new ScrubCommand(terminal).commandLine()));
        groups.put(
                "Nodes",
                List.of(
                        new NodeCommands.NodesCommand(terminal).commandLine(),
                        new NodeCommands.DrainCommand(terminal, "drain", true).commandLine(),
                        new NodeCommands.DrainCommand(terminal, "undrain", false).commandLine(),
                        new NodeCommands.ReplaceCommand(terminal).commandLine(),
                        new NodeCommands.RemoveCommand(terminal).commandLine()));
        groups.put(
                "Upgrades",
                List.of(
                        new RolloutCommand(out, environment).commandLine(),
                        new FinishUpgradeCommand(out, environment).commandLine(),
                        new UpgradeCheckCommand(out, environment).commandLine()));
        groups.put(
                "Tables and load",
                List.of(
                        new PartitionCommands.TablesCommand(terminal).commandLine(),
                        new PartitionCommands.PartitionsCommand(terminal).commandLine(),
                        new PartitionCommands.GroupsCommand(terminal).commandLine(),
                        new SlowCommand(terminal).commandLine(),
                        new HotCommand(terminal).commandLine(),
                        new ThrottlingCommand(terminal).commandLine()));
        groups.put("Policies", List.of(new ExplainCommand(terminal).commandLine()));
        groups.put(
                "Global tables",
                List.of(
                        new ReplicationCommand(terminal).commandLine(),
                        new PauseCommand(terminal, true).commandLine(),
                        new PauseCommand(terminal, false).commandLine(),
                        new RemoveRegionCommand(terminal).commandLine(),
                        new ReconcileCommand(terminal).commandLine(),
                        new AcceptRemovalCommand(terminal).commandLine()));
        groups.put(
                "Backups and restores",
                List.of(
                        new ArchiveCommands.ArchiveCommand(terminal).commandLine(),
                        new ArchiveCheckCommand(terminal).commandLine(),
                        new ArchiveCommands.RestoreCommand(terminal).commandLine(),
                        new RestoreClusterCommand(out, environment).commandLine(),
                        new ArchiveCommands.JobsCommand(terminal).commandLine(),
                        new AcceptLossCommand(terminal).commandLine(),
                        new ConfirmClockCommand(terminal).commandLine()));
        return groups;
    }
}
