package dev.stator.tools.cli;

import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.report.NodeTable;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A subcommand of {@code stator admin} that asks one question. */
abstract class Question implements Callable<Integer> {
    static final long WAIT_STEP_MILLIS = 500;

    /** A wait is given up once nothing has moved for this long. */
    static final long STALLED_NANOS = TimeUnit.MINUTES.toNanos(1);

    final PrintStream out;
    private final CommandSpec spec;
    private final ServerOptions server;
    private final OptionSpec json = Flags.flag("--json", "Print the answer as JSON.");

    /** Where a question prints, and the variables that it reads. */
    record Terminal(PrintStream out, Map<String, String> environment) {}

    Question(Terminal terminal, String name, String header) {
        out = terminal.out();
        spec = CommandSpec.wrapWithoutInspection(this).name(name);
        spec.mixinStandardHelpOptions(true).addOption(json);
        server = new ServerOptions(spec, terminal.environment());
        server.addTo(spec);
        spec.usageMessage().sortOptions(false).header(header, "");
    }

    CommandSpec spec() {
        return spec;
    }

    CommandLine commandLine() {
        return new CommandLine(spec);
    }

    abstract String operation();

    abstract String body();

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (ClientLoop loop = new ClientLoop(server.authorities());
                WaitingClient client =
                        new WaitingClient(loop, server.directEndpoint(), server.credentials())) {
            return run(new AdminClient(client), json.getValue());
        }
    }

    /** Prints the answer, and returns the exit code. */
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        out.println(answer(client, asJson));
        return ToolsCommand.OK;
    }

    String answer(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        String text = client.ask(operation(), body());
        return asJson ? text : forPeople(text);
    }

    /** The answer as a table. */
    String forPeople(String answer) {
        return NodeTable.of(answer);
    }
}
