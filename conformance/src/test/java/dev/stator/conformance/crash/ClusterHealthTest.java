package dev.stator.conformance.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what load balancers and operators see while nodes of an idle cluster fail. */
class ClusterHealthTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final ThreeProcesses cluster;

    private record Printed(int exitCode, String text) {}

    ClusterHealthTest(@TempDir Path directory) throws IOException {
        cluster = new ThreeProcesses(directory);
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private Printed admin(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        List<String> all = new ArrayList<>(List.of("admin"));
        all.addAll(List.of(words));
        all.addAll(List.of("--endpoint", cluster.endpoint("alpha").toString()));
        int exitCode = new ToolsCommand(printed, printed).execute(all.toArray(String[]::new));
        return new Printed(exitCode, out.toString(UTF_8));
    }

    private void awaitHealthy() {
        Printed health = admin("health", "--wait", Long.toString(TIMEOUT.toSeconds()));
        assertThat(health.text().lines()).singleElement().asString().startsWith("healthy: ");
        assertThat(health.exitCode()).isZero();
    }

    private void assertUnhealthy(Printed health, String... problems) {
        assertThat(health.text()).startsWith("unhealthy:").containsSubsequence(problems);
        assertThat(health.exitCode()).isOne();
    }

    @Test
    void noFailureIsHiddenByReportsFromBeforeIt() throws Exception {
        for (String name : ThreeProcesses.NAMES) {
            cluster.start(name);
        }
        cluster.createTable(new KeyedTable("health", "p"));
        await().atMost(TIMEOUT).until(() -> cluster.status("alpha", "/ready") == 200);
        awaitHealthy();
        assertThat(admin("health", "--json").text()).startsWith("{\"Status\":");

        cluster.hang("gamma");
        assertUnhealthy(admin("health"), "node gamma does not answer");
        cluster.goOn("gamma");
        awaitHealthy();

        cluster.kill("gamma");
        assertUnhealthy(admin("health"), "node gamma does not answer");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(admin("groups").text().lines().skip(1))
                                .isNotEmpty()
                                .allMatch(line -> line.contains("gamma (down)")));

        cluster.kill("beta");
        checkWithoutQuorum();

        cluster.start("beta");
        await().atMost(TIMEOUT)
                .until(() ->
                        admin("events")
                                .text()
                                .contains("node 'alpha' has a quorum of the control plane again"));
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(admin("availability").text())
                                .containsPattern("no answer from node beta at .*: it was killed"));
    }

    /** Each of these waits for the control plane, so they run side by side. */
    private void checkWithoutQuorum() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Printed> health = threads.submit(() -> admin("health"));
            Future<Printed> nodes =
                    threads.submit(() ->
                            await().atMost(TIMEOUT)
                                    .until(
                                            () -> admin("nodes"),
                                            printed -> printed.exitCode() == 1));
            await().atMost(TIMEOUT).until(() -> cluster.status("alpha", "/ready") == 503);
            assertThat(cluster.status("alpha", "/")).isEqualTo(200);
            assertUnhealthy(
                    health.get(), "node beta does not answer", "node gamma does not answer");
            assertThat(nodes.get().text())
                    .containsPattern("alpha +a +active +\\d+ +\\d+ +0 ")
                    .contains("node alpha reaches no other node; it cannot reach beta, gamma");
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(cluster.output("alpha"))
                                .containsPattern(
                                        "no quorum: node 'alpha' .* Unreachable: beta, gamma"));
        Printed alarms = admin("alarms");
        assertThat(alarms.text())
                .contains("critical: NoQuorum (the control plane) on node alpha")
                .contains("node gamma does not answer: its alarms are missing");
        assertThat(alarms.exitCode()).isOne();
        assertThat(admin("availability").text())
                .contains("node beta does not answer: its counts are missing")
                .containsPattern(
                        "no answer from node gamma at .* so far: the others get no messages from it");
    }
}
