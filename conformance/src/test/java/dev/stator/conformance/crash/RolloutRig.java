package dev.stator.conformance.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.model.admin.MonitorCall.DescribeDiagnostics;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.cli.ToolsCommand;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClientBuilder;

/**
 * Three processes with keys and clients, and the commands that a rollout runs on them. Such a
 * command only passes the node's name to this class, which owns the processes.
 */
final class RolloutRig {
    static final KeyedTable TABLE = new KeyedTable("orders", "p");
    static final String RELEASE = "release";
    static final String CURRENT = "current";

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(20);
    private static final String KEYS =
            """
            credentials:
              - {accessKeyId: application, secretAccessKey: secret}
              - {accessKeyId: operator, secretAccessKey: secret, operator: true}
              - {accessKeyId: colleague, secretAccessKey: secret, operator: true}
              - {accessKeyId: stranger, secretAccessKey: secret, operator: true, account: "111111111111"}
            """;

    final ThreeProcesses cluster;

    /** Each restart so far, as the node's name and the build's. */
    final List<String> restarts = new CopyOnWriteArrayList<>();

    private final Path directory;
    private final Map<String, RollingRestarts.Start> builds = new ConcurrentHashMap<>();
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final List<Process> commands = new ArrayList<>();
    private final List<AutoCloseable> clients = new ArrayList<>();

    record Run(int exitCode, String output) {
        String expect(int wanted) {
            assertThat(exitCode).as(output).isEqualTo(wanted);
            return output;
        }
    }

    RolloutRig(Path directory) throws Exception {
        this.directory = directory;
        cluster = new ThreeProcesses(directory);
        Path released = ServerProgram.classesOf("1ba1ada7");
        builds.put(RELEASE, name -> cluster.startReleased(name, released, KEYS));
        define(CURRENT, "");
        Thread.ofPlatform().daemon().start(this::serve);
    }

    /** Names this build with further settings. */
    void define(String build, String settings) {
        builds.put(build, name -> cluster.startWith(name, KEYS + settings));
    }

    /** Names this build with a configuration that lacks a key. */
    String defineWithout(String key) {
        builds.put("without-" + key, name -> cluster.startWith(name, KEYS.replace(key, "another")));
        return "without-" + key;
    }

    String define(BadBuild bad) throws IOException {
        Path classes = bad.writeTo(directory);
        builds.put(bad.name(), name -> cluster.startReleased(name, classes, KEYS));
        return bad.name();
    }

    private void serve() {
        while (!listener.isClosed()) {
            try (Socket socket = listener.accept()) {
                String line =
                        Objects.requireNonNull(
                                new BufferedReader(
                                                new InputStreamReader(
                                                        socket.getInputStream(), UTF_8))
                                        .readLine());
                String[] words = line.split(" ", -1);
                restart(words[0], words[1]);
                restarts.add(line);
                socket.getOutputStream().write('\n');
            } catch (IOException | InterruptedException e) {
                // The command fails without its answer, or the rig is stopped.
            }
        }
    }

    void restart(String node, String build) throws IOException, InterruptedException {
        if (cluster.isAlive(node)) {
            cluster.terminate(node);
        }
        Objects.requireNonNull(builds.get(build)).start(node);
    }

    private String commandFor(String build) {
        return "bash -c 'exec 3<>/dev/tcp/127.0.0.1/%d && echo \"$STATOR_NODE %s\" >&3 && read -r <&3'"
                .formatted(listener.getLocalPort(), build);
    }

    void start(String build) throws IOException {
        for (String name : ThreeProcesses.NAMES) {
            Objects.requireNonNull(builds.get(build)).start(name);
        }
        awaitHealth();
        try (DynamoDbClient client = client("application").build()) {
            TABLE.createAndWait(client);
        }
        awaitHealth();
    }

    void awaitHealth() {
        admin("operator", "health", "--wait=" + TIMEOUT.toSeconds()).expect(0);
        for (String name : ThreeProcesses.NAMES) {
            await(name).atMost(TIMEOUT).until(() -> cluster.status(name, "/ready") == 200);
        }
    }

    DynamoDbClientBuilder client(String key) {
        return cluster.clientBuilder("gamma")
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create(key, "secret")));
    }

    /** Starts clients that do not retry, behind a load balancer. */
    Writers startWriters() throws IOException {
        Balancer balancer = new Balancer(cluster);
        ExecutionInterceptor paced =
                new ExecutionInterceptor() {
                    @Override
                    public void beforeExecution(
                            Context.BeforeExecution call, ExecutionAttributes attributes) {
                        LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
                    }
                };
        Writers writers =
                new Writers(
                        TABLE,
                        cluster,
                        1,
                        "",
                        _ ->
                                client("application")
                                        .endpointOverride(balancer.endpoint())
                                        .httpClientBuilder(
                                                Apache5HttpClient.builder()
                                                        .connectionTimeToLive(
                                                                Duration.ofSeconds(5)))
                                        .overrideConfiguration(options ->
                                                options.retryStrategy(AwsRetryStrategy.doNotRetry())
                                                        .addExecutionInterceptor(paced))
                                        .build());
        clients.add(writers::stop);
        clients.add(balancer);
        return writers;
    }

    void assertNothingIsLost(Writers writers) throws InterruptedException {
        writers.stop();
        assertThat(writers.acknowledged()).isNotEmpty();
        try (DynamoDbClient client = client("application").build()) {
            assertThat(
                            writers.acknowledged().stream()
                                    .filter(Predicate.not(TABLE.storedKeys(client)::contains)))
                    .isEmpty();
        }
    }

    /** Returns the words of a rollout with the shortest watch. */
    String[] rollout(String newBuild, String oldBuild, String... flags) {
        Stream<String> endpoints =
                ThreeProcesses.NAMES.stream().map(name -> "--endpoint=" + cluster.endpoint(name));
        return Stream.of(
                        Stream.of(
                                "rollout",
                                "--watch=15",
                                "--new-command",
                                commandFor(newBuild),
                                "--old-command",
                                commandFor(oldBuild)),
                        endpoints,
                        Stream.of(flags))
                .flatMap(words -> words)
                .toArray(String[]::new);
    }

    private List<String> words(String... given) {
        List<String> words = new ArrayList<>(List.of("admin"));
        words.addAll(List.of(given));
        if (!given[0].equals("rollout")) {
            words.add("--endpoint=" + cluster.endpoint("gamma"));
        }
        return words;
    }

    private static Map<String, String> environment(String key) {
        return Map.of(
                "AWS_ACCESS_KEY_ID",
                key,
                "AWS_SECRET_ACCESS_KEY",
                "secret",
                "AWS_REGION",
                "us-east-1",
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    Run admin(String key, String... given) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        int exitCode =
                new ToolsCommand(printed, printed, environment(key))
                        .execute(words(given).toArray(String[]::new));
        return new Run(exitCode, out.toString(UTF_8));
    }

    String metrics(String node) throws IOException, InterruptedException {
        Endpoint endpoint = new Endpoint(node, cluster.endpoint(node));
        try (ClientLoop loop = new ClientLoop();
                BlockingClient client =
                        new BlockingClient(
                                loop,
                                endpoint,
                                new Credentials("operator", "secret", "us-east-1", "dynamodb"))) {
            return new AdminClient(client).ask(new DescribeDiagnostics(node)).metrics().orElse("");
        }
    }

    /** Starts a command as a process, and returns once it has printed the text. */
    Process adminUntil(String text, String... given) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty(
                                        "surefire.test.class.path",
                                        System.getProperty("java.class.path")),
                                "dev.stator.tools.cli.Main"));
        command.addAll(words(given));
        Path log = Files.createTempFile(directory, "rollout", ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment("operator"));
        Process process = builder.start();
        commands.add(process);
        await().atMost(TIMEOUT.multipliedBy(4))
                .until(() -> Files.readString(log).contains(text) || !process.isAlive());
        assertThat(Files.readString(log)).contains(text);
        return process;
    }

    void stop() throws Exception {
        commands.forEach(Process::destroyForcibly);
        listener.close();
        for (AutoCloseable client : clients) {
            client.close();
        }
        cluster.stop();
    }
}
