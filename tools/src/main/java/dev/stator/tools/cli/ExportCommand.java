package dev.stator.tools.cli;

import dev.stator.tools.transfer.Export;
import dev.stator.tools.transfer.ExportPlan;
import dev.stator.tools.transfer.ExportPlan.Form;
import dev.stator.tools.transfer.ImportPlan;
import dev.stator.tools.transfer.TransferException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** {@code stator export}: writes the items of a table to a file. */
final class ExportCommand implements Callable<Integer> {
    private final PrintStream out;
    private final PrintStream err;
    private final CommandSpec spec;
    private final ServerOptions server;
    private final OptionSpec table =
            OptionSpec.builder("--table")
                    .type(String.class)
                    .required(true)
                    .paramLabel("NAME")
                    .description("The table.")
                    .build();
    private final OptionSpec output =
            OptionSpec.builder("--output", "-o")
                    .type(Path.class)
                    .paramLabel("FILE")
                    .description(
                            "Where to; packed if it ends in .gz. With --format service a folder. Default: the standard"
                                    + " output.")
                    .build();
    private final OptionSpec format =
            Flags.option(
                    "--format",
                    String.class,
                    "NAME",
                    "jsonl, csv, tsv, or service for the folder that the service's export makes. Default: by the"
                            + " name of the file, else jsonl.");
    private final OptionSpec consistent =
            Flags.flag("--consistent", "Read all that was written before; costs twice as much.");
    private final OptionSpec rate =
            Flags.option(
                    "--rate",
                    Double.class,
                    "N",
                    "Read units a second at most. Default: what the server gives.");
    private final OptionSpec connections =
            OptionSpec.builder("--connections")
                    .type(Integer.class)
                    .paramLabel("N")
                    .defaultValue("8")
                    .description("Read so many segments at once. Default: 8.")
                    .build();

    private final OptionSpec restart =
            Flags.flag("--restart", "Begin anew, even if an interrupted export could go on.");

    ExportCommand(PrintStream out, PrintStream err, Map<String, String> environment) {
        this.out = out;
        this.err = err;
        spec = CommandSpec.wrapWithoutInspection(this).name("export");
        server = new ServerOptions(spec, environment);
    }

    CommandSpec spec() {
        spec.mixinStandardHelpOptions(true);
        List.of(table, output, format, consistent, rate, connections, restart)
                .forEach(spec::addOption);
        server.addTo(spec);
        spec.usageMessage()
                .sortOptions(false)
                .header("Writes the items of a table of any server of the API to a file.", "")
                .footer(
                        "",
                        "Every format holds every value: 'stator import' makes the same table of it. What is written",
                        "to the table meanwhile may be in it or not. The same command goes on with an export to a",
                        "file or folder that was interrupted.",
                        "",
                        "Examples:",
                        "  stator export --table people --output people.csv",
                        "  stator export --table orders --format service --output backup",
                        "",
                        "Exit codes: 0 all items are there, 1 it could not go on, 2 wrong flags.",
                        "");
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, TransferException {
        ExportPlan plan = plan();
        Export.Result result;
        try (TransferLine line = new TransferLine(err, "export of " + plan.table())) {
            result = new Export(plan, out, line).run();
        }
        (plan.output() == null && plan.form() != Form.SERVICE ? err : out)
                .printf(
                        Locale.ROOT,
                        "%,d items in %s; %,.1f read units%n",
                        result.items(),
                        result.where(),
                        result.readUnits());
        return ToolsCommand.OK;
    }

    private ExportPlan plan() {
        Double units = rate.getValue();
        if (units != null && units <= 0) {
            throw wrong("--rate must be positive");
        }
        int segments = connections.getValue();
        if (segments <= 0) {
            throw wrong("--connections must be positive");
        }
        Path path = output.getValue();
        boolean isStandard = path == null || path.toString().equals("-");
        return new ExportPlan(
                table.getValue(),
                isStandard ? null : path,
                form(isStandard ? "" : path.toString().toLowerCase(Locale.ROOT)),
                consistent.getValue(),
                units == null ? Double.POSITIVE_INFINITY : units,
                restart.getValue(),
                new ImportPlan.Destination(
                        server.endpoint(), server.credentials(), server.authorities(), segments));
    }

    private Form form(String file) {
        @Nullable String name = format.getValue();
        if (name == null) {
            String plain = file.toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
            if (plain.matches(".*\\.(xlsx?|ods|parquet|avro|ion|xml|ya?ml|zip|tar|zst|bz2|xz)")) {
                throw wrong(
                        "export cannot write the format of "
                                + file
                                + "; name a .jsonl, .csv or .tsv file, or give --format");
            }
            if (plain.endsWith(".csv")) {
                return Form.CSV;
            }
            return plain.endsWith(".tsv") ? Form.TSV : Form.JSONL;
        }
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "jsonl" -> Form.JSONL;
            case "csv" -> Form.CSV;
            case "tsv" -> Form.TSV;
            case "service" -> Form.SERVICE;
            default -> throw wrong("--format is jsonl, csv, tsv or service, not " + name);
        };
    }

    private ParameterException wrong(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
