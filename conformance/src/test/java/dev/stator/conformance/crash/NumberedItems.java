package dev.stator.conformance.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Items of 1 KB whose random values follow from a seed and their numbers. They are written and read
 * without the SDK, which would take the processors from the nodes.
 */
record NumberedItems(ThreeProcesses cluster, int count, long seed) {
    private static final int CLIENTS = 12;
    private static final int BATCH_ITEMS = 25;

    /** They take 1,000 characters in Base64. */
    private static final int RANDOM_BYTES = 750;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    private static final Duration RETRY_TIME_MAX = Duration.ofMinutes(5);

    private interface Work {
        void run(BlockingClient client, int index) throws InterruptedException;
    }

    private String value(int number) {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SplittableRandom((seed << Integer.SIZE) + number).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    void write(String table) throws Exception {
        AtomicInteger next = new AtomicInteger();
        withEachClient((client, _) -> {
            for (int first = next.getAndAdd(BATCH_ITEMS);
                    first < count;
                    first = next.getAndAdd(BATCH_ITEMS)) {
                StringJoiner puts = new StringJoiner(",", "{\"" + table + "\":[", "]}");
                for (int i = first; i < Math.min(count, first + BATCH_ITEMS); i++) {
                    puts.add(
                            "{\"PutRequest\":{\"Item\":{\"p\":{\"S\":\""
                                    + i
                                    + "\"},\"v\":{\"S\":\""
                                    + value(i)
                                    + "\"}}}}");
                }
                writeBatch(client, puts.toString());
            }
        });
    }

    private static void writeBatch(BlockingClient client, String items)
            throws InterruptedException {
        long beganNanos = System.nanoTime();
        for (String left = items; ; pause(beganNanos, "items stay unprocessed")) {
            JsonNode unprocessed =
                    call(client, "BatchWriteItem", "{\"RequestItems\":" + left + "}")
                            .path("UnprocessedItems");
            if (unprocessed.isEmpty()) {
                return;
            }
            left = unprocessed.toString();
        }
    }

    /** Asserts that the table has each item once, and no other. */
    void assertAreAllOf(String table) throws Exception {
        BitSet missing = new BitSet();
        missing.set(0, count);
        withEachClient((client, segment) -> {
            var scan =
                    JsonMapper.shared()
                            .createObjectNode()
                            .put("TableName", table)
                            .put("ConsistentRead", true)
                            .put("Segment", segment)
                            .put("TotalSegments", CLIENTS);
            JsonNode page;
            do {
                page = call(client, "Scan", scan.toString());
                page.required("Items").forEach(item -> checkOff(item, missing));
                scan.set("ExclusiveStartKey", page.get("LastEvaluatedKey"));
            } while (page.has("LastEvaluatedKey"));
        });
        assertThat(missing.cardinality())
                .as("missing items, from %d on", missing.nextSetBit(0))
                .isZero();
    }

    private void checkOff(JsonNode item, BitSet missing) {
        int number = Integer.parseInt(item.path("p").path("S").asString());
        boolean isRight =
                item.size() == 2 && item.path("v").path("S").asString().equals(value(number));
        synchronized (missing) {
            if (!isRight || !missing.get(number)) {
                throw new AssertionError("a wrong or surplus item: " + item);
            }
            missing.clear(number);
        }
    }

    private static JsonNode call(BlockingClient client, String operation, String request)
            throws InterruptedException {
        long beganNanos = System.nanoTime();
        while (true) {
            try {
                BlockingClient.Response response = client.call(operation, request.getBytes(UTF_8));
                if (response.isSuccess()) {
                    return JsonMapper.shared().readTree(response.body());
                }
                assertThat(response.isThrottled() || response.status() >= 500)
                        .as(response.message())
                        .isTrue();
                pause(beganNanos, response.message());
            } catch (IOException e) {
                pause(beganNanos, e.toString());
            }
        }
    }

    private static void pause(long beganNanos, String cause) {
        assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
                .as(cause)
                .isLessThan(RETRY_TIME_MAX);
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
    }

    private void withEachClient(Work work) throws Exception {
        try (ClientLoop loop = new ClientLoop();
                ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            var ended = new ExecutorCompletionService<Integer>(threads);
            for (int i = 0; i < CLIENTS; i++) {
                int index = i;
                String node = ThreeProcesses.NAMES.get(i % ThreeProcesses.NAMES.size());
                var _ =
                        ended.submit(() -> {
                            try (BlockingClient client =
                                    new BlockingClient(
                                            loop,
                                            new Endpoint(node, cluster.endpoint(node)),
                                            new Credentials(
                                                    "any", "any", "us-east-1", "dynamodb"))) {
                                work.run(client, index);
                            }
                            return index;
                        });
            }
            try {
                for (int i = 0; i < CLIENTS; i++) {
                    ended.take().get();
                }
            } finally {
                threads.shutdownNow();
            }
        }
    }
}
