package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.conformance.crash.RollingRestarts.Start;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * A cluster of the release 1df0cc7d is upgraded as the manual says, with its feature level held. It
 * goes back, and is upgraded for good. After each step the table, its global index and its stream
 * have every write. The archive holds the classes of that release; its libraries are those of this
 * version.
 */
@Tag("soak")
class UpgradeFromLevelEightTest {
    private static final KeyedTable TABLE = new KeyedTable("upgrades", "p");
    private static final FedTable FED = new FedTable(TABLE);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path directory;
    private final ThreeProcesses cluster;

    UpgradeFromLevelEightTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        cluster = new ThreeProcesses(directory);
        cluster.allowCanaries();
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private void replace(RollingRestarts restarts, List<String> names, Start start)
            throws Exception {
        Set<String> written = restarts.restart(names, start);
        awaitFeeds(keys -> {
            assertThat(written.stream().filter(Predicate.not(Set.copyOf(keys)::contains)))
                    .isEmpty();
            assertThat(keys).doesNotHaveDuplicates();
        });
    }

    private void awaitFeeds(Consumer<List<String>> check) {
        try (DynamoDbClient client = cluster.clientBuilder("beta").build()) {
            await("the index")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> check.accept(FED.indexed(client)));
            await("the stream")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> check.accept(FED.streamed(cluster, client)));
        }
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
                .startsWith("go: ")
                .contains("below feature level 9");
    }

    @Test
    void noRequestFailsAndNoWriteIsLost() throws Exception {
        Path released = ServerProgram.classesOf("1df0cc7d");
        Start old = name -> cluster.startReleased(name, released);
        Start held = name -> cluster.startWith(name, "featureLevel: 8");
        for (String name : ThreeProcesses.NAMES) {
            old.start(name);
        }
        cluster.onceItServes(FED::create);
        RollingRestarts restarts = new RollingRestarts(cluster, TABLE);
        try (DynamoDbClient client = restarts.clientOfAll("alpha")) {
            replace(restarts, List.of("alpha", "beta"), held);
            assertGo();
            replace(restarts, List.of("gamma"), held);
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(cluster.tool("admin", "health")).startsWith("unknown"));

            replace(restarts, ThreeProcesses.NAMES, old);
            replace(restarts, ThreeProcesses.NAMES, cluster::start);
            restarts.awaitLevelNine();

            Set<String> written = restarts.finish();
            assertThat(TABLE.storedKeys(client)).isEqualTo(written);
            awaitFeeds(keys -> assertThat(keys).isEqualTo(written.stream().sorted().toList()));
        } finally {
            restarts.stop();
        }
    }
}
