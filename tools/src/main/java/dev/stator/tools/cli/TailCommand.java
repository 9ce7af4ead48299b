package dev.stator.tools.cli;

import dev.stator.tools.transfer.Tail;
import dev.stator.tools.transfer.TailPlan;
import dev.stator.tools.transfer.TransferException;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator tail}: prints the changes of a table as they come. */
final class TailCommand implements Callable<Integer> {
    private final PrintStream out;
    private final PrintStream err;
    private final CommandSpec spec;
    private final ServerOptions server;
    private final PositionalParamSpec table =
            PositionalParamSpec.builder()
                    .type(String.class)
                    .arity("1")
                    .required(true)
                    .paramLabel("TABLE")
                    .description("The table; it must have a stream.")
                    .build();
    private final OptionSpec fromStart =
            Flags.flag("--from-start", "Begin with the oldest change that the stream still has.");

    private final OptionSpec streams =
            Flags.option(
                    "--streams-endpoint",
                    String.class,
                    "URL",
                    "Where to read the stream. Default: AWS_ENDPOINT_URL_DYNAMODB_STREAMS, else the host that DynamoDB has for it, else the endpoint.");

    TailCommand(PrintStream out, PrintStream err, Map<String, String> environment) {
        this.err = err;
        this.out = out;
        spec = CommandSpec.wrapWithoutInspection(this).name("tail");
        server = new ServerOptions(spec, environment);
    }

    CommandSpec spec() {
        spec.mixinStandardHelpOptions(true);
        spec.addPositional(table).addOption(fromStart);
        server.addTo(spec);
        spec.addOption(streams);
        spec.usageMessage()
                .sortOptions(false)
                .header("Prints the changes of a table of any server of the API as they come.", "")
                .footer(
                        "",
                        "Each change is one line of JSON, as GetRecords gives it. Changes of one item come in their",
                        "order. Ends when the stream does.",
                        "",
                        "Examples:",
                        "  stator tail orders",
                        "  stator tail orders --from-start | jq -c '[.eventName, .dynamodb.Keys]'",
                        "",
                        "Exit codes: 0 the stream has ended, 1 it could not go on, 2 wrong flags.",
                        "");
        return spec;
    }

    @Override
    public Integer call() throws InterruptedException, TransferException {
        new Tail(
                        new TailPlan(
                                table.getValue(),
                                fromStart.getValue(),
                                server.endpoint(),
                                server.streamsEndpoint(streams.getValue()),
                                server.credentials(),
                                server.authorities()),
                        out,
                        err::println)
                .run();
        return ToolsCommand.OK;
    }
}
