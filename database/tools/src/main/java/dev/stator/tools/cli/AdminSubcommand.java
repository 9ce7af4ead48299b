package dev.stator.tools.cli;

import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The base of the subcommands of {@code stator admin} that call one endpoint, and print text or
 * JSON.
 */
abstract class AdminSubcommand implements Callable<Integer> {
    static final long WAIT_STEP_MILLIS = 500;

    /** A wait times out after this long without progress. */
    static final long STALLED_NANOS = TimeUnit.MINUTES.toNanos(1);

    final PrintStream out;
    private final CommandSpec spec;
    private final ServerOptions server;
    private final OptionSpec json = Flags.flag("--json", "Print the result as JSON.");

    /** A subcommand's output stream and environment variables. */
    record Terminal(PrintStream out, Map<String, String> environment) {}

    /** Takes the line for the list of commands, and the further paragraphs of the help. */
    AdminSubcommand(Terminal terminal, String name, String header, String... description) {
        out = terminal.out();
        spec = CommandSpec.wrapWithoutInspection(this).name(name);
        spec.mixinStandardHelpOptions(true).addOption(json);
        server = new ServerOptions(spec, terminal.environment());
        server.addTo(spec);
        spec.usageMessage().header(header).description(description);
    }

    /** Declares exit codes that mean more than success and failure. */
    final void exitCodes(String ok, String failed) {
        spec.usageMessage().exitCodeList(ExitCodes.of(ok, failed));
    }

    CommandSpec spec() {
        return spec;
    }

    CommandLine commandLine() {
        return new CommandLine(spec);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (ClientLoop loop = new ClientLoop(server.caBundle());
                BlockingClient client =
                        new BlockingClient(loop, server.directEndpoint(), server.credentials())) {
            return run(new AdminClient(client), json.getValue());
        }
    }

    /** Prints the answer, and returns the exit code. */
    abstract int run(AdminClient client, boolean asJson) throws IOException, InterruptedException;

    /** Prints an answer as JSON or text, and returns the exit code of a success. */
    final <A> int print(Answered<A> answered, boolean asJson, Function<A, String> asText) {
        out.println(asJson ? answered.json() : asText.apply(answered.answer()));
        return ToolsCommand.OK;
    }
}
