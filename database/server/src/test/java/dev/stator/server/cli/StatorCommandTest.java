package dev.stator.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.ServerLauncher;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatorCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final RecordingLauncher launcher = new RecordingLauncher();

    /** Keeps what it was asked to start, and hands out a server that stops at once. */
    private static final class RecordingLauncher implements ServerLauncher {
        private @Nullable EmbeddedConfig embedded;
        private @Nullable NodeConfig node;
        private @Nullable StartFailure failure;
        private @Nullable Error error;
        private Optional<String> stopReason = Optional.empty();
        private Optional<InetSocketAddress> metrics = Optional.empty();
        private int closed;

        @Override
        public RunningServer start(EmbeddedConfig config) throws StartException {
            embedded = config;
            metrics = config.settings().get(Setting.METRICS).map(Endpoint::resolve);
            return serverAt(config.http());
        }

        @Override
        public RunningServer start(NodeConfig config) throws StartException {
            node = config;
            return serverAt(config.self().http());
        }

        private RunningServer serverAt(Endpoint http) throws StartException {
            if (failure != null) {
                throw new StartException(failure);
            }
            if (error != null) {
                throw error;
            }
            return new RunningServer() {
                @Override
                public InetSocketAddress httpAddress() {
                    return http.resolve();
                }

                @Override
                public Optional<InetSocketAddress> metricsAddress() {
                    return metrics;
                }

                @Override
                public Optional<String> awaitStop() {
                    return stopReason;
                }

                @Override
                public void close() {
                    closed++;
                }
            };
        }
    }

    private int execute(String... arguments) {
        return execute(Map.of(), arguments);
    }

    private int execute(Map<String, String> environment, String... arguments) {
        Console console =
                new Console(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8));
        return new StatorCommand(launcher, console).execute(environment, arguments);
    }

    private String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void startWithoutFlagsTakesTheDefaultsAndSaysWhatRuns() {
        assertThat(execute("start")).isZero();

        assertThat(launcher.embedded)
                .usingRecursiveComparison()
                .isEqualTo(
                        new EmbeddedConfig(
                                new Endpoint("localhost", 8000),
                                new DataLocation.Directory(Path.of("stator-data")),
                                ClientAccess.OPEN));
        assertThat(launcher.closed).isEqualTo(1);
        assertThat(out())
                .startsWith("Stator runs: the DynamoDB API")
                .contains("any web page can reach the tables", "--allowed-origins")
                .contains("http://localhost:8000")
                .contains("any access key is accepted")
                .contains(Path.of("stator-data").toAbsolutePath().toString())
                .contains(
                        "aws dynamodb list-tables --region us-east-1 --endpoint-url http://localhost:8000");
        assertThat(err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 127.0.0.1", "0.0.0.0, localhost", "::1, [0:0:0:0:0:0:0:1]"})
    void whatIsAnnouncedAnswers(String host, String announced) {
        assertThat(execute("start", "--host", host)).isZero();
        assertThat(out()).contains("  endpoint  http://" + announced + ":8000 ");
    }

    @Test
    void startTellsWhereMetricsAre() {
        assertThat(execute("start", "--metrics-port", "9464")).isZero();
        assertThat(out()).contains("http://127.0.0.1:9464/metrics");
        execute("start");
        assertThat(launcher.metrics).isEmpty();
    }

    @Test
    void theFlagOfThrottlingWinsOverItsKey(@TempDir Path dir) throws Exception {
        String file = Files.writeString(dir.resolve("s.yaml"), "throttling: report").toString();

        assertThat(execute("start", "--config", file)).isZero();
        assertThat(Objects.requireNonNull(launcher.embedded).settings().get(Setting.THROTTLING))
                .isEqualTo(ThrottlingMode.REPORT);
        assertThat(execute("start", "--config", file, "--throttling=provisioned")).isZero();
        assertThat(Objects.requireNonNull(launcher.embedded).settings().get(Setting.THROTTLING))
                .isEqualTo(ThrottlingMode.PROVISIONED);
    }

    @Test
    void startTakesFlagsAndFile(@TempDir Path dir) throws Exception {
        Path file =
                Files.writeString(
                        dir.resolve("stator.yaml"),
                        "port: 1\nhost: 127.0.0.2\ncredentials: [{accessKeyId: mine, secretAccessKey: hidden}]\n");

        assertThat(execute("start", "--config", file.toString(), "--port=9000", "--in-memory"))
                .isZero();

        EmbeddedConfig config = Objects.requireNonNull(launcher.embedded);
        assertThat(config.http()).isEqualTo(new Endpoint("127.0.0.2", 9000));
        assertThat(config.data()).isEqualTo(new DataLocation.InMemory());
        assertThat(out())
                .contains("http://127.0.0.2:9000")
                .contains("in memory only")
                .contains("AWS_ACCESS_KEY_ID=mine")
                .contains("one access key is configured")
                .doesNotContain("hidden");
    }

    @Test
    void nodeTakesItsEntryOfTheFile(@TempDir Path dir) throws Exception {
        Path file =
                Files.writeString(
                        dir.resolve("cluster.yaml"),
                        """
                        nodes:
                          - {name: alpha, zone: a, rpc: "127.0.0.1:7400", http: "127.0.0.1:8000", dataDir: d1}
                          - {name: beta, zone: b, rpc: "127.0.0.2:7400", http: "127.0.0.2:8000", dataDir: d2}
                          - {name: gamma, zone: c, rpc: "127.0.0.3:7400", http: "127.0.0.3:8000", dataDir: d3}
                        """);

        assertThat(execute("node", "--config", file.toString(), "--name", "beta")).isZero();

        NodeConfig config = Objects.requireNonNull(launcher.node);
        assertThat(config.self().dataDir()).isEqualTo(dir.resolve("d2"));
        assertThat(out())
                .contains("node beta in zone b, one of 3")
                .contains("http://127.0.0.2:8000")
                .contains("WARNING   no archive");

        assertThat(execute("node", "--config=" + file, "--name=beta", "--archive=s3://bucket"))
                .isZero();
        assertThat(out()).containsOnlyOnce("no archive");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "start --port x       | Invalid value for option '--port': 'x' is not a whole number between 0 and 65535; see 'stator start --help'",
                "start --port 70000   | Invalid value for option '--port': '70000' is not a whole number between 0 and 65535; see 'stator start --help'",
                "start --host a/b     | Invalid value for option '--host': 'a/b' is not a host name or an IP address; see 'stator start --help'",
                "start --prot 1       | Unknown options: '--prot', '1' (did you mean '--port'?); see 'stator start --help'",
                "start --in-memory --data-dir d | --in-memory and --data-dir exclude each other",
                "start --config /absent/stator.yaml | /absent/stator.yaml: no such file",
                "start --log-level loud | Invalid value for option '--log-level': 'loud' is not one of error, warn, info, debug, trace; see 'stator start --help'",
                "verify --archive a --archive-addressing dns | Invalid value for option '--archive-addressing': 'dns' is neither path nor host; see 'stator verify --help'",
                "node --config c --name n --role log --role memd | Invalid value for option '--role': 'memd' is not one of router, memds, storage, log; see 'stator node --help'",
                "node --name n        | Missing required option: '--config=FILE'; see 'stator node --help'",
                "strat                | 'strat' is not a command (did you mean 'start'?); see 'stator --help'",
                "improt a.csv         | 'improt' is not a command (did you mean 'import'?); see 'stator --help'",
                "help cert            | 'cert' is not a command (did you mean 'certificates'?); see 'stator --help'",
                "xyzzy                | 'xyzzy' is not a command; see 'stator --help'",
                "--in-memory          | Unknown option: '--in-memory' (did you mean 'start --in-memory'?); see 'stator --help'",
                "start -inmemory      | Unknown option: '-inmemory' (did you mean '--in-memory'?); see 'stator start --help'",
                "-sharedDb -dbPath    | -dbPath needs a value",
                "-jar other.jar       | -jar other.jar: only DynamoDBLocal.jar stands for 'stator start'",
            })
    void wrongUsageIsOneLineAndExitCode2(String line, String problem) {
        assertThat(execute(line.split(" ", -1))).isEqualTo(2);

        assertThat(err()).isEqualTo("stator: " + problem + System.lineSeparator());
        assertThat(launcher.embedded).isNull();
    }

    @Test
    void everyFailureToStartIsOneLineWithItsExitCode() {
        Endpoint endpoint = new Endpoint("127.0.0.1", 1);
        Path directory = Path.of("/data");
        expectFailure(
                new StartFailure.CannotListen(endpoint, "Cannot assign requested address"),
                3,
                "cannot listen on 127.0.0.1:1: Cannot assign requested address");
        expectFailure(
                new StartFailure.DirectoryInUse(directory, "process 4711"),
                4,
                "the data directory /data is in use by process 4711; stop that, or choose another directory");
        expectFailure(
                new StartFailure.OtherFormat(directory, "its format version is 7"),
                5,
                "the data directory /data cannot be used by this version of Stator: its format version is 7");
        expectFailure(
                new StartFailure.DiskFull(directory, 5 << 10),
                8,
                "the disk of the data directory /data is full (5 KiB are free); make room on it, or choose another directory");
        expectFailure(
                new StartFailure.DamagedDirectory(directory, "no identity"),
                5,
                "the data directory /data is damaged: no identity");
        expectFailure(
                new StartFailure.NoPermission(directory),
                6,
                "no permission for /data (running as " + System.getProperty("user.name") + ")");
        expectFailure(new StartFailure.NotInCluster("not a member"), 7, "not a member");
        expectFailure(new StartFailure.Other("out of luck"), 1, "out of luck");
    }

    private void expectFailure(StartFailure failure, int exitCode, String line) {
        err.reset();
        launcher.failure = failure;
        assertThat(execute("start")).isEqualTo(exitCode);
        assertThat(err()).isEqualTo("stator: " + line + System.lineSeparator());
        assertThat(out()).isEmpty();
    }

    /** Threads that were started by then would keep the process up if this did not return. */
    @Test
    void anErrorWhileStartingIsReportedWithItsCauseAndExitCode1() {
        launcher.error = new NoClassDefFoundError("dev/stator/Absent");
        launcher.error.initCause(new ClassNotFoundException("dev.stator.Absent"));

        assertThat(execute("start")).isEqualTo(1);

        assertThat(err())
                .contains("Caused by: java.lang.ClassNotFoundException: dev.stator.Absent")
                .endsWith(
                        "stator: unexpected failure, please report it: java.lang.NoClassDefFoundError: dev/stator/Absent"
                                + System.lineSeparator());
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "only /proc names the process")
    void portInUseNamesTheProcessThatHoldsIt() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            launcher.failure =
                    new StartFailure.PortTaken(new Endpoint("127.0.0.1", taken.getLocalPort()));

            assertThat(execute("start")).isEqualTo(3);

            assertThat(err())
                    .startsWith(
                            "stator: port "
                                    + taken.getLocalPort()
                                    + " on 127.0.0.1 is in use by process "
                                    + ProcessHandle.current().pid()
                                    + " (")
                    .endsWith("; stop that, or choose another port" + System.lineSeparator());
        }
    }

    @Test
    void portHolderIsUnknownWhereNobodyListensOrProcDoesNotTell(@TempDir Path noProc)
            throws Exception {
        int port;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
            assertThat(new PortHolder(noProc).find(port)).isEmpty();
        }
        assertThat(new PortHolder(Path.of("/proc")).find(port)).isEmpty();
    }

    @Test
    void aServerThatStopsByItselfEndsTheProcessWithItsReason() {
        launcher.stopReason = Optional.of("all storage nodes have stopped: disk full");

        assertThat(execute("start")).isEqualTo(1);

        assertThat(err())
                .isEqualTo(
                        "stator: all storage nodes have stopped: disk full"
                                + System.lineSeparator());
        assertThat(launcher.closed).isEqualTo(1);
    }

    @Test
    void helpIsPrintedForEveryCommand() {
        assertThat(execute("--help")).isZero();
        assertThat(out()).contains("start", "node", "fuzz", "Exit codes").doesNotContain("train");
        out.reset();
        assertThat(execute("start", "--help")).isZero();
        assertThat(out()).contains("--port=PORT", "--in-memory", "Examples:", "accessKeyId");
        out.reset();
        assertThat(execute("node", "--help")).isZero();
        assertThat(out()).contains("--name=NAME", "zone: a");
        assertThat(out().lines()).allMatch(line -> line.length() <= 100);
        assertThat(launcher.embedded).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "help, Commands:",
        "help start, --in-memory",
        "version, stator ",
        "node --version, stator ",
        "-help, Commands:",
        "-jar DynamoDBLocal.jar -version, stator "
    })
    void helpAndVersionAreWordsToo(String line, String printed) {
        assertThat(execute(line.split(" ", -1))).isZero();
        assertThat(out()).contains(printed);
        assertThat(launcher.embedded).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "start -sharedDb -inMemory -port 8001, false",
        "start --inMemory --sharedDb --port 8001 -cors *, false",
        "-inMemory -port=8001 -disableTelemetry, true",
        "-port 8001 --in-memory, true",
        "-Djava.library.path=./DynamoDBLocal_lib -jar DynamoDBLocal.jar -inMemory -port 8001, true"
    })
    void theFlagsOfDynamoDbLocalStartAServer(String line, boolean isWholeCommand) {
        assertThat(execute(line.split(" ", -1))).isZero();
        EmbeddedConfig config = Objects.requireNonNull(launcher.embedded);
        assertThat(config.http()).isEqualTo(new Endpoint("localhost", 8001));
        assertThat(config.data()).isEqualTo(new DataLocation.InMemory());
        assertThat(config.settings().get(Setting.AS_DYNAMODB_LOCAL)).isEqualTo(isWholeCommand);
        assertThat(err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "-jar DynamoDBLocal.jar -sharedDb -inMemory, 127.0.0.2",
        "-inMemory --host 127.0.0.3, 127.0.0.3",
        "-inMemory --host=127.0.0.3, 127.0.0.3",
        "start -inMemory, localhost"
    })
    void onlyTheCommandOfDynamoDbLocalTakesItsHostFromTheEnvironment(String line, String host) {
        Map<String, String> environment = Map.of("STATOR_DYNAMODB_LOCAL_HOST", "127.0.0.2");
        assertThat(execute(environment, line.split(" ", -1))).isZero();
        assertThat(Objects.requireNonNull(launcher.embedded).http().host()).isEqualTo(host);
    }

    @Test
    void whatDynamoDbLocalWouldDoOtherwiseIsSaid(@TempDir Path dir) throws Exception {
        Files.createFile(dir.resolve("shared-local-instance.db"));
        assertThat(
                        execute(
                                "-Xmx1g",
                                "-jar",
                                "DynamoDBLocal.jar",
                                "-dbPath",
                                dir.toString(),
                                "-optimizeDbBeforeStartup",
                                "-cors",
                                "example.com",
                                "-delayTransientStatuses"))
                .isZero();
        assertThat(Objects.requireNonNull(launcher.embedded).data())
                .isEqualTo(new DataLocation.Directory(dir));
        assertThat(err())
                .contains(
                        "STATOR_JAVA_OPTS",
                        "(shared-local-instance.db) are neither read",
                        "-delayTransientStatuses has no effect");
        assertThat(launcher.embedded.access().origins().allows("https://example.com")).isTrue();
        assertThat(launcher.embedded.access().origins().allows("https://other.test")).isFalse();
        assertThat(out()).doesNotContain("any web page");
    }

    @Test
    void withoutCommandTheHelpIsPrintedAsAnError() {
        assertThat(execute()).isEqualTo(2);
        assertThat(err()).contains("Usage: stator");
    }

    @ParameterizedTest
    @CsvSource({
        "start --archive=nas:/x",
        "start --bucket-store=off",
        "-dbPath ~/x",
        "node --config=c --name=n --data-dir=$HOME/x",
        "start --seed=${SEED}"
    })
    void aFlagWhosePathWasMeantOtherwiseIsRefused(String line) {
        assertThat(execute(line.split(" ", -1))).isEqualTo(2);
        assertThat(err()).contains("Invalid value");
        assertThat(launcher.embedded).isNull();
    }
}
