package dev.stator.tools.cli;

import dev.stator.interchange.canary.CanaryTable;
import dev.stator.tools.canary.CanaryPlan;
import dev.stator.tools.canary.CanaryReport;
import dev.stator.tools.canary.CanaryRun;
import dev.stator.tools.canary.EndpointTally;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** {@code stator canary}: checks what clients get from each endpoint. */
final class CanaryCommand implements Callable<Integer> {
    private static final Duration REPORT_PERIOD = Duration.ofMinutes(1);
    private static final Duration UNLIMITED = Duration.ofDays(36_500);
    private static final int INTERVAL_SECONDS_MAX = 3_600;

    private final PrintStream out;
    private final PrintStream err;
    private final CommandSpec spec;
    private final ServerOptions server;
    private final OptionSpec rounds =
            OptionSpec.builder("--rounds")
                    .type(int.class)
                    .paramLabel("N")
                    .defaultValue("10")
                    .description(
                            "The number of rounds through each endpoint. With 0, run until stopped, and report each minute.")
                    .build();
    private final OptionSpec interval =
            OptionSpec.builder("--interval")
                    .type(double.class)
                    .paramLabel("SECONDS")
                    .defaultValue("1")
                    .description("The time from the start of one round to the start of the next.")
                    .build();
    private final OptionSpec table =
            Flags.option(
                    "--table",
                    String.class,
                    "NAME",
                    "Use this table, create it if it is missing, and keep it. Several canaries can share it. With an existing table, a canary can start even while the control plane is down. Default: a new table, which is deleted at the end.");
    private final OptionSpec json = Flags.flag("--json", "Print each report as one line of JSON.");

    CanaryCommand(PrintStream out, PrintStream err, Map<String, String> environment) {
        this.out = out;
        this.err = err;
        spec = CommandSpec.wrapWithoutInspection(this).name("canary");
        server = ServerOptions.ofSeveralEndpoints(spec, environment);
    }

    CommandSpec spec() {
        spec.mixinStandardHelpOptions(true);
        server.addTo(spec);
        spec.addOption(rounds).addOption(interval).addOption(table).addOption(json);
        spec.usageMessage()
                .description(
                        "Run it where your applications run. Each round opens a new connection, and runs the checks below with new random values. A call fails on an error, a wrong result, or no response within 5 s, and is not retried. The remaining calls of its check are not sent, and count as failed.",
                        ServerOptions.PROXIES)
                .footer(
                        "The checks of a round:",
                        "  item          PutItem, UpdateItem, GetItem, Query and DeleteItem each show the last write",
                        "  condition     an UpdateItem with a false condition is refused, and changes nothing",
                        "  batch         BatchGetItem and Scan return both items of a BatchWriteItem",
                        "  transaction   TransactGetItems shows the writes of TransactWriteItems and ExecuteTransaction",
                        "  statement     BatchExecuteStatement and ExecuteStatement find the item",
                        "  index         a global index and an eventually consistent read have the item within 5 s",
                        "  stream        GetRecords returns the change within 5 s",
                        "  table         ListTables has the table",
                        "Examples:",
                        "  stator canary --endpoint http://10.0.0.1:8000,http://10.0.0.2:8000,http://10.0.0.3:8000",
                        "  stator canary --rounds 0 --table canary --json")
                .exitCodeList(
                        ExitCodes.of(
                                "Every call passed.",
                                "A call failed, or the table could not be created."));
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        int count = rounds.getValue();
        double seconds = interval.getValue();
        if (count < 0) {
            throw new ParameterException(spec.commandLine(), "--rounds must not be negative");
        }
        if (!(seconds >= 0 && seconds <= INTERVAL_SECONDS_MAX)) {
            throw new ParameterException(
                    spec.commandLine(), "--interval must be from 0 to " + INTERVAL_SECONDS_MAX);
        }
        Duration period = Duration.ofMillis(Math.round(seconds * 1_000));
        boolean isEndless = count == 0;
        CanaryPlan plan =
                new CanaryPlan(
                        server.targets(true), server.credentials(), server.caBundle(), kept());
        try (CanaryRun run = new CanaryRun(plan, err::println, err::println)) {
            run.prepare();
            CanaryReport report;
            do {
                Instant from = now();
                List<EndpointTally> tallies =
                        isEndless
                                ? run.measure(Integer.MAX_VALUE, period, REPORT_PERIOD)
                                : run.measure(count, period, UNLIMITED);
                report = new CanaryReport(from, now(), tallies);
                out.println(json.getValue() ? report.asJson() : report.asText(!isEndless));
            } while (isEndless && !run.isStopping() && !out.checkError());
            return report.passes() ? ToolsCommand.OK : ToolsCommand.FAILED;
        }
    }

    private Optional<CanaryTable> kept() {
        try {
            return Optional.ofNullable(table.<String>getValue())
                    .map(name -> new CanaryTable(name, true));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--table: " + e.getMessage(), e);
        }
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS);
    }
}
