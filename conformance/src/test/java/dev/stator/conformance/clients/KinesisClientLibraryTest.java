package dev.stator.conformance.clients;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.model.TrimmedDataAccessException;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * Consumers of a stream through the Kinesis Client Library and its adapter for DynamoDB Streams.
 */
class KinesisClientLibraryTest {
    private static final String TABLE = "orders";
    private static final String SHARD_SECONDS = "stator.changeLog.shardSeconds";
    private static final int ITEMS = 20;
    private Duration limit = Duration.ofMinutes(2);

    @TempDir private Path data;

    /** The adapter logs by way of the JDK; a logger that nobody holds forgets its level. */
    private static final java.util.logging.Logger ADAPTER =
            java.util.logging.Logger.getLogger("com.amazonaws");

    @SuppressWarnings("NullAway.Init")
    private Stator stator;

    @SuppressWarnings("NullAway.Init")
    private DynamoDbClient client;

    /** The last change of each item that was made, and the last one that was processed. */
    private final Map<String, Integer> made = new ConcurrentHashMap<>();

    private final Map<String, Integer> processed = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<String> mistakes = new ConcurrentLinkedQueue<>();

    @BeforeAll
    static void silence() {
        for (String noisy : List.of("software.amazon", "com.amazonaws", "io.netty")) {
            ((Logger) LoggerFactory.getLogger(noisy)).setLevel(Level.OFF);
        }
        ADAPTER.setLevel(java.util.logging.Level.OFF);
    }

    private void start(String property, String value) throws Exception {
        stator = Stator.start(data, property, value);
        client = stator.client();
    }

    @AfterEach
    void stop() {
        client.close();
        stator.close();
    }

    private String makeTable() {
        client.createTable(it ->
                it.tableName(TABLE)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .attributeDefinitions(
                                AttributeDefinition.builder()
                                        .attributeName("id")
                                        .attributeType(ScalarAttributeType.S)
                                        .build())
                        .keySchema(
                                KeySchemaElement.builder()
                                        .attributeName("id")
                                        .keyType(KeyType.HASH)
                                        .build())
                        .streamSpecification(s ->
                                s.streamEnabled(true).streamViewType(StreamViewType.NEW_IMAGE)));
        client.waiter().waitUntilTableExists(it -> it.tableName(TABLE));
        return client.describeTable(it -> it.tableName(TABLE)).table().latestStreamArn();
    }

    /** Changes every item once. */
    private void write() {
        for (int item = 0; item < ITEMS; item++) {
            String id = "item-" + item;
            int number = made.merge(id, 1, Integer::sum);
            client.putItem(it ->
                    it.tableName(TABLE)
                            .item(
                                    Map.of(
                                            "id",
                                            AttributeValue.fromS(id),
                                            "number",
                                            AttributeValue.fromN(String.valueOf(number)))));
        }
    }

    private void writeUntil(String event, BooleanSupplier happened) {
        await(event)
                .atMost(limit)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> {
                    write();
                    return happened.getAsBoolean();
                });
    }

    /** A change may come again, but none before those that precede it. */
    private void process(Record record) {
        Map<String, AttributeValue> image = record.dynamodb().newImage();
        int number = Integer.parseInt(requireNonNull(image.get("number")).n());
        processed.merge(
                requireNonNull(image.get("id")).s(),
                number,
                (last, next) -> {
                    if (next > last + 1) {
                        mistakes.add(
                                "%s: %d after %d"
                                        .formatted(
                                                requireNonNull(image.get("id")).s(), next, last));
                    }
                    return Math.max(last, next);
                });
    }

    @Test
    void everyChangeIsProcessedInOrderThoughShardsEndAndAWorkerIsKilled() throws Exception {
        start(SHARD_SECONDS, "10");
        String stream = makeTable();
        try (KinesisWorker first =
                        new KinesisWorker(stator.endpoint(), stream, "first", this::process);
                KinesisWorker second =
                        new KinesisWorker(stator.endpoint(), stream, "second", this::process)) {
            first.makeLeases();
            first.start();
            writeUntil("the first worker has records", () -> first.recordsProcessed.get() > 0);
            second.start();
            writeUntil("the second one has some, too", () -> second.recordsProcessed.get() > 0);
            int ended = first.shardsEnded.get() + second.shardsEnded.get();
            writeUntil(
                    "shards end",
                    () -> first.shardsEnded.get() + second.shardsEnded.get() >= ended + 4);
            second.kill();
            int begun = first.shardsBegun.get();
            writeUntil("the first worker takes over", () -> first.shardsBegun.get() > begun);

            await("all changes").atMost(limit).until(() -> processed.equals(made));
        }
        assertThat(mistakes).isEmpty();
    }

    @Test
    void everyChangeIsProcessedInOrderWithAllFaults() throws Exception {
        // Each lost answer to a write of the leader's lock costs the library three minutes.
        limit = Duration.ofMinutes(10);
        stator = Stator.startInMemory(FaultyClientsTest.withFaults("all,slow-table=0"));
        client = stator.client();
        String stream = makeTable();
        try (KinesisWorker worker =
                new KinesisWorker(stator.endpoint(), stream, "only", this::process)) {
            worker.makeLeases();
            worker.start();
            writeUntil("the worker has many records", () -> worker.recordsProcessed.get() > 200);

            await("all changes").atMost(limit).until(() -> processed.equals(made));
        }
        assertThat(mistakes).isEmpty();
    }

    private void put(String id, int bytes) {
        client.putItem(it ->
                it.tableName(TABLE)
                        .item(
                                Map.of(
                                        "id",
                                        AttributeValue.fromS(id),
                                        "filling",
                                        AttributeValue.fromS("x".repeat(bytes)))));
    }

    /** Returns whether reading from the start of the shard is refused, by either operation. */
    private static boolean isTrimmed(DynamoDbStreamsClient streams, String stream, Shard shard) {
        try {
            String iterator =
                    streams.getShardIterator(it ->
                                    it.streamArn(stream)
                                            .shardId(shard.shardId())
                                            .shardIteratorType(ShardIteratorType.AT_SEQUENCE_NUMBER)
                                            .sequenceNumber(
                                                    shard.sequenceNumberRange()
                                                            .startingSequenceNumber()))
                            .shardIterator();
            streams.getRecords(it -> it.shardIterator(iterator).limit(1));
            return false;
        } catch (TrimmedDataAccessException e) {
            return true;
        }
    }

    @Test
    void aWorkerWhoseCheckpointIsTrimmedGoesOnWithTheOldestRecord() throws Exception {
        start("stator.changeLog.budgetMiB", "1");
        String stream = makeTable();
        Set<String> seen = ConcurrentHashMap.newKeySet();
        Consumer<Record> note =
                record -> seen.add(requireNonNull(record.dynamodb().keys().get("id")).s());
        try (DynamoDbStreamsClient streams = stator.streams();
                KinesisWorker worker = new KinesisWorker(stator.endpoint(), stream, "late", note)) {
            worker.makeLeases();
            List<Shard> shards =
                    streams.describeStream(it -> it.streamArn(stream)).streamDescription().shards();
            for (Shard shard : shards) {
                client.updateItem(it ->
                        it.tableName(KinesisWorker.APPLICATION)
                                .key(Map.of("leaseKey", AttributeValue.fromS(shard.shardId())))
                                .updateExpression("SET #checkpoint = :start")
                                .conditionExpression("attribute_exists(#checkpoint)")
                                .expressionAttributeNames(Map.of("#checkpoint", "checkpoint"))
                                .expressionAttributeValues(
                                        Map.of(
                                                ":start",
                                                AttributeValue.fromS(
                                                        shard.sequenceNumberRange()
                                                                .startingSequenceNumber()))));
            }
            await("the trimming of all shards")
                    .atMost(limit)
                    .until(() -> {
                        for (int item = 0; item < ITEMS; item++) {
                            put(
                                    "filling-" + item,
                                    100_000 + made.merge("filling", 1, Integer::sum));
                        }
                        return shards.stream().allMatch(shard -> isTrimmed(streams, stream, shard));
                    });
            worker.start();

            List<String> late = IntStream.range(0, ITEMS).mapToObj(item -> "late-" + item).toList();
            await("new records of all shards")
                    .atMost(limit)
                    .until(() -> {
                        late.forEach(id -> put(id, made.merge(id, 1, Integer::sum)));
                        return seen.containsAll(late);
                    });
        }
    }
}
