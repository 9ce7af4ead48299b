package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.ScanRequest;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;
import tools.jackson.databind.JsonNode;

/**
 * Data directories of released versions open whole. There is an archive for each feature level. All
 * tables but the first have a stream. Half of the items were flushed by an orderly stop, the others
 * are in the logs alone, as the process was killed.
 */
class ReleasedDirectoryTest {
    private static final String SHARD_SECONDS = "stator.changeLog.shardSeconds";
    private static final String RETENTION_SECONDS = "stator.changeLog.retentionSeconds";
    private static final String CENTURY_SECONDS = Long.toString(TimeUnit.DAYS.toSeconds(36_500));
    private static final String TABLE = "released";
    private static final int ITEMS = 40;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Written by the released commit 1df0cc7d. Its table has a time to live and a tag, too. */
    private static final String RELEASED_EIGHT = "format-8-1df0cc7d";

    /**
     * Written by the released commit 1ba1ada7, with the history of {@link ReleasedArchiveTest}. A
     * mapping has delivered the items below 30 to the function "notify", which refused the others.
     */
    private static final String RELEASED_TEN = "format-10-1ba1ada7";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "format-1",
                "format-2",
                "format-3",
                "format-4",
                "format-5",
                "format-6",
                "format-7",
                "format-8",
                RELEASED_EIGHT,
                "format-9-a3c292c0",
                RELEASED_TEN
            })
    void everyItemIsThere(String format, @TempDir Path directory) throws Exception {
        unpack("/released/" + format + ".zip", directory);
        List<Map<String, AttributeValue>> written =
                IntStream.range(0, ITEMS).mapToObj(ReleasedDirectoryTest::item).toList();
        try (Stator stator = Stator.start(directory);
                DynamoDbClient client = stator.client()) {
            assertThat(read(client, "")).isEqualTo(written);
            assertThat(read(client, "by-local")).isEqualTo(written);
            assertThat(read(client, "by-global"))
                    .isEqualTo(written.stream().filter(i -> i.containsKey("global")).toList());
            String stream = client.describeTable(t -> t.tableName(TABLE)).table().latestStreamArn();
            assertThat(stream != null).isEqualTo(!format.equals("format-1"));
            client.putItem(put -> put.tableName(TABLE).item(item(ITEMS)));
            assertThat(read(client, "")).hasSize(ITEMS + 1);
        }
    }

    /**
     * Shard and numbers are those that the released program gave for the items 0, 8, 16, 24 and 32.
     */
    @Test
    void aConsumerGoesOnFromItsCheckpoint(@TempDir Path directory) throws Exception {
        unpack("/released/" + RELEASED_EIGHT + ".zip", directory);
        // The records are older than a day, and so is the shard, which would end at once.
        System.setProperty(SHARD_SECONDS, CENTURY_SECONDS);
        try (Stator stator = Stator.start(directory, RETENTION_SECONDS, CENTURY_SECONDS);
                DynamoDbClient client = stator.client();
                DynamoDbStreamsClient streams = stator.streams()) {
            assertThat(
                            client.describeTimeToLive(it -> it.tableName(TABLE))
                                    .timeToLiveDescription()
                                    .attributeName())
                    .isEqualTo("expires");
            String arn = client.describeTable(it -> it.tableName(TABLE)).table().latestStreamArn();
            Tag tag = Tag.builder().key("of").value("stream").build();
            client.tagResource(it -> it.resourceArn(arn).tags(tag));
            assertThat(client.listTagsOfResource(it -> it.resourceArn(arn)).tags())
                    .containsExactly(tag);
            client.putItem(put -> put.tableName(TABLE).item(item(ITEMS)));

            String[] iterator = {
                streams.getShardIterator(it ->
                                it.streamArn(arn)
                                        .shardId("shardId-00000001798321106337-00000005")
                                        .shardIteratorType(ShardIteratorType.AFTER_SEQUENCE_NUMBER)
                                        .sequenceNumber("100000000000000000008"))
                        .shardIterator()
            };
            List<String> numbers = new ArrayList<>();
            await().until(() -> {
                GetRecordsResponse page = streams.getRecords(it -> it.shardIterator(iterator[0]));
                page.records().forEach(record -> numbers.add(record.dynamodb().sequenceNumber()));
                iterator[0] = page.nextShardIterator();
                return numbers.size() >= 3;
            });
            assertThat(numbers)
                    .hasSize(3)
                    .startsWith("100000000000000000010", "100000000000000000011");
            assertThat(numbers.getLast()).matches("2[0-9]{29}");
        } finally {
            System.clearProperty(SHARD_SECONDS);
        }
    }

    @Test
    void theStreamHasItsRecordsAndTheTriggerGoesOnFromItsCheckpoint(@TempDir Path directory)
            throws Exception {
        unpack("/released/" + RELEASED_TEN + ".zip", directory);
        System.setProperty(SHARD_SECONDS, CENTURY_SECONDS);
        System.setProperty(RETENTION_SECONDS, CENTURY_SECONDS);
        try (Receiver receiver = new Receiver();
                Stator stator = Stator.start(directory, settingsWith(receiver, directory));
                DynamoDbClient client = stator.client();
                DynamoDbStreamsClient streams = stator.streams()) {
            String arn = client.describeTable(it -> it.tableName(TABLE)).table().latestStreamArn();
            List<String> changes = new ArrayList<>(List.of("INSERT 50", "REMOVE 50"));
            IntStream.range(0, ITEMS).forEach(i -> changes.add("INSERT " + i));
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(changesIn(streams, arn))
                                    .containsExactlyInAnyOrderElementsOf(changes));

            JsonNode mappings = new MappingCalls(stator.endpoint()).list();
            assertThat(mappings.size()).isOne();
            assertThat(mappings.get(0).toString())
                    .contains(
                            arn,
                            ":function:notify",
                            "\"State\":\"Enabled\"",
                            "\"BatchSize\":7",
                            "\"MaximumRetryAttempts\":5",
                            "\"BisectBatchOnFunctionError\":true");
            assertThat(mappings.at("/0/FilterCriteria/Filters/0/Pattern").asString())
                    .isEqualTo("{\"eventName\":[\"INSERT\"]}");

            client.putItem(put -> put.tableName(TABLE).item(item(ITEMS)));
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(receiver.recordsOf("notify"))
                                    .map(record ->
                                            Integer.valueOf(
                                                    record.at("/dynamodb/NewImage/s/N").asString()))
                                    .hasSameElementsAs(
                                            IntStream.rangeClosed(30, ITEMS).boxed().toList()));
        } finally {
            System.clearProperty(SHARD_SECONDS);
            System.clearProperty(RETENTION_SECONDS);
        }
    }

    private static Settings settingsWith(Receiver receiver, Path directory) {
        String functions =
                "functions:\n" + receiver.serve("notify", "", call -> call.answer(200, ""));
        return ConfigFile.parse(functions, directory.resolve("stator.yaml"))
                .embedded(Settings.NONE)
                .settings();
    }

    /** Returns the event and the sort key of each record. */
    private static List<String> changesIn(DynamoDbStreamsClient streams, String arn) {
        List<String> changes = new ArrayList<>();
        for (Shard shard :
                streams.describeStream(it -> it.streamArn(arn)).streamDescription().shards()) {
            String iterator =
                    streams.getShardIterator(it ->
                                    it.streamArn(arn)
                                            .shardId(shard.shardId())
                                            .shardIteratorType(ShardIteratorType.TRIM_HORIZON))
                            .shardIterator();
            for (var record : streams.getRecords(it -> it.shardIterator(iterator)).records()) {
                changes.add(record.eventName() + " " + value(record.dynamodb().keys(), "s").n());
            }
        }
        return changes;
    }

    static void unpack(String archive, Path directory) throws IOException {
        try (InputStream bytes =
                        Objects.requireNonNull(
                                ReleasedDirectoryTest.class.getResourceAsStream(archive));
                ZipInputStream zip = new ZipInputStream(bytes)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.createDirectories(Objects.requireNonNull(file.getParent()));
                    Files.write(file, zip.readAllBytes());
                }
            }
        }
    }

    /** All items of the table, or of an index of that name, by their sort keys. */
    static List<Map<String, AttributeValue>> read(DynamoDbClient client, String index) {
        return read(client, TABLE, index);
    }

    static List<Map<String, AttributeValue>> read(
            DynamoDbClient client, String table, String index) {
        List<Map<String, AttributeValue>> items = new ArrayList<>();
        ScanRequest.Builder scan = ScanRequest.builder().tableName(table);
        client.scan(
                        index.isEmpty()
                                ? scan.consistentRead(true).build()
                                : scan.indexName(index).build())
                .items()
                .forEach(item -> {
                    Map<String, AttributeValue> sorted = new HashMap<>(item);
                    sorted.computeIfPresent(
                            "strings",
                            (_, set) -> AttributeValue.fromSs(set.ss().stream().sorted().toList()));
                    sorted.computeIfPresent(
                            "numbers",
                            (_, set) -> AttributeValue.fromNs(set.ns().stream().sorted().toList()));
                    items.add(sorted);
                });
        items.sort(Comparator.comparingInt(item -> Integer.parseInt(value(item, "s").n())));
        return items;
    }

    private static AttributeValue value(Map<String, AttributeValue> item, String name) {
        return Objects.requireNonNull(item.get(name), name);
    }

    private static AttributeValue number(int value) {
        return AttributeValue.fromN(Integer.toString(value));
    }

    private static AttributeValue binary(int... bytes) {
        byte[] all = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            all[i] = (byte) bytes[i];
        }
        return AttributeValue.fromB(SdkBytes.fromByteArray(all));
    }

    /** As it was written. */
    static Map<String, AttributeValue> item(int i) {
        Map<String, AttributeValue> item = new HashMap<>();
        item.put("p", AttributeValue.fromS("p" + i % 8));
        item.put("s", number(i));
        item.put("local", number(i * 7 % 40));
        item.put("text", AttributeValue.fromS("é漢" + i));
        item.put("empty", AttributeValue.fromS(""));
        item.put(
                "number",
                AttributeValue.fromN(BigDecimal.valueOf(-10L * i - 15, 11).toPlainString()));
        item.put("bytes", binary(i, 0, 255));
        item.put("yes", AttributeValue.fromBool(i % 2 == 0));
        item.put("nothing", AttributeValue.fromNul(true));
        item.put(
                "list",
                AttributeValue.fromL(
                        List.of(
                                AttributeValue.fromS("a"),
                                number(i),
                                AttributeValue.fromL(List.of()))));
        item.put(
                "map",
                AttributeValue.fromM(Map.of("b", binary(i), "m", AttributeValue.fromM(Map.of()))));
        item.put("strings", AttributeValue.fromSs(List.of("a", "b" + i)));
        item.put(
                "numbers",
                AttributeValue.fromNs(
                        List.of("100", Integer.toString(i)).stream().sorted().toList()));
        item.put("binaries", AttributeValue.fromBs(List.of(binary(1).b(), binary(2, i).b())));
        if (i % 4 != 0) {
            item.put("global", AttributeValue.fromS("g" + i % 3));
        }
        return item;
    }
}
