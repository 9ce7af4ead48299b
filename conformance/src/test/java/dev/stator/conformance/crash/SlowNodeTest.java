package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Three processes whose disks are slowed, or which are paused, one by one. */
class SlowNodeTest {
    private static final KeyedTable TABLE = new KeyedTable("orders", "p");
    private static final String SECRET = "a-stored-value";
    private static final Duration STALL = Duration.ofMillis(600);

    @TempDir private Path directory;
    private ThreeProcesses cluster;

    @BeforeEach
    void configure() throws IOException {
        cluster = new ThreeProcesses(directory);
    }

    private void start(String settings) throws IOException {
        for (String name : ThreeProcesses.NAMES) {
            cluster.startWith(
                    name,
                    ServerProgram.current(
                            List.of("-Xmx512m", "-Dstator.slowDisk=" + delayFile(name))),
                    settings);
        }
        cluster.createTable(TABLE);
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private Path delayFile(String node) {
        return directory.resolve(node + ".delay");
    }

    private void slowDisks(List<String> nodes, Duration delay) throws IOException {
        for (String node : ThreeProcesses.NAMES) {
            Files.deleteIfExists(delayFile(node));
        }
        for (String node : nodes) {
            Files.move(
                    Files.writeString(directory.resolve("next"), delay.toMillis() + "\n"),
                    delayFile(node));
        }
    }

    private static String put(DynamoDbClient client) {
        return client.putItem(put ->
                        put.tableName(TABLE.name()).item(Map.of("p", AttributeValue.fromS(SECRET))))
                .responseMetadata()
                .requestId();
    }

    /** Returns the two lines of a request in the log. */
    private String logged(String requestId) {
        return cluster.tool("admin", "slow", "--request-id", requestId);
    }

    private static List<String> allBut(String node) {
        return ThreeProcesses.NAMES.stream().filter(other -> !other.equals(node)).toList();
    }

    @Test
    void theLogOfSlowRequestsNamesTheStageThatIsSlowed() throws Exception {
        start("avoidIfSlow: false");
        String leader = leaderOfTheItem();
        try (DynamoDbClient client = cluster.client(allBut(leader).getFirst())) {
            put(client);
            slowDisks(allBut(leader), STALL);
            assertThat(logged(put(client)))
                    .contains("PutItem orders", "\n  followers ")
                    .doesNotContain(SECRET);

            slowDisks(List.of(), STALL);
            put(client);
            cluster.hang(leader);
            CompletableFuture<String> held = CompletableFuture.supplyAsync(() -> put(client));
            await().during(STALL).until(() -> !held.isDone());
            cluster.goOn(leader);
            assertThat(logged(held.get())).contains("\n  pause ", "on node " + leader);

            cluster.kill(leader);
            String retried = await().ignoreExceptions().until(() -> put(client), _ -> true);
            cluster.start(leader);
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> logged(retried).contains("\n  retry "));
        }
    }

    /** Finds the leader by a write that is slow on all disks. */
    private String leaderOfTheItem() throws IOException {
        try (DynamoDbClient client = cluster.clientBuilder("alpha").build()) {
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> cluster.tool("admin", "slow").contains("request"));
            put(client);
            slowDisks(ThreeProcesses.NAMES, STALL);
            String lines =
                    await().atMost(Duration.ofSeconds(30))
                            .until(() -> logged(put(client)), text -> text.contains("\n  disk "));
            slowDisks(List.of(), STALL);
            return ThreeProcesses.NAMES.stream()
                    .filter(name -> lines.contains("on node " + name))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void aNodeWithASlowDiskGivesUpItsLeadershipsAndIsNamed() throws Exception {
        start("");
        await().atMost(Duration.ofSeconds(60)).until(() -> leads("gamma"));

        slowDisks(List.of("gamma"), Duration.ofMillis(200));

        await().atMost(Duration.ofSeconds(30)).until(() -> !leads("gamma"));
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() ->
                        assertThat(cluster.tool("admin", "alarms"))
                                .containsPattern("(?s)NodeSlow.*gamma.*its disk is slow"));
    }

    private boolean leads(String node) {
        return cluster.tool("admin", "groups", "--json")
                .replaceAll("\\s", "")
                .contains("\"Leader\":\"" + node + "\"");
    }
}
