package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.Receiver;
import dev.stator.conformance.clients.TriggeredTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Clients write while partitions split and each process is stopped, and then killed, in turn. */
@Tag("soak")
class TriggerCrashTest {
    private static final TriggeredTable TABLE = new TriggeredTable("orders");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int KEYS_PER_WRITER = 20;
    private static final int WRITES = 150;

    private final Map<String, Set<Long>> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger writes = new AtomicInteger();
    private volatile boolean isWriting = true;

    @TempDir private Path directory;

    @Test
    void nothingIsLostOrOutOfOrderAndACleanStopRepeatsNothing() throws Exception {
        ThreeProcesses cluster =
                new ThreeProcesses(
                        directory,
                        "-Dstator.shards=2",
                        "-Dstator.split.writesPerSecond=10",
                        "-Dstator.split.windowMillis=400");
        List<Thread> writers = new ArrayList<>();
        try (Receiver receiver = new Receiver()) {
            String functions =
                    "functions:\n"
                            + receiver.serve("f", "concurrency: 4", call -> call.answer(200, ""));
            for (String name : ThreeProcesses.NAMES) {
                cluster.startWith(name, functions);
            }
            cluster.onceItServes(TABLE::create);
            TABLE.map(
                    directory,
                    cluster.endpoint("alpha"),
                    "f \"ParallelizationFactor\":2, \"BatchSize\":10");
            ThreeProcesses.NAMES.forEach(
                    name -> writers.add(Thread.startVirtualThread(() -> write(cluster, name))));
            await().atMost(TIMEOUT).until(() -> SplitTest.partitions(cluster, TABLE.name()) > 4);

            for (String name : ThreeProcesses.NAMES) {
                assertThat(cluster.terminate(name)).isZero();
                restartAfterDeliveries(cluster, name, functions, receiver);
            }
            assertThat(receiver.recordsOf("f"))
                    .map(record -> record.get("eventID").asString())
                    .doesNotHaveDuplicates();
            for (String name : ThreeProcesses.NAMES) {
                cluster.kill(name);
                restartAfterDeliveries(cluster, name, functions, receiver);
            }
            isWriting = false;
            for (Thread writer : writers) {
                writer.join();
            }
            await().atMost(TIMEOUT).untilAsserted(() -> checkDeliveries(receiver));
        } finally {
            isWriting = false;
            cluster.stop();
        }
    }

    private void restartAfterDeliveries(
            ThreeProcesses cluster, String name, String functions, Receiver receiver)
            throws Exception {
        int delivered = receiver.recordsOf("f").size();
        await().atMost(TIMEOUT).until(() -> receiver.recordsOf("f").size() > delivered + WRITES);
        cluster.startWith(name, functions);
        await().atMost(TIMEOUT).until(() -> cluster.status(name, "/ready") == 200);
        int written = writes.get();
        await().atMost(TIMEOUT).until(() -> writes.get() > written + WRITES);
    }

    /** A write of unknown outcome may take effect late, so its key is not written again. */
    private void write(ThreeProcesses cluster, String name) {
        int[] generations = new int[KEYS_PER_WRITER];
        try (DynamoDbClient client = cluster.client(name)) {
            for (int version = 0; isWriting; version++) {
                int slot = version % KEYS_PER_WRITER;
                String key = name + "/" + slot + "/" + generations[slot];
                try {
                    TABLE.put(client, key, version);
                    acknowledged
                            .computeIfAbsent(key, _ -> ConcurrentHashMap.newKeySet())
                            .add((long) version);
                    writes.incrementAndGet();
                } catch (SdkException _) {
                    generations[slot]++;
                    await().atMost(TIMEOUT)
                            .until(() -> !isWriting || cluster.status(name, "/ready") == 200);
                }
            }
        }
    }

    private void checkDeliveries(Receiver receiver) {
        Map<String, List<Long>> delivered = TriggeredTable.versionsOf(receiver.recordsOf("f"));
        acknowledged.forEach((key, versions) ->
                assertThat(delivered.getOrDefault(key, List.of()).stream().distinct().toList())
                        .as(key)
                        .containsAll(versions)
                        .isSorted());
    }
}
