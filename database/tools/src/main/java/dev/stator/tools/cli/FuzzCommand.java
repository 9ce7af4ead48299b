package dev.stator.tools.cli;

import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.fuzz.FuzzPlan;
import dev.stator.tools.fuzz.FuzzResult;
import dev.stator.tools.fuzz.FuzzRun;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code stator fuzz}. */
final class FuzzCommand implements Callable<Integer> {
    private static final long CASES_PER_LINE = 10_000;

    private final PrintStream out;
    private final PrintStream err;
    private final OptionSpec endpoint =
            option(
                    "--endpoint",
                    URI.class,
                    "URL",
                    "http://localhost:8000",
                    "The endpoint to send requests to.");
    private final OptionSpec seed =
            option(
                    "--seed",
                    Long.class,
                    "N",
                    "1",
                    "The seed. It and a case's number determine that case.");
    private final OptionSpec from =
            option("--from", Long.class, "N", "0", "The number of the first case.");
    private final OptionSpec cases =
            option("--cases", Long.class, "N", "10000", "How many cases to run.");
    private final OptionSpec workers =
            option("--workers", Integer.class, "N", "4", "The number of parallel connections.");
    private final OptionSpec accessKey =
            option("--access-key", String.class, "ID", "any", "Sign with this access key.");
    private final OptionSpec secret =
            option("--secret-key", String.class, "SECRET", "any", "The secret of that key.");
    private final OptionSpec region =
            option("--region", String.class, "REGION", "us-east-1", "The region to sign for.");

    FuzzCommand(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    private static OptionSpec option(
            String name, Class<?> type, String label, String byDefault, String description) {
        return OptionSpec.builder(name)
                .type(type)
                .paramLabel(label)
                .defaultValue(byDefault)
                .description(description)
                .build();
    }

    CommandSpec spec() {
        CommandSpec spec =
                CommandSpec.wrapWithoutInspection(this)
                        .name("fuzz")
                        .mixinStandardHelpOptions(true)
                        .addOption(endpoint)
                        .addOption(seed)
                        .addOption(from)
                        .addOption(cases)
                        .addOption(workers)
                        .addOption(accessKey)
                        .addOption(secret)
                        .addOption(region);
        spec.usageMessage()
                .description(
                        "It mutates types, lengths, nesting, JSON, encodings, HTTP and signatures. It reports repeated errors with status 500, hangs, malformed responses, and items that a rejected request has changed.",
                        "It creates, changes and deletes tables whose names begin with fuzz-. Do not run it against a server that anyone depends on.")
                .exitCodeList(ExitCodes.of("Nothing was found.", "A fault was found."));
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        FuzzPlan plan =
                new FuzzPlan(
                        new Endpoint("server", endpoint.getValue()),
                        new Credentials(
                                accessKey.<String>getValue(),
                                secret.getValue(),
                                region.getValue(),
                                "dynamodb"),
                        seed.getValue(),
                        new FuzzPlan.Cases(from.getValue(), cases.getValue()),
                        workers.getValue());
        FuzzResult result =
                new FuzzRun(
                                plan,
                                count -> {
                                    if (count % CASES_PER_LINE == 0) {
                                        err.println(count + " cases");
                                    }
                                })
                        .run();
        result.findings().forEach(out::println);
        StringBuilder line = new StringBuilder();
        for (Map.Entry<Integer, Long> entry : result.byStatus().entrySet()) {
            String what = entry.getKey() == 0 ? "hung up" : entry.getKey().toString();
            line.append(what).append(": ").append(entry.getValue()).append(", ");
        }
        out.printf(
                "seed %d, cases %d to %d: %s%d comparisons of items after a refusal, %d findings%n",
                plan.seed(),
                plan.cases().from(),
                plan.cases().from() + plan.cases().count() - 1,
                line,
                result.compared(),
                result.findings().size());
        return result.findings().isEmpty() ? ToolsCommand.OK : ToolsCommand.FAILED;
    }
}
