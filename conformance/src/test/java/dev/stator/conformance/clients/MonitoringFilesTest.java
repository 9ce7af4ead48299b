package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.interchange.json.Json;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.process.ClusterLauncher;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/** The rules for Prometheus, and the dashboard for Grafana. */
class MonitoringFilesTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path FILES = ROOT.resolve("packaging/monitoring");
    private static final String PROMTOOL = System.getenv().getOrDefault("PROMTOOL", "promtool");

    private static final Pattern SELECTOR =
            Pattern.compile("\\b((?:stator|jvm|process)_\\w+)(\\{[^}]*})?");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)=~?\"([^\"]*)\"");
    private static final Pattern NAMED_LABELS = Pattern.compile("(?:by \\(|\\{\\{)([\\w, ]+)");
    private static final Set<String> LABELS_OF_PROMETHEUS = Set.of("job", "instance");

    /** A healthy embedded cluster has no series of these, so their declarations stand for them. */
    private static final Pattern UNSEEN =
            Pattern.compile(
                    "stator_(alarm|rpc_.*|wall_clock_.*|partition_timestamps_.*|index_.*|expired_.*|table_throttle.*|trigger_.*|replication_.*)");

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(each -> each.group(1)).toList();
    }

    private static String rules() throws IOException {
        return Files.readString(FILES.resolve("rules.yaml"));
    }

    private static List<Json> dashboardTargets() throws IOException {
        return Json.parse(Files.readString(FILES.resolve("grafana.json")))
                .member("panels")
                .list()
                .stream()
                .flatMap(panel -> panel.member("targets").list().stream())
                .toList();
    }

    @Test
    void promtoolPassesTheRulesAndParsesTheDashboard(@TempDir Path directory) throws Exception {
        Installed.require(
                Installed.works(directory, PROMTOOL, "--version"), "promtool is not installed");
        Installed.Result test =
                Installed.run(FILES, List.of(PROMTOOL, "test", "rules", "rules-test.yaml"));
        assertThat(test.exitCode()).as(test.output()).isZero();
        assertThat(found("alertname=\"(\\w+)", Files.readString(FILES.resolve("rules-test.yaml"))))
                .startsWith(found("- alert: (\\w+)", rules()).toArray(String[]::new));

        StringBuilder queries = new StringBuilder("groups:\n- name: dashboard\n  rules:\n");
        for (Json target : dashboardTargets()) {
            String query = target.member("expr").text().replaceAll("\\$__\\w+", "5m");
            queries.append(
                    "  - {record: query%d, expr: '%s'}\n".formatted(queries.length(), query));
        }
        Files.writeString(directory.resolve("queries.yaml"), queries);
        Installed.Result check =
                Installed.run(directory, List.of(PROMTOOL, "check", "rules", "queries.yaml"));
        assertThat(check.exitCode()).as(check.output()).isZero();
    }

    @Test
    void rulesAndDashboardSelectSeriesThatAServerHas(@TempDir Path directory) throws Exception {
        List<String> queries = new ArrayList<>(found("expr: (.*)", rules()));
        for (Json target : dashboardTargets()) {
            queries.add(target.member("expr").text() + " " + target.member("legendFormat").text());
        }
        assertThat(queries).hasSizeGreaterThan(40);
        Endpoint any = new Endpoint("127.0.0.1", 0);
        EmbeddedConfig config =
                new EmbeddedConfig(
                        any,
                        new DataLocation.Directory(directory.resolve("data")),
                        ClientAccess.OPEN,
                        Settings.NONE
                                .with(Setting.METRICS, "0")
                                .with(Setting.ARCHIVE, directory.resolve("store").toString()));

        try (RunningServer server = new ClusterLauncher().start(config)) {
            useATable(URI.create("http://127.0.0.1:" + server.httpAddress().getPort()));
            int port = server.metricsAddress().orElseThrow().getPort();
            URI metrics = URI.create("http://127.0.0.1:%d/metrics".formatted(port));
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> {
                        try (InputStream in = metrics.toURL().openStream()) {
                            String scrape = new String(in.readAllBytes(), UTF_8);
                            queries.forEach(query -> check(query, scrape));
                        }
                    });
        }
    }

    private static void useATable(URI endpoint) {
        try (DynamoDbClient client = Stator.client(endpoint)) {
            client.createTable(table ->
                    table.tableName("songs")
                            .attributeDefinitions(
                                    AttributeDefinition.builder()
                                            .attributeName("a")
                                            .attributeType(ScalarAttributeType.S)
                                            .build())
                            .keySchema(
                                    KeySchemaElement.builder()
                                            .attributeName("a")
                                            .keyType(KeyType.HASH)
                                            .build())
                            .provisionedThroughput(
                                    units -> units.readCapacityUnits(5L).writeCapacityUnits(5L)));
            Map<String, AttributeValue> item = Map.of("a", AttributeValue.fromS("x"));
            client.putItem(put -> put.tableName("songs").item(item));
            client.getItem(get -> get.tableName("songs").key(item));
        }
    }

    private static List<String> declared(String name) {
        return Stream.of(Metric.values())
                .filter(metric -> metric.exposedName().equals(name))
                .map(metric -> name + "{" + String.join(",", metric.labels()) + "}")
                .toList();
    }

    /**
     * Checks the names of the metrics, the values that are selected, and the labels that are used.
     */
    private static void check(String query, String scrape) {
        StringBuilder series = new StringBuilder();
        for (MatchResult selector : SELECTOR.matcher(query).results().toList()) {
            String name = selector.group(1);
            boolean isUnseen = UNSEEN.matcher(name).matches();
            List<String> own =
                    isUnseen ? declared(name) : found("(?m)^(" + name + "[{ ].*)", scrape);
            assertThat(own).as("series of %s", name).isNotEmpty();
            series.append(own);
            for (MatchResult matcher : MATCHER.matcher(selector.group()).results().toList()) {
                String label = matcher.group(1);
                if (!LABELS_OF_PROMETHEUS.contains(label)) {
                    for (String value : matcher.group(2).split("\\|", -1)) {
                        assertThat(own.toString())
                                .as(query)
                                .contains(isUnseen ? label : "%s=\"%s\"".formatted(label, value));
                    }
                }
            }
        }
        NAMED_LABELS
                .matcher(query)
                .results()
                .flatMap(labels -> Pattern.compile(", ").splitAsStream(labels.group(1)))
                .filter(label -> !LABELS_OF_PROMETHEUS.contains(label))
                .forEach(label ->
                        assertThat(series).as(query).containsPattern("[{,]" + label + "[=,}]"));
    }
}
