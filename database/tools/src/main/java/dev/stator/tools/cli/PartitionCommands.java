package dev.stator.tools.cli;

import dev.stator.model.admin.GroupCall.ListGroups;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.cli.AdminSubcommand.Terminal;
import dev.stator.tools.report.GroupTable;
import dev.stator.tools.report.PartitionTable;
import dev.stator.tools.report.RowBuffer;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The subcommands that list groups, tables and partitions. */
final class PartitionCommands {
    private PartitionCommands() {}

    static final class GroupsCommand extends AdminSubcommand {
        private final OptionSpec after =
                OptionSpec.builder("--after")
                        .type(String.class)
                        .paramLabel("GROUP")
                        .defaultValue("0")
                        .description("Continue the list after the partition with this number.")
                        .build();

        GroupsCommand(Terminal terminal) {
            super(
                    terminal,
                    "groups",
                    "Lists the leader and the replicas of each partition.",
                    "It lists 1,000 partitions at a time. A negative number after a node is the number of log entries that its replica lacks. A replica with a problem is marked down, missing, incomplete, behind, damaged, stopped or unknown. In JSON that is State, which is AWAY for down, and OK without a problem.");
            spec().addOption(after);
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            return print(
                    client.call(new ListGroups(Optional.of(after.getValue()))),
                    asJson,
                    GroupTable::of);
        }
    }

    static final class TablesCommand extends AdminSubcommand {
        TablesCommand(Terminal terminal) {
            super(
                    terminal,
                    "tables",
                    "Lists tables and global indexes, with their sizes and request rates.");
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            try (RowBuffer rows = new RowBuffer(asJson)) {
                PartitionTable all = new PartitionTable(rows);
                client.partitions(Optional.empty(), all::sumUp);
                all.printTables(out);
            }
            return ToolsCommand.OK;
        }
    }

    static final class PartitionsCommand extends AdminSubcommand {
        private final PositionalParamSpec table =
                PositionalParamSpec.builder()
                        .type(String.class)
                        .arity("0..1")
                        .paramLabel("TABLE")
                        .description("Show only this table and its indexes.")
                        .build();

        PartitionsCommand(Terminal terminal) {
            super(
                    terminal,
                    "partitions",
                    "Lists partitions, with their key ranges, sizes and request rates.",
                    "It also says why a partition is being split, or why it is not.");
            spec().addPositional(table);
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            Optional<String> name = Optional.ofNullable(table.getValue());
            try (RowBuffer rows = new RowBuffer(asJson)) {
                PartitionTable shown = new PartitionTable(rows);
                client.partitions(name, page -> shown.list(page, name));
                if (name.isPresent() && rows.isEmpty()) {
                    throw new IOException("there is no table '" + name.get() + "'");
                }
                shown.printPartitions(out);
            }
            return ToolsCommand.OK;
        }
    }
}
