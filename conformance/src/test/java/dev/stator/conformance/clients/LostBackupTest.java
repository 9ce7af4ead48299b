package dev.stator.conformance.clients;

import static dev.stator.conformance.clients.ScrubbedCluster.admin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.stator.server.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;

/**
 * Tests what clients and operators see while the objects of a deleted table's backup are missing.
 */
class LostBackupTest {
    private static final String TABLE = "ledger";
    private static final String LOST = "stator_archive_lost_backups";

    private final Path directory;
    private final Stator stator;
    private final DynamoDbClient client;
    private final Map<Path, byte[]> removed = new TreeMap<>();

    LostBackupTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        stator = Stator.start(directory, Settings.NONE);
        client = stator.client();
    }

    @AfterEach
    void stop() {
        client.close();
        stator.close();
    }

    private static ConditionFactory awaitLong() {
        return await().atMost(Duration.ofMinutes(1));
    }

    private String backUpAndDelete() {
        client.createTable(table ->
                table.tableName(TABLE)
                        .billingMode("PAY_PER_REQUEST")
                        .keySchema(
                                KeySchemaElement.builder()
                                        .attributeName("p")
                                        .keyType("HASH")
                                        .build())
                        .attributeDefinitions(
                                AttributeDefinition.builder()
                                        .attributeName("p")
                                        .attributeType("S")
                                        .build()));
        Waiters.of(client).waitUntilTableExists(table -> table.tableName(TABLE));
        client.putItem(put -> put.tableName(TABLE).item(Map.of("p", AttributeValue.fromS("kept"))));
        String arn = AccountContents.backUp(client, TABLE, "yearly");
        client.deleteTable(table -> table.tableName(TABLE));
        Waiters.of(client).waitUntilTableNotExists(table -> table.tableName(TABLE));
        return arn;
    }

    private String status() {
        return client.listBackups().backupSummaries().getFirst().backupStatusAsString();
    }

    /** A merge may replace the objects meanwhile, so this repeats until the backup is lost. */
    private void removeObjects() {
        awaitLong()
                .ignoreExceptions()
                .until(() -> {
                    try (Stream<Path> files = Files.walk(directory)) {
                        for (Path file :
                                files.filter(Files::isRegularFile)
                                        .filter(each -> each.toString().contains("/layers/"))
                                        .toList()) {
                            removed.put(file, Files.readAllBytes(file));
                            Files.delete(file);
                        }
                    }
                    return admin(stator, "scrub", "--now").exitCode() == 1
                            && status().equals("CREATING");
                });
    }

    @Test
    void aLossIsReportedUntilTheObjectsAreBackOrItIsAccepted() throws Exception {
        String arn = backUpAndDelete();

        removeObjects();
        assertThat(admin(stator, "health").text())
                .contains("unhealthy", "backups are lost", "'yearly'");
        assertThat(admin(stator, "health", "--replicas", "--wait", "60").exitCode()).isZero();
        assertThat(admin(stator, "archive").text()).contains("'yearly'");
        assertThat(admin(stator, "accept-loss").exitCode()).isOne();
        assertThatThrownBy(() -> AccountContents.restore(client, arn, "none"))
                .hasMessageContainingAll("has lost items", "layers/");
        awaitLong().until(() -> stator.metric(LOST) == 1);
        awaitLong().until(() -> admin(stator, "alarms").text().contains("BackupsLost"));

        for (var object : removed.entrySet()) {
            // The archiver may delete the folder of a replaced sorted run between the two calls.
            awaitLong()
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        Files.createDirectories(object.getKey().getParent());
                        Files.write(object.getKey(), object.getValue());
                    });
        }
        awaitLong().until(() -> admin(stator, "scrub", "--now").exitCode() == 0);
        assertThat(status()).isEqualTo("AVAILABLE");
        AccountContents.restore(client, arn, "again");
        assertThat(AccountContents.items(client, "again", null)).hasSize(1);

        removeObjects();
        assertThat(admin(stator, "accept-loss", arn).text())
                .contains("given up: the backup 'yearly'");
        assertThat(status()).isEqualTo("DELETED");
        // A check that is still running may find a further loss.
        awaitLong()
                .until(
                        () -> admin(stator, "accept-loss", "--all").text(),
                        text -> text.contains("no loss is left"));
        assertThat(admin(stator, "health", "--wait", "60").text()).startsWith("healthy");
        awaitLong().until(() -> stator.metric(LOST) == 0);
    }

    @Test
    void aDeletedTableIsNoLag() {
        backUpAndDelete();
        long deletedNanos = System.nanoTime();

        awaitLong()
                .until(() ->
                        (System.nanoTime() - deletedNanos) / 1e9
                                > stator.metric("stator_archive_lag_seconds") + 1);
    }
}
