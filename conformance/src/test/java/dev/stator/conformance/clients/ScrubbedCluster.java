package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.storageengine.store.RocksPartitionStore;
import dev.stator.storageengine.store.RocksStoreOptions;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;

/** A stopped embedded cluster with a table and an index, whose files a test damages. */
abstract class ScrubbedCluster {
    static final String TABLE = "orders";
    static final int ITEMS = 40;

    @TempDir Path directory;

    record Printed(int exitCode, String text) {}

    static Printed admin(Stator stator, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        List<String> all = new ArrayList<>(List.of("admin"));
        all.addAll(List.of(words));
        all.addAll(List.of("--endpoint", stator.endpoint().toString()));
        return new Printed(
                new ToolsCommand(printed, printed).execute(all.toArray(String[]::new)),
                out.toString(UTF_8));
    }

    static String scrubNow(Stator stator, int exitCode) {
        Printed scrub = admin(stator, "scrub", "--now");
        assertThat(scrub.exitCode()).as(scrub.text()).isEqualTo(exitCode);
        return scrub.text();
    }

    private static KeySchemaElement key(String name) {
        return KeySchemaElement.builder().attributeName(name).keyType(KeyType.HASH).build();
    }

    private static AttributeDefinition text(String name) {
        return AttributeDefinition.builder().attributeName(name).attributeType("S").build();
    }

    abstract Stator start() throws Exception;

    /** Returns what a pass over the table compares. */
    abstract String copies();

    @BeforeEach
    void fill() throws Exception {
        try (Stator stator = start();
                DynamoDbClient client = stator.client()) {
            client.createTable(table ->
                    table.tableName(TABLE)
                            .billingMode(BillingMode.PAY_PER_REQUEST)
                            .keySchema(key("id"))
                            .attributeDefinitions(text("id"), text("owner"))
                            .streamSpecification(stream ->
                                    stream.streamEnabled(true)
                                            .streamViewType(StreamViewType.NEW_IMAGE))
                            .globalSecondaryIndexes(
                                    GlobalSecondaryIndex.builder()
                                            .indexName("by-owner")
                                            .keySchema(key("owner"))
                                            .projection(projection ->
                                                    projection.projectionType(
                                                            ProjectionType.KEYS_ONLY))
                                            .build()));
            await().until(() ->
                    client.describeTable(table -> table.tableName(TABLE))
                            .table()
                            .tableStatusAsString()
                            .equals("ACTIVE"));
            for (int i = 0; i < ITEMS; i++) {
                Map<String, AttributeValue> item =
                        Map.of(
                                "id",
                                AttributeValue.fromS("order " + i),
                                "owner",
                                AttributeValue.fromS("owner " + i),
                                "text",
                                AttributeValue.fromS("filling ".repeat(50)));
                client.putItem(put -> put.tableName(TABLE).item(item));
            }
            assertThat(scrubNow(stator, 0)).contains(copies(), "equal: all copies of");
        }
    }

    /** Changes the rows of the table, or of its index, behind valid checksums. */
    void spoil(
            String zone, boolean ofIndex, Function<List<StoreWrite.Put>, List<StoreWrite>> change)
            throws IOException {
        try (RocksPartitionStore store =
                RocksPartitionStore.open(
                        directory.resolve(zone).resolve("store"),
                        new RocksStoreOptions(8L << 20, 8L << 20))) {
            List<StoreWrite.Put> rows = new ArrayList<>();
            store.scan(
                    new StoreRange(new byte[0], new byte[] {1}),
                    (key, value) -> {
                        var item = StoredItem.parse(value).item();
                        if (item.get("owner") != null && (item.get("text") == null) == ofIndex) {
                            rows.add(new StoreWrite.Put(key, value));
                        }
                        return true;
                    });
            assertThat(rows).hasSize(ITEMS);
            var any = store.appliedPositions().firstEntry();
            store.write(
                    List.of(
                            new StoreBatch(
                                    any.getKey(),
                                    any.getValue().appliedLsn(),
                                    any.getValue().state(),
                                    change.apply(rows),
                                    List.of())));
        }
    }

    List<Path> files(String path, String part) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(path))) {
            return files.filter(file -> file.getFileName().toString().contains(part))
                    .sorted(Comparator.comparingLong(file -> file.toFile().length()))
                    .toList();
        }
    }

    List<String> evidence(String zone) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path file : files(zone + "/evidence", ".jsonl")) {
            lines.addAll(Files.readAllLines(file));
        }
        return lines;
    }

    static void flipBit(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(file.length() / 3);
            int before = file.read();
            file.seek(file.length() / 3);
            file.write(before ^ 1);
        }
    }
}
