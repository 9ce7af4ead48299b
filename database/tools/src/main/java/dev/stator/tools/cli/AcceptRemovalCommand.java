package dev.stator.tools.cli;

import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.RegionCall.AcceptRemoval;
import dev.stator.model.admin.RegionCall.AcceptedRemoval;
import dev.stator.model.admin.ReplicationCall.EndedTable;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.report.ReplicationTable;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator admin accept-removal}. */
final class AcceptRemovalCommand extends AdminSubcommand {
    private final PositionalParamSpec table =
            PositionalParamSpec.builder()
                    .type(String.class)
                    .arity("1")
                    .required(true)
                    .paramLabel("TABLE")
                    .description("The table, as NAME or ACCOUNT/NAME.")
                    .build();
    private final OptionSpec incomplete =
            Flags.flag(
                    "--incomplete",
                    "Also open a replica that was still being filled. It may lack any of the items.");

    AcceptRemovalCommand(Terminal terminal) {
        super(
                terminal,
                "accept-removal",
                "Keeps a table whose replication has ended as a regional one.",
                "This ends the alarm ReplicationEnded. 'stator admin replication' lists such tables.");
        exitCodes(
                "The table is accepted.",
                "No such table waits, it may lack items and --incomplete is missing, or the command failed.");
        spec().addPositional(table).addOption(incomplete);
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        String name = table.getValue();
        List<EndedTable> named =
                client.replication().ended().stream()
                        .filter(each ->
                                ReplicationTable.isNamed(name, each.account(), each.table()))
                        .toList();
        if (named.size() != 1) {
            throw new RefusedCallException(
                    "",
                    (named.isEmpty()
                                    ? "no table '%s' waits after the end of its replication"
                                    : "several accounts have a table '%s': give ACCOUNT/NAME")
                            .formatted(name));
        }
        AcceptRemoval call =
                new AcceptRemoval(
                        named.getFirst().account(),
                        named.getFirst().table(),
                        incomplete.getValue());
        AcceptedRemoval accepted = client.ask(call);
        out.println(
                asJson
                        ? OperatorCallJson.writeAnswer(call, accepted).serialize()
                        : "%s/%s is a regional table"
                                .formatted(accepted.account(), accepted.table()));
        return ToolsCommand.OK;
    }
}
