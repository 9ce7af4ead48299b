package dev.stator.tools.cli;

import dev.stator.model.admin.GroupCall.ListGroups;
import dev.stator.model.admin.GroupCall.Partition;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.cli.Question.Terminal;
import dev.stator.tools.report.GroupTable;
import dev.stator.tools.report.PartitionTable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The subcommands that list groups, tables and partitions. */
final class PartitionQuestions {
    private PartitionQuestions() {}

    static final class Groups extends Question {
        private final OptionSpec after =
                OptionSpec.builder("--after")
                        .type(String.class)
                        .paramLabel("GROUP")
                        .defaultValue("0")
                        .description("Go on behind this group.")
                        .build();

        Groups(Terminal terminal) {
            super(
                    terminal,
                    "groups",
                    "Lists the groups of partitions, 1,000 at a time: who leads, who are members, how each is, and how many"
                            + " entries of the log each lacks.");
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

    static final class Tables extends Question {
        Tables(Terminal terminal) {
            super(
                    terminal,
                    "tables",
                    "Lists tables and global indexes: partitions, sizes and requests.");
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            out.println(new PartitionTable(client.partitions()).byTable(asJson));
            return ToolsCommand.OK;
        }
    }

    static final class Partitions extends Question {
        private final PositionalParamSpec table =
                PositionalParamSpec.builder()
                        .type(String.class)
                        .arity("0..1")
                        .paramLabel("TABLE")
                        .description("Only those of this table and its indexes.")
                        .build();

        Partitions(Terminal terminal) {
            super(
                    terminal,
                    "partitions",
                    "Lists partitions: ranges, sizes, requests, and splits with their reasons.");
            spec().addPositional(table);
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            String name = table.getValue();
            List<Partition> shown =
                    client.partitions().stream()
                            .filter(each -> name == null || name.equals(each.table()))
                            .toList();
            if (name != null && shown.isEmpty()) {
                throw new IOException("there is no table '" + name + "'");
            }
            out.println(new PartitionTable(shown).byPartition(asJson));
            return ToolsCommand.OK;
        }
    }
}
