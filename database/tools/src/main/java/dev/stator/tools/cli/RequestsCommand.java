package dev.stator.tools.cli;

import dev.stator.interchange.DisplayText;
import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.TestCall.Fault;
import dev.stator.model.admin.TestCall.GetRequests;
import dev.stator.model.admin.TestCall.RecentRequest;
import dev.stator.model.admin.TestCall.RecentRequests;
import dev.stator.tools.admin.AdminClient;
import java.io.IOException;
import java.io.PrintStream;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.OptionSpec;

/** {@code stator requests}: prints the requests that a server keeps. */
final class RequestsCommand extends AdminSubcommand {
    private static final long POLL_MILLIS = 100;
    private static final int BODY_CHARS_MAX = 300;
    private static final int MESSAGE_CHARS_MAX = 1_000;

    private final PrintStream err;
    private final OptionSpec follow = Flags.flag("--follow", "Keep printing new requests.");
    private final OptionSpec allAccounts =
            Flags.flag(
                    "--all-accounts",
                    "Print the requests of every account. With credentials, only an operator may.");

    RequestsCommand(Terminal terminal, PrintStream err) {
        super(
                terminal,
                "requests",
                "Prints the requests that the server has had.",
                "Each request of the access key's account is one line, with its result, its consumed capacity and the beginning of its body. Each of its faults is a further line. With --json the line has the whole body. The server must run with --in-memory, --faults or --request-log.");
        this.err = err;
        spec().addOption(follow).addOption(allAccounts);
        exitCodes("The requests are printed.", "The server has refused, or cannot be reached.");
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        long after = 0;
        while (!out.checkError()) {
            RecentRequests page = client.ask(new GetRequests(after, allAccounts.getValue()));
            if (page.incomplete()) {
                err.println(
                        "stator: some requests are missing here: the server keeps only the last");
            }
            for (RecentRequest request : page.requests()) {
                out.println(asJson ? OperatorCallJson.write(request).serialize() : lineOf(request));
            }
            // A server that was started again counts from the beginning.
            after = page.last() < after ? 0 : page.last();
            if (!page.more() && !follow.<Boolean>getValue()) {
                break;
            }
            if (!page.more()) {
                Thread.sleep(POLL_MILLIS);
            }
        }
        return ToolsCommand.OK;
    }

    private static String lineOf(RecentRequest request) {
        String result =
                request.error().orElse(request.status() < 300 ? "ok" : "HTTP " + request.status())
                        + request.message()
                                .map(text -> " (" + DisplayText.text(text, MESSAGE_CHARS_MAX) + ")")
                                .orElse("");
        return String.format(
                        Locale.ROOT,
                        "%tFT%<tT.%<tLZ %s %s %s, %.1f ms, %.1f RCU, %.1f WCU: %s",
                        request.time().atOffset(ZoneOffset.UTC),
                        request.accountId(),
                        request.operation(),
                        result,
                        request.millis(),
                        request.readUnits(),
                        request.writeUnits(),
                        DisplayText.text(request.body(), BODY_CHARS_MAX))
                + request.faults().stream()
                        .map(RequestsCommand::lineOf)
                        .collect(Collectors.joining());
    }

    private static String lineOf(Fault fault) {
        String text = "%s: %s %s".formatted(fault.kind(), fault.description(), fault.advice());
        return System.lineSeparator() + "  fault " + DisplayText.text(text, MESSAGE_CHARS_MAX);
    }
}
