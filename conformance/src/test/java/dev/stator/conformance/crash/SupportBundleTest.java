package dev.stator.conformance.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.process.ClusterLauncher;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Every secret, key and value of an item has a marker, which no bundle may have. */
class SupportBundleTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String MARKER = "m4rked";
    private static final String SECRETS =
            """
            credentials:
              - {accessKeyId: any, secretAccessKey: any, operator: true}
              - {accessKeyId: other, secretAccessKey: m4rked, sessionToken: m4rked}
            alarmWebhooks: ['http://user:m4rked@HOST/m4rked?token=m4rked']
            """;

    @TempDir private Path directory;
    private int bundles;

    private static ServerSocket unresponsiveServer() throws IOException {
        return new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    }

    /** Returns the files of a new bundle. */
    private Map<String, String> bundle(int seconds, String endpoints) throws IOException {
        return bundle(seconds, endpoints, 0);
    }

    private Map<String, String> bundle(int seconds, String endpoints, int expectedCode)
            throws IOException {
        Path file = directory.resolve(++bundles + ".zip");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        int exitCode =
                new ToolsCommand(printed, printed)
                        .execute(
                                "support-bundle",
                                "--output=" + file,
                                "--timeout=" + seconds,
                                "--endpoint=" + endpoints);
        assertThat(exitCode).as(out.toString(UTF_8)).isEqualTo(expectedCode);
        Map<String, String> files = new TreeMap<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                files.put(
                        entry.getName(),
                        new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        assertThat(files.toString() + out.toString(UTF_8))
                .doesNotContain(MARKER, HexFormat.of().formatHex(MARKER.getBytes(UTF_8)));
        assertThat(files.get("README.txt"))
                .contains(
                        out.toString(UTF_8)
                                .lines()
                                .filter(line -> line.startsWith("  "))
                                .map(String::strip)
                                .reduce("", (all, line) -> all + "\n" + line));
        return files;
    }

    @Test
    void aClusterIsCoveredAsFarAsItAnswers() throws Exception {
        ThreeProcesses cluster =
                new ThreeProcesses(
                        directory,
                        "-Dstator.split.writesPerSecond=5",
                        "-Dstator.split.windowMillis=400",
                        "-Dhttp.proxyPassword=" + MARKER);
        try (ServerSocket unresponsive = unresponsiveServer()) {
            for (String name : ThreeProcesses.NAMES) {
                cluster.startWith(
                        name, SECRETS.replace("HOST", "127.0.0.1:" + unresponsive.getLocalPort()));
            }
            cluster.createTable(new KeyedTable("hot", "p"));
            List<String> bounds = new ArrayList<>();
            String both = cluster.endpoint("gamma") + "," + cluster.endpoint("beta");
            Map<String, String> all =
                    await().atMost(TIMEOUT)
                            .until(
                                    () -> {
                                        bounds.addAll(splitAHotTable(cluster));
                                        return bundle(60, cluster.endpoint("beta").toString());
                                    },
                                    files ->
                                            files.toString().contains("Nothing is missing.")
                                                    && files.toString().contains("is split"));
            assertThat(all.toString()).doesNotContain(bounds);
            for (String name : ThreeProcesses.NAMES) {
                assertThat(all.get("nodes/" + name + "/versions.txt")).contains("stator: ");
                assertThat(all.get("nodes/" + name + "/settings.txt"))
                        .contains("--name: " + name, "-Dstator.split.windowMillis: 400");
                assertThat(all.get("nodes/" + name + "/metrics.txt"))
                        .contains("stator_replicas{node=\"" + name);
            }

            cluster.kill("gamma", "alpha");
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        Map<String, String> left = bundle(3, both);
                        assertThat(left)
                                .containsKeys(
                                        "alarms.json", "reachable.json", "nodes/beta/metrics.txt");
                        assertThat(left.get("README.txt"))
                                .contains(
                                        "events.txt: ",
                                        "nodes/alpha/: ",
                                        "the node does not answer");
                    });
        } finally {
            cluster.stop();
        }
    }

    /** Returns the keys at which the table has split. */
    private static List<String> splitAHotTable(ThreeProcesses cluster) {
        Pattern bound = Pattern.compile("(?<=\"From\":\")\\p{XDigit}{8,}");
        try (DynamoDbClient client = cluster.client("beta")) {
            return await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .until(
                            () -> {
                                client.updateContributorInsights(insights ->
                                        insights.tableName("hot")
                                                .contributorInsightsAction("ENABLE"));
                                for (int i = 0; i < 60; i++) {
                                    Map<String, AttributeValue> item =
                                            Map.of(
                                                    "p",
                                                    AttributeValue.fromS(
                                                            MARKER + (i % 3 == 0 ? 0 : i)),
                                                    MARKER,
                                                    AttributeValue.fromS(MARKER));
                                    client.putItem(put -> put.tableName("hot").item(item));
                                }
                                return bound.matcher(cluster.tool("admin", "partitions", "--json"))
                                        .results()
                                        .map(MatchResult::group)
                                        .toList();
                            },
                            found -> !found.isEmpty());
        }
    }

    @Test
    void theClusterInOneProcessIsCovered() throws Exception {
        String keys = "{host: 127.0.0.1, port: 0, inMemory: true}";
        try (RunningServer server =
                new ClusterLauncher()
                        .start(
                                ConfigFile.parse(keys, directory.resolve("s.yaml"))
                                        .embedded(Settings.NONE))) {
            Map<String, String> files =
                    bundle(60, "http://127.0.0.1:" + server.httpAddress().getPort());
            assertThat(files.get("README.txt")).contains("Nothing is missing.");
            assertThat(files.get("nodes/embedded/settings.txt")).contains("inMemory: true");
        }
    }

    @Test
    void aServerThatNeverAnswersIsGivenUpInTime() throws IOException {
        try (ServerSocket unresponsive = unresponsiveServer()) {
            Map<String, String> files =
                    bundle(1, "http://user:m4rked@127.0.0.1:" + unresponsive.getLocalPort(), 1);
            assertThat(files).containsOnlyKeys("README.txt", "tool.txt");
            assertThat(files.get("README.txt"))
                    .contains("health.txt: no answer within 1 s", "nodes/: ");
        }
    }
}
