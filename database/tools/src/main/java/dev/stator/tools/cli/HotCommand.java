package dev.stator.tools.cli;

import dev.stator.model.admin.CapacityCall.DescribeCapacity;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.cli.AdminSubcommand.Terminal;
import dev.stator.tools.report.HotTable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;

/** {@code stator admin hot}. */
final class HotCommand extends AdminSubcommand {
    private final OptionSpec account =
            option("--account", String.class, "ID", "Show only the tables of this account.");
    private final OptionSpec table =
            option("--table", String.class, "NAME", "Show only this table and its indexes.");
    private final OptionSpec seconds =
            option(
                    "--seconds",
                    Integer.class,
                    "N",
                    "How many seconds to look back, from 10 to 60. The counts may cover up to 10 more. Default: 60.");
    private final OptionSpec limit =
            option(
                    "--limit",
                    Integer.class,
                    "N",
                    "Show at most this many tables and indexes, up to 1000. Default: 100.");
    private final OptionSpec keys =
            option(
                    "--keys",
                    Integer.class,
                    "N",
                    "Show at most this many keys in each list, up to 25. Default: 10.");

    HotCommand(Terminal terminal) {
        super(
                terminal,
                "hot",
                "Shows the busiest and most throttled tables and keys of the last minute.",
                "It works without a quorum. The column 'limit' names the limit that throttled: ProvisionedThroughput, KeyRangeThroughput, MaxOnDemandThroughput or AccountLimit. In the mode report, a request beyond a limit counts both as throttled and as consumed.",
                "Keys are counted only for tables and indexes with Contributor Insights enabled, 100 of them at a time. A key's traffic is its read units plus three times its write units. Counts are estimates, but a key with more than 5 percent of a table's traffic is always listed.",
                "Keys are cut after 100 characters, and binary ones are shown in Base64. They stay in memory for about a minute, and appear in no metric or log. A restored table does not inherit Contributor Insights, except with restore-cluster.");
        List.of(account, table, seconds, limit, keys).forEach(spec()::addOption);
    }

    private static OptionSpec option(String flag, Class<?> type, String label, String description) {
        return OptionSpec.builder(flag)
                .type(type)
                .paramLabel(label)
                .description(description)
                .build();
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        return print(
                client.call(
                        new DescribeCapacity(
                                Optional.ofNullable(account.getValue()),
                                Optional.ofNullable(table.getValue()),
                                Optional.ofNullable(seconds.getValue()),
                                Optional.ofNullable(limit.getValue()),
                                Optional.ofNullable(keys.getValue()))),
                asJson,
                HotTable::of);
    }
}
