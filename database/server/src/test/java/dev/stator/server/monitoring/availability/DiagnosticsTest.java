package dev.stator.server.monitoring.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.admin.AdminResponse;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.monitoring.metrics.Scrape;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class DiagnosticsTest {
    private static AdminResponse.Diagnostics ask(Diagnostics diagnostics) {
        CompletableFuture<AdminResponse> answer = new CompletableFuture<>();
        diagnostics.answer("a", true, answer::complete);
        return (AdminResponse.Diagnostics) answer.join();
    }

    @Test
    void settingsAreShownWithoutSecrets() {
        String file =
                """
                nodes:
                  - {name: a, zone: a, rpc: 'a:1', http: 'a:2', dataDir: d}
                credentials: [{accessKeyId: MARK, secretAccessKey: MARK, sessionToken: MARK}]
                tls: {certificate: c.pem, key: k.pem, keyPassword: MARK}
                rpcTls: {certificates: c, keyPassword: MARK}
                alarmWebhooks: ['https://MARK:MARK@hooks.test/MARK?MARK']
                archive: s3://bucket
                archiveEndpoint: 'http://archive.test:9000/MARK#MARK'
                bucketStore: 'http://buckets.test/MARK'
                scrubRate: 8
                """;
        Settings flags = Settings.NONE.with(Setting.NAME, "a").with(Setting.JOIN, "true");
        Settings settings = ConfigFile.parse(file, Path.of("s.yaml")).node(flags).settings();
        assertThat(ask(new Diagnostics(settings, Scrape::new)).settings())
                .doesNotContain("MARK", "Optional")
                .contains(
                        "--join: true",
                        "scrubRate: 8",
                        "c.pem",
                        "a:2",
                        "alarmWebhooks: (set, left out)",
                        "archiveEndpoint: http://archive.test:9000\n",
                        "bucketStore: http://buckets.test\n");
    }

    @Test
    void metricsThatHangHoldUpNothingElseAndComeWithALaterAnswer() {
        CompletableFuture<Scrape> hanging = new CompletableFuture<>();
        Diagnostics diagnostics = new Diagnostics(Settings.NONE, hanging::join);
        AdminResponse.Diagnostics first = ask(diagnostics);
        assertThat(first.versions()).contains("stator: ");
        assertThat(first.metrics()).isEmpty();
        hanging.complete(new Scrape());
        Awaitility.await().until(() -> ask(diagnostics).metrics().isPresent());
    }

    @Test
    void tooManyMetricsLoseThoseOfTables() {
        String ofTable = "stator_table_x{account=\"1\",table=\"t\"} 1\n";
        String all =
                ofTable.repeat(Diagnostics.METRICS_LENGTH_MAX / ofTable.length() + 1)
                        + "stator_y 2\n";
        assertThat(Diagnostics.bounded(all))
                .startsWith("# Shortened")
                .endsWith("MiB.\nstator_y 2\n");
    }
}
