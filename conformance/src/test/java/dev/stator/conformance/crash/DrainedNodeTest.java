package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * A fourth node joins a cluster while clients write, another one is taken out, and a third fails.
 */
class DrainedNodeTest {
    private static final KeyedTable TABLE = new KeyedTable("drains", "p");
    private static final String SPARE = "giga";
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int WRITES = 50;

    @TempDir private Path directory;

    @Test
    void whatADrainedNodeHadIsOnAnotherOneAndNoWriteIsLost() throws Exception {
        ThreeProcesses cluster = new ThreeProcesses(directory);
        Writers writers = new Writers(TABLE, cluster, 2);
        try {
            for (String name : ThreeProcesses.NAMES) {
                cluster.start(name);
            }
            cluster.createTable(TABLE);
            writers.awaitMore(WRITES, List.of("alpha", "beta"));
            cluster.join(SPARE, "alpha");
            await().atMost(PATIENCE)
                    .until(() -> cluster.tool("admin", "nodes").matches("(?s).*giga +g +active.*"));
            assertThat(cluster.tool("admin", "remove", "gamma")).contains("is not drained");
            assertThat(cluster.tool("admin", "drain", "nobody")).contains("no node 'nobody'");
            assertThat(cluster.tool("admin", "replace", "gamma")).contains("'gamma' is alive");
            assertThat(cluster.tool("admin", "nodes"))
                    .containsPattern("alpha .* GiB \\(\\d+%\\) +\\d+%");
            await().atMost(PATIENCE)
                    .until(() ->
                            cluster.tool("admin", "drain", "gamma")
                                    .matches("(?s).*gamma +g +drain.*"));
            await().atMost(PATIENCE)
                    .until(() ->
                            cluster.tool("admin", "nodes")
                                    .matches("(?s).*gamma +g +drained +0 .*"));
            await().atMost(PATIENCE)
                    .until(() ->
                            cluster.tool("admin", "groups")
                                    .matches(
                                            "(?s).*\\n\\d+ +"
                                                    + TABLE.name()
                                                    + " +\\w+ +[^\\n]*alpha.*"));
            assertThat(cluster.tool("admin", "drain", "alpha")).contains("nodes in 2 zones");
            assertThat(cluster.tool("admin", "remove", "gamma")).doesNotContain("gamma");
            assertThat(cluster.ends("gamma")).isTrue();
            writers.awaitMore(WRITES, List.of("alpha", "beta"));
            cluster.kill("alpha");
            assertThat(
                            await().atMost(PATIENCE)
                                    .until(
                                            () -> cluster.tool("admin", "replace", "alpha"),
                                            answer -> answer.contains("Validation")))
                    .contains("No node can take the replicas of node 'alpha'");
            writers.awaitMore(WRITES, List.of("beta"));
        } finally {
            writers.stop();
        }
        try (DynamoDbClient client = cluster.client(SPARE)) {
            assertThat(
                            await().atMost(PATIENCE)
                                    .ignoreExceptionsInstanceOf(SdkException.class)
                                    .until(() -> TABLE.storedKeys(client), keys -> !keys.isEmpty()))
                    .containsAll(writers.acknowledged());
        } finally {
            cluster.stop();
        }
    }
}
