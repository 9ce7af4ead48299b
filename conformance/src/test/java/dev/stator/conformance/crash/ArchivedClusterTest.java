package dev.stator.conformance.crash;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.archive.objects.ObjectStore;
import dev.stator.conformance.clients.AccountContents;
import dev.stator.conformance.clients.KeyedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * Three processes archive into MinIO with a key, while the store and a node fail. Then comes the
 * drill of docs/protect/lost-cluster.md: every disk goes, and a new cluster gets all from MinIO.
 */
class ArchivedClusterTest {
    private static final KeyedTable TABLE = new KeyedTable("songs", "p");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String PLACE = "s3://" + Minio.BUCKET + "/here";
    private static final String ACCOUNT = "222222222222";
    private static final int KEYS = 12;
    private static final String ZSTANDARD_MAGIC =
            new String(HexFormat.of().parseHex("28b52ffd"), ISO_8859_1);

    @TempDir private Path directory;

    private final Map<String, String> items = new HashMap<>();

    private record PointInTime(Instant time, Map<String, String> items) {}

    @Test
    void pointsInTimeOfAnOutageAreRestoredAndSoIsTheWholeClusterWhenEveryDiskIsGone()
            throws Exception {
        ThreeProcesses cluster = clusterIn("old");
        try (Minio minio = new Minio(directory.resolve("minio"));
                DynamoDbClient client = cluster.client("beta");
                DynamoDbClient other = AccountContents.client(cluster.endpoint("beta"), ACCOUNT)) {
            start(cluster, minio);
            cluster.createTable(TABLE);
            awaitLong()
                    .until(() -> cluster.tool("admin", "archive").matches("(?s).*songs +1 +2.*"));
            AccountContents.createOrders(other, ACCOUNT);
            PointInTime before = write(client, 1);

            minio.kill();
            cluster.kill("alpha"); // The preferred leader runs the archiver.
            PointInTime during = write(client, 2);
            write(client, 3);
            awaitLong().until(() -> cluster.tool("admin", "health").contains("beta cannot upload"));
            minio.start();

            assertRestores(cluster, client, before, "before");
            assertRestores(cluster, client, during, "during");
            assertThat(cluster.tool("admin", "archive")).doesNotContain("gap", "was left");

            AccountContents.writeOrders(other, "last");
            PointInTime backedUp = write(client, 4);
            String backup = AccountContents.backUp(client, TABLE.name(), "nightly");
            Instant last = write(client, 5).time();
            awaitLong()
                    .until(() ->
                            AccountContents.hasReached(
                                    cluster.tool("admin", "archive", "--json"), last));
            List<List<String>> contents =
                    List.of(AccountContents.of(client), AccountContents.of(other));
            cluster.kill("beta", "gamma");
            assertEncrypted(minio.store(Minio.BUCKET, "here/"));
            deleteAll(directory.resolve("old"));

            assertRestoresCluster(minio, contents, backup, backedUp);
        } finally {
            cluster.stop();
        }
    }

    private ThreeProcesses clusterIn(String name) throws IOException {
        List<String> options = new ArrayList<>(Minio.JAVA_OPTIONS);
        options.add("-Dstator.archiveUploadMillis=300");
        options.add("-Dstator.archiveSettleMillis=1000");
        Path own = Files.createDirectory(directory.resolve(name));
        Files.writeString(own.resolve("key"), "5a".repeat(32));
        return new ThreeProcesses(own, options.toArray(String[]::new));
    }

    private static void start(ThreeProcesses cluster, Minio minio) throws IOException {
        for (String name : ThreeProcesses.NAMES) {
            cluster.startWith(
                    name,
                    "archive: %s\narchiveEndpoint: %s\narchiveKeyFile: key"
                            .formatted(PLACE, minio.endpoint()));
        }
    }

    private static void deleteAll(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /**
     * @param contents of the default account and of the other one
     */
    private void assertRestoresCluster(
            Minio minio, List<List<String>> contents, String backup, PointInTime backedUp)
            throws Exception {
        ObjectStore store = minio.store(Minio.BUCKET, "here/");
        List<ObjectStore.Listed> objects = store.list("", "", ObjectStore.LIST_MAX);
        String oldFolder = objects.getFirst().name().replaceFirst("/.*", "/");
        ThreeProcesses cluster = clusterIn("new");
        try (DynamoDbClient client = AccountContents.client(cluster.endpoint("gamma"), "any");
                DynamoDbClient other = AccountContents.client(cluster.endpoint("gamma"), ACCOUNT)) {
            start(cluster, minio);
            awaitLong()
                    .untilAsserted(() ->
                            assertThat(cluster.tool("admin", "archive", "--json"))
                                    .as(
                                            "%s%s%s",
                                            cluster.output("alpha"),
                                            cluster.output("beta"),
                                            cluster.output("gamma"))
                                    .contains("\"Manifest\""));

            assertThat(cluster.tool("admin", "restore-cluster", "--from", PLACE))
                    .contains("Restored 4 tables and 1 backup");

            assertThat(List.of(AccountContents.of(client), AccountContents.of(other)))
                    .isEqualTo(contents);
            AccountContents.restore(client, backup, "nightly");
            assertThat(scan(client, "nightly")).isEqualTo(backedUp.items());
            assertThat(store.list(oldFolder, "", ObjectStore.LIST_MAX)).isEqualTo(objects);
        } finally {
            cluster.stop();
        }
    }

    private static ConditionFactory awaitLong() {
        return await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(SdkException.class);
    }

    /** Deletes a third of the items and changes the others. */
    private PointInTime write(DynamoDbClient client, int round) {
        for (int i = 0; i < KEYS; i++) {
            String key = "key-" + i;
            if ((i + round) % 3 == 0) {
                items.remove(key);
            } else {
                items.put(key, "in the clear " + round);
            }
            awaitLong().pollDelay(Duration.ZERO).untilAsserted(() -> store(client, key));
        }
        Instant time = Instant.now().truncatedTo(ChronoUnit.MILLIS).plusMillis(10);
        await().until(() -> Instant.now().isAfter(time.plusMillis(10)));
        return new PointInTime(time, Map.copyOf(items));
    }

    private void store(DynamoDbClient client, String key) {
        AttributeValue name = AttributeValue.fromS(key);
        String value = items.get(key);
        if (value == null) {
            client.deleteItem(request -> request.tableName(TABLE.name()).key(Map.of("p", name)));
        } else {
            Map<String, AttributeValue> item = Map.of("p", name, "v", AttributeValue.fromS(value));
            client.putItem(request -> request.tableName(TABLE.name()).item(item));
        }
    }

    private static void assertRestores(
            ThreeProcesses cluster, DynamoDbClient client, PointInTime point, String target) {
        String[] restore = {
            "admin", "restore", TABLE.name(), "--to", point.time().toString(), "--as", target
        };
        awaitLong()
                .until(() -> {
                    cluster.tool(restore);
                    return client.listTables().tableNames().contains(target);
                });
        Map<String, String> restored =
                awaitLong().until(() -> scan(client, target), Objects::nonNull);
        assertThat(restored).isEqualTo(point.items());
    }

    /** Fails until the table is complete. */
    private static Map<String, String> scan(DynamoDbClient client, String table) {
        return client
                .scan(request -> request.tableName(table).consistentRead(true))
                .items()
                .stream()
                .collect(
                        Collectors.toMap(
                                item -> Objects.requireNonNull(item.get("p")).s(),
                                item -> Objects.requireNonNull(item.get("v")).s()));
    }

    private static void assertEncrypted(ObjectStore store) throws IOException {
        List<ObjectStore.Listed> runFiles =
                store.list("", "", ObjectStore.LIST_MAX).stream()
                        .filter(object -> object.name().contains("/layers/"))
                        .toList();
        assertThat(runFiles).isNotEmpty();
        for (ObjectStore.Listed runFile : runFiles) {
            assertThat(store.read(runFile.name()))
                    .asString(ISO_8859_1)
                    .doesNotContain("in the clear", ZSTANDARD_MAGIC);
        }
    }
}
