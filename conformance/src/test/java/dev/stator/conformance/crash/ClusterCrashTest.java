package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/**
 * Three processes under load, killed one by one and all at once. The bounds on time are wide, for
 * overloaded machines.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterCrashTest {
    private static final KeyedTable TABLE = new KeyedTable("crashes", "p");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int WRITES = 50;

    private final ThreeProcesses cluster;

    ClusterCrashTest(@TempDir Path directory) throws IOException {
        cluster = new ThreeProcesses(directory);
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    /** How long writers waited, for docs/benchmarks.md. */
    private static void report(List<String> survivors, Writers writers) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String node : survivors) {
            text.append(
                    "One of three was killed: a writer through %s waited %d ms at most.%n"
                            .formatted(node, writers.takeLongestWaitNanos(node) / 1_000_000));
        }
        Files.writeString(Path.of("target", "failover.txt"), text);
    }

    @Test
    void nothingAcknowledgedIsMissingWhicheverProcessesAreKilled() throws Exception {
        for (String name : ThreeProcesses.NAMES) {
            cluster.start(name);
        }
        cluster.createTable(TABLE);
        Writers writers = new Writers(TABLE, cluster, 2);
        try {
            writers.awaitMore(WRITES, ThreeProcesses.NAMES);

            List<String> survivors = List.of("alpha", "gamma");
            survivors.forEach(writers::takeLongestWaitNanos);
            cluster.kill("beta");
            writers.awaitMore(WRITES, survivors);
            report(survivors, writers);
            cluster.start("beta");
            writers.awaitMore(WRITES, ThreeProcesses.NAMES);

            cluster.kill("alpha", "beta", "gamma");
            for (String name : ThreeProcesses.NAMES) {
                cluster.start(name);
            }
            writers.awaitMore(WRITES, ThreeProcesses.NAMES);
        } finally {
            writers.stop();
        }
        try (DynamoDbClient client = cluster.client("gamma")) {
            assertThat(TABLE.storedKeys(client)).containsAll(writers.acknowledged());

            cluster.kill("alpha", "beta");
            DynamoDbException error =
                    catchThrowableOfType(
                            DynamoDbException.class,
                            () ->
                                    client.putItem(request ->
                                            request.tableName(TABLE.name())
                                                    .item(Map.of("p", AttributeValue.fromS("x")))));
            assertThat(error.statusCode()).as(error.getMessage()).isIn(500, 503);

            cluster.start("alpha");
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .untilAsserted(() ->
                            assertThat(TABLE.storedKeys(client))
                                    .containsAll(writers.acknowledged()));
        }
    }
}
