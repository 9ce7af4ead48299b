package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.AccountContents;
import dev.stator.conformance.clients.KeyedTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.core.ConditionFactory;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BackupStatus;
import software.amazon.awssdk.services.dynamodb.model.BackupSummary;
import software.amazon.awssdk.services.dynamodb.model.TableAlreadyExistsException;
import software.amazon.awssdk.services.dynamodb.model.TableInUseException;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/** Makes backups at each stage of an upgrade, and knows what each of them must restore. */
final class StagedBackups {
    /** For the nodes, so that a point in time is restorable soon. */
    static final List<String> JAVA_OPTIONS =
            List.of("-Dstator.archiveUploadMillis=1000", "-Dstator.archiveSettleMillis=1000");

    /** It gets one item at each stage of the upgrade. */
    private static final KeyedTable STAGES = new KeyedTable("stages", "p");

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final ThreeProcesses cluster;
    private final Set<String> stages = new HashSet<>();
    private final Map<String, Set<String>> backups = new LinkedHashMap<>();
    private final Map<Instant, Set<String>> pointsInTime = new LinkedHashMap<>();
    private int restores;

    StagedBackups(ThreeProcesses cluster) {
        this.cluster = cluster;
    }

    void createTable(DynamoDbClient client) {
        STAGES.createAndWait(client);
        enableRecovery(client, STAGES);
    }

    private static ConditionFactory awaitLong() {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsInstanceOf(SdkException.class);
    }

    void awaitHealth() {
        awaitLong().until(() -> cluster.tool("admin", "health"), it -> it.startsWith("healthy"));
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

    /** Writes the item of a stage, and notes a backup and a point in time that have it. */
    void backUp(DynamoDbClient client, String stage) {
        put(client, STAGES, stage);
        stages.add(stage);
        backups.put(AccountContents.backUp(client, STAGES.name(), stage), Set.copyOf(stages));
        pointsInTime.put(Instant.now(), Set.copyOf(stages));
        awaitHealth();
    }

    /** Backs up another table, which has these keys. */
    void backUp(DynamoDbClient client, KeyedTable table, Set<String> keys) {
        backups.put(AccountContents.backUp(client, table.name(), table.name()), keys);
    }

    /** Creates and deletes a table, and notes the system backup that it leaves. */
    void deleteATable(DynamoDbClient client, String name) {
        KeyedTable table = new KeyedTable(name, "p");
        table.createAndWait(client);
        enableRecovery(client, table);
        put(client, table, name);
        client.deleteTable(it -> it.tableName(name));
        List<BackupSummary> left =
                awaitLong()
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

    void assertAllRestore(DynamoDbClient client) {
        backups.forEach((arn, keys) -> assertThat(restored(client, arn)).as(arn).isEqualTo(keys));
        Instant last = Collections.max(pointsInTime.keySet());
        awaitLong()
                .until(() ->
                        AccountContents.hasReached(
                                cluster.tool("admin", "archive", "--json"), last));
        pointsInTime.forEach((time, keys) -> {
            String target = "restored-" + ++restores;
            startRestore(() ->
                    client.restoreTableToPointInTime(it ->
                            it.sourceTableName(STAGES.name())
                                    .targetTableName(target)
                                    .restoreDateTime(time)));
            assertThat(keysOf(client, target)).as("at %s", time).isEqualTo(keys);
        });
        assertThat(cluster.tool("admin", "archive")).doesNotContain("gap", "was left");
        awaitHealth();
    }

    Set<String> restoreFirstBackup(DynamoDbClient client) {
        return restored(client, backups.keySet().iterator().next());
    }

    private Set<String> restored(DynamoDbClient client, String backup) {
        String target = "restored-" + ++restores;
        startRestore(() ->
                client.restoreTableFromBackup(it -> it.backupArn(backup).targetTableName(target)));
        return keysOf(client, target);
    }

    /**
     * A restore has no client token, so the SDK's retry may meet the table of its first attempt.
     */
    private static void startRestore(Runnable call) {
        try {
            call.run();
        } catch (TableInUseException | TableAlreadyExistsException e) {
            if (e.numAttempts() == 1) {
                throw e;
            }
        }
    }

    private static Set<String> keysOf(DynamoDbClient client, String target) {
        awaitLong()
                .until(() ->
                        client.describeTable(it -> it.tableName(target)).table().tableStatus()
                                == TableStatus.ACTIVE);
        return new KeyedTable(target, "p").storedKeys(client);
    }
}
