package dev.stator.conformance.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexDescription;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScanResponse;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** Fills a server that keeps its data in 512 MiB. */
@Tag("soak")
class FullMemoryTest {
    private static final int TABLES = 2_500;
    private static final int LARGE_ITEMS_MAX = 2_000;
    private static final int WRITERS = 3;

    /** These fill half of the heap, so that a copy of them does not fit. */
    private static final int LARGE_ITEMS = 400;

    @TempDir private Path directory;

    private Program serve(String flag) throws Exception {
        List<String> command =
                List.of(Checkout.ROOT + "/stator", "start", "--in-memory", "--port=0", flag);
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.put("STATOR_MEMORY", "512m");
        return Program.serve(directory, command, environment);
    }

    /** A server that ends with its input is one for tests, which has another collector. */
    @ParameterizedTest
    @ValueSource(strings = {"--request-log", "--stop-on-eof"})
    void itHoldsAnAccountsTablesAndRefusesItemsUntilSomeAreDeleted(String flag) throws Exception {
        try (Program server = serve(flag);
                DynamoDbClient client = server.client()) {
            for (int i = 0; i < TABLES; i++) {
                create(client, "table" + i);
            }

            assertThatThrownBy(() ->
                            IntStream.range(0, LARGE_ITEMS_MAX)
                                    .forEach(i -> put(client, "table0", i)))
                    .hasMessageContaining("memory is full");

            assertThat(client.scan(scan -> scan.tableName("table0").limit(1)).count()).isOne();
            client.deleteItem(delete -> delete.tableName("table0").key(Map.of("id", text("0"))));
            client.deleteTable(delete -> delete.tableName("table0"));
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> put(client, "table1", 0));
        }
    }

    @ParameterizedTest
    @CsvSource({"--request-log, false", "--stop-on-eof, false", "--stop-on-eof, true"})
    void theIndexesKeepUpWithClientsThatFillIt(String flag, boolean isTransacted) throws Exception {
        try (Program server = serve(flag);
                DynamoDbClient client = server.client();
                ExecutorService writers = Executors.newFixedThreadPool(WRITERS)) {
            create(client, "filled");
            Callable<Throwable> fill =
                    () ->
                            catchThrowable(() ->
                                    IntStream.range(0, LARGE_ITEMS_MAX)
                                            .forEach(_ -> putBatch(client, isTransacted)));
            for (Future<Throwable> end : writers.invokeAll(Collections.nCopies(WRITERS, fill))) {
                assertThat(end.get()).hasMessageContaining("memory is full");
            }

            assertThat(count(client, "one")).isEqualTo(count(client, null)).isPositive();
        }
    }

    private static void putBatch(DynamoDbClient client, boolean isTransacted) {
        List<WriteRequest> puts = new ArrayList<>();
        List<TransactWriteItem> actions = new ArrayList<>();
        for (int i = 0; i < 25; i++) {
            AttributeValue id = text(UUID.randomUUID().toString());
            var item = Map.of("id", id, "one", id, "two", id, "text", text("x".repeat(20_000)));
            puts.add(WriteRequest.builder().putRequest(put -> put.item(item)).build());
            actions.add(
                    TransactWriteItem.builder()
                            .put(put -> put.tableName("filled").item(item))
                            .build());
        }
        if (isTransacted) {
            client.transactWriteItems(transaction -> transaction.transactItems(actions));
        } else {
            client.batchWriteItem(batch -> batch.requestItems(Map.of("filled", puts)));
        }
    }

    private static int count(DynamoDbClient client, @Nullable String index) {
        return client
                .scanPaginator(it -> it.tableName("filled").indexName(index).select("COUNT"))
                .stream()
                .mapToInt(ScanResponse::count)
                .sum();
    }

    @Test
    void anIndexThatDoesNotFitWaitsUntilItemsAreDeleted() throws Exception {
        try (Program server = serve("--request-log");
                DynamoDbClient client = server.client()) {
            create(client, "large");
            IntStream.range(0, LARGE_ITEMS).forEach(i -> put(client, "large", i));
            var copy =
                    GlobalSecondaryIndexUpdate.builder()
                            .create(index ->
                                    index.indexName("copy")
                                            .keySchema(Program.key("id", KeyType.HASH))
                                            .projection(it -> it.projectionType("ALL")))
                            .build();
            client.updateTable(table ->
                    table.tableName("large")
                            .attributeDefinitions(Program.string("id"))
                            .globalSecondaryIndexUpdates(copy));

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThatThrownBy(() -> put(client, "large", 0))
                                    .hasMessageContaining("memory is full"));
            assertThat(indexStatuses(client)).contains(IndexStatus.CREATING);

            for (int i = LARGE_ITEMS / 4; i < LARGE_ITEMS; i++) {
                Map<String, AttributeValue> key = Map.of("id", text(Integer.toString(i)));
                client.deleteItem(delete -> delete.tableName("large").key(key));
            }
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(indexStatuses(client)).containsOnly(IndexStatus.ACTIVE));
        }
    }

    private static List<IndexStatus> indexStatuses(DynamoDbClient client) {
        return client
                .describeTable(it -> it.tableName("large"))
                .table()
                .globalSecondaryIndexes()
                .stream()
                .map(GlobalSecondaryIndexDescription::indexStatus)
                .toList();
    }

    private static void put(DynamoDbClient client, String table, int id) {
        Map<String, AttributeValue> item =
                Map.of("id", text(Integer.toString(id)), "text", text("x".repeat(390_000)));
        client.putItem(put -> put.tableName(table).item(item));
    }

    private static AttributeValue text(String value) {
        return AttributeValue.fromS(value);
    }

    private static void create(DynamoDbClient client, String name) {
        client.createTable(table ->
                table.tableName(name)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .attributeDefinitions(
                                Stream.of("id", "one", "two").map(Program::string).toList())
                        .keySchema(Program.key("id", KeyType.HASH))
                        .globalSecondaryIndexes(index("one"), index("two")));
    }

    private static GlobalSecondaryIndex index(String attribute) {
        return GlobalSecondaryIndex.builder()
                .indexName(attribute)
                .keySchema(Program.key(attribute, KeyType.HASH))
                .projection(projection -> projection.projectionType("ALL"))
                .build();
    }
}
