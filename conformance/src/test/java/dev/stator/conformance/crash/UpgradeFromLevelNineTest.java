package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.conformance.crash.RollingRestarts.Start;
import dev.stator.protocol.encoding.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * A cluster of the release a3c292c0 has an archive. It is upgraded with feature level 9 held, goes
 * back, and is upgraded for good. Each version restores the backups and points in time of the other
 * one.
 */
@Tag("soak")
class UpgradeFromLevelNineTest {
    private static final KeyedTable BUSY = new KeyedTable("busy", "p");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final ThreeProcesses cluster;
    private final StagedBackups backups;
    private final String archive;

    UpgradeFromLevelNineTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        cluster = new ThreeProcesses(directory, StagedBackups.JAVA_OPTIONS.toArray(String[]::new));
        backups = new StagedBackups(cluster);
        archive = "archive: " + directory.resolve("archive");
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.stop();
    }

    @Test
    void backupsAndPointsInTimeOutlastAnUpgradeAndItsRollback() throws Exception {
        Path released = ServerProgram.classesOf("a3c292c0");
        Start old = name -> cluster.startReleased(name, released, archive);
        Start held = name -> cluster.startWith(name, archive + "\nfeatureLevel: 9");
        for (String name : ThreeProcesses.NAMES) {
            old.start(name);
        }
        backups.awaitHealth();
        cluster.createTable(BUSY);
        RollingRestarts restarts = new RollingRestarts(cluster, BUSY);
        try (DynamoDbClient client = restarts.clientOfAll("alpha")) {
            backups.createTable(client);
            backups.backUp(client, "old");
            backups.deleteATable(client, "deleted-by-old");
            restarts.restart(List.of("alpha"), held);
            backups.backUp(client, "mixed");
            restarts.restart(List.of("beta", "gamma"), held);
            backups.backUp(client, "held");
            backups.deleteATable(client, "deleted-by-held");
            assertThat(backups.restoreFirstBackup(client)).containsExactly("old");

            restarts.restart(ThreeProcesses.NAMES, old);
            backups.backUp(client, "back");
            backups.assertAllRestore(client);

            restarts.restart(ThreeProcesses.NAMES, name -> cluster.startWith(name, archive));
            await().atMost(TIMEOUT)
                    .until(() -> cluster.recordedLevel("beta") == FeatureLevel.HIGHEST);
            backups.backUp(client, "new");
            backups.backUp(client, BUSY, restarts.finish());
            backups.assertAllRestore(client);
        } finally {
            restarts.stop();
        }
    }
}
