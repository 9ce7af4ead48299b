package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.conformance.clients.Waiters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.CreateGlobalSecondaryIndexAction;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.model.UpdateTableRequest;

/** A table with an index and a stream is split while clients write and a node is killed. */
class SplitTest {
    private static final KeyedTable TABLE = new KeyedTable("splits", "p");
    private static final FedTable FED = new FedTable(TABLE);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int WRITES = 100;

    @TempDir private Path directory;

    static int partitions(ThreeProcesses cluster, String name) {
        return cluster.tool("admin", "tables")
                .lines()
                .map(line -> line.split(" +", -1))
                .filter(words -> words[0].equals(name))
                .mapToInt(words -> Integer.parseInt(words[1]))
                .sum();
    }

    @Test
    void nothingIsLostOrDoubledInTableIndexOrStream() throws Exception {
        ThreeProcesses cluster =
                new ThreeProcesses(
                        directory,
                        "-Dstator.shards=2",
                        "-Dstator.split.writesPerSecond=10",
                        "-Dstator.split.windowMillis=400");
        try (DynamoDbClient client = cluster.client("beta")) {
            for (String name : ThreeProcesses.NAMES) {
                cluster.start(name);
            }
            cluster.createTable(TABLE);
            addIndexAndStream(client);
            Set<String> acknowledged = write(cluster);

            Set<String> stored =
                    await().atMost(TIMEOUT)
                            .ignoreExceptionsInstanceOf(SdkException.class)
                            .until(() -> TABLE.storedKeys(client), keys -> !keys.isEmpty());
            assertThat(stored).containsAll(acknowledged);
            List<String> sorted = stored.stream().sorted().toList();
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .untilAsserted(() -> assertThat(FED.indexed(client)).isEqualTo(sorted));
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .untilAsserted(
                            () -> assertThat(FED.streamed(cluster, client)).isEqualTo(sorted));
            assertThat(cluster.tool("admin", "partitions", TABLE.name()))
                    .containsPattern("splits/same +\\d+ +\\(first\\) +\\w+");
            assertThat(cluster.tool("admin", "partitions", "other"))
                    .contains("there is no table 'other'");
            assertThat(cluster.tool("admin", "tables", "--json"))
                    .contains("\"Table\":\"splits\",\"Index\":\"same\",\"Partitions\":");
        } finally {
            cluster.stop();
        }
    }

    private static Set<String> write(ThreeProcesses cluster) throws Exception {
        Writers writers = new Writers(TABLE, cluster, 2);
        try {
            await().atMost(TIMEOUT)
                    .until(() ->
                            partitions(cluster, "splits") > 4
                                    && partitions(cluster, "splits/same") > 4);
            cluster.kill("gamma");
            writers.awaitMore(WRITES, List.of("alpha", "beta"));
            cluster.start("gamma");
            writers.awaitMore(WRITES, List.of("gamma"));
        } finally {
            writers.stop();
        }
        return writers.acknowledged();
    }

    private static void addIndexAndStream(DynamoDbClient client) {
        CreateGlobalSecondaryIndexAction index =
                CreateGlobalSecondaryIndexAction.builder()
                        .indexName(FedTable.INDEX)
                        .keySchema(
                                KeySchemaElement.builder()
                                        .attributeName(TABLE.key())
                                        .keyType("HASH")
                                        .build())
                        .projection(projection -> projection.projectionType("ALL"))
                        .build();
        update(
                client,
                request ->
                        request.streamSpecification(stream ->
                                stream.streamEnabled(true)
                                        .streamViewType(StreamViewType.KEYS_ONLY)));
        update(
                client,
                request ->
                        request.attributeDefinitions(
                                        AttributeDefinition.builder()
                                                .attributeName(TABLE.key())
                                                .attributeType("S")
                                                .build())
                                .globalSecondaryIndexUpdates(
                                        GlobalSecondaryIndexUpdate.builder()
                                                .create(index)
                                                .build()));
    }

    private static void update(DynamoDbClient client, Consumer<UpdateTableRequest.Builder> change) {
        client.updateTable(change.andThen(request -> request.tableName(TABLE.name())));
        Waiters.of(client).waitUntilTableExists(request -> request.tableName(TABLE.name()));
    }
}
