package dev.stator.tools.cli;

import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.support.BundleCollector;
import dev.stator.tools.support.SupportBundle;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** {@code stator support-bundle}: writes the file for a bug report. */
final class SupportBundleCommand implements Callable<Integer> {
    private static final int ENDPOINTS_MAX = 16;
    private static final int TIMEOUT_SECONDS_MAX = 600;

    private final PrintStream out;
    private final CommandSpec spec;
    private final ServerOptions server;
    private final OptionSpec output =
            OptionSpec.builder("--output")
                    .paramLabel("FILE")
                    .type(Path.class)
                    .description(
                            "Write this zip file, which must not exist. Default: stator-support-TIME.zip.")
                    .build();
    private final OptionSpec timeout =
            OptionSpec.builder("--timeout")
                    .paramLabel("SECONDS")
                    .type(int.class)
                    .defaultValue("30")
                    .description("Wait this long for all answers, 1 to 600.")
                    .build();

    SupportBundleCommand(PrintStream out, Map<String, String> environment) {
        this.out = out;
        spec = CommandSpec.wrapWithoutInspection(this).name("support-bundle");
        spec.mixinStandardHelpOptions(true).addOption(output).addOption(timeout);
        server = ServerOptions.ofSeveralEndpoints(spec, environment);
        server.addTo(spec);
        spec.usageMessage()
                .sortOptions(false)
                .description(
                        "It is a zip file of text files: the versions, settings and metrics of each node, and the cluster's health, alarms, events and availability.",
                        "The file has no items, keys of items, secrets or logs. It has names of tables, accounts, nodes, hosts and directories.",
                        "One endpoint is enough: its node asks the others. Name several if some may be down; this command takes 16 at most. With credentials, sign with an operator's key.",
                        "Without a quorum, a node or any server, the command writes what it can, and names what is missing.")
                .footer(
                        "Examples:",
                        "  stator support-bundle",
                        "  stator support-bundle --endpoint http://10.0.0.1:8000,http://10.0.0.2:8000")
                .exitCodeList(
                        ExitCodes.of(
                                "The file was written, even if parts are missing.",
                                "No server has given any data, or the file could not be written."));
    }

    CommandSpec spec() {
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        int seconds = timeout.<Integer>getValue();
        List<Endpoint> endpoints =
                server.targets(false).stream().map(target -> target.tables()).toList();
        if (seconds < 1 || seconds > TIMEOUT_SECONDS_MAX) {
            throw new ParameterException(
                    spec.commandLine(), "--timeout takes 1 to " + TIMEOUT_SECONDS_MAX + " seconds");
        }
        if (endpoints.size() > ENDPOINTS_MAX) {
            throw new ParameterException(
                    spec.commandLine(), "--endpoint takes 1 to " + ENDPOINTS_MAX + " URLs");
        }
        Credentials credentials = server.credentials();
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        String usual = "stator-support-" + now.toString().replaceAll("[-:]", "") + ".zip";
        Path file = Objects.requireNonNullElse(output.<Path>getValue(), Path.of(usual));
        List<String> missing;
        boolean isAnswered;
        try (ClientLoop loop = new ClientLoop(server.caBundle());
                SupportBundle bundle = new SupportBundle(create(file), now)) {
            bundle.add("tool.txt", versions());
            List<Supplier<BlockingClient>> clients = new ArrayList<>();
            // The clients wait one second longer, so that the collector's deadline expires first.
            endpoints.forEach(each ->
                    clients.add(() -> new BlockingClient(loop, each, credentials, seconds + 1)));
            isAnswered =
                    new BundleCollector(clients, bundle, Duration.ofSeconds(seconds)).collect();
            missing = bundle.missing();
        }
        out.println("wrote " + file + (missing.isEmpty() ? "" : ". It lacks:"));
        missing.forEach(line -> out.println("  " + line));
        if (!isAnswered) {
            throw new IOException(
                    "no server has given any data: check --endpoint and the access key");
        }
        return ToolsCommand.OK;
    }

    private static OutputStream create(Path file) throws IOException {
        try {
            return Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
        } catch (FileAlreadyExistsException e) {
            throw new IOException(file + " exists: name another file with --output", e);
        } catch (AccessDeniedException e) {
            throw new IOException(file + " cannot be written: name another file with --output", e);
        }
    }

    private String versions() {
        return "%s\njava: %s\nsystem: %s %s %s"
                .formatted(
                        String.join(" ", spec.version()),
                        Runtime.version(),
                        System.getProperty("os.name"),
                        System.getProperty("os.version"),
                        System.getProperty("os.arch"));
    }
}
