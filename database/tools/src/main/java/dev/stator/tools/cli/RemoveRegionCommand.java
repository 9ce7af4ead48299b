package dev.stator.tools.cli;

import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.RegionCall.RegionReplica;
import dev.stator.model.admin.RegionCall.RegionReplicas;
import dev.stator.model.admin.RegionCall.RemoveRegion;
import dev.stator.tools.admin.AdminClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator admin remove-region}. */
final class RemoveRegionCommand extends AdminSubcommand {
    private final PositionalParamSpec region =
            PositionalParamSpec.builder()
                    .type(String.class)
                    .arity("1")
                    .required(true)
                    .paramLabel("REGION")
                    .description("The region that is lost.")
                    .build();
    private final OptionSpec yes =
            Flags.flag("--yes", "Remove the replicas. This cannot be undone.");

    RemoveRegionCommand(Terminal terminal) {
        super(
                terminal,
                "remove-region",
                "Removes a lost region from this region's global tables, for good.",
                "Without --yes it only lists the tables, and up to when the region's writes have arrived. The other replicas of these tables follow. If the region returns, its tables become regional and keep their items, and 'stator admin reconcile' fetches the writes that had not arrived.");
        exitCodes(
                "No table has a replica in the region any more.",
                "Replicas remain, the region is unknown, or the command failed.");
        spec().addPositional(region).addOption(yes);
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        String name = region.getValue();
        boolean isConfirmed = yes.getValue();
        List<RegionReplica> all = new ArrayList<>();
        Optional<String> after = Optional.empty();
        RemoveRegion call;
        do {
            call = new RemoveRegion(name, isConfirmed, after);
            RegionReplicas page = client.ask(call);
            all.addAll(page.replicas());
            if (!asJson) {
                page.replicas().forEach(replica -> out.println(line(replica)));
            }
            after = page.lastTable();
        } while (after.isPresent());
        if (asJson) {
            out.println(
                    OperatorCallJson.writeAnswer(call, new RegionReplicas(all, after)).serialize());
        } else if (all.isEmpty()) {
            out.println("no global table has a replica in " + name);
        } else {
            out.println(
                    isConfirmed
                            ? name + " is removed from these tables"
                            : "Later writes may be lost. To remove "
                                    + name
                                    + " from these tables for good, add --yes.");
        }
        return isConfirmed || all.isEmpty() ? ToolsCommand.OK : ToolsCommand.FAILED;
    }

    private static String line(RegionReplica replica) {
        return replica.accountId()
                + "/"
                + replica.tableName()
                + ": "
                + replica.arrivedUpTo()
                        .map(time -> "its writes have arrived up to " + time)
                        .orElse("it is not known that all its items have arrived")
                + (replica.incomplete()
                        ? "; the table is not filled yet, and stays CREATING until 'stator admin accept-removal --incomplete'"
                        : "");
    }
}
