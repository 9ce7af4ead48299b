package dev.stator.conformance.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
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

    private static String admin(ThreeProcesses cluster, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        String[] command = new String[words.length + 3];
        command[0] = "admin";
        System.arraycopy(words, 0, command, 1, words.length);
        command[words.length + 1] = "--endpoint";
        command[words.length + 2] = cluster.endpoint("beta").toString();
        new ToolsCommand(printed, printed).execute(command);
        return out.toString(UTF_8);
    }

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
                    .until(() -> admin(cluster, "nodes").matches("(?s).*giga +g +active.*"));
            assertThat(admin(cluster, "remove", "gamma")).contains("is not drained");
            assertThat(admin(cluster, "drain", "nobody")).contains("no node 'nobody'");
            assertThat(admin(cluster, "replace", "gamma")).contains("'gamma' is alive");
            assertThat(admin(cluster, "nodes")).containsPattern("alpha .* GiB \\(\\d+%\\) +\\d+%");
            await().atMost(PATIENCE)
                    .until(() ->
                            admin(cluster, "drain", "gamma").matches("(?s).*gamma +g +drain.*"));
            await().atMost(PATIENCE)
                    .until(() -> admin(cluster, "nodes").matches("(?s).*gamma +g +drained +0 .*"));
            await().atMost(PATIENCE)
                    .until(() ->
                            admin(cluster, "groups")
                                    .matches(
                                            "(?s).*\\n\\d+ +"
                                                    + TABLE.name()
                                                    + " +\\w+ +[^\\n]*alpha.*"));
            assertThat(admin(cluster, "drain", "alpha")).contains("nodes in 2 zones");
            assertThat(admin(cluster, "remove", "gamma")).doesNotContain("gamma");
            assertThat(cluster.ends("gamma")).isTrue();
            writers.awaitMore(WRITES, List.of("alpha", "beta"));
            cluster.kill("alpha");
            assertThat(
                            await().atMost(PATIENCE)
                                    .until(
                                            () -> admin(cluster, "replace", "alpha"),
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
