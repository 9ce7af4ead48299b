package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.conformance.clients.Waiters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ReplicaStatus;
import software.amazon.awssdk.services.dynamodb.model.ReplicationGroupUpdate;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;

/**
 * Two clusters of three processes. A table with data gets a replica under writes, and then takes
 * writes in both regions, while each node of both is killed once. A failed run leaves its
 * directory, with the logs of the nodes.
 */
@Tag("soak")
class TwoRegionsTest {
    private static final int ITEMS = Integer.getInteger("stator.items", 20_000);
    private static final List<String> PROGRAM = ServerProgram.withMemory("1g");
    private static final KeyedTable TABLE = new KeyedTable("global", "p");
    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final int CONTESTED_KEYS = 100;
    private static final long WRITE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Site east;
    private final Site west;
    private final AtomicInteger writes = new AtomicInteger();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<Thread> writers = new ArrayList<>();
    private volatile boolean isStopped;

    private record Site(String region, ThreeProcesses cluster) {}

    TwoRegionsTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        System.out.printf("-Dstator.items=%d in %s%n", ITEMS, directory);
        east =
                new Site(
                        "us-east-1",
                        new ThreeProcesses(Files.createDirectory(directory.resolve("east"))));
        west =
                new Site(
                        "eu-west-1",
                        new ThreeProcesses(Files.createDirectory(directory.resolve("west"))));
    }

    @AfterEach
    void stop() throws InterruptedException {
        isStopped = true;
        east.cluster.stop();
        west.cluster.stop();
    }

    private static ConditionFactory awaitLong() {
        return await().atMost(Duration.ofSeconds(180 + ITEMS / 200))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(SdkException.class);
    }

    @Test
    void bothRegionsEndEqual() throws Exception {
        for (String name : ThreeProcesses.NAMES) {
            start(east, name);
            start(west, name);
        }
        awaitHealth(west);
        east.cluster.createTable(TABLE);
        long beganNanos = System.nanoTime();
        new NumberedItems(east.cluster, ITEMS, 1).write(TABLE.name());
        beganNanos = printRate("BatchWriteItem", beganNanos);
        try (DynamoDbClient ofEast = east.cluster.clientBuilder("beta").build();
                DynamoDbClient ofWest = west.cluster.clientBuilder("beta").build()) {
            startWriters(east);
            addReplica(ofEast);
            restart("alpha");
            awaitLong().until(() -> isActive(ofEast) && isActive(ofWest));
            printRate("the replica, with kills", beganNanos);
            startWriters(west);
            restart("beta");
            restart("gamma");
            isStopped = true;
            for (Thread writer : writers) {
                writer.join();
            }

            Set<String> keys = new HashSet<>();
            awaitLong().untilAsserted(() -> assertEqual(ofEast, ofWest, keys));
            assertThat(acknowledged).isNotEmpty().allMatch(keys::contains);
            assertThat(keys.stream().filter(key -> key.matches("[0-9]+")).count()).isEqualTo(ITEMS);
        }
    }

    private static long printRate(String step, long beganNanos) {
        long nowNanos = System.nanoTime();
        double seconds = (nowNanos - beganNanos) / 1e9;
        System.out.printf("%s: %.0f s, %.0f items/s%n", step, seconds, ITEMS / seconds);
        return nowNanos;
    }

    private void start(Site site, String name) throws IOException {
        Site other = site.equals(east) ? west : east;
        site.cluster.startWith(
                name,
                PROGRAM,
                "region: %s\npeers: [{region: %s, endpoints: %s, secret: %s, accounts: [123456789012]}]"
                        .formatted(
                                site.region,
                                other.region,
                                ThreeProcesses.NAMES.stream()
                                        .map(node -> "'" + other.cluster.endpoint(node) + "'")
                                        .toList(),
                                SECRET));
    }

    private static void awaitHealth(Site site) {
        awaitLong()
                .until(() ->
                        site.cluster.tool("admin", "health", "--replicas").startsWith("healthy"));
    }

    /** Kills the node of this name in both regions, and starts it again after further writes. */
    private void restart(String name) throws IOException, InterruptedException {
        east.cluster.kill(name);
        west.cluster.kill(name);
        int enough = writes.get() + 300;
        awaitLong().until(() -> writes.get() >= enough);
        start(east, name);
        start(west, name);
        awaitHealth(east);
        awaitHealth(west);
    }

    private void addReplica(DynamoDbClient client) {
        client.updateTable(request ->
                request.tableName(TABLE.name())
                        .streamSpecification(stream ->
                                stream.streamEnabled(true)
                                        .streamViewType(StreamViewType.NEW_AND_OLD_IMAGES)));
        Waiters.of(client).waitUntilTableExists(request -> request.tableName(TABLE.name()));
        ReplicationGroupUpdate create =
                ReplicationGroupUpdate.builder()
                        .create(replica -> replica.regionName(west.region))
                        .build();
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptionsMatching(
                        e -> String.valueOf(e.getMessage()).contains("is unreachable"))
                .untilAsserted(() ->
                        client.updateTable(
                                request -> request.tableName(TABLE.name()).replicaUpdates(create)));
    }

    private static boolean isActive(DynamoDbClient client) {
        var table = client.describeTable(request -> request.tableName(TABLE.name())).table();
        return table.tableStatusAsString().equals("ACTIVE")
                && !table.replicas().isEmpty()
                && table.replicas().stream()
                        .allMatch(it -> it.replicaStatus() == ReplicaStatus.ACTIVE);
    }

    private void startWriters(Site site) {
        for (String node : ThreeProcesses.NAMES) {
            writers.add(Thread.ofPlatform().daemon().start(() -> write(site, node)));
        }
    }

    /** Puts new items, and puts and deletes a few that all writers share. */
    private void write(Site site, String node) {
        try (DynamoDbClient client = site.cluster.client(node)) {
            for (int number = 0; !isStopped; number++) {
                String own = site.region + "-" + node + "-" + number;
                AttributeValue key =
                        AttributeValue.fromS(
                                number % 3 == 0 ? own : "shared-" + number % CONTESTED_KEYS);
                try {
                    if (number % 3 == 1) {
                        client.deleteItem(
                                request -> request.tableName(TABLE.name()).key(Map.of("p", key)));
                    } else {
                        client.putItem(request ->
                                request.tableName(TABLE.name())
                                        .item(Map.of("p", key, "v", AttributeValue.fromS(own))));
                    }
                    if (number % 3 == 0) {
                        acknowledged.add(own);
                    }
                    writes.incrementAndGet();
                } catch (SdkException _) {
                    // Whether it was done is unknown, but the regions must agree on it.
                }
                LockSupport.parkNanos(WRITE_PAUSE_NANOS);
            }
        }
    }

    /** Compares the items in the order of a scan, which all regions share, and lists their keys. */
    private static void assertEqual(DynamoDbClient one, DynamoDbClient other, Set<String> keys) {
        keys.clear();
        Iterator<Map<String, AttributeValue>> others = scan(other);
        scan(one)
                .forEachRemaining(item -> {
                    assertThat(others.hasNext() ? others.next() : Map.of()).isEqualTo(item);
                    keys.add(Objects.requireNonNull(item.get("p")).s());
                });
        assertThat(others).isExhausted();
    }

    private static Iterator<Map<String, AttributeValue>> scan(DynamoDbClient client) {
        return client.scanPaginator(request -> request.tableName(TABLE.name()).consistentRead(true))
                .items()
                .iterator();
    }
}
