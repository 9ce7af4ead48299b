package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A fourth node joins a cluster while clients write, another one is taken out, and a third fails.
 */
class DrainedNodeTest {
    private static final KeyedTable TABLE = new KeyedTable("drains", "p");
    private static final String SPARE = "giga";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int WRITES = 50;

    private final ThreeProcesses cluster;

    DrainedNodeTest(@TempDir Path directory) throws IOException {
        cluster = new ThreeProcesses(directory);
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.stop();
    }

    @Test
    void whatADrainedNodeHadIsOnAnotherOneAndNoWriteIsLost() throws Exception {
        Instant began = Instant.now();
        Writers writers = new Writers(TABLE, cluster, 2);
        try {
            for (String name : ThreeProcesses.NAMES) {
                cluster.start(name);
            }
            cluster.createTable(TABLE);
            writers.awaitMore(WRITES, List.of("alpha", "beta"));
            cluster.join(SPARE, "alpha");
            await().atMost(TIMEOUT)
                    .until(() -> cluster.tool("admin", "nodes").matches("(?s).*giga +g +active.*"));
            assertThat(cluster.tool("admin", "remove", "gamma")).contains("is not drained");
            assertThat(cluster.tool("admin", "drain", "nobody")).contains("no node 'nobody'");
            assertThat(cluster.tool("admin", "replace", "gamma")).contains("'gamma' is alive");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(cluster.tool("admin", "nodes"))
                                    .containsPattern("alpha .* GiB \\(\\d+%\\) +\\d+%"));
            await().atMost(TIMEOUT)
                    .until(() ->
                            cluster.tool("admin", "drain", "gamma")
                                    .matches("(?s).*gamma +g +drain.*"));
            await().atMost(TIMEOUT)
                    .until(() ->
                            cluster.tool("admin", "nodes")
                                    .matches("(?s).*gamma +g +drained +0 .*"));
            await().atMost(TIMEOUT)
                    .until(() ->
                            cluster.tool("admin", "groups")
                                    .matches(
                                            "(?s).*\\n\\d+ +"
                                                    + TABLE.name()
                                                    + " +\\w+ +[^\\n]*alpha.*"));
            await().atMost(TIMEOUT).untilAsserted(this::checkNodes);
            await().atMost(TIMEOUT).untilAsserted(this::checkGroups);
            assertThat(cluster.tool("admin", "drain", "alpha")).contains("nodes in 2 zones");
            assertThat(cluster.tool("admin", "remove", "gamma")).doesNotContain("gamma");
            assertThat(cluster.ends("gamma")).isTrue();
            await().atMost(TIMEOUT).untilAsserted(() -> checkEvents(began));
            writers.awaitMore(WRITES, List.of("alpha", "beta"));
            cluster.kill("alpha");
            assertThat(
                            await().atMost(TIMEOUT)
                                    .until(
                                            () -> cluster.tool("admin", "replace", "alpha"),
                                            answer -> answer.contains("Validation")))
                    .contains("No node can take the replicas of node 'alpha'");
            writers.awaitMore(WRITES, List.of("beta"));
        } finally {
            writers.stop();
        }
        try (DynamoDbClient client = cluster.client(SPARE)) {
            assertThat(
                            await().atMost(TIMEOUT)
                                    .ignoreExceptionsInstanceOf(SdkException.class)
                                    .until(() -> TABLE.storedKeys(client), keys -> !keys.isEmpty()))
                    .containsAll(writers.acknowledged());
        }
    }

    /** The one list in what a command prints as JSON. */
    private JsonNode listed(String command, String member) {
        String printed = cluster.tool("admin", command, "--json");
        assertThat(printed).startsWith("{");
        return JsonMapper.shared().readTree(printed).required(member);
    }

    private static String text(JsonNode object, String member) {
        return object.required(member).stringValue();
    }

    private void checkNodes() {
        JsonNode nodes = listed("nodes", "Nodes");
        assertThat(nodes)
                .extracting(
                        node -> text(node, "Name"),
                        node -> text(node, "Zone"),
                        node -> text(node, "State"),
                        node -> node.required("Replicas").intValue() > 0)
                .containsExactlyInAnyOrder(
                        tuple("alpha", "a", "ACTIVE", true),
                        tuple("beta", "b", "ACTIVE", true),
                        tuple("gamma", "g", "DRAINED", false),
                        tuple(SPARE, "g", "ACTIVE", true));
    }

    private void checkGroups() {
        JsonNode groups = listed("groups", "Groups");
        assertThat(groups).extracting(group -> text(group, "Table")).contains(TABLE.name());
        for (JsonNode group : groups) {
            assertThat(text(group, "Leader")).isIn("alpha", "beta", SPARE);
            assertThat(group.required("Members"))
                    .allMatch(member -> text(member, "Role").equals("STORAGE"))
                    .allMatch(member -> member.required("MissingEntries").longValue() >= 0)
                    .extracting(member -> text(member, "Node"))
                    .containsExactlyInAnyOrder("alpha", "beta", SPARE);
        }
    }

    private void checkEvents(Instant began) {
        JsonNode events = listed("events", "Events");
        assertThat(events)
                .extracting(event -> Instant.parse(text(event, "Time")))
                .allSatisfy(time -> assertThat(time).isBetween(began, Instant.now()));
        String lines = cluster.tool("admin", "events");
        assertThat(lines.lines())
                .containsExactlyElementsOf(
                        events.valueStream()
                                .map(event -> text(event, "Time") + "  " + text(event, "Event"))
                                .toList());
        assertThat(lines)
                .containsSubsequence(
                        "node 'giga' joins, in zone g",
                        "node 'gamma' is drained",
                        "the replica on node 'gamma' moves to another one: it is drained",
                        "node 'gamma' is taken out of the cluster");
    }
}
