package dev.stator.tools.cli;

import dev.stator.tools.floor.BareLog;
import dev.stator.tools.floor.BareServer;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code stator bare-server}. */
final class BareServerCommand implements Callable<Integer> {
    private final PrintStream out;
    private final OptionSpec port =
            OptionSpec.builder("--port")
                    .type(Integer.class)
                    .paramLabel("PORT")
                    .defaultValue("0")
                    .description("Listen on this port; 0 takes any free one.")
                    .build();
    private final OptionSpec logDir =
            Flags.option(
                    "--log-dir",
                    Path.class,
                    "DIR",
                    "Acknowledge a write once it is synced to two of three temporary files in this directory.");

    BareServerCommand(PrintStream out) {
        this.out = out;
    }

    CommandSpec spec() {
        CommandSpec spec =
                CommandSpec.wrapWithoutInspection(this)
                        .name("bare-server")
                        .mixinStandardHelpOptions(true)
                        .addOption(port)
                        .addOption(logDir);
        spec.usageMessage()
                .description(
                        "One Netty event loop reads each request, and returns the response that 'stator bench' expects. Ctrl-C stops it.");
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path directory = logDir.getValue();
        if (directory == null) {
            serve(Optional.empty());
        } else {
            try (BareLog log = new BareLog(directory)) {
                serve(Optional.of(log::append));
            }
        }
        return ToolsCommand.OK;
    }

    private void serve(Optional<BareServer.Log> log) throws IOException, InterruptedException {
        try (BareServer server = BareServer.start(port.getValue(), log)) {
            out.println("bare server at http://127.0.0.1:" + server.address().getPort());
            out.flush();
            server.awaitClose();
        }
    }
}
