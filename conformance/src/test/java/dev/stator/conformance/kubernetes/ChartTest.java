package dev.stator.conformance.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What Helm renders and refuses without a cluster. */
class ChartTest {
    private final Path directory;
    private final Chart chart;

    ChartTest(@TempDir Path directory) {
        this.directory = directory;
        chart = new Chart(directory);
    }

    @Test
    void thePlainManifestIsGeneratedFromTheChart() throws Exception {
        Tool.of(directory, Chart.ROOT.resolve("bin/manifest")).run("stator.yaml");
        assertThat(Manifest.PLAIN)
                .as("the manifest, which bin/manifest rewrites")
                .hasSameTextualContentAs(directory.resolve("stator.yaml"));
    }

    @Test
    void theChartPassesHelmsLinterAndHasTheProjectsVersion() throws Exception {
        chart.command("lint", "--strict", Chart.EVERYTHING).run();
        String version = Files.readString(Chart.ROOT.resolve("pom.xml")).split("</?version>", 3)[1];
        assertThat(Files.readAllLines(Chart.DIRECTORY.resolve("Chart.yaml")))
                .contains("version: " + version);
    }

    @Test
    void withoutValuesOneMessageNamesAllThatAreRequired() throws Exception {
        assertThat(chart.helm().refusal("template", "stator", Chart.DIRECTORY.toString()))
                .contains("Set image", "Set zones.a", "Set credentialsSecret")
                .contains("Set rpcTls.secret", "Set archive.url", "Set archive.secret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    zones: {c: null}                               | three different zones
                    zones: {c: north}                              | three different zones
                    zones: {fourth: south}                         | fourth
                    zones: {a: your-zone-1}                        | zones.a is still a placeholder
                    credentialSecret: keys                         | credentialSecret
                    credentialsSecret: null                        | Set credentialsSecret
                    credentialsSecret: "a, b: c"                   | credentialsSecret
                    rpcTls: {enabled: "false"}                     | enabled
                    rpcTls: {enable: false}                        | enable
                    image: registry.example/stator:1               | image is still a placeholder
                    archive: {url: "s3://your-bucket/stator"}      | archive.url is still a placeholder
                    archive: {endpoint: "https://s3.example:9000"} | archive.endpoint is still a placeholder
                    archive: {url: /data/archive}                  | url
                    memory: 2g                                     | memory
                    storage: {size: 20}                            | size
                    shutdownDelay: 301                             | shutdownDelay
                    config: {credentials: []}                      | use the chart's value credentialsSecret
                    config: {throttling: off}                      | Put config.throttling in quotes
                    config: {"a: b": c}                            | a: b
                    """)
    void aSlipIsRefused(String values, String message) throws Exception {
        assertThat(chart.command("template", "stator", values).refusal()).contains(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1st", "my.db", "a-name-of-thirty-five-characters-xx"})
    void aReleaseThatCannotNameNodesIsRefused(String release) throws Exception {
        assertThat(chart.command("template", release, "").refusal()).contains("The release's name");
    }

    @Test
    void valuesStayText() throws Exception {
        String text = "'\" $(id) `id` \\n #, {{ .Chart }} <no value> &a *b: é";
        String lines = text + "\n---\nnodes:\n...\n";
        Map<String, Object> config =
                Map.of("region", "no", "nodeCapacity", 20_000_000, "peers", List.of(lines));
        Map<String, Object> values =
                Map.of(
                        "zones",
                        Map.of("a", "1e3"),
                        "credentialsSecret",
                        "007",
                        "archive",
                        Map.of("url", "s3://archive/" + text),
                        "config",
                        config);
        Manifest manifest = chart.render("null", Manifest.YAML.writeValueAsString(values));

        JsonNode rendered = manifest.configuration("null");
        assertThat(rendered.path("archive").stringValue()).isEqualTo("s3://archive/" + text);
        config.forEach((key, value) ->
                assertThat(rendered.path(key)).isEqualTo(Manifest.YAML.valueToTree(value)));
        assertThat(manifest.podSpec("null-a").toString())
                .contains("zone\":\"1e3\"", "\"secretName\":\"007\"");
        assertThat(manifest.object("ConfigMap", "null").at("/data/start").asString().strip())
                .isEqualTo(Files.readString(Chart.DIRECTORY.resolve("files/start")).strip());
    }

    @Test
    void theGracePeriodIsAMinuteLongerThanTheShutdownDelay() throws Exception {
        Manifest usual = chart.render("stator", "");
        assertThat(usual.configuration("stator").path("shutdownDelay").asInt()).isEqualTo(15);
        assertThat(usual.podSpec("stator-a").path("terminationGracePeriodSeconds").asInt())
                .isEqualTo(75);
        Manifest without = chart.render("stator", "shutdownDelay: 0");
        assertThat(without.text()).doesNotContain("shutdownDelay");
        assertThat(without.podSpec("stator-a").path("terminationGracePeriodSeconds").asInt())
                .isEqualTo(60);
    }

    @Test
    void whatIsSwitchedOffLeavesNoKeyAndNeedsNoSecret() throws Exception {
        String values =
                "{rpcTls: {enabled: false}, archive: {enabled: false}, config: {featureLevel: null}}";
        Manifest manifest = chart.render("stator", values);
        assertThat(manifest.configuration("stator").propertyNames())
                .containsExactly("nodes", "metrics", "credentialsFile", "shutdownDelay");
        assertThat(manifest.podSpec("stator-a").toString())
                .doesNotContain("certificates", "bucket");
    }

    @Test
    void theProbesUseHttpsIfTheClientsDo() throws Exception {
        assertThat(chart.render("stator", "").podSpec("stator-a").findValuesAsString("scheme"))
                .containsExactly("HTTP", "HTTP", "HTTP");
        JsonNode pod = chart.render("stator", Chart.EVERYTHING).podSpec("stator-a");
        assertThat(pod.findValuesAsString("scheme")).containsExactly("HTTPS", "HTTPS", "HTTPS");
        assertThat(pod.findValuesAsString("mountPath")).contains("/etc/stator-secrets/https");
    }

    @Test
    void prometheusGetsTheRulesOfTheMonitoringFilesAndTheJobThatTheyExpect() throws Exception {
        assertThat(chart.render("shop", "").text()).doesNotContain("monitoring.coreos.com");
        Manifest manifest = chart.render("shop", Chart.EVERYTHING);
        assertThat(manifest.object("PrometheusRule", "shop").path("spec"))
                .isEqualTo(
                        Manifest.YAML.readTree(
                                Chart.ROOT.resolve("packaging/monitoring/rules.yaml")));
        assertThat(manifest.object("PodMonitor", "shop").toString())
                .contains("\"targetLabel\":\"job\",\"replacement\":\"stator\"");

        String webhooks =
                "{monitoring: {prometheusRule: true}, config: {alarmWebhooks: ['http://127.0.0.1']}}";
        JsonNode rules = chart.render("shop", webhooks).object("PrometheusRule", "shop");
        assertThat(rules.path("spec").findValuesAsString("name")).containsExactly("stator");
    }
}
