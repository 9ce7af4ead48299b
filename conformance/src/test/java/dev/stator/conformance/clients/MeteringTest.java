package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CancellationReason;
import software.amazon.awssdk.services.dynamodb.model.ConsumedCapacity;
import software.amazon.awssdk.services.dynamodb.model.ContributorInsightsAction;
import software.amazon.awssdk.services.dynamodb.model.ContributorInsightsMode;
import software.amazon.awssdk.services.dynamodb.model.ContributorInsightsStatus;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.ReturnConsumedCapacity;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TransactGetItem;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** What responses report, what the routers count, and what operators are shown of it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MeteringTest {
    private static final ReturnConsumedCapacity INDEXES = ReturnConsumedCapacity.INDEXES;
    private static final String GLOBAL = "by-colour";
    private static final String LOCAL = "by-rank";

    private final Stator stator;
    private final DynamoDbClient client;

    MeteringTest() throws Exception {
        stator = Stator.startInMemory();
        client =
                DynamoDbClient.builder()
                        .endpointOverride(stator.endpoint())
                        .region(Region.US_EAST_1)
                        .credentialsProvider(
                                StaticCredentialsProvider.create(
                                        AwsBasicCredentials.create("any", "any")))
                        .overrideConfiguration(
                                override -> override.retryStrategy(AwsRetryStrategy.doNotRetry()))
                        .build();
    }

    @AfterAll
    void stop() {
        client.close();
        stator.close();
    }

    @BeforeEach
    void reset() {
        admin("throttling", "--reset");
    }

    private String admin(String... arguments) {
        ScrubbedCluster.Printed printed = ScrubbedCluster.admin(stator, arguments);
        assertThat(printed.exitCode()).as(printed.text()).isZero();
        return printed.text();
    }

    /**
     * @param index empty for the table
     */
    private Json counted(String table, String index) {
        return Json.parse(admin("hot", "--json", "--table", table))
                .member("Resources")
                .list()
                .stream()
                .filter(resource -> resource.member("Index").text().equals(index))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> keys(Json resource, String ranking) {
        return resource.member(ranking).list().stream()
                .map(key ->
                        key.member("PartitionKey").text()
                                + "/"
                                + key.member("SortKey").text()
                                + "="
                                + key.member("Count").text())
                .toList();
    }

    private static KeySchemaElement part(String name, KeyType type) {
        return KeySchemaElement.builder().attributeName(name).keyType(type).build();
    }

    @SuppressWarnings("unchecked") // The SDK takes its builders as varargs.
    private void create(String name, BillingMode mode) {
        boolean isProvisioned = mode == BillingMode.PROVISIONED;
        var units =
                isProvisioned
                        ? ProvisionedThroughput.builder()
                                .readCapacityUnits(9_000L)
                                .writeCapacityUnits(1_000L)
                                .build()
                        : null;
        client.createTable(table ->
                table.tableName(name)
                        .billingMode(mode)
                        .provisionedThroughput(units)
                        .keySchema(part("pk", KeyType.HASH), part("sk", KeyType.RANGE))
                        .attributeDefinitions(
                                Stream.of("pk", "sk", "colour", "rank")
                                        .map(each ->
                                                AttributeDefinition.builder()
                                                        .attributeName(each)
                                                        .attributeType(ScalarAttributeType.S)
                                                        .build())
                                        .toList())
                        .globalSecondaryIndexes(index ->
                                index.indexName(GLOBAL)
                                        .keySchema(part("colour", KeyType.HASH))
                                        .provisionedThroughput(units)
                                        .projection(all -> all.projectionType(ProjectionType.ALL)))
                        .localSecondaryIndexes(index ->
                                index.indexName(LOCAL)
                                        .keySchema(
                                                part("pk", KeyType.HASH),
                                                part("rank", KeyType.RANGE))
                                        .projection(keys ->
                                                keys.projectionType(ProjectionType.KEYS_ONLY))));
        Waiters.of(client).waitUntilTableExists(request -> request.tableName(name));
    }

    private static Map<String, AttributeValue> key(String pk, String sk) {
        return Map.of("pk", AttributeValue.fromS(pk), "sk", AttributeValue.fromS(sk));
    }

    private static Map<String, AttributeValue> item(String pk, String sk, int bytes) {
        Map<String, AttributeValue> item = new HashMap<>(key(pk, sk));
        item.put("colour", AttributeValue.fromS("red"));
        item.put("rank", AttributeValue.fromS(sk));
        item.put("text", AttributeValue.fromS("x".repeat(bytes)));
        return item;
    }

    private static TransactWriteItem put(String table, Map<String, AttributeValue> item) {
        return TransactWriteItem.builder().put(put -> put.tableName(table).item(item)).build();
    }

    private List<ConsumedCapacity> writeInAllWays(String table) {
        List<ConsumedCapacity> all = new ArrayList<>();
        all.add(
                client.putItem(put ->
                                put.tableName(table)
                                        .item(item("a", "1", 5_000))
                                        .returnConsumedCapacity(INDEXES))
                        .consumedCapacity());
        all.add(
                client.updateItem(update ->
                                update.tableName(table)
                                        .key(key("a", "1"))
                                        .updateExpression("SET colour = :blue")
                                        .expressionAttributeValues(
                                                Map.of(":blue", AttributeValue.fromS("blue")))
                                        .returnConsumedCapacity(INDEXES))
                        .consumedCapacity());
        List<WriteRequest> puts =
                Stream.of("b", "c", "d", "e")
                        .map(pk ->
                                WriteRequest.builder()
                                        .putRequest(put -> put.item(item(pk, "1", 1_500)))
                                        .build())
                        .toList();
        all.addAll(
                client.batchWriteItem(batch ->
                                batch.requestItems(Map.of(table, puts))
                                        .returnConsumedCapacity(INDEXES))
                        .consumedCapacity());
        for (int repeat = 0; repeat < 2; repeat++) {
            all.addAll(
                    client.transactWriteItems(write ->
                                    write.clientRequestToken(table)
                                            .transactItems(
                                                    put(table, item("a", "2", 3_000)),
                                                    put(table, item("f", "1", 10)))
                                            .returnConsumedCapacity(INDEXES))
                            .consumedCapacity());
        }
        all.add(
                client.deleteItem(delete ->
                                delete.tableName(table)
                                        .key(key("b", "1"))
                                        .returnConsumedCapacity(INDEXES))
                        .consumedCapacity());
        return all;
    }

    private List<ConsumedCapacity> readInAllWays(String table) {
        List<ConsumedCapacity> all = new ArrayList<>();
        all.add(
                client.getItem(get ->
                                get.tableName(table)
                                        .key(key("a", "1"))
                                        .returnConsumedCapacity(INDEXES))
                        .consumedCapacity());
        KeysAndAttributes two =
                KeysAndAttributes.builder().keys(List.of(key("a", "1"), key("none", "1"))).build();
        all.addAll(
                client.batchGetItem(batch ->
                                batch.requestItems(Map.of(table, two))
                                        .returnConsumedCapacity(INDEXES))
                        .consumedCapacity());
        TransactGetItem get =
                TransactGetItem.builder().get(of -> of.tableName(table).key(key("a", "1"))).build();
        all.addAll(
                client.transactGetItems(
                                read -> read.transactItems(get).returnConsumedCapacity(INDEXES))
                        .consumedCapacity());
        all.add(
                client.scan(scan -> scan.tableName(table).returnConsumedCapacity(INDEXES))
                        .consumedCapacity());
        all.add(
                client.scan(scan ->
                                scan.tableName(table)
                                        .indexName(GLOBAL)
                                        .returnConsumedCapacity(INDEXES))
                        .consumedCapacity());
        all.add(
                client.scan(scan ->
                                scan.tableName(table)
                                        .indexName(LOCAL)
                                        .projectionExpression("colour")
                                        .returnConsumedCapacity(INDEXES))
                        .consumedCapacity());

        all.add(
                client.query(query ->
                                query.tableName(table)
                                        .keyConditionExpression("pk = :a AND sk <= :two")
                                        .expressionAttributeValues(
                                                Map.of(
                                                        ":a",
                                                        AttributeValue.fromS("a"),
                                                        ":two",
                                                        AttributeValue.fromS("2")))
                                        .returnConsumedCapacity(INDEXES))
                        .consumedCapacity());
        // The rest of a part is an empty range, for which no partition is asked.
        String token = null;
        do {
            String start = token;
            var page =
                    client.executeStatement(select ->
                            select.statement(
                                            "SELECT * FROM \"%s\" WHERE pk IN ['c', 'd'] AND sk <= '1'"
                                                    .formatted(table))
                                    .limit(1)
                                    .nextToken(start)
                                    .returnConsumedCapacity(INDEXES));
            all.add(page.consumedCapacity());
            token = page.nextToken();
        } while (token != null);
        return all;
    }

    private static double consumed(Json resource) {
        return Stream.of("Reads", "Writes")
                .mapToDouble(access ->
                        Double.parseDouble(resource.member(access).member("ConsumedUnits").text()))
                .sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PROVISIONED", "PAY_PER_REQUEST"})
    void routersCountTheUnitsThatResponsesReport(BillingMode mode) {
        String table = "sums-" + mode;
        create(table, mode);
        List<ConsumedCapacity> reported = writeInAllWays(table);
        reported.addAll(readInAllWays(table));
        double all = reported.stream().mapToDouble(ConsumedCapacity::capacityUnits).sum();
        double ofIndex =
                reported.stream()
                        .flatMap(each -> each.globalSecondaryIndexes().values().stream())
                        .mapToDouble(units -> units.capacityUnits())
                        .sum();

        // 5 for the item, 5 in the global index, 1 in the local one; then the global entry moves.
        assertThat(reported.subList(0, 2))
                .extracting(ConsumedCapacity::capacityUnits)
                .containsExactly(11.0, 15.0);
        assertThat(consumed(counted(table, GLOBAL))).isEqualTo(ofIndex);
        assertThat(consumed(counted(table, ""))).isEqualTo(all - ofIndex);
    }

    private void insights(String table, @Nullable String index, ContributorInsightsAction action) {
        client.updateContributorInsights(update ->
                update.tableName(table).indexName(index).contributorInsightsAction(action));
    }

    @Test
    void keysAreCountedWhileContributorInsightsIsEnabled() {
        create("keys", BillingMode.PAY_PER_REQUEST);
        client.putItem(put -> put.tableName("keys").item(item("early", "1", 10)));
        assertThat(admin("hot", "--table", "keys"))
                .contains("no keys are counted")
                .doesNotContain("early");
        insights("keys", null, ContributorInsightsAction.ENABLE);
        insights("keys", GLOBAL, ContributorInsightsAction.ENABLE);

        client.putItem(put -> put.tableName("keys").item(item("hot", "1", 1_500)));
        client.transactWriteItems(write -> write.transactItems(put("keys", item("hot", "2", 10))));
        client.getItem(get -> get.tableName("keys").key(key("\u001b[2J\"", "x".repeat(500))));
        client.query(query ->
                query.tableName("keys")
                        .keyConditionExpression("pk = :hot")
                        .expressionAttributeValues(Map.of(":hot", AttributeValue.fromS("hot"))));
        client.scan(scan -> scan.tableName("keys"));

        assertThat(keys(counted("keys", ""), "AccessedKeys"))
                .containsExactly("hot/=18.5", "\u001b[2J\"/=0.5");
        assertThat(keys(counted("keys", ""), "AccessedItems"))
                .hasSize(3)
                .contains("hot/1=9.0", "hot/2=9.0");
        assertThat(keys(counted("keys", GLOBAL), "AccessedKeys")).containsExactly("red/=9.0");
        assertThat(admin("hot", "--table", "keys"))
                .contains("\"\\u001b[2J\\\"\"", "xxx...#")
                .doesNotContain("\u001b");

        insights("keys", null, ContributorInsightsAction.DISABLE);
        client.putItem(put -> put.tableName("keys").item(item("late", "1", 10)));
        assertThat(keys(counted("keys", ""), "AccessedKeys"))
                .noneMatch(key -> key.startsWith("late"));
    }

    @Test
    @SuppressWarnings("unchecked") // The SDK takes its builders as varargs.
    void theSettingIsDescribedAndListed() {
        create("listed", BillingMode.PAY_PER_REQUEST);
        insights("listed", GLOBAL, ContributorInsightsAction.ENABLE);
        var answer =
                client.updateContributorInsights(update ->
                        update.tableName("listed")
                                .contributorInsightsAction(ContributorInsightsAction.ENABLE)
                                .contributorInsightsMode(ContributorInsightsMode.THROTTLED_KEYS));
        var described =
                client.describeContributorInsights(describe -> describe.tableName("listed"));

        assertThat(answer.contributorInsightsStatus())
                .isEqualTo(ContributorInsightsStatus.ENABLING);
        assertThat(described.contributorInsightsStatus())
                .isEqualTo(ContributorInsightsStatus.ENABLED);
        assertThat(described.contributorInsightsRuleList())
                .hasSize(2)
                .allMatch(rule -> rule.matches("DynamoDBContributorInsights-[PS]KT-listed-\\d+"));
        assertThat(listed())
                .containsSubsequence(
                        "listed null THROTTLED_KEYS",
                        "listed by-colour ACCESSED_AND_THROTTLED_KEYS");
        assertThatThrownBy(() -> insights("listed", LOCAL, ContributorInsightsAction.ENABLE))
                .isInstanceOf(ResourceNotFoundException.class);
        assertThatThrownBy(() -> client.listContributorInsights(list -> list.nextToken("?")))
                .hasMessageContaining("NextToken is invalid");

        client.updateTable(update ->
                update.tableName("listed")
                        .globalSecondaryIndexUpdates(
                                change -> change.delete(index -> index.indexName(GLOBAL))));
        insights("listed", null, ContributorInsightsAction.DISABLE);
        assertThat(listed()).noneMatch(line -> line.startsWith("listed"));
    }

    private List<String> listed() {
        return client.listContributorInsightsPaginator(list -> list.maxResults(1)).stream()
                .flatMap(page -> page.contributorInsightsSummaries().stream())
                .map(each ->
                        each.tableName()
                                + " "
                                + each.indexName()
                                + " "
                                + each.contributorInsightsMode())
                .toList();
    }

    /** The first item puts the partition into debt for minutes, so no speed is asserted. */
    @Test
    void aCapThatIsOnlyReportedRefusesNothing() {
        admin("throttling", "report", "--partition-write-units=1");
        create("reported", BillingMode.PAY_PER_REQUEST);
        insights("reported", null, ContributorInsightsAction.ENABLE);

        client.putItem(put -> put.tableName("reported").item(item("hot", "1", 300_000)));
        client.putItem(put -> put.tableName("reported").item(item("hot", "2", 10)));
        client.transactWriteItems(
                write -> write.transactItems(put("reported", item("hot", "2", 20))));

        Json counted = counted("reported", "");
        assertThat(counted.member("Writes").member("Throttles").member("KeyRangeThroughput").text())
                .isEqualTo("2");
        assertThat(keys(counted, "ThrottledItems")).containsExactly("hot/2=2.0");
    }

    @Test
    void aBegunTransactionPassesAnEmptyBucketAndTheNextIsNotBegun() {
        admin("throttling", "provisioned", "--partition-write-units=1");
        create("capped", BillingMode.PAY_PER_REQUEST);
        client.putItem(put -> put.tableName("capped").item(item("hot", "1", 300_000)));
        assertThatThrownBy(() ->
                        client.putItem(put -> put.tableName("capped").item(item("hot", "2", 10))))
                .hasMessageContaining("Throughput exceeds");
        Runnable transact =
                () ->
                        client.transactWriteItems(
                                write -> write.transactItems(put("capped", item("hot", "3", 10))));

        transact.run();
        // A router that has not learned of the debt, or not recently, begins one more.
        TransactionCanceledException canceled =
                catchThrowableOfType(
                        TransactionCanceledException.class,
                        () -> IntStream.range(0, 50).forEach(_ -> transact.run()));

        assertThat(canceled.cancellationReasons())
                .extracting(CancellationReason::code)
                .containsExactly("ThrottlingError");
        assertThat(
                        client.getItem(get ->
                                        get.tableName("capped")
                                                .key(key("hot", "3"))
                                                .consistentRead(true))
                                .hasItem())
                .isTrue();
    }
}
