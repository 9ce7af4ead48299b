package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** A machine of a cluster gets a new disk while clients write, and another one fails after that. */
class ReplacedDiskTest {
    private static final KeyedTable TABLE = new KeyedTable("disks", "p");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int WRITES = 50;
    private static final Pattern REPLICAS =
            Pattern.compile("(?m)^stator_replicas(_incomplete)?\\{.*?\\} (\\d+)");

    @TempDir private Path directory;

    /** The replicas that a node has whole. */
    private static long whole(URI metrics) throws InterruptedException {
        long replicas = 0;
        try (HttpClient client = HttpClient.newHttpClient()) {
            Matcher matcher =
                    REPLICAS.matcher(
                            client.send(
                                            HttpRequest.newBuilder(metrics).build(),
                                            BodyHandlers.ofString())
                                    .body());
            while (matcher.find()) {
                long count = Long.parseLong(matcher.group(2));
                replicas += matcher.group(1) == null ? count : -count;
            }
        } catch (IOException notUpYet) {
            return 0;
        }
        return replicas;
    }

    private static void delete(Path path) throws IOException {
        try (var all = Files.walk(path)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }

    @Test
    void aNodeWithANewDiskCoversTheLossOfAnotherOnceItIsRebuilt() throws Exception {
        ThreeProcesses cluster = new ThreeProcesses(directory);
        Writers writers = new Writers(TABLE, cluster, 2);
        try {
            for (String name : ThreeProcesses.NAMES) {
                cluster.start(name);
            }
            cluster.createTable(TABLE);
            writers.awaitMore(WRITES, ThreeProcesses.NAMES);
            cluster.kill("gamma");
            delete(directory.resolve("gamma"));
            URI metrics = cluster.startWithNewDisk("gamma");
            // The system group, and the partitions of the table.
            await().atMost(TIMEOUT).until(() -> whole(metrics) >= 5);
            cluster.kill("alpha");
            writers.awaitMore(WRITES, List.of("beta", "gamma"));
        } finally {
            writers.stop();
        }
        try (DynamoDbClient client = cluster.client("gamma")) {
            Set<String> stored =
                    await().atMost(TIMEOUT)
                            .ignoreExceptionsInstanceOf(SdkException.class)
                            .until(() -> TABLE.storedKeys(client), keys -> !keys.isEmpty());
            assertThat(stored).containsAll(writers.acknowledged());
        } finally {
            cluster.stop();
        }
    }

    @Test
    @Tag("soak")
    void aLateConsumerGetsEveryRecordAfterAllDisksWereReplacedAndANodeRemoved() throws Exception {
        ThreeProcesses cluster = new ThreeProcesses(directory);
        FedTable fed = new FedTable(TABLE);
        try {
            for (String name : ThreeProcesses.NAMES) {
                cluster.start(name);
            }
            cluster.onceItServes(fed::create);
            Set<String> acknowledged = new HashSet<>();
            for (String name : ThreeProcesses.NAMES) {
                Writers writers = new Writers(TABLE, cluster, 1, name, cluster::client);
                try {
                    writers.awaitMore(WRITES, ThreeProcesses.NAMES);
                    cluster.kill(name);
                    delete(directory.resolve(name));
                    cluster.startWithNewDisk(name);
                } finally {
                    writers.stop();
                }
                acknowledged.addAll(writers.acknowledged());
                assertThat(cluster.tool("admin", "health", "--replicas", "--wait", "120"))
                        .startsWith("healthy");
            }
            cluster.join("giga", "beta");
            await().atMost(TIMEOUT)
                    .until(() ->
                            cluster.tool("admin", "drain", "gamma")
                                    .matches("(?s).*gamma +g +drained +0 .*"));
            assertThat(cluster.tool("admin", "health", "--replicas", "--wait", "120"))
                    .startsWith("healthy");
            assertThat(cluster.tool("admin", "remove", "gamma"))
                    .contains("giga")
                    .doesNotContain("gamma");
            try (DynamoDbClient client = cluster.clientBuilder("alpha").build()) {
                assertThat(fed.streamed(cluster, client))
                        .containsAll(acknowledged)
                        .doesNotHaveDuplicates();
            }
        } finally {
            cluster.stop();
        }
    }

    @Test
    void twoNodesWithNewDisksSayWhyTheyCannotBeFilledAndWhatHelps() throws Exception {
        ThreeProcesses cluster = new ThreeProcesses(directory);
        try {
            for (String name : ThreeProcesses.NAMES) {
                cluster.start(name);
            }
            cluster.createTable(TABLE);
            cluster.kill("beta", "gamma");
            Files.move(directory.resolve("beta"), directory.resolve("found"));
            delete(directory.resolve("gamma"));
            cluster.startWithNewDisk("beta");
            URI metrics = cluster.startWithNewDisk("gamma");

            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(cluster.output("gamma"))
                                    .containsPattern("ERROR.* of \\[beta] are lost as well")
                                    .contains("Do not empty those of [alpha]"));

            cluster.kill("beta");
            delete(directory.resolve("beta"));
            Files.move(directory.resolve("found"), directory.resolve("beta"));
            cluster.start("beta");
            await().atMost(TIMEOUT).until(() -> whole(metrics) >= 5);
        } finally {
            cluster.stop();
        }
    }

    /** The file of alpha lists gamma, which is gone, and not giga, which has never heard alpha. */
    @Test
    void aDiskIsFilledAfterAnotherHostWasReplaced() throws Exception {
        ThreeProcesses cluster = new ThreeProcesses(directory);
        try {
            for (String name : ThreeProcesses.NAMES) {
                cluster.start(name);
            }
            cluster.createTable(TABLE);
            cluster.kill("alpha");
            delete(directory.resolve("alpha"));
            cluster.join("giga", "beta");
            await().atMost(TIMEOUT)
                    .until(() ->
                            cluster.tool("admin", "drain", "gamma")
                                    .matches("(?s).*gamma +g +drained +0 .*"));
            await().atMost(TIMEOUT)
                    .until(() ->
                            cluster.tool("admin", "remove", "gamma")
                                    .matches("(?s)(?!.*gamma).*giga.*"));

            URI metrics = cluster.startWithNewDisk("alpha");

            await().atMost(TIMEOUT).until(() -> whole(metrics) >= 5);
        } finally {
            cluster.stop();
        }
    }
}
