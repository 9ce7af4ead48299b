package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BackupDescription;
import software.amazon.awssdk.services.dynamodb.model.BackupDetails;
import software.amazon.awssdk.services.dynamodb.model.BackupStatus;
import software.amazon.awssdk.services.dynamodb.model.BackupSummary;
import software.amazon.awssdk.services.dynamodb.model.BackupTypeFilter;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexInfo;
import software.amazon.awssdk.services.dynamodb.model.ListBackupsRequest;
import software.amazon.awssdk.services.dynamodb.model.ListBackupsResponse;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/** Backups in an embedded cluster without any setting, seen by the AWS SDK for Java. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BackupTest {
    private static final String ORDERS = AccountContents.ORDERS;

    private final Stator stator;
    private final DynamoDbClient client;

    BackupTest(@TempDir Path directory) throws Exception {
        stator = Stator.start(directory);
        client = stator.client();
    }

    @AfterAll
    void stop() {
        client.close();
        stator.close();
    }

    private void put(String table, String key) {
        client.putItem(
                request -> request.tableName(table).item(Map.of("p", AttributeValue.fromS(key))));
    }

    private List<BackupSummary> list(Consumer<ListBackupsRequest.Builder> more) {
        return client.listBackups(more).backupSummaries();
    }

    private static void assertRefused(String error, String message, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        DynamoDbException.class,
                        e -> assertThat(e.awsErrorDetails().errorCode()).isEqualTo(error))
                .hasMessageContaining(message);
    }

    @Test
    void aBackupRecordsItsTableAndBothKindsOutliveIt() {
        AccountContents.createOrders(client, "123456789012");
        AccountContents.writeOrders(client, "early");
        List<String> early = AccountContents.items(client, ORDERS, null);
        String arn = AccountContents.backUp(client, ORDERS, "nightly");
        AccountContents.writeOrders(client, "late");
        List<String> late = AccountContents.items(client, ORDERS, null);
        client.updateTable(request -> request.tableName(ORDERS).deletionProtectionEnabled(false));
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() -> client.deleteTable(request -> request.tableName(ORDERS)));

        BackupDescription described =
                client.describeBackup(request -> request.backupArn(arn)).backupDescription();
        assertThat(arn).matches(".*:table/orders/backup/\\d{14}-[0-9a-f]{8}");
        assertThat(described.backupDetails().backupExpiryDateTime()).isNull();
        assertThat(described.sourceTableDetails().keySchema()).hasSize(2);
        assertThat(described.sourceTableFeatureDetails().globalSecondaryIndexes())
                .extracting(GlobalSecondaryIndexInfo::indexName)
                .containsExactly("global");
        assertThat(described.sourceTableFeatureDetails().streamDescription().streamEnabled())
                .isTrue();
        assertThat(described.sourceTableFeatureDetails().timeToLiveDescription().attributeName())
                .isEqualTo("expires");

        TableDescription begun = AccountContents.restore(client, arn, "early");
        assertThat(begun.restoreSummary().sourceBackupArn()).isEqualTo(arn);
        assertThat(begun.streamSpecification()).isNull();
        assertThat(begun.globalSecondaryIndexes()).hasSize(1);
        assertThat(AccountContents.items(client, "early", null))
                .isEqualTo(early)
                .isNotEqualTo(late);

        BackupSummary system =
                await().atMost(Duration.ofMinutes(3))
                        .until(
                                () ->
                                        list(request ->
                                                request.tableName(ORDERS)
                                                        .backupType(BackupTypeFilter.SYSTEM)),
                                found ->
                                        found.size() == 1
                                                && found.getFirst().backupStatus()
                                                        == BackupStatus.AVAILABLE)
                        .getFirst();
        assertThat(system.backupName()).isEqualTo("orders$DeletedTableBackup");
        assertThat(system.backupExpiryDateTime())
                .isEqualTo(system.backupCreationDateTime().plus(Duration.ofDays(35)));
        assertThat(list(request -> request.tableName(ORDERS)))
                .extracting(BackupSummary::backupArn)
                .containsExactly(arn);
        assertRefused(
                "ValidationException",
                "system backup",
                () -> client.deleteBackup(request -> request.backupArn(system.backupArn())));
        AccountContents.restore(client, system.backupArn(), "late");
        assertThat(AccountContents.items(client, "late", null)).isEqualTo(late);
    }

    @Test
    void backupsOfATableWithoutRecoveryAreListedInPagesAndDeleted() {
        new KeyedTable("plain", "p").createAndWait(client);
        put("plain", "a");
        String first = AccountContents.backUp(client, "plain", "same");
        put("plain", "b");
        BackupDetails second =
                client.createBackup(request -> request.tableName("plain").backupName("same"))
                        .backupDetails();
        put("plain", "c");
        assertThat(second.backupStatus()).isEqualTo(BackupStatus.CREATING);

        ListBackupsResponse page =
                client.listBackups(request -> request.tableName("plain").limit(1));
        assertThat(page.lastEvaluatedBackupArn()).isEqualTo(first);
        assertThat(
                        list(request ->
                                request.tableName("plain")
                                        .timeRangeUpperBound(second.backupCreationDateTime())))
                .extracting(BackupSummary::backupArn)
                .containsExactly(first);
        assertThat(
                        list(request ->
                                request.tableName("plain")
                                        .timeRangeLowerBound(second.backupCreationDateTime())))
                .extracting(BackupSummary::backupArn)
                .containsExactly(second.backupArn());

        assertRefused(
                "TableAlreadyExistsException",
                "plain",
                () -> AccountContents.restore(client, first, "plain"));
        assertRefused(
                "ValidationException",
                "Must override ProvisionedThroughput",
                () ->
                        client.restoreTableFromBackup(request ->
                                request.backupArn(first)
                                        .targetTableName("other")
                                        .billingModeOverride(BillingMode.PROVISIONED)));
        AccountContents.restore(client, first, "plain-first");
        assertThat(new KeyedTable("plain-first", "p").storedKeys(client)).containsExactly("a");

        assertThat(
                        client.deleteBackup(request -> request.backupArn(first))
                                .backupDescription()
                                .backupDetails()
                                .backupStatus())
                .isEqualTo(BackupStatus.DELETED);
        assertRefused(
                "BackupNotFoundException",
                "Backup not found: " + first,
                () -> client.describeBackup(request -> request.backupArn(first)));
        page =
                client.listBackups(request ->
                        request.tableName("plain").exclusiveStartBackupArn(first).limit(1));
        assertThat(page.backupSummaries())
                .extracting(BackupSummary::backupArn)
                .containsExactly(second.backupArn());
        assertThat(page.lastEvaluatedBackupArn()).isNull();
    }

    @Test
    void anotherAccountReachesNoBackup() {
        new KeyedTable("mine", "p").createAndWait(client);
        String arn = AccountContents.backUp(client, "mine", "private");
        String renamed = arn.replace("123456789012", "222222222222");

        try (DynamoDbClient other = AccountContents.client(stator.endpoint(), "222222222222")) {
            assertThat(other.listBackups().backupSummaries()).isEmpty();
            assertRefused(
                    "TableNotFoundException",
                    "mine",
                    () -> AccountContents.backUp(other, "mine", "taken"));
            assertRefused(
                    "AccessDeniedException",
                    "denied",
                    () -> other.deleteBackup(request -> request.backupArn(arn)));
            assertRefused(
                    "AccessDeniedException",
                    "denied",
                    () -> AccountContents.restore(other, arn, "taken"));
            assertRefused(
                    "BackupNotFoundException",
                    renamed,
                    () -> AccountContents.restore(other, renamed, "taken"));
        }
    }
}
