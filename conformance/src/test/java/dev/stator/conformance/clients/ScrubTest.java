package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.core.format.StoredItem;
import dev.stator.core.store.StoreBatch;
import dev.stator.core.store.StoreRange;
import dev.stator.core.store.StoreWrite;
import dev.stator.storage.store.RocksPartitionStore;
import dev.stator.storage.store.RocksStoreOptions;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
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

/**
 * Hidden damage in the real files of an embedded cluster, and what {@code stator admin scrub} makes
 * of it.
 */
class ScrubTest {
    private static final String TABLE = "orders";
    private static final int ITEMS = 40;

    @TempDir private Path directory;

    private record Printed(int exitCode, String text) {}

    private static Printed admin(Stator stator, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        List<String> all = new ArrayList<>(List.of("admin"));
        all.addAll(List.of(words));
        all.addAll(List.of("--endpoint", stator.endpoint().toString()));
        return new Printed(
                new ToolsCommand(printed, printed).execute(all.toArray(String[]::new)),
                out.toString(UTF_8));
    }

    private static String scrubNow(Stator stator, int exitCode) {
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

    @BeforeEach
    void fill() throws Exception {
        try (Stator stator = Stator.start(directory);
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
            assertThat(scrubNow(stator, 0)).contains("a, b, c, 1 index", "equal: all copies of");
        }
    }

    /** Changes the rows of the table, or of its index, behind valid checksums. */
    private void spoil(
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

    private List<Path> files(String path, String part) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(path))) {
            return files.filter(file -> file.getFileName().toString().contains(part))
                    .sorted(Comparator.comparingLong(file -> file.toFile().length()))
                    .toList();
        }
    }

    private List<String> evidence(String zone) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path file : files(zone + "/evidence", ".jsonl")) {
            lines.addAll(Files.readAllLines(file));
        }
        return lines;
    }

    private static void flipBit(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(file.length() / 3);
            int before = file.read();
            file.seek(file.length() / 3);
            file.write(before ^ 1);
        }
    }

    @Test
    void wrongRowsAreKeptAsEvidenceAndHealedAndAWrongIndexIsReported() throws Exception {
        spoil(
                "zone-b",
                false,
                rows ->
                        List.of(
                                new StoreWrite.Delete(rows.get(1).key()),
                                new StoreWrite.Put(rows.get(2).key(), rows.get(3).value()),
                                new StoreWrite.Put(
                                        StoreRange.after(rows.get(4).key()), rows.get(4).value())));
        try (Stator stator = Stator.start(directory)) {
            assertThat(scrubNow(stator, 1))
                    .contains("wrong: b differed from two other copies; healed");
            assertThat(evidence("zone-b"))
                    .hasSize(3)
                    .filteredOn(line -> line.contains("\"Item\":"))
                    .hasSize(2);
            scrubNow(stator, 0);
            assertThat(admin(stator, "health").text())
                    .startsWith("healthy")
                    .contains("closed finding");
            assertThat(admin(stator, "scrub", "nothing").text())
                    .contains("there is no table 'nothing'");
        }
        // The majority is wrong: the right row is left as evidence only, and its entry has no item.
        for (String zone : List.of("zone-a", "zone-b")) {
            spoil(zone, false, rows -> List.of(new StoreWrite.Delete(rows.getFirst().key())));
        }
        for (String zone : List.of("zone-a", "zone-b", "zone-c")) {
            spoil(zone, true, rows -> List.of(new StoreWrite.Delete(rows.getLast().key())));
        }
        try (Stator stator = Stator.start(directory)) {
            assertThat(scrubNow(stator, 1))
                    .contains(
                            "wrong: c differed", "index: a global index differs from the items in");
            assertThat(
                            Pattern.compile("from the items in (\\d) row")
                                    .matcher(admin(stator, "scrub").text())
                                    .results()
                                    .mapToInt(found -> Integer.parseInt(found.group(1)))
                                    .sum())
                    .as("one missing entry, and one left over")
                    .isEqualTo(2);
            assertThat(evidence("zone-c")).singleElement().asString().contains("filling");
            assertThat(admin(stator, "health", "--json").text()).contains("SCRUB_FINDING");
            assertThat(admin(stator, "scrub", TABLE, "--now", "--json").text())
                    .startsWith("{\"Status\":\"FINDINGS\"");
        }
    }

    @Test
    void flippedBitsAreFoundInFilesWhateverTheCacheHolds() throws Exception {
        try (Stator stator = Stator.start(directory);
                DynamoDbClient client = stator.client()) {
            assertThat(client.scan(scan -> scan.tableName(TABLE)).count()).isEqualTo(ITEMS);
            flipBit(files("zone-a/store", ".sst").getLast()); // The scan has cached its blocks.
            flipBit(files("zone-c/store", ".sst").getLast());
            assertThat(scrubNow(stator, 1))
                    .contains("unreadable: the store of a ", "unreadable: the store of c ");
            assertThat(admin(stator, "health", "--wait", "60").exitCode()).isZero();
            scrubNow(stator, 0);

            flipBit(directory.resolve("zone-b/identity"));
            flipBit(files("zone-b/changes", "").getLast());
            assertThat(scrubNow(stator, 1)).contains("damaged: identity, changes/");
            assertThat(admin(stator, "health").text()).contains("node b has damaged files");
        }
    }
}
