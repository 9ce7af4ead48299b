package dev.stator.tools.cli;

import dev.stator.tools.client.AccessKey;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.BenchPlan;
import dev.stator.tools.load.BenchResult;
import dev.stator.tools.load.BenchRun;
import dev.stator.tools.load.KeyChooser.Distribution;
import dev.stator.tools.load.Pacing;
import dev.stator.tools.load.RequestSource;
import dev.stator.tools.load.TableSpec;
import dev.stator.tools.load.ValueText;
import dev.stator.tools.load.Workload;
import dev.stator.tools.report.BenchJson;
import dev.stator.tools.report.BenchTable;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** {@code stator bench}: drives load at one or several endpoints. */
final class BenchCommand implements Callable<Integer> {
    private static final String DEFAULT_ENDPOINT = "http://127.0.0.1:8000";

    private final PrintStream out;
    private final PrintStream err;
    private final CommandSpec spec;
    private final Map<String, String> environment;
    private final SigningOptions signing;

    private final OptionSpec endpoint =
            option("--endpoint", "URL", "The endpoint to send requests to.", DEFAULT_ENDPOINT);
    private final OptionSpec compare =
            OptionSpec.builder("--compare")
                    .type(String[].class)
                    .auxiliaryTypes(String.class)
                    .arity("1..*")
                    .paramLabel("NAME=URL")
                    .description(
                            "Measure these endpoints in turn, instead of --endpoint, and print the ratio of the first to each of the others.")
                    .build();
    private final OptionSpec workload =
            option(
                    "--workload",
                    "NAMES",
                    "The workloads, separated by commas: a, b, c (those of YCSB), write, get, get-eventual, update, query, transact (two puts; conflicts count as errors), write-indexed (with a global index and a stream).",
                    "a");
    private final OptionSpec connections =
            number("--connections", "Connections to each endpoint.", "32");
    private final OptionSpec threads = number("--threads", "Threads of the client.", "1");
    private final OptionSpec rate =
            OptionSpec.builder("--rate")
                    .type(Double.class)
                    .paramLabel("N")
                    .description(
                            "Send this many requests per second, and time each from when it was due. Default: each connection sends its next request when it has a response.")
                    .build();
    private final OptionSpec keys =
            option(
                    "--keys",
                    "N[,N...]",
                    "The number of items to load first. Several numbers give one table each, and these are measured in turn.",
                    "10000");
    private final OptionSpec itemBytes =
            number("--item-bytes", "The size of an item, from 32 to 100000.", "900");
    private final OptionSpec values =
            option(
                    "--values",
                    "KIND",
                    "The content of items: words, which compress as JSON does, or random.",
                    "words");
    private final OptionSpec distribution =
            option("--distribution", "KIND", "How keys are chosen: uniform or zipfian.", "uniform");
    private final OptionSpec warmUp =
            number("--warm-up", "Seconds of warm-up before each measurement.", "5");
    private final OptionSpec duration = number("--duration", "Seconds of each measurement.", "10");
    private final OptionSpec rounds =
            number("--rounds", "Measurements of each endpoint and workload.", "1");
    private final OptionSpec table =
            option(
                    "--table",
                    "PREFIX",
                    "The prefix of the table names, as in PREFIX-items.",
                    "stator-bench");
    private final OptionSpec keep =
            OptionSpec.builder("--keep")
                    .type(boolean.class)
                    .defaultValue("false")
                    .description(
                            "Reuse existing tables, continue an interrupted load, and do not delete the tables.")
                    .build();
    private final OptionSpec json =
            OptionSpec.builder("--json")
                    .type(Path.class)
                    .paramLabel("FILE")
                    .description("Also write the result to this file, as JSON.")
                    .build();
    private final OptionSpec timeout =
            number("--timeout", "Seconds after which a request fails.", "10");
    private final OptionSpec seed = number("--seed", "Seed of the random choices.", "1");
    private final OptionSpec accessKey =
            OptionSpec.builder("--access-key")
                    .type(String.class)
                    .paramLabel("ID")
                    .description("Sign with this access key, instead of a profile.")
                    .build();
    private final OptionSpec secret =
            OptionSpec.builder("--secret")
                    .type(String.class)
                    .paramLabel("SECRET")
                    .description(
                            "The secret of that key. Other users of this machine can see it. Default: any.")
                    .build();

    BenchCommand(PrintStream out, PrintStream err, Map<String, String> environment) {
        this.out = out;
        this.err = err;
        this.spec = CommandSpec.wrapWithoutInspection(this).name("bench");
        this.environment = environment;
        this.signing = new SigningOptions(spec, environment);
    }

    private static OptionSpec option(
            String name, String label, String description, String defaultValue) {
        return OptionSpec.builder(name)
                .type(String.class)
                .paramLabel(label)
                .description(description)
                .defaultValue(defaultValue)
                .build();
    }

    private static OptionSpec number(String name, String description, String defaultValue) {
        return OptionSpec.builder(name)
                .type(Integer.class)
                .paramLabel("N")
                .description(description)
                .defaultValue(defaultValue)
                .build();
    }

    CommandSpec spec() {
        spec.mixinStandardHelpOptions(true);
        List.of(
                        endpoint,
                        compare,
                        workload,
                        connections,
                        threads,
                        rate,
                        keys,
                        itemBytes,
                        values,
                        distribution,
                        warmUp,
                        duration,
                        rounds,
                        table,
                        keep,
                        json,
                        timeout,
                        seed,
                        accessKey,
                        secret)
                .forEach(spec::addOption);
        signing.addTo(spec);
        spec.usageMessage()
                .description(
                        "It creates tables, loads them with BatchWriteItem, runs the workloads, and deletes the tables. Responses are checked, so an item that is not found counts as an error.",
                        "For a server on the same machine, it also shows the processor time. A Java server is marked 'not warm' while its JIT compilers take more than 5 percent of that time: raise --warm-up.",
                        ServerOptions.PROXIES)
                .footer(
                        "Examples:",
                        "  stator bench --workload write,get",
                        "  stator bench --workload a --rate 500 --distribution zipfian",
                        "  stator bench --workload get,write --keys 10000000,10000 --item-bytes 120 --keep",
                        "  stator bench --compare mine=http://127.0.0.1:8000 theirs=http://127.0.0.1:8001 \\",
                        "      --workload write,get,update --rounds 3 --json result.json")
                .exitCodeList(
                        ExitCodes.of(
                                "The measurement has finished.",
                                "It could not run, or every request of a workload failed."));
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, BenchException {
        BenchPlan plan = plan();
        BenchResult result;
        try (BenchRun run = new BenchRun(plan, new ProgressLine(err, ProgressLine.isTerminal()))) {
            result = run.run();
        }
        out.print(BenchTable.of(result.series()));
        out.flush();
        Path file = json.getValue();
        if (file != null) {
            Files.writeString(file, BenchJson.of(result) + "\n");
        }
        boolean worked =
                result.series().stream().allMatch(series -> series.total().successes() > 0);
        return worked ? ToolsCommand.OK : ToolsCommand.FAILED;
    }

    private BenchPlan plan() {
        Double requestsPerSecond = rate.getValue();
        if (requestsPerSecond != null && requestsPerSecond <= 0) {
            throw usageError("--rate must be positive");
        }
        Pacing pacing =
                requestsPerSecond == null
                        ? new Pacing.ClosedLoop()
                        : new Pacing.OpenLoop(requestsPerSecond);
        int threadCount = positive(threads);
        int connectionCount = positive(connections);
        if (threadCount > connectionCount) {
            throw usageError("there must be a connection for each thread");
        }
        int timeoutMillis = (int) TimeUnit.SECONDS.toMillis(positive(timeout));
        return new BenchPlan(
                endpoints(),
                workloads(),
                credentials(),
                new BenchPlan.ClientSettings(
                        connectionCount, threadCount, timeoutMillis, signing.caBundle()),
                new BenchPlan.Timing(pacing, seconds(warmUp), positive(duration), positive(rounds)),
                data(),
                seed.<Integer>getValue());
    }

    /** Tables of several sizes have the size in their names, so that kept ones are found again. */
    private List<BenchPlan.DataSet> data() {
        List<Integer> counts = keyCounts();
        int bytes = itemBytes.getValue();
        if (bytes < TableSpec.ITEM_BYTES_MIN || bytes > TableSpec.ITEM_BYTES_MAX) {
            throw usageError(
                    "--item-bytes is from "
                            + TableSpec.ITEM_BYTES_MIN
                            + " to "
                            + TableSpec.ITEM_BYTES_MAX);
        }
        List<BenchPlan.DataSet> data = new ArrayList<>();
        for (int count : counts) {
            String suffix = counts.size() == 1 ? "" : "-" + count + "x" + bytes;
            data.add(
                    new BenchPlan.DataSet(
                            new TableSpec(table.<String>getValue() + suffix, bytes, values()),
                            new RequestSource.KeySpace(count, distribution()),
                            keep.getValue()));
        }
        return data;
    }

    private ValueText values() {
        try {
            return ValueText.of(values.getValue());
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private List<Integer> keyCounts() {
        List<Integer> counts = new ArrayList<>();
        for (String text : keys.<String>getValue().split(",", -1)) {
            int count;
            try {
                count = Integer.parseInt(text);
            } catch (NumberFormatException e) {
                throw usageError(
                        "--keys takes numbers up to " + Integer.MAX_VALUE + ", not '" + text + "'");
            }
            if (count <= 0) {
                throw usageError("--keys must be positive");
            }
            if (counts.contains(count)) {
                throw usageError("--keys names " + count + " twice");
            }
            counts.add(count);
        }
        return counts;
    }

    private Credentials credentials() {
        String id = accessKey.getValue();
        String given = secret.getValue();
        if (id == null && given == null) {
            return signing.credentials();
        }
        return signing.credentials(
                new AccessKey(
                        id == null ? AccessKey.ANY.id() : id,
                        given == null ? AccessKey.ANY.secret() : given,
                        ""));
    }

    private int positive(OptionSpec option) {
        int value = option.getValue();
        if (value <= 0) {
            throw usageError(option.longestName() + " must be positive");
        }
        return value;
    }

    private int seconds(OptionSpec option) {
        int value = option.getValue();
        if (value < 0) {
            throw usageError(option.longestName() + " must not be negative");
        }
        return value;
    }

    private List<Endpoint> endpoints() {
        String @Nullable [] compared = compare.getValue();
        if (compared == null) {
            return List.of(endpoint("endpoint", endpoint.getValue()));
        }
        List<Endpoint> endpoints = new ArrayList<>();
        for (String each : compared) {
            int equals = each.indexOf('=');
            if (equals <= 0) {
                throw usageError("--compare takes NAME=URL, not " + each);
            }
            endpoints.add(endpoint(each.substring(0, equals), each.substring(equals + 1)));
        }
        return endpoints;
    }

    private Endpoint endpoint(String name, String url) {
        Endpoint direct;
        try {
            direct = new Endpoint(name, URI.create(url));
        } catch (IllegalArgumentException e) {
            throw usageError("an endpoint is a URL like " + DEFAULT_ENDPOINT + ", not " + url);
        }
        try {
            return direct.behindProxyOf(environment);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private List<Workload> workloads() {
        String labels = workload.getValue();
        List<Workload> workloads = new ArrayList<>();
        for (String label : labels.split(",", -1)) {
            workloads.add(
                    Workload.of(label)
                            .orElseThrow(() -> usageError("there is no workload " + label)));
        }
        return workloads;
    }

    private Distribution distribution() {
        String kind = distribution.getValue();
        for (Distribution each : Distribution.values()) {
            if (each.name().toLowerCase(Locale.ROOT).equals(kind)) {
                return each;
            }
        }
        throw usageError("--distribution is uniform or zipfian, not " + kind);
    }

    private ParameterException usageError(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
