package dev.stator.tools.cli;

import dev.stator.model.admin.MonitorCall.ListSlowRequests;
import dev.stator.model.admin.MonitorCall.SlowRequests;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import dev.stator.tools.cli.AdminSubcommand.Terminal;
import dev.stator.tools.report.SlowRequestTable;
import java.io.IOException;
import java.util.Objects;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/** {@code stator admin slow}. */
final class SlowCommand extends AdminSubcommand {
    private static final int LIMIT_MAX = 1_000;

    private final OptionSpec table =
            Flags.text("--table", "NAME", "Show only the requests for tables of this name.")
                    .build();
    private final OptionSpec requestId =
            Flags.text(
                            "--request-id",
                            "ID",
                            "Show only the request with this ID, which SDKs report.")
                    .build();
    private final OptionSpec since =
            OptionSpec.builder("--since")
                    .type(long.class)
                    .converters(AvailabilityCommand::seconds)
                    .paramLabel("DURATION")
                    .defaultValue("1h")
                    .description("How far back, such as 90s, 15m or 2d.")
                    .build();
    private final OptionSpec limit =
            OptionSpec.builder("--limit")
                    .type(int.class)
                    .converters(SlowCommand::limit)
                    .paramLabel("N")
                    .defaultValue("20")
                    .description("List the newest N requests, 1,000 at most.")
                    .build();

    SlowCommand(Terminal terminal) {
        super(
                terminal,
                "slow",
                "Lists slow requests, and where their time went.",
                "It works without a quorum. A request for items is listed if it took slowRequestTime or longer. Each node keeps its latest 4,000 in memory, and of each second only the slowest 100. They have no keys and no values.",
                "The stages are in milliseconds, the longest first. docs/operate/slow.md explains them.");
        spec().addOption(table).addOption(requestId).addOption(since).addOption(limit);
        exitCodes(
                "All nodes have answered.",
                "A node has not answered, so the list may lack requests.");
    }

    private static int limit(String text) {
        int limit = text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : 0;
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new TypeConversionException(
                    "'" + text + "' is not a number from 1 to " + LIMIT_MAX);
        }
        return limit;
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        Answered<SlowRequests> answered =
                client.call(
                        new ListSlowRequests(
                                Objects.requireNonNullElse(table.<String>getValue(), "")
                                        .replaceFirst("^arn:[^/]*:table/", ""),
                                Objects.requireNonNullElse(requestId.getValue(), ""),
                                Math.clamp(since.<Long>getValue(), 1, Integer.MAX_VALUE),
                                limit.getValue()));
        SlowRequestTable listed =
                new SlowRequestTable(
                        answered.answer(),
                        table.getValue() != null || requestId.getValue() != null);
        out.println(asJson ? answered.json() : listed.asText());
        return listed.isComplete() ? ToolsCommand.OK : ToolsCommand.FAILED;
    }
}
