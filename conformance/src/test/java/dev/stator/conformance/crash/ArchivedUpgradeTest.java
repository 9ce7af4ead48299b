package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.AccountContents;
import dev.stator.conformance.clients.KeyedTable;
import dev.stator.conformance.crash.RollingRestarts.Start;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.storage.disk.FileDisk;
import dev.stator.storage.identity.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BackupStatus;
import software.amazon.awssdk.services.dynamodb.model.BackupSummary;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * A cluster of the release a3c292c0 has an archive. It is upgraded with feature level 9 held, goes
 * back, and is upgraded for good. Each version restores the backups and moments of the other one.
 */
@Tag("soak")
class ArchivedUpgradeTest {
    private static final KeyedTable BUSY = new KeyedTable("busy", "p");

    /** It gets one item at each stage of the upgrade. */
    private static final KeyedTable STAGES = new KeyedTable("stages", "p");

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Path directory;
    private final ThreeProcesses cluster;
    private final String archive;
    private final Set<String> stages = new HashSet<>();
    private final Map<String, Set<String>> backups = new LinkedHashMap<>();
    private final Map<Instant, Set<String>> moments = new LinkedHashMap<>();
    private int restores;

    ArchivedUpgradeTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        this.directory = directory;
        cluster =
                new ThreeProcesses(
                        directory,
                        "-Dstator.archiveUploadMillis=1000",
                        "-Dstator.archiveSettleMillis=1000");
        archive = "archive: " + directory.resolve("archive");
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.stop();
    }

    @Test
    void backupsAndMomentsOutlastAnUpgradeAndItsRollback() throws Exception {
        Path released =
                Path.of(
                        Objects.requireNonNull(getClass().getResource("/released/a3c292c0.jar"))
                                .toURI());
        Start old = name -> cluster.startReleased(name, released, archive);
        Start held = name -> cluster.startWith(name, archive + "\nfeatureLevel: 9");
        for (String name : ThreeProcesses.NAMES) {
            old.start(name);
        }
        awaitHealth();
        cluster.createTable(BUSY);
        RollingRestarts restarts = new RollingRestarts(cluster, BUSY);
        try (DynamoDbClient client = restarts.clientOfAll("alpha")) {
            STAGES.createAndWait(client);
            enableRecovery(client, STAGES);
            backUp(client, "old");
            deleteATable(client, "deleted-by-old");
            restarts.restart(List.of("alpha"), held);
            backUp(client, "mixed");
            restarts.restart(List.of("beta", "gamma"), held);
            backUp(client, "held");
            deleteATable(client, "deleted-by-held");
            assertThat(restored(client, backups.keySet().iterator().next())).containsExactly("old");

            restarts.restart(ThreeProcesses.NAMES, old);
            backUp(client, "back");
            assertAllRestore(client);

            restarts.restart(ThreeProcesses.NAMES, name -> cluster.startWith(name, archive));
            patiently().until(this::recordedLevel, level -> level == FeatureLevel.HIGHEST);
            backUp(client, "new");
            Set<String> written = restarts.finish();
            backups.put(AccountContents.backUp(client, BUSY.name(), "busy"), written);
            assertAllRestore(client);
        } finally {
            restarts.stop();
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(SdkException.class);
    }

    /** Reads a copy of the identity, because the node holds the lock of its directory. */
    private int recordedLevel() throws IOException {
        Path copy = Files.createTempDirectory(directory, "identity");
        Files.copy(
                directory.resolve("beta", NodeIdentity.FILE_NAME),
                copy.resolve(NodeIdentity.FILE_NAME));
        try (FileDisk disk = FileDisk.open(copy)) {
            return NodeIdentity.read(disk).orElseThrow().level();
        }
    }

    private void awaitHealth() {
        patiently().until(() -> cluster.tool("admin", "health"), it -> it.startsWith("healthy"));
    }

    private static void enableRecovery(DynamoDbClient client, KeyedTable table) {
        client.updateContinuousBackups(it ->
                it.tableName(table.name())
                        .pointInTimeRecoverySpecification(
                                recovery -> recovery.pointInTimeRecoveryEnabled(true)));
    }

    private static void put(DynamoDbClient client, KeyedTable table, String key) {
        client.putItem(it ->
                it.tableName(table.name()).item(Map.of(table.key(), AttributeValue.fromS(key))));
    }

    private void backUp(DynamoDbClient client, String stage) {
        put(client, STAGES, stage);
        stages.add(stage);
        backups.put(AccountContents.backUp(client, STAGES.name(), stage), Set.copyOf(stages));
        moments.put(Instant.now(), Set.copyOf(stages));
        awaitHealth();
    }

    private void deleteATable(DynamoDbClient client, String name) {
        KeyedTable table = new KeyedTable(name, "p");
        table.createAndWait(client);
        enableRecovery(client, table);
        put(client, table, name);
        client.deleteTable(it -> it.tableName(name));
        List<BackupSummary> left =
                patiently()
                        .until(
                                () ->
                                        client.listBackups(it ->
                                                        it.tableName(name).backupType("SYSTEM"))
                                                .backupSummaries(),
                                all ->
                                        all.size() == 1
                                                && all.getFirst().backupStatus()
                                                        == BackupStatus.AVAILABLE);
        backups.put(left.getFirst().backupArn(), Set.of(name));
    }

    private void assertAllRestore(DynamoDbClient client) {
        backups.forEach((arn, keys) -> assertThat(restored(client, arn)).as(arn).isEqualTo(keys));
        moments.forEach((moment, keys) -> {
            patiently()
                    .until(() ->
                            AccountContents.hasReached(
                                    cluster.tool("admin", "archive", "--json"), moment));
            String target = "restored-" + ++restores;
            client.restoreTableToPointInTime(it ->
                    it.sourceTableName(STAGES.name())
                            .targetTableName(target)
                            .restoreDateTime(moment));
            assertThat(keysOf(client, target)).as("at %s", moment).isEqualTo(keys);
        });
        assertThat(cluster.tool("admin", "archive")).doesNotContain("gap", "was left");
        awaitHealth();
    }

    private Set<String> restored(DynamoDbClient client, String backup) {
        String target = "restored-" + ++restores;
        client.restoreTableFromBackup(it -> it.backupArn(backup).targetTableName(target));
        return keysOf(client, target);
    }

    private static Set<String> keysOf(DynamoDbClient client, String target) {
        patiently()
                .until(() ->
                        client.describeTable(it -> it.tableName(target)).table().tableStatus()
                                == TableStatus.ACTIVE);
        return new KeyedTable(target, "p").storedKeys(client);
    }
}
