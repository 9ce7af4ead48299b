package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.conformance.clients.MappingCalls;
import dev.stator.conformance.clients.Receiver;
import dev.stator.conformance.crash.RollingRestarts.Start;
import dev.stator.protocol.encoding.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * A cluster of the latest release is upgraded as the manual says, with its feature level held. It
 * goes back, and is upgraded for good. Meanwhile clients write, one reads the stream, and a trigger
 * calls a function. Each version restores the backups and points in time of the other one. The
 * release's libraries are those of this version.
 */
@Tag("alone")
class RollingUpgradeTest {
    private static final String RELEASE = "1ba1ada7";
    private static final int RELEASED_LEVEL = 10;
    private static final KeyedTable TABLE = new KeyedTable("upgrades", "p");
    private static final FedTable FED = new FedTable(TABLE);
    private static final String FUNCTION = "notify";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** A node that a busy machine stalls would refuse writes for longer than an SDK retries. */
    private static final String BEARS_STALLS = "-Dstator.router.pauseMillis=60000";

    private final Path directory;
    private final ThreeProcesses cluster;
    private final StagedBackups backups;
    private final Receiver receiver = new Receiver();
    private final Start old;
    private final Start held;
    private final Start upgraded;

    RollingUpgradeTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        this.directory = directory;
        cluster =
                new ThreeProcesses(
                        directory,
                        Stream.concat(StagedBackups.JAVA_OPTIONS.stream(), Stream.of(BEARS_STALLS))
                                .toArray(String[]::new));
        cluster.allowCanaries();
        backups = new StagedBackups(cluster);
        String settings =
                "archive: %s\nfunctions:\n%s"
                        .formatted(
                                directory.resolve("archive"),
                                receiver.serve(FUNCTION, "", call -> call.answer(200, "")));
        Path released = ServerProgram.classesOf(RELEASE);
        old = name -> cluster.startReleased(name, released, settings);
        held = name -> cluster.startWith(name, settings + "featureLevel: " + RELEASED_LEVEL);
        upgraded = name -> cluster.startWith(name, settings);
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.stop();
        receiver.close();
    }

    @Test
    void noRequestFailsAndNothingIsLost() throws Exception {
        String stream = formOldCluster();
        RollingRestarts restarts = new RollingRestarts(cluster, TABLE);
        try (DynamoDbClient client = restarts.clientOfAll("alpha");
                StreamFollower follower =
                        new StreamFollower(restarts.streamsOfAll("gamma"), stream)) {
            backups.createTable(client);
            backups.backUp(client, "old");
            backups.deleteATable(client, "deleted-by-old");

            awaitFeeds(restarts.restart(List.of("alpha", "beta"), held), client, follower);
            backups.backUp(client, "mixed");
            awaitFeeds(restarts.restart(List.of("gamma"), held), client, follower);
            backups.backUp(client, "held");
            backups.deleteATable(client, "deleted-by-held");
            assertThat(cluster.recordedLevel("beta")).isEqualTo(RELEASED_LEVEL);

            awaitFeeds(restarts.restart(ThreeProcesses.NAMES, old), client, follower);
            backups.backUp(client, "back");
            backups.assertAllRestore(client);

            restarts.restart(List.of("alpha", "beta"), upgraded);
            assertGo();
            restarts.restart(List.of("gamma"), upgraded);
            await().atMost(TIMEOUT)
                    .until(() -> cluster.recordedLevel("alpha") == FeatureLevel.HIGHEST);
            backups.backUp(client, "new");
            Set<String> written = restarts.finish();
            awaitFeeds(written, client, follower);
            assertThat(TABLE.storedKeys(client)).isEqualTo(written);
            assertThat(written.stream().sorted().toList())
                    .isEqualTo(follower.keys())
                    .isEqualTo(FED.streamed(cluster, client))
                    .isEqualTo(FED.indexed(client));
            backups.backUp(client, TABLE, written);
            backups.assertAllRestore(client);
        } finally {
            restarts.stop();
        }
        assertThereIsNoWayBack();
    }

    /** Returns the ARN of the table's stream. */
    private String formOldCluster() throws IOException, InterruptedException {
        for (String name : ThreeProcesses.NAMES) {
            old.start(name);
        }
        backups.awaitHealth();
        cluster.onceItServes(FED::create);
        try (DynamoDbClient client = cluster.clientBuilder("alpha").build()) {
            String stream =
                    client.describeTable(it -> it.tableName(TABLE.name()))
                            .table()
                            .latestStreamArn();
            new MappingCalls(cluster.endpoint("alpha")).create(stream, FUNCTION);
            return stream;
        }
    }

    private void awaitFeeds(Set<String> written, DynamoDbClient client, StreamFollower follower) {
        awaitAll("the index", written, () -> FED.indexed(client));
        awaitAll("the stream", written, follower::keys);
        awaitAll("the function", written, this::delivered);
    }

    private List<String> delivered() {
        return receiver.recordsOf(FUNCTION).stream()
                .map(record -> record.at("/dynamodb/Keys/p/S").asString())
                .toList();
    }

    private static void awaitAll(
            String feed, Set<String> written, Callable<Collection<String>> keys) {
        await(feed)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() ->
                        assertThat(
                                        written.stream()
                                                .filter(
                                                        Predicate.not(
                                                                Set.copyOf(keys.call())::contains)))
                                .isEmpty());
    }

    /** The check goes through nodes of both versions, while the clients write. */
    private void assertGo() {
        assertThat(
                        cluster.tool(
                                "admin",
                                "upgrade-check",
                                "--accept",
                                "--wait=" + TIMEOUT.toSeconds(),
                                "--state=" + directory.resolve("upgrade-check.json"),
                                "--endpoint=" + cluster.endpoint("gamma")))
                .startsWith("go: ");
    }

    private void assertThereIsNoWayBack() throws IOException, InterruptedException {
        cluster.kill("alpha");
        old.start("alpha");
        assertThat(cluster.ends("alpha")).isTrue();
        assertThat(cluster.output("alpha")).contains("written by a newer version of Stator");
    }
}
