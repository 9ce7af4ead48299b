package dev.stator.conformance.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.conformance.clients.KeyedTable;
import dev.stator.conformance.clients.Loopback;
import dev.stator.storageengine.disk.FileDisk;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClientBuilder;

/**
 * A cluster of three processes on loopback addresses, each started by {@code stator node} from one
 * configuration file; more may join. The first letter of a node's name is its zone.
 *
 * <p>The nodes run no canaries unless a test asks. Their table would appear after a minute, and so
 * in the middle of a test on a slow machine only.
 */
final class ThreeProcesses {
    static final List<String> NAMES = List.of("alpha", "beta", "gamma");

    private static final long EXIT_SECONDS_MAX = 30;
    private static final Duration CALL_TIME_MAX = Duration.ofSeconds(20);
    private static final Duration START_TIME_MAX = Duration.ofSeconds(60);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final Path directory;
    private final Path config;
    private final Map<String, URI> endpoints = new LinkedHashMap<>();
    private final Map<String, InetSocketAddress> rpcAddresses = new LinkedHashMap<>();
    private final Map<String, Process> processes = new ConcurrentHashMap<>();

    /** The nodes as files list them. */
    private final Map<String, String> entries = new LinkedHashMap<>();

    private final List<String> javaOptions;
    private String settings = "canaries: false\n";

    ThreeProcesses(Path directory, String... javaOptions) throws IOException {
        this.javaOptions = Stream.concat(Stream.of("-Xmx512m"), Stream.of(javaOptions)).toList();
        this.directory = directory;
        for (String name : NAMES) {
            add(name);
        }
        config =
                Files.writeString(
                        directory.resolve("cluster.yaml"),
                        "nodes:\n" + String.join("", entries.values()));
    }

    /** Leaves the canaries on, in the nodes that start from now on. */
    void allowCanaries() {
        settings = "";
    }

    /** Gives these nodes a clientUrl. Earlier releases do not know that key. */
    void publish(List<String> names) throws IOException {
        for (String name : names) {
            publish(name, endpoint(name));
        }
    }

    void publish(String name, URI clientUrl) throws IOException {
        String url = ", clientUrl: \"" + clientUrl + "\", dataDir";
        entries.computeIfPresent(name, (_, entry) -> entry.replace(", dataDir", url));
        Files.writeString(config, "nodes:\n" + String.join("", entries.values()));
    }

    private void add(String name) throws IOException {
        String host = Loopback.host(entries.size() + 1);
        String http = host + ":" + Loopback.freePort(host);
        endpoints.put(name, URI.create("http://" + http));
        rpcAddresses.put(name, new InetSocketAddress(host, Loopback.freePort(host)));
        entries.put(
                name,
                "  - {name: %s, zone: %s, rpc: \"%s:%d\", http: \"%s\", dataDir: %s}%n"
                        .formatted(
                                name,
                                name.substring(0, 1),
                                host,
                                rpc(name).getPort(),
                                http,
                                directory.resolve(name)));
    }

    /** Starts one node more, which knows only one member. */
    void join(String name, String member) throws IOException {
        add(name);
        String nodes = "nodes:\n" + entries.get(name) + entries.get(member);
        start(name, program(), ownFile(name, nodes), "--join");
    }

    void start(String name) throws IOException {
        startWith(name, "");
    }

    /** Starts a node whose configuration file has this line, too. */
    void startWith(String name, String line) throws IOException {
        startWith(name, program(), line);
    }

    /**
     * @param program see {@link ServerProgram}
     */
    void startWith(String name, List<String> program, String line) throws IOException {
        start(name, program, ownFile(name, line + "\n" + Files.readString(config)));
    }

    private Path ownFile(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name + ".yaml"), settings + text);
    }

    /** Starts a node of another version: its classes are in the archive. */
    void startReleased(String name, Path archive) throws IOException {
        start(name, ServerProgram.released(archive, javaOptions), config);
    }

    void startReleased(String name, Path archive, String line) throws IOException {
        startWith(name, ServerProgram.released(archive, javaOptions), line);
    }

    /**
     * Starts a node whose disk was replaced by an empty one.
     *
     * @return where it tells its metrics
     */
    URI startWithNewDisk(String name) throws IOException {
        int port = Loopback.freePort("127.0.0.1");
        Path own = ownFile(name, Files.readString(config));
        start(name, program(), own, "--disk-replaced", "--metrics-port", Integer.toString(port));
        return URI.create("http://127.0.0.1:" + port + "/metrics");
    }

    /** Makes certificates for all nodes, in a directory beside the configuration. */
    void makeCertificates() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(program());
        command.add("certificates");
        command.add("--dir=" + directory.resolve("certificates"));
        command.addAll(NAMES);
        Process made = new ProcessBuilder(command).inheritIO().start();
        if (made.waitFor() != 0) {
            throw new IllegalStateException("no certificates");
        }
    }

    private List<String> program() {
        return ServerProgram.current(javaOptions);
    }

    private void start(String name, List<String> program, Path config, String... flags)
            throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("node", "--config", config.toString(), "--name", name));
        command.addAll(List.of(flags));
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(name).toFile()))
                        .start();
        processes.put(name, process);
    }

    private Path log(String name) {
        return directory.resolve(name + ".log");
    }

    /** What a node has printed in all its runs, to explain a failure. */
    String output(String name) throws IOException {
        return name + " printed:\n" + Files.readString(log(name));
    }

    /** As {@code kill -9} does. */
    void kill(String... names) throws InterruptedException {
        for (String name : names) {
            process(name).destroyForcibly();
        }
        for (String name : names) {
            if (!process(name).waitFor(EXIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                throw new IllegalStateException(name + " survives SIGKILL");
            }
        }
    }

    /**
     * Sends SIGTERM.
     *
     * @return the exit code
     */
    int terminate(String name) throws IOException, InterruptedException {
        signal(name, "-TERM");
        if (!ends(name)) {
            throw new IllegalStateException(name + " survives SIGTERM");
        }
        return process(name).exitValue();
    }

    /** Waits until a node has ended by itself. */
    boolean ends(String name) throws InterruptedException {
        return process(name).waitFor(EXIT_SECONDS_MAX, TimeUnit.SECONDS);
    }

    boolean isAlive(String name) {
        return process(name).isAlive();
    }

    private Process process(String name) {
        return Objects.requireNonNull(processes.get(name), name);
    }

    /** The status that a node answers a GET with; 0 where it does not answer. */
    int status(String name, String path) throws InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                            HttpRequest.newBuilder(
                                            Objects.requireNonNull(endpoints.get(name))
                                                    .resolve(path))
                                    .timeout(CALL_TIME_MAX)
                                    .build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        } catch (IOException none) {
            return 0;
        }
    }

    /** What a tool prints that asks the node beta. */
    String tool(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        new ToolsCommand(printed, printed)
                .execute(
                        Stream.concat(
                                        Stream.of(words),
                                        Stream.of("--endpoint", endpoint("beta").toString()))
                                .toArray(String[]::new));
        return out.toString(UTF_8);
    }

    /** Reads a copy of the node's identity, because the node holds the lock of its directory. */
    int recordedLevel(String name) throws IOException {
        Path copy = Files.createTempDirectory(directory, "identity");
        Files.copy(
                directory.resolve(name, NodeIdentity.FILE_NAME),
                copy.resolve(NodeIdentity.FILE_NAME));
        try (FileDisk disk = FileDisk.open(copy)) {
            return NodeIdentity.read(disk).orElseThrow().level();
        }
    }

    InetSocketAddress rpc(String name) {
        return Objects.requireNonNull(rpcAddresses.get(name), name);
    }

    URI endpoint(String name) {
        return Objects.requireNonNull(endpoints.get(name), name);
    }

    /** A client of one node's router that repeats nothing by itself. */
    DynamoDbClient client(String name) {
        return clientBuilder(name)
                .overrideConfiguration(options ->
                        options.retryStrategy(AwsRetryStrategy.doNotRetry())
                                .apiCallTimeout(CALL_TIME_MAX))
                .build();
    }

    DynamoDbClientBuilder clientBuilder(String name) {
        return DynamoDbClient.builder()
                .endpointOverride(endpoint(name))
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create("any", "any")));
    }

    void createTable(KeyedTable table) {
        onceItServes(table::createAndWait);
    }

    /**
     * Makes calls through alpha, as soon as the cluster serves. A cluster that has just formed may
     * change its leader, so the client retries for longer than an election takes.
     */
    void onceItServes(Consumer<DynamoDbClient> calls) {
        RetryStrategy patient =
                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                        .maxAttempts(30)
                        .backoffStrategy(BackoffStrategy.fixedDelayWithoutJitter(RETRY_DELAY))
                        .build();
        try (DynamoDbClient probe = client("alpha");
                DynamoDbClient client =
                        clientBuilder("alpha")
                                .overrideConfiguration(options -> options.retryStrategy(patient))
                                .build()) {
            await().atMost(START_TIME_MAX)
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .until(() -> {
                        probe.listTables();
                        return true;
                    });
            calls.accept(client);
        }
    }

    /**
     * Stops the process without a word, as a machine does that hangs: its connections stay open.
     */
    void hang(String name) throws IOException, InterruptedException {
        signal(name, "-STOP");
    }

    void goOn(String name) throws IOException, InterruptedException {
        signal(name, "-CONT");
    }

    private void signal(String name, String signal) throws IOException, InterruptedException {
        Process kill =
                new ProcessBuilder("kill", signal, Long.toString(process(name).pid())).start();
        if (kill.waitFor() != 0) {
            throw new IllegalStateException("kill " + signal + " failed for " + name);
        }
    }

    void stop() throws InterruptedException {
        kill(processes.keySet().toArray(String[]::new));
    }
}
