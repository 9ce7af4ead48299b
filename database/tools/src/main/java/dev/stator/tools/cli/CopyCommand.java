package dev.stator.tools.cli;

import dev.stator.tools.copy.TableCopy;
import dev.stator.tools.transfer.TransferException;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code stator copy}: copies a table to another server, and keeps it current. */
final class CopyCommand implements Callable<Integer> {
    private final PrintStream out;
    private final PrintStream err;
    private final CommandSpec spec;
    private final PairOptions pair;
    private final OptionSpec follow =
            Flags.flag(
                    "--follow",
                    "After the copy, apply the source's stream until 'stator cutover' takes over.");
    private final OptionSpec dryRun =
            Flags.flag(
                    "--dry-run",
                    "Only say what capacity the copy needs, and which settings it leaves out.");
    private final OptionSpec overwrite =
            Flags.flag(
                    "--overwrite",
                    "Accept a target that has items, and make it equal to the source. The items that this replaces or deletes are saved in the --state folder.");
    private final OptionSpec loseWrites =
            Flags.flag(
                    PairOptions.LOSE_WRITES,
                    "Overwrite the target even after a cut-over to it. The application's writes to it are undone.");
    private final OptionSpec restart =
            Flags.flag("--restart", "Start over, and do not continue from the checkpoint.");

    CopyCommand(PrintStream out, PrintStream err, Map<String, String> environment) {
        this.out = out;
        this.err = err;
        spec = CommandSpec.wrapWithoutInspection(this).name("copy");
        pair = new PairOptions(spec, environment);
    }

    CommandSpec spec() {
        pair.addTo(spec, List.of(follow, dryRun, overwrite, loseWrites, restart));
        spec.usageMessage()
                .description(
                        "A missing target is created with the source's keys and indexes, on demand. The source is never changed. Without --follow, the copy may or may not include what is written meanwhile.",
                        "After an interruption, run the same command again to continue. Throttled and failed requests are retried for as long as it takes, once the server has answered.",
                        ServerOptions.PROXIES)
                .footer(
                        "Examples:",
                        "  stator copy --from http://old:8000 --to http://new:8000 --table orders --follow")
                .exitCodeList(
                        ExitCodes.of(
                                "All items were copied, or a cut-over has taken over.",
                                "The copy was refused, or could not continue."));
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, TransferException {
        TableCopy.Options options =
                new TableCopy.Options(
                        follow.getValue(),
                        overwrite.getValue(),
                        loseWrites.getValue(),
                        restart.getValue(),
                        dryRun.getValue());
        try (StatusLine line = new StatusLine(err)) {
            line.print(out, TableCopy.run(pair.plan(), options, line));
        }
        return ToolsCommand.OK;
    }
}
