package dev.stator.conformance.clients;

import static dev.stator.conformance.clients.Regions.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;
import tools.jackson.databind.JsonNode;

/** The calls for tests, on one server that gives each account the seed. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ResetTest {
    private static final String TEMPLATE =
            """
            Resources:
              people:
                Type: AWS::DynamoDB::Table
                Properties:
                  KeySchema: [{AttributeName: id, KeyType: HASH}]
                  AttributeDefinitions:
                    - {AttributeName: id, AttributeType: S}
                    - {AttributeName: town, AttributeType: S}
                  GlobalSecondaryIndexes:
                    - IndexName: byTown
                      KeySchema: [{AttributeName: town, KeyType: HASH}]
                      Projection: {ProjectionType: ALL}
                  TimeToLiveSpecification: {AttributeName: expires, Enabled: true}
            """;
    private static final String POLICY =
            """
            {"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*","Action":"dynamodb:DeleteTable","Resource":"*"}]}\
            """;

    private final Receiver functions = new Receiver();
    private final Path seed;
    private final Stator stator;
    private final List<TestAccount> accounts = new ArrayList<>();

    ResetTest(@TempDir Path seed) throws Exception {
        this.seed = seed;
        Files.writeString(seed.resolve("template.yaml"), TEMPLATE);
        Files.writeString(seed.resolve("people.csv"), "id,town\nada,London\nbob,Paris\n");
        stator =
                Stator.startInMemory(
                        seed,
                        Settings.NONE
                                .with(Setting.SEED_EACH_ACCOUNT, "true")
                                .with(Setting.ALLOWED_ORIGINS, "http://localhost:3000")
                                .with(Setting.LAMBDA_ENDPOINT, functions.url()));
    }

    @AfterAll
    void stop() {
        accounts.forEach(TestAccount::close);
        stator.close();
        functions.close();
    }

    private TestAccount newAccount() {
        accounts.add(new TestAccount(stator.endpoint()));
        return accounts.getLast();
    }

    /** Creates a table that has a stream, and all that keeps a table from being deleted. */
    private static TableDescription createGuarded(TestAccount account) {
        account.client.createTable(request ->
                request.tableName("guarded")
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .attributeDefinitions(
                                AttributeDefinition.builder()
                                        .attributeName("id")
                                        .attributeType("S")
                                        .build())
                        .keySchema(
                                KeySchemaElement.builder()
                                        .attributeName("id")
                                        .keyType("HASH")
                                        .build())
                        .streamSpecification(
                                it -> it.streamEnabled(true).streamViewType("KEYS_ONLY"))
                        .tags(Tag.builder().key("team").value("red").build())
                        .resourcePolicy(POLICY)
                        .deletionProtectionEnabled(true));
        eventually().until(() -> account.describe("guarded").tableStatus() == TableStatus.ACTIVE);
        account.client.updateContinuousBackups(request ->
                request.tableName("guarded")
                        .pointInTimeRecoverySpecification(
                                it -> it.pointInTimeRecoveryEnabled(true)));
        return account.describe("guarded");
    }

    private void createTrigger(TestAccount account, String streamArn, String function)
            throws Exception {
        var _ = functions.serve(pathOf(function), "", call -> call.answer(200, ""));
        String body =
                "{'EventSourceArn':'%s','FunctionName':'%s','StartingPosition':'TRIM_HORIZON'}"
                        .formatted(streamArn, function);
        assertThat(account.mappings("POST", body).has("UUID")).isTrue();
    }

    private static String pathOf(String function) {
        return "2015-03-31/functions/" + function + "/invocations";
    }

    private List<String> delivered(String function) {
        return functions.recordsOf(pathOf(function)).stream()
                .map(record -> record.at("/dynamodb/Keys/id/S").asString())
                .toList();
    }

    private DynamoDbStreamsClient streams(TestAccount account) {
        return DynamoDbStreamsClient.builder()
                .endpointOverride(stator.endpoint())
                .region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(account.key))
                .build();
    }

    @Test
    void aResetLeavesOnlyTheSeedAndOtherAccountsAlone() throws Exception {
        TestAccount account = newAccount();
        TestAccount other = newAccount();
        other.put("people", "other");
        account.put("people", "eve");
        String streamArn = createGuarded(account).latestStreamArn();
        createTrigger(account, streamArn, "reset");
        account.put("guarded", "a");
        account.client.createBackup(request -> request.tableName("guarded").backupName("kept"));
        try (DynamoDbStreamsClient streams = streams(account)) {
            String shard =
                    streams.describeStream(request -> request.streamArn(streamArn))
                            .streamDescription()
                            .shards()
                            .getFirst()
                            .shardId();
            String iterator =
                    streams.getShardIterator(request ->
                                    request.streamArn(streamArn)
                                            .shardId(shard)
                                            .shardIteratorType("TRIM_HORIZON"))
                            .shardIterator();
            streams.getRecords(request -> request.shardIterator(iterator));

            account.reset();

            assertThat(streams.listStreams().streams()).isEmpty();
            assertThatThrownBy(() -> streams.getRecords(it -> it.shardIterator(iterator)))
                    .hasMessageContaining("not found");
        }
        assertThat(account.client.listTables().tableNames()).containsExactly("people");
        assertThat(account.ids("people")).containsExactly("ada", "bob");
        assertThat(account.client.listBackups(it -> it.backupType("ALL")).backupSummaries())
                .isEmpty();
        assertThat(account.mappings("GET", "").get("EventSourceMappings")).isEmpty();
        assertThat(other.ids("people")).containsExactly("ada", "bob", "other");
    }

    @Test
    void aTransactionsTokenIsFreeAfterAReset() throws Exception {
        TestAccount account = newAccount();
        for (int round = 0; round < 2; round++) {
            account.client.transactWriteItems(request ->
                    request.clientRequestToken("fixed")
                            .transactItems(List.of(putOf("x"), putOf("y"))));
            assertThat(account.ids("people")).containsExactly("ada", "bob", "x", "y");
            account.reset();
        }
    }

    private static TransactWriteItem putOf(String id) {
        return TransactWriteItem.builder()
                .put(put -> put.tableName("people").item(Map.of("id", AttributeValue.fromS(id))))
                .build();
    }

    @Test
    void aSavedStateComesBackWithItsSettingsAndItsTriggerRepeatsNothing() throws Exception {
        TestAccount account = newAccount();
        TableDescription saved = createGuarded(account);
        createTrigger(account, saved.latestStreamArn(), "state");
        account.put("guarded", "before");
        eventually().until(() -> delivered("state").contains("before"));
        account.call("SaveState", "{'Name':'full'}");
        account.reset();

        account.call("RestoreState", "{'Name':'full'}");

        assertThat(account.ids("guarded")).containsExactly("before");
        assertThat(account.ids("people")).containsExactly("ada", "bob");
        assertThat(inTown(account, "Paris")).isEqualTo(1);
        TableDescription restored = account.describe("guarded");
        assertThat(restored.latestStreamArn()).isEqualTo(saved.latestStreamArn());
        assertThat(restored.deletionProtectionEnabled()).isTrue();
        assertThat(account.client.listTagsOfResource(it -> it.resourceArn(saved.tableArn())).tags())
                .hasSize(1);
        assertThat(
                        account.client
                                .describeContinuousBackups(it -> it.tableName("guarded"))
                                .toString())
                .contains("PointInTimeRecoveryStatus=ENABLED");
        assertThatThrownBy(() -> account.client.deleteTable(it -> it.tableName("guarded")))
                .hasMessageContaining("explicit deny");
        account.put("guarded", "after");
        eventually().until(() -> delivered("state").contains("after"));
        assertThat(delivered("state")).containsExactly("before", "after");
    }

    @Test
    void whatCannotBeSavedOrFoundIsRefusedAndChangesNothing() throws Exception {
        TestAccount account = newAccount();
        account.put("people", "eve");
        assertThat(account.send("RestoreState", "{'Name':'none'}").toString())
                .contains("has no saved state 'none'");
        assertThat(account.send("SaveState", "{'Name':'a b'}").toString()).contains("Name must");
        account.call("SaveState", "{'Name':'one'}");
        assertThat(newAccount().send("RestoreState", "{'Name':'one'}").has("__type")).isTrue();
        account.call("DeleteState", "{'Name':'one'}");
        assertThat(account.send("RestoreState", "{'Name':'one'}").has("__type")).isTrue();
        account.client.createBackup(request -> request.tableName("people").backupName("kept"));
        assertThat(account.send("SaveState", "{'Name':'two'}").toString())
                .contains("cannot hold backups");
        assertThat(account.ids("people")).containsExactly("ada", "bob", "eve");
    }

    @Test
    void anItemThatCouldNotComeBackIsNotSaved() throws Exception {
        TestAccount account = newAccount();
        Map<String, AttributeValue> item =
                Map.of("id", AttributeValue.fromS("eve"), "age", AttributeValue.fromS("old"));
        account.client.putItem(it -> it.tableName("people").item(item));
        var age = AttributeDefinition.builder().attributeName("age").attributeType("N").build();
        var key = KeySchemaElement.builder().attributeName("age").keyType("HASH").build();
        var byAge =
                GlobalSecondaryIndexUpdate.builder()
                        .create(index ->
                                index.indexName("byAge")
                                        .keySchema(key)
                                        .projection(it -> it.projectionType("ALL")))
                        .build();
        account.client.updateTable(it ->
                it.tableName("people")
                        .attributeDefinitions(age)
                        .globalSecondaryIndexUpdates(byAge));

        eventually()
                .untilAsserted(() ->
                        assertThat(account.send("SaveState", "{'Name':'one'}").toString())
                                .contains("that PutItem would refuse", "byAge"));
    }

    @Test
    void aDropKeepsTheSavedStatesIfItIsAskedTo() throws Exception {
        TestAccount account = newAccount();
        account.put("people", "eve");
        account.call("SaveState", "{'Name':'one'}");

        account.call("DropAccount", "{'KeepStates':true}");
        assertThat(account.ids("people")).containsExactly("ada", "bob");
        account.call("RestoreState", "{'Name':'one'}");
        assertThat(account.ids("people")).containsExactly("ada", "bob", "eve");

        account.call("DropAccount", "");
        assertThat(account.send("RestoreState", "{'Name':'one'}").has("__type")).isTrue();
    }

    @Test
    void theEndpointNamesTheAccountOfAKeyThatNamesNone() throws Exception {
        TestAccount account = newAccount();
        TestAccount other = newAccount();
        URI endpoint = stator.endpoint().resolve("/" + account.id);
        try (TestAccount anyKey = new TestAccount(endpoint, "testing");
                TestAccount ownKey = new TestAccount(endpoint, other.id)) {
            anyKey.put("people", "eve");
            ownKey.put("people", "joe");
            assertThat(account.ids("people")).containsExactly("ada", "bob", "eve");
            assertThat(other.ids("people")).containsExactly("ada", "bob", "joe");

            anyKey.reset();
        }
        assertThat(account.ids("people")).containsExactly("ada", "bob");
    }

    @Test
    void aTableIsEmptiedWithItsIndex() throws Exception {
        TestAccount account = newAccount();

        JsonNode answer = account.call("EmptyTable", "{'TableName':'people'}");

        assertThat(answer.get("DeletedItems").asInt()).isEqualTo(2);
        assertThat(account.ids("people")).isEmpty();
        assertThat(inTown(account, "Paris")).isZero();
        assertThat(account.send("EmptyTable", "{'TableName':'none'}").toString())
                .contains("ResourceNotFoundException");
    }

    private static int inTown(TestAccount account, String town) {
        return account.client
                .query(request ->
                        request.tableName("people")
                                .indexName("byTown")
                                .keyConditionExpression("town = :t")
                                .expressionAttributeValues(
                                        Map.of(":t", AttributeValue.fromS(town))))
                .count();
    }

    @Test
    void firstRequestsSideBySideAllSeeTheWholeSeed() throws Exception {
        List<Callable<Integer>> requests = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            TestAccount account = newAccount();
            requests.addAll(Collections.nCopies(4, () -> inTown(account, "Paris")));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var answer : threads.invokeAll(requests)) {
                assertThat(answer.get()).isEqualTo(1);
            }
        }
    }

    @Test
    void anAccountIsNeverServedHalfASeed() throws Exception {
        TestAccount account = newAccount();
        Path items = seed.resolve("people.csv");
        String sound = Files.readString(items);
        Files.writeString(items, sound + ",Nowhere\n");
        try {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> account.ids("people"))
                        .hasMessageContaining("The seed cannot be loaded");
            }
        } finally {
            Files.writeString(items, sound);
        }
        assertThat(account.ids("people")).containsExactly("ada", "bob");
    }

    @Test
    void aDroppedAccountBeginsAnew() throws Exception {
        TestAccount account = newAccount();
        account.put("people", "eve");
        account.call("SaveState", "{'Name':'one'}");

        assertThat(account.call("DropAccount", "").get("Tables").asInt()).isZero();

        assertThat(account.send("RestoreState", "{'Name':'one'}").has("__type")).isTrue();
        assertThat(account.ids("people")).containsExactly("ada", "bob");
    }

    private static void putExpiring(TestAccount account, String id, long seconds) {
        account.client.putItem(request ->
                request.tableName("people")
                        .item(
                                Map.of(
                                        "id",
                                        AttributeValue.fromS(id),
                                        "expires",
                                        AttributeValue.fromN(Long.toString(seconds)))));
    }

    @Test
    void itemsExpireByTheirAccountsTime() throws Exception {
        TestAccount account = newAccount();
        TestAccount other = newAccount();
        long now = Instant.now().getEpochSecond();
        account.call("SetTime", "{'Time':'%s'}".formatted(Instant.ofEpochSecond(now - 100)));
        putExpiring(account, "past", now - 50);
        putExpiring(account, "tomorrow", now + 86_400);
        putExpiring(other, "past", now - 50);
        putExpiring(other, "tomorrow", now + 86_400);
        eventually().until(() -> !other.ids("people").contains("past"));

        account.call("SetTime", "{'AdvanceSeconds':49}");
        assertThat(account.ids("people")).contains("past");
        account.call("SetTime", "{'AdvanceSeconds':1}");
        assertThat(account.ids("people")).containsExactly("ada", "bob", "tomorrow");
        account.call("SetTime", "{'Time':'2999-01-01T00:00:00Z'}");
        assertThat(account.ids("people")).containsExactly("ada", "bob");
        assertThat(other.ids("people")).contains("tomorrow");

        account.reset();
        assertThat(account.call("SetTime", "{'AdvanceSeconds':0}").get("Time").asString())
                .doesNotStartWith("2999");
        for (String bad : List.of("{}", "{'AdvanceSeconds':9223372036854775807}")) {
            assertThat(account.send("SetTime", bad).toString()).contains("ValidationException");
        }
    }

    @Test
    void theRequestsAreKeptWithTheirErrorsAndCapacity() throws Exception {
        TestAccount account = newAccount();
        newAccount().put("people", "of-another");
        account.client.putItem(request ->
                request.tableName("people")
                        .item(
                                Map.of(
                                        "id",
                                        AttributeValue.fromS("eve"),
                                        "town",
                                        AttributeValue.fromS("Rome"))));
        inTown(account, "Rome");
        assertThatThrownBy(() -> account.put("none", "x\u009b")).hasMessageContaining("not found");

        JsonNode requests = account.call("GetRequests", "").get("Requests");

        assertThat(requests)
                .extracting(each ->
                        Stream.of("Operation", "Status", "Error", "ReadUnits", "WriteUnits")
                                .map(member -> each.path(member).asString(""))
                                .collect(Collectors.joining(" ")))
                .containsExactly(
                        "PutItem 200  0.0 2.0",
                        "Query 200  0.5 0.0",
                        "PutItem 400 ResourceNotFoundException 0.0 0.0");
        assertThat(requests.toString()).contains("Rome").doesNotContain("AWS4", "Signature");
        assertThat(run(account, "requests"))
                .hasLineCount(3)
                .contains(account.id + " PutItem ResourceNotFoundException (")
                .doesNotContain("\u009b");
        assertThat(run(account, "requests", "--all-accounts", "--json")).contains("of-another");
        assertThat(run(account, "reset")).contains(account.id + " is reset, and has 1 table");
        assertThat(run(account, "requests")).isEmpty();
    }

    private String run(TestAccount account, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, StandardCharsets.UTF_8);
        Map<String, String> environment =
                Map.of(
                        "AWS_ENDPOINT_URL",
                        stator.endpoint().toString(),
                        "AWS_ACCESS_KEY_ID",
                        account.id,
                        "AWS_SECRET_ACCESS_KEY",
                        "any");
        assertThat(new ToolsCommand(printed, printed, environment).execute(words)).isZero();
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void onlyPagesOfAllowedOriginsMayReset() throws Exception {
        TestAccount account = newAccount();
        account.put("people", "eve");

        assertThat(account.send("ResetAccount", "", "Origin", "http://example.test").toString())
                .contains("allowedOrigins");
        assertThat(account.ids("people")).contains("eve");
        account.send("ResetAccount", "", "Origin", "http://localhost:3000");
        assertThat(account.ids("people")).doesNotContain("eve");
    }

    @Test
    void aBrowserIsLedToTheConsoleAndAHealthCheckIsNot() throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest.Builder root =
                    HttpRequest.newBuilder(stator.endpoint()).header("Accept", "text/html");
            assertThat(http.send(root.build(), HttpResponse.BodyHandlers.ofString()).body())
                    .startsWith("healthy");
            root.header("Upgrade-Insecure-Requests", "1");
            assertThat(
                            http.send(root.build(), HttpResponse.BodyHandlers.ofString())
                                    .headers()
                                    .firstValue("location"))
                    .contains("/console");
        }
    }
}
