package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchStatementRequest;
import software.amazon.awssdk.services.dynamodb.model.BatchStatementResponse;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CancellationReason;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.LimitExceededException;
import software.amazon.awssdk.services.dynamodb.model.ParameterizedStatement;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughputExceededException;
import software.amazon.awssdk.services.dynamodb.model.RequestLimitExceededException;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.model.ThrottlingException;
import software.amazon.awssdk.services.dynamodb.model.ThrottlingReason;
import software.amazon.awssdk.services.dynamodb.model.TransactGetItem;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/**
 * Throttling as SDKs see it. A table of one unit a second is throttled for minutes after one large
 * item, so no test depends on the machine's speed.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ThrottlingTest {
    private static final String ARN = "arn:aws:dynamodb:us-east-1:123456789012:table/";
    private static final String TAG = "stator:throttling";
    private static final String PROVISIONED =
            "The level of configured provisioned throughput for the table was exceeded.";
    private static final Map<String, AttributeValue> KEY = Map.of("id", AttributeValue.fromS("1"));
    private static final Map<String, AttributeValue> LARGE =
            Map.of(
                    "id",
                    AttributeValue.fromS("1"),
                    "text",
                    AttributeValue.fromS("x".repeat(300_000)));

    /** So many large requests exceed every limit of these tests, whatever the routers hold. */
    private static final int REQUESTS_MAX = 10;

    private final Stator stator;
    private final DynamoDbClient client;

    ThrottlingTest() throws Exception {
        stator = Stator.startInMemory();
        client = client(override -> override.retryStrategy(AwsRetryStrategy.doNotRetry()));
        create("free", ThrottlingTest::onDemand);
        create("always", table -> provisioned(table, 100));
        create("always-on-demand", ThrottlingTest::onDemand);
        tag("always", "always");
        tag("always-on-demand", "always");
    }

    @AfterAll
    void stop() {
        client.close();
        stator.close();
    }

    @BeforeEach
    void reset() {
        admin("--reset", "--burst-seconds=0");
    }

    private DynamoDbClient client(Consumer<ClientOverrideConfiguration.Builder> override) {
        return DynamoDbClient.builder()
                .endpointOverride(stator.endpoint())
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create("any", "any")))
                .overrideConfiguration(override)
                .build();
    }

    private String admin(String... arguments) {
        ScrubbedCluster.Printed printed =
                ScrubbedCluster.admin(
                        stator,
                        Stream.concat(Stream.of("throttling"), Stream.of(arguments))
                                .toArray(String[]::new));
        assertThat(printed.exitCode()).as(printed.text()).isZero();
        return printed.text();
    }

    private static KeySchemaElement id() {
        return KeySchemaElement.builder().attributeName("id").keyType(KeyType.HASH).build();
    }

    private void create(String name, Consumer<CreateTableRequest.Builder> billing) {
        client.createTable(
                billing.andThen(table ->
                        table.tableName(name)
                                .keySchema(id())
                                .attributeDefinitions(
                                        AttributeDefinition.builder()
                                                .attributeName("id")
                                                .attributeType(ScalarAttributeType.S)
                                                .build())));
        Waiters.of(client).waitUntilTableExists(request -> request.tableName(name));
    }

    private static CreateTableRequest.Builder onDemand(CreateTableRequest.Builder table) {
        return table.billingMode(BillingMode.PAY_PER_REQUEST);
    }

    private static CreateTableRequest.Builder provisioned(
            CreateTableRequest.Builder table, long units) {
        return table.provisionedThroughput(
                of -> of.readCapacityUnits(units).writeCapacityUnits(units));
    }

    private void tag(String table, String value) {
        client.tagResource(request ->
                request.resourceArn(ARN + table).tags(Tag.builder().key(TAG).value(value).build()));
    }

    private void flood(String table) {
        for (int i = 0; i < REQUESTS_MAX; i++) {
            // An index is written only where its entry changes.
            Map<String, AttributeValue> item = new HashMap<>(LARGE);
            item.put("round", AttributeValue.fromN(Integer.toString(i)));
            client.putItem(put -> put.tableName(table).item(item));
        }
    }

    /** Returns the exception's name, its one reason, and its message. */
    private static String throttled(Runnable request) {
        DynamoDbException error = catchThrowableOfType(DynamoDbException.class, request::run);
        assertThat(error).isNotNull();
        assertThat(error.statusCode()).isEqualTo(400);
        assertThat(error.isThrottlingException()).isTrue();
        List<ThrottlingReason> reasons =
                switch (error) {
                    case ProvisionedThroughputExceededException known -> known.throttlingReasons();
                    case RequestLimitExceededException known -> known.throttlingReasons();
                    case ThrottlingException known -> known.throttlingReasons();
                    default -> throw error;
                };
        assertThat(reasons).hasSize(1);
        assertThat(reasons.getFirst().resource()).startsWith(ARN);
        return String.join(
                " ",
                error.awsErrorDetails().errorCode(),
                reasons.getFirst().reason(),
                reasons.getFirst().resource().substring(ARN.length()),
                error.awsErrorDetails().errorMessage());
    }

    @Test
    void aTableIsThrottledOnlyWhileTheModeOrItsTagSaysSo() {
        create("small", table -> provisioned(table, 1));
        assertThat(admin()).contains("off (set by the configuration)");
        flood("small");
        assertThat(admin("report")).contains("report (set by 'stator admin throttling')");
        flood("small");

        admin("provisioned");
        assertThat(throttled(() -> flood("small")))
                .startsWith(
                        "ProvisionedThroughputExceededException TableWriteProvisionedThroughputExceeded small "
                                + PROVISIONED);

        admin("off");
        flood("small");
        tag("small", "provisioned");
        assertThat(throttled(() -> flood("small")))
                .contains("TableWriteProvisionedThroughputExceeded");
        client.untagResource(request -> request.resourceArn(ARN + "small").tagKeys(TAG));
        flood("small");

        assertThatThrownBy(() -> tag("small", "on"))
                .hasMessageContaining("report, provisioned or always, not: on");
    }

    @Test
    void anIndexThatLacksCapacityThrottlesTheWritesOfItsTable() {
        admin("provisioned", "--partition-write-units=100000");
        GlobalSecondaryIndex index =
                GlobalSecondaryIndex.builder()
                        .indexName("slow")
                        .keySchema(id())
                        .projection(all -> all.projectionType(ProjectionType.ALL))
                        .provisionedThroughput(
                                of -> of.readCapacityUnits(1L).writeCapacityUnits(1L))
                        .build();
        create("indexed", table -> provisioned(table, 20_000).globalSecondaryIndexes(index));

        assertThat(throttled(() -> flood("indexed")))
                .startsWith(
                        "ProvisionedThroughputExceededException IndexWriteProvisionedThroughputExceeded indexed/index/slow ")
                .contains("for one or more global secondary indexes");
    }

    @Test
    void theMaximumOfAnOnDemandTableThrottles() {
        admin("provisioned");
        create(
                "capped",
                table -> onDemand(table).onDemandThroughput(of -> of.maxWriteRequestUnits(1L)));

        assertThat(throttled(() -> flood("capped")))
                .isEqualTo(
                        "ThrottlingException TableWriteMaxOnDemandThroughputExceeded capped Throughput exceeds the maximum OnDemandThroughput configured on table or index");
    }

    @Test
    void aHotPartitionThrottlesWithTheExceptionOfItsBillingMode() {
        admin("provisioned", "--partition-write-units=1");
        create("hot", ThrottlingTest::onDemand);
        create("hot-provisioned", table -> provisioned(table, 4_000));

        assertThat(throttled(() -> flood("hot")))
                .startsWith(
                        "ThrottlingException TableWriteKeyRangeThroughputExceeded hot Throughput exceeds the current capacity");
        assertThat(throttled(() -> flood("hot-provisioned")))
                .startsWith(
                        "ProvisionedThroughputExceededException TableWriteKeyRangeThroughputExceeded hot-provisioned "
                                + PROVISIONED);
    }

    @Test
    void theQuotasOfAnAccountAreShownAndEnforced() {
        admin("provisioned");
        assertThat(admin("--account=123456789012", "--table-write-units=1"))
                .containsPattern("123456789012 +40000 +1 +80000 +80000");
        try {
            assertThat(client.describeLimits().tableMaxWriteCapacityUnits()).isEqualTo(1);
            assertThatThrownBy(() -> create("large", table -> provisioned(table, 2)))
                    .isInstanceOf(LimitExceededException.class)
                    .hasMessageContaining("WriteCapacityUnits, 2, is above the per table maximum");
            create("quota", ThrottlingTest::onDemand);
            assertThat(throttled(() -> flood("quota")))
                    .startsWith(
                            "RequestLimitExceeded TableWriteAccountLimitExceeded quota Throughput exceeds the current throughput limit for your account.");
        } finally {
            admin("--account=123456789012", "--reset");
        }
        assertThat(client.describeLimits().tableMaxWriteCapacityUnits()).isEqualTo(40_000);
    }

    @Test
    void everyKindOfRequestIsThrottled() {
        List<Runnable> reads =
                List.of(
                        () -> client.getItem(get -> get.tableName("always").key(KEY)),
                        () -> client.scan(scan -> scan.tableName("always")),
                        () ->
                                client.query(query ->
                                        query.tableName("always")
                                                .keyConditionExpression("id = :id")
                                                .expressionAttributeValues(
                                                        Map.of(":id", AttributeValue.fromS("1")))),
                        () ->
                                client.executeStatement(
                                        select -> select.statement("SELECT * FROM always")),
                        () ->
                                client.batchGetItem(
                                        get -> get.requestItems(Map.of("always", oneKey()))));
        List<Runnable> writes =
                List.of(
                        () -> client.putItem(put -> put.tableName("always").item(KEY)),
                        () -> client.updateItem(update -> update.tableName("always").key(KEY)),
                        () -> client.deleteItem(delete -> delete.tableName("always").key(KEY)),
                        () ->
                                client.executeStatement(insert ->
                                        insert.statement("INSERT INTO always VALUE {'id': '1'}")),
                        () ->
                                client.batchWriteItem(
                                        write -> write.requestItems(Map.of("always", onePut()))));

        reads.forEach(read ->
                assertThat(throttled(read))
                        .contains(" TableReadProvisionedThroughputExceeded always "));
        writes.forEach(write ->
                assertThat(throttled(write))
                        .contains(" TableWriteProvisionedThroughputExceeded always "));
    }

    private static KeysAndAttributes oneKey() {
        return KeysAndAttributes.builder().keys(List.of(KEY)).build();
    }

    private static List<WriteRequest> onePut() {
        return List.of(WriteRequest.builder().putRequest(put -> put.item(KEY)).build());
    }

    private static Stream<String> selects(String... tables) {
        return Stream.of(tables).map(table -> "SELECT * FROM \"" + table + "\" WHERE id = '1'");
    }

    @Test
    void theThrottledPartsOfBatchesAreUnprocessed() {
        var puts = Map.of("free", onePut(), "always", onePut(), "always-on-demand", onePut());
        assertThat(client.batchWriteItem(write -> write.requestItems(puts)).unprocessedItems())
                .isEqualTo(Map.of("always", onePut(), "always-on-demand", onePut()));

        var gets = Map.of("free", oneKey(), "always", oneKey(), "always-on-demand", oneKey());
        assertThat(client.batchGetItem(get -> get.requestItems(gets)).unprocessedKeys())
                .containsOnlyKeys("always", "always-on-demand");

        var statements =
                selects("free", "always", "always-on-demand")
                        .map(text -> BatchStatementRequest.builder().statement(text).build())
                        .toList();
        assertThat(client.batchExecuteStatement(batch -> batch.statements(statements)).responses())
                .extracting(BatchStatementResponse::error)
                .extracting(error -> error == null ? "none" : error.codeAsString())
                .containsExactly("none", "ProvisionedThroughputExceeded", "ThrottlingError");
    }

    @ParameterizedTest
    @CsvSource({
        "always, ProvisionedThroughputExceeded, The level of configured provisioned throughput",
        "always-on-demand, ThrottlingError, Throughput exceeds the current capacity"
    })
    void aThrottledTransactionIsCancelledWithAReasonForItsAction(
            String throttled, String code, String message) {
        Map<String, AttributeValue> key = Map.of("id", AttributeValue.fromS("transacted"));
        List<String> tables = List.of("free", throttled);
        var writes =
                tables.stream()
                        .map(table ->
                                TransactWriteItem.builder()
                                        .put(put -> put.tableName(table).item(key))
                                        .build())
                        .toList();
        var gets =
                tables.stream()
                        .map(table ->
                                TransactGetItem.builder()
                                        .get(get -> get.tableName(table).key(key))
                                        .build())
                        .toList();
        var statements =
                selects("free", throttled)
                        .map(text -> ParameterizedStatement.builder().statement(text).build())
                        .toList();

        for (Runnable transaction :
                List.<Runnable>of(
                        () -> client.transactWriteItems(request -> request.transactItems(writes)),
                        () -> client.transactGetItems(request -> request.transactItems(gets)),
                        () ->
                                client.executeTransaction(
                                        request -> request.transactStatements(statements)))) {
            var cancelled =
                    catchThrowableOfType(TransactionCanceledException.class, transaction::run);
            assertThat(cancelled).hasMessageContaining("[None, " + code + "]");
            assertThat(cancelled.cancellationReasons())
                    .extracting(CancellationReason::message)
                    .element(1)
                    .asString()
                    .startsWith(message);
        }
        assertThat(
                        client.getItem(get -> get.tableName("free").key(key).consistentRead(true))
                                .hasItem())
                .isFalse();
    }

    /** The throttling ends with the first refusal, so the SDK must retry exactly once. */
    @ParameterizedTest
    @EnumSource(names = {"STANDARD", "ADAPTIVE_V2"})
    void theJavaSdkRetries(RetryMode mode) {
        String table = "retried-" + mode;
        create(table, ThrottlingTest::onDemand);
        tag(table, "always");
        List<Integer> statuses = new ArrayList<>();
        ExecutionInterceptor relief =
                new ExecutionInterceptor() {
                    @Override
                    public void afterTransmission(
                            Context.AfterTransmission context, ExecutionAttributes attributes) {
                        statuses.add(context.httpResponse().statusCode());
                        tag(table, "report");
                    }
                };

        try (DynamoDbClient retrying =
                client(override -> override.retryStrategy(mode).addExecutionInterceptor(relief))) {
            retrying.putItem(put -> put.tableName(table).item(KEY));
        }

        assertThat(statuses).containsExactly(400, 200);
    }
}
