package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryDescription;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryStatus;
import software.amazon.awssdk.services.dynamodb.model.Projection;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.RestoreTableToPointInTimeRequest;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.model.TimeToLiveStatus;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/**
 * Point-in-time recovery in an embedded cluster without any setting, seen by the AWS SDK for Java.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RestoreTest {
    private static final String SOURCE = "orders";
    private static final int ITEMS = 300;
    private static final Projection ALL =
            Projection.builder().projectionType(ProjectionType.ALL).build();

    private final Stator stator;
    private final DynamoDbClient client;

    /** The source's items at {@link #restoreTime}; it has others since. */
    private final Set<Map<String, AttributeValue>> before;

    private final Instant restoreTime;

    RestoreTest(@TempDir Path directory) throws Exception {
        stator = Stator.start(directory);
        client = stator.client();
        createSource();
        for (int i = 0; i < ITEMS; i += 25) {
            List<WriteRequest> puts =
                    IntStream.range(i, i + 25)
                            .mapToObj(n ->
                                    WriteRequest.builder()
                                            .putRequest(put -> put.item(item(n, "red")))
                                            .build())
                            .toList();
            client.batchWriteItem(request -> request.requestItems(Map.of(SOURCE, puts)));
        }
        // The index that is added later wants a text here.
        put(SOURCE, with(item(0, "red"), "size", AttributeValue.fromN("7")));
        enable(SOURCE, 7);
        put(SOURCE, with(item(1, "blue"), "size", text("large")));
        put(SOURCE, with(item(2, "red"), "expires", AttributeValue.fromN("1700000000")));
        client.deleteItem(request -> request.tableName(SOURCE).key(key(3)));
        client.transactWriteItems(
                request -> request.transactItems(transacted(4), transacted(ITEMS)));
        before = scan(SOURCE, null);
        restoreTime = recovery(SOURCE).latestRestorableDateTime();
        changeSource();
    }

    private void createSource() {
        client.createTable(request ->
                request.tableName(SOURCE)
                        .provisionedThroughput(
                                units -> units.readCapacityUnits(7_000L).writeCapacityUnits(9L))
                        .keySchema(keys("pk", "sk"))
                        .attributeDefinitions(
                                defined("pk"), defined("sk"), defined("colour"), defined("day"))
                        .localSecondaryIndexes(local("byDay"))
                        .globalSecondaryIndexes(
                                global("byColour", "colour")
                                        .provisionedThroughput(units ->
                                                units.readCapacityUnits(3L).writeCapacityUnits(4L))
                                        .build())
                        .streamSpecification(stream ->
                                stream.streamEnabled(true).streamViewType(StreamViewType.KEYS_ONLY))
                        .deletionProtectionEnabled(true)
                        .tags(Tag.builder().key("team").value("shop").build()));
        await(SOURCE);
    }

    private void changeSource() {
        put(SOURCE, item(1, "green"));
        put(SOURCE, item(3, "green"));
        client.deleteItem(request -> request.tableName(SOURCE).key(key(5)));
        client.deleteItem(request -> request.tableName(SOURCE).key(key(2)));
        client.updateTimeToLive(request ->
                request.tableName(SOURCE)
                        .timeToLiveSpecification(
                                ttl -> ttl.enabled(true).attributeName("expires")));
        client.updateTable(request ->
                request.tableName(SOURCE)
                        .attributeDefinitions(defined("size"))
                        .globalSecondaryIndexUpdates(
                                GlobalSecondaryIndexUpdate.builder()
                                        .create(index ->
                                                index.indexName("bySize")
                                                        .keySchema(keys("size"))
                                                        .projection(ALL)
                                                        .provisionedThroughput(units ->
                                                                units.readCapacityUnits(1L)
                                                                        .writeCapacityUnits(1L)))
                                        .build()));
    }

    @AfterAll
    void stop() {
        client.close();
        stator.close();
    }

    private static AttributeValue text(String text) {
        return AttributeValue.fromS(text);
    }

    private static Map<String, AttributeValue> key(int n) {
        return Map.of("pk", text("p" + n % 40), "sk", text("s" + n));
    }

    private static Map<String, AttributeValue> item(int n, String colour) {
        return with(with(key(n), "colour", text(colour)), "day", text("d" + n % 7));
    }

    private static Map<String, AttributeValue> with(
            Map<String, AttributeValue> item, String name, AttributeValue value) {
        Map<String, AttributeValue> more = new HashMap<>(item);
        more.put(name, value);
        return more;
    }

    private static TransactWriteItem transacted(int n) {
        return TransactWriteItem.builder()
                .put(put -> put.tableName(SOURCE).item(item(n, "gold")))
                .build();
    }

    private static AttributeDefinition defined(String name) {
        return AttributeDefinition.builder().attributeName(name).attributeType("S").build();
    }

    private static List<KeySchemaElement> keys(String... names) {
        return IntStream.range(0, names.length)
                .mapToObj(i ->
                        KeySchemaElement.builder()
                                .attributeName(names[i])
                                .keyType(i == 0 ? KeyType.HASH : KeyType.RANGE)
                                .build())
                .toList();
    }

    private static LocalSecondaryIndex local(String name) {
        return LocalSecondaryIndex.builder()
                .indexName(name)
                .keySchema(keys("pk", "day"))
                .projection(ALL)
                .build();
    }

    private static GlobalSecondaryIndex.Builder global(String name, String key) {
        return GlobalSecondaryIndex.builder().indexName(name).keySchema(keys(key)).projection(ALL);
    }

    private void put(String table, Map<String, AttributeValue> item) {
        client.putItem(request -> request.tableName(table).item(item));
    }

    private Set<Map<String, AttributeValue>> scan(String table, @Nullable String index) {
        return client
                .scanPaginator(request -> request.tableName(table).indexName(index))
                .items()
                .stream()
                .collect(Collectors.toSet());
    }

    private PointInTimeRecoveryDescription enable(String table, @Nullable Integer days) {
        return client.updateContinuousBackups(request ->
                        request.tableName(table)
                                .pointInTimeRecoverySpecification(it ->
                                        it.pointInTimeRecoveryEnabled(true)
                                                .recoveryPeriodInDays(days)))
                .continuousBackupsDescription()
                .pointInTimeRecoveryDescription();
    }

    private PointInTimeRecoveryDescription recovery(String table) {
        return client.describeContinuousBackups(request -> request.tableName(table))
                .continuousBackupsDescription()
                .pointInTimeRecoveryDescription();
    }

    private TableDescription await(String table) {
        return Waiters.of(client)
                .waitUntilTableExists(request -> request.tableName(table))
                .matched()
                .response()
                .orElseThrow()
                .table();
    }

    private TableDescription restore(
            String target, Consumer<RestoreTableToPointInTimeRequest.Builder> more) {
        return client.restoreTableToPointInTime(request ->
                        more.accept(
                                request.sourceTableName(SOURCE)
                                        .targetTableName(target)
                                        .restoreDateTime(restoreTime)))
                .tableDescription();
    }

    private void assertRefused(
            String error, String message, Consumer<RestoreTableToPointInTimeRequest.Builder> more) {
        assertThatThrownBy(() -> restore("refused", more))
                .isInstanceOfSatisfying(
                        DynamoDbException.class,
                        e -> assertThat(e.awsErrorDetails().errorCode()).isEqualTo(error))
                .hasMessageContaining(message);
    }

    private String admin(int exitCode, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        List<String> all = new ArrayList<>(List.of("admin"));
        all.addAll(List.of(words));
        all.addAll(List.of("--endpoint", stator.endpoint().toString()));
        assertThat(new ToolsCommand(printed, printed).execute(all.toArray(String[]::new)))
                .as(() -> out.toString(UTF_8))
                .isEqualTo(exitCode);
        return out.toString(UTF_8);
    }

    @Test
    void aRestoredTableHasTheItemsOfThePointInTimeAndRebuiltIndexes() {
        TableDescription begun = restore("whole", _ -> {});
        assertThat(begun.tableStatus()).isEqualTo(TableStatus.CREATING);
        assertThat(begun.restoreSummary().restoreInProgress()).isTrue();
        assertThat(begun.restoreSummary().restoreDateTime()).isEqualTo(restoreTime);
        assertThat(begun.restoreSummary().sourceTableArn()).endsWith(":table/" + SOURCE);

        TableDescription table = await("whole");
        assertThat(scan("whole", "byColour")).isEqualTo(before);
        assertThat(scan("whole", "byDay")).isEqualTo(before);
        assertThat(scan("whole", "bySize"))
                .containsExactly(with(item(1, "blue"), "size", text("large")));
        assertThat(scan("whole", null))
                .hasSize(ITEMS)
                .isEqualTo(before)
                .isNotEqualTo(scan(SOURCE, null));
        assertThat(table.restoreSummary()).isNull();
        assertThat(table.provisionedThroughput().readCapacityUnits()).isEqualTo(7_000);
        assertThat(table.globalSecondaryIndexes())
                .allMatch(index -> index.indexStatus() == IndexStatus.ACTIVE)
                .extracting(index -> index.provisionedThroughput().writeCapacityUnits())
                .containsExactly(4L, 1L);

        assertThat(table.streamSpecification()).isNull();
        assertThat(table.deletionProtectionEnabled()).isFalse();
        assertThat(
                        client.listTagsOfResource(request -> request.resourceArn(table.tableArn()))
                                .tags())
                .isEmpty();
        assertThat(
                        client.describeTimeToLive(request -> request.tableName("whole"))
                                .timeToLiveDescription()
                                .timeToLiveStatus())
                .isEqualTo(TimeToLiveStatus.DISABLED);
        assertThat(recovery("whole").pointInTimeRecoveryStatus())
                .isEqualTo(PointInTimeRecoveryStatus.DISABLED);
    }

    @Test
    void overridesChooseAndRenameIndexesAndChangeTheBilling() {
        restore(
                "chosen",
                request ->
                        request.billingModeOverride(BillingMode.PAY_PER_REQUEST)
                                .onDemandThroughputOverride(
                                        limits -> limits.maxReadRequestUnits(50L))
                                .localSecondaryIndexOverride(List.of())
                                .globalSecondaryIndexOverride(global("renamed", "colour").build())
                                .sseSpecificationOverride(sse -> sse.enabled(true)));

        TableDescription table = await("chosen");
        assertThat(table.billingModeSummary().billingMode()).isEqualTo(BillingMode.PAY_PER_REQUEST);
        assertThat(table.onDemandThroughput().maxReadRequestUnits()).isEqualTo(50);
        assertThat(table.sseDescription().kmsMasterKeyArn()).isNotEmpty();
        assertThat(table.localSecondaryIndexes()).isEmpty();
        assertThat(table.globalSecondaryIndexes()).hasSize(1);
        assertThat(table.attributeDefinitions())
                .extracting(AttributeDefinition::attributeName)
                .containsExactlyInAnyOrder("pk", "sk", "colour");
        assertThat(scan("chosen", "renamed")).isEqualTo(before);
    }

    @Test
    void enableWriteAndRestoreToNowNeedsNoPause() {
        KeyedTable source = new KeyedTable("quick", "pk");
        source.createAndWait(client);
        assertThat(enable("quick", null).recoveryPeriodInDays()).isEqualTo(35);
        put("quick", Map.of("pk", text("last")));
        client.restoreTableToPointInTime(request ->
                request.sourceTableName("quick")
                        .targetTableName("quick-copy")
                        .useLatestRestorableTime(true));
        client.deleteTable(request -> request.tableName("quick"));

        await("quick-copy");
        assertThat(new KeyedTable("quick-copy", "pk").storedKeys(client)).containsExactly("last");
    }

    @Test
    void aNewPeriodKeepsTheWindowAndEnablingAgainBeginsAnother() {
        new KeyedTable("switched", "pk").createAndWait(client);
        PointInTimeRecoveryDescription first = enable("switched", 2);
        PointInTimeRecoveryDescription longer = enable("switched", 9);
        assertThat(longer.recoveryPeriodInDays()).isEqualTo(9);
        assertThat(longer.earliestRestorableDateTime())
                .isEqualTo(first.earliestRestorableDateTime());
        assertThat(longer.latestRestorableDateTime()).isAfter(first.latestRestorableDateTime());

        for (int i = 0; i < 2; i++) {
            assertThat(
                            client.updateContinuousBackups(request ->
                                            request.tableName("switched")
                                                    .pointInTimeRecoverySpecification(it ->
                                                            it.pointInTimeRecoveryEnabled(false)))
                                    .continuousBackupsDescription()
                                    .pointInTimeRecoveryDescription()
                                    .pointInTimeRecoveryStatus())
                    .isEqualTo(PointInTimeRecoveryStatus.DISABLED);
        }
        assertRefused(
                "PointInTimeRecoveryUnavailableException",
                "Point in time recovery is not enabled for table 'switched' (",
                request -> request.sourceTableName("switched"));

        assertThat(enable("switched", null).earliestRestorableDateTime())
                .isAfter(longer.earliestRestorableDateTime());
        put("switched", Map.of("pk", text("again")));
        client.restoreTableToPointInTime(request ->
                request.sourceTableName("switched")
                        .targetTableName("switched-copy")
                        .useLatestRestorableTime(true));
        await("switched-copy");
        assertThat(new KeyedTable("switched-copy", "pk").storedKeys(client))
                .containsExactly("again");
    }

    @Test
    void wrongRequestsGetTheErrorsOfTheService() {
        String invalid = "ValidationException";
        assertRefused(
                invalid,
                "Both RestoreDateTime and UseLatestRestorableTime",
                request -> request.useLatestRestorableTime(true));
        assertRefused(
                invalid, "Either one of RestoreDateTime", request -> request.restoreDateTime(null));
        assertRefused(
                invalid,
                "exactly one of",
                request ->
                        request.sourceTableArn(
                                "arn:aws:dynamodb:us-east-1:000000000000:table/orders"));
        assertRefused(invalid, "exactly one of", request -> request.sourceTableName(null));
        assertRefused(invalid, "'targetTableName'", request -> request.targetTableName("no name"));
        assertRefused(
                "TableNotFoundException",
                "Table not found: absent",
                request -> request.sourceTableName("absent"));
        assertRefused(
                "InvalidRestoreTimeException",
                "must be within",
                request -> request.restoreDateTime(restoreTime.minus(Duration.ofHours(1))));
        assertRefused(
                "InvalidRestoreTimeException",
                "must be within",
                request -> request.restoreDateTime(restoreTime.plus(Duration.ofHours(1))));
        assertRefused(
                "TableAlreadyExistsException",
                "Table already exists: orders",
                request -> request.targetTableName(SOURCE));
        assertRefused(
                invalid,
                "Index other does not match",
                request -> request.globalSecondaryIndexOverride(global("other", "day").build()));
        assertRefused(
                invalid,
                "WarmThroughput is not supported",
                request ->
                        request.globalSecondaryIndexOverride(
                                global("byColour", "colour")
                                        .warmThroughput(warm -> warm.readUnitsPerSecond(24_000L))
                                        .build()));
        assertRefused(
                invalid,
                "Duplicate index name: byColour",
                request -> request.localSecondaryIndexOverride(local("byColour")));
        assertRefused(
                invalid,
                "Must override ProvisionedThroughput",
                request -> request.billingModeOverride(BillingMode.PROVISIONED));
        assertRefused(
                invalid,
                "Cannot override ProvisionedThroughput",
                request ->
                        request.billingModeOverride(BillingMode.PAY_PER_REQUEST)
                                .provisionedThroughputOverride(units ->
                                        units.readCapacityUnits(1L).writeCapacityUnits(1L)));
        assertThat(client.listTables().tableNames()).doesNotContain("refused");
    }

    @Test
    void anOperatorRestoresADeletedTableWhoseNameWasUsedAgain() {
        new KeyedTable("dropped", "pk").createAndWait(client);
        enable("dropped", 1);
        put("dropped", Map.of("pk", text("kept")));
        String then = recovery("dropped").latestRestorableDateTime().toString();
        client.deleteTable(request -> request.tableName("dropped"));
        Waiters.of(client).waitUntilTableNotExists(request -> request.tableName("dropped"));
        new KeyedTable("dropped", "id").createAndWait(client);

        admin(0, "restore", "dropped", "--to", then, "--as", "undeleted", "--wait");
        assertThat(new KeyedTable("undeleted", "pk").storedKeys(client)).containsExactly("kept");
        assertThat(
                        admin(
                                1,
                                "restore",
                                "dropped",
                                "--to",
                                Instant.now().toString(),
                                "--as",
                                "refused"))
                .contains("The archive does not have table 'dropped'");
    }

    @Test
    void anOperatorRestoresAndSeesTheJob() {
        assertThat(
                        admin(
                                0,
                                "restore",
                                SOURCE,
                                "--to",
                                "%d.%03d9"
                                        .formatted(
                                                restoreTime.getEpochSecond(),
                                                restoreTime.toEpochMilli() % 1_000),
                                "--as",
                                "by-operator",
                                "--wait"))
                .contains("done", "100%", "restore orders to " + restoreTime + " as by-operator");
        assertThat(scan("by-operator", null)).isEqualTo(before);
        assertThat(admin(0, "jobs", "--json"))
                .contains("\"Target\":\"by-operator\"", "\"Items\":" + ITEMS);

        assertThat(admin(1, "jobs", "--cancel", "123456")).contains("no job 123456");
        assertThat(admin(2, "restore", SOURCE, "--to", "noon", "--as", "refused"))
                .contains("--to must be a time");
        assertThat(
                        admin(
                                1,
                                "restore",
                                SOURCE,
                                "--to",
                                restoreTime.toString(),
                                "--as",
                                "refused",
                                "--account",
                                "111111111111"))
                .contains("Table not found");
    }

    @Test
    void theEarliestTimeIsTakenAsAWholeSecond() {
        Instant earliest = recovery(SOURCE).earliestRestorableDateTime();
        client.restoreTableToPointInTime(request ->
                request.sourceTableName(SOURCE)
                        .targetTableName("earliest")
                        .restoreDateTime(Instant.ofEpochSecond(earliest.getEpochSecond())));
        await("earliest");
        assertThat(scan("earliest", null)).hasSize(ITEMS);
    }

    @Test
    void aSourceOfAnotherRegionNeedsItsEncryptionNamed() {
        String table = "arn:aws:dynamodb:eu-west-1:123456789012:table/" + SOURCE;
        assertRefused(
                "ValidationException",
                "cross-region",
                request -> request.sourceTableName(null).sourceTableArn(table));
        var far =
                client.restoreTableToPointInTime(request ->
                        request.sourceTableArn(table)
                                .targetTableName("far")
                                .restoreDateTime(restoreTime)
                                .sseSpecificationOverride(sse -> sse.enabled(false)));
        assertThat(far.tableDescription().restoreSummary().sourceTableArn()).isEqualTo(table);
        await("far");
        assertThat(scan("far", null)).isEqualTo(before);

        String backup =
                client.createBackup(request -> request.tableName("far").backupName("far"))
                        .backupDetails()
                        .backupArn();
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() ->
                        client.describeBackup(request -> request.backupArn(backup))
                                .backupDescription()
                                .backupDetails()
                                .backupStatusAsString()
                                .equals("AVAILABLE"));
        var farther =
                client.restoreTableFromBackup(request ->
                        request.backupArn(backup.replace("us-east-1", "eu-west-1"))
                                .targetTableName("farther")
                                .sseSpecificationOverride(sse -> sse.enabled(true)));
        assertThat(farther.tableDescription().restoreSummary().sourceBackupArn())
                .contains(":eu-west-1:");
        await("farther");
        assertThat(scan("farther", null)).isEqualTo(before);
    }
}
