package dev.stator.tools.cli;

import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.cli.Question.Terminal;
import dev.stator.tools.report.GroupTable;
import dev.stator.tools.report.PartitionTable;
import java.io.IOException;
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
        String operation() {
            return "ListGroups";
        }

        @Override
        String body() {
            return AdminClient.startAfter(after.getValue());
        }

        @Override
        String forPeople(String answer) {
            return GroupTable.of(answer);
        }
    }

    /** One that reads all pages of partitions. */
    abstract static class PartitionQuestion extends Question {
        PartitionQuestion(Terminal terminal, String name, String header) {
            super(terminal, name, header);
        }

        @Override
        String operation() {
            return "ListPartitions";
        }

        @Override
        String body() {
            return "{}";
        }

        final PartitionTable all(AdminClient client) throws IOException, InterruptedException {
            PartitionTable all = new PartitionTable();
            Optional<String> last = all.add(client.ask(operation(), body()));
            while (last.isPresent()) {
                last = all.add(client.ask(operation(), AdminClient.startAfter(last.get())));
            }
            return all;
        }
    }

    static final class Tables extends PartitionQuestion {
        Tables(Terminal terminal) {
            super(
                    terminal,
                    "tables",
                    "Lists tables and global indexes: partitions, sizes and requests.");
        }

        @Override
        String answer(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            return all(client).tables(asJson);
        }
    }

    static final class Partitions extends PartitionQuestion {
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
        String answer(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            PartitionTable all = all(client);
            String name = table.getValue();
            if (name != null && !all.keepOnly(name)) {
                throw new IOException("there is no table '" + name + "'");
            }
            return all.partitions(asJson);
        }
    }
}
