package dev.stator.tools.cli;

import dev.stator.tools.copy.Cutover;
import dev.stator.tools.transfer.TransferException;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code stator cutover}: ends a copy, so that the application can move to its target. */
final class CutoverCommand implements Callable<Integer> {
    private final PrintStream out;
    private final PrintStream err;
    private final CommandSpec spec;
    private final PairOptions pair;
    private final OptionSpec noCompare =
            Flags.flag(
                    "--no-compare",
                    "Read the source's stream to its end, and do not compare the tables. The command asks you to disable that stream, and refuses one that is disabled already.");
    private final OptionSpec timeout =
            PairOptions.seconds(
                    "--timeout",
                    600,
                    "Give up if the target has not caught up in this time. Comparisons do not count.");

    CutoverCommand(PrintStream out, PrintStream err, Map<String, String> environment) {
        this.out = out;
        this.err = err;
        spec = CommandSpec.wrapWithoutInspection(this).name("cutover");
        pair = new PairOptions(spec, environment);
    }

    CommandSpec spec() {
        pair.addTo(spec, List.of(noCompare, timeout));
        spec.usageMessage()
                .description(
                        "Run it after the application has stopped writing, with the flags and the --state folder of 'stator copy --follow'. It takes over from that copy, applies the last records, and compares both tables.",
                        "It then enables the target's stream, and gives the target the tag stator:cutover. From then on, a copy or repair in the old direction is refused, and 'stator copy --follow' with --from and --to swapped keeps the old table current.",
                        ServerOptions.PROXIES)
                .footer(
                        "Examples:",
                        "  stator cutover --from http://old:8000 --to http://new:8000 --table orders")
                .exitCodeList(
                        ExitCodes.of(
                                "The target has everything, and the application can use it.",
                                "This command has not cut over."));
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, TransferException {
        boolean skipsComparison = noCompare.getValue();
        try (StatusLine line = new StatusLine(err)) {
            line.print(
                    out, Cutover.run(pair.plan(), !skipsComparison, pair.duration(timeout), line));
        }
        out.println(
                "the application can use the target now; 'stator copy --follow' with --from and --to swapped keeps the way back");
        return ToolsCommand.OK;
    }
}
