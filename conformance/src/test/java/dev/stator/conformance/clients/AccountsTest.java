package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.CredentialsFile;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/** Several access keys and accounts at one server, seen by the AWS SDK for Java. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccountsTest {
    private static final String KEYS =
            """
            credentials:
              - {accessKeyId: ada, secretAccessKey: one, account: "111111111111"}
              - {accessKeyId: bob, secretAccessKey: two, account: "222222222222"}
              - {accessKeyId: bob-for-now, secretAccessKey: three, account: "222222222222", sessionToken: token}
              - {accessKeyId: olga, secretAccessKey: five, account: "111111111111", operator: true}
              - {accessKeyId: all, secretAccessKey: s, account: "111111111111", policies: [{Statement: {Effect: Allow, Action: "*", Resource: "*"}}]}
              - {accessKeyId: none, secretAccessKey: s, account: "111111111111", policies: []}
              - {accessKeyId: tester, secretAccessKey: s, account: "111111111111", policies: [{Statement: {Effect: Allow, Action: ["stator:ResetAccount", "stator:GetRequests"], Resource: "*"}}]}
              - accessKeyId: viewer
                secretAccessKey: s
                account: "111111111111"
                policies:
                  - Statement:
                      Effect: Allow
                      Action: ["stator:List*", "stator:Describe*"]
                      Resource: "*"
                      Condition:
                        IpAddress: {aws:SourceIp: 127.0.0.0/8}
                        Bool: {aws:SecureTransport: false}
                        StringEqualsIfExists: {aws:SourceVpc: ours}
            """;

    private final Path file;
    private final Stator stator;
    private final DynamoDbClient ada;
    private final DynamoDbClient bob;

    AccountsTest(@TempDir Path directory) throws Exception {
        file = Files.writeString(directory.resolve("keys.yaml"), KEYS);
        ClientAccess access =
                new ClientAccess(
                        CredentialsFile.read(file),
                        Optional.of(file),
                        Optional.empty(),
                        Optional.empty());
        stator = Stator.start(directory.resolve("data"), access);
        ada = client("ada", "one");
        bob = client("bob", "two");
    }

    @AfterAll
    void stop() {
        ada.close();
        bob.close();
        stator.close();
    }

    private DynamoDbClient client(String id, String secret) {
        return client(AwsBasicCredentials.create(id, secret));
    }

    private DynamoDbClient client(AwsCredentials credentials) {
        return Stator.client(stator.endpoint(), credentials);
    }

    private static Map<String, AttributeValue> key() {
        return Map.of("pk", AttributeValue.fromS("k"));
    }

    @Test
    void tablesOfOneAccountAreNotThereForAnother() {
        new KeyedTable("only-ada", "pk").createAndWait(ada);
        assertThat(bob.listTables().tableNames()).doesNotContain("only-ada");
        assertThatThrownBy(() -> bob.describeTable(request -> request.tableName("only-ada")))
                .hasMessageContaining("Requested resource not found: Table: only-ada not found");
        assertThatThrownBy(() -> bob.getItem(request -> request.tableName("only-ada").key(key())))
                .hasMessageContaining("Requested resource not found");
    }

    @Test
    void aTableOfAnotherAccountCannotBeRestored() {
        new KeyedTable("recoverable", "pk").createAndWait(ada);
        ada.updateContinuousBackups(request ->
                request.tableName("recoverable")
                        .pointInTimeRecoverySpecification(
                                it -> it.pointInTimeRecoveryEnabled(true)));
        String arn = "arn:aws:dynamodb:us-east-1:111111111111:table/recoverable";
        assertThatThrownBy(() ->
                        bob.restoreTableToPointInTime(request ->
                                request.sourceTableName("recoverable")
                                        .targetTableName("taken")
                                        .useLatestRestorableTime(true)))
                .hasMessageContaining("Table not found: recoverable");
        assertThatThrownBy(() ->
                        bob.restoreTableToPointInTime(request ->
                                request.sourceTableArn(arn)
                                        .targetTableName("taken")
                                        .useLatestRestorableTime(true)))
                .hasMessageContaining("Access is denied");
    }

    @Test
    void anAccountNeedsABucketForAnExportAndSeesOnlyItsOwn() {
        new KeyedTable("exported", "pk").createAndWait(ada);
        ada.updateContinuousBackups(request ->
                request.tableName("exported")
                        .pointInTimeRecoverySpecification(
                                it -> it.pointInTimeRecoveryEnabled(true)));
        String table = "arn:aws:dynamodb:us-east-1:111111111111:table/exported";
        String export =
                ada.exportTableToPointInTime(request -> request.tableArn(table).s3Bucket("any"))
                        .exportDescription()
                        .exportArn();

        await().atMost(Duration.ofSeconds(60))
                .until(
                        () ->
                                ada.describeExport(request -> request.exportArn(export))
                                        .exportDescription()
                                        .failureCode(),
                        "S3AccessDenied"::equals);
        assertThat(bob.listExports(_ -> {}).exportSummaries()).isEmpty();
        assertThatThrownBy(() ->
                        bob.exportTableToPointInTime(
                                request -> request.tableArn(table).s3Bucket("any")))
                .hasMessageContaining("Access is denied");
        assertThatThrownBy(() -> bob.describeExport(request -> request.exportArn(export)))
                .hasMessageContaining("Access is denied");
        assertThatThrownBy(() ->
                        bob.describeExport(request ->
                                request.exportArn(export.replace("111111111111", "222222222222"))))
                .hasMessageContaining("Export not found");
    }

    @Test
    void tablesOfOneNameAreApart() {
        new KeyedTable("both", "pk").createAndWait(ada);
        new KeyedTable("both", "pk").createAndWait(bob);
        ada.putItem(request -> request.tableName("both").item(key()));
        assertThat(bob.getItem(request -> request.tableName("both").key(key())).hasItem())
                .isFalse();
        assertThat(bob.scan(request -> request.tableName("both").consistentRead(true)).count())
                .isZero();
        String arn = bob.describeTable(request -> request.tableName("both")).table().tableArn();
        assertThat(arn).isEqualTo("arn:aws:dynamodb:us-east-1:222222222222:table/both");
        bob.deleteTable(request -> request.tableName(arn));
        assertThat(ada.getItem(request -> request.tableName("both").key(key())).hasItem()).isTrue();
    }

    @Test
    void anArnOfAnotherAccountIsDenied() {
        new KeyedTable("mine", "pk").createAndWait(ada);
        String arn = "arn:aws:dynamodb:us-east-1:111111111111:table/mine";
        ada.getItem(request -> request.tableName(arn).key(key()));
        assertThatThrownBy(() -> bob.putItem(request -> request.tableName(arn).item(key())))
                .isInstanceOfSatisfying(
                        DynamoDbException.class,
                        refused ->
                                assertThat(refused.awsErrorDetails().errorCode())
                                        .isEqualTo("AccessDeniedException"))
                .hasMessageContaining(
                        "is not authorized to perform: dynamodb:PutItem on resource: " + arn);
    }

    @Test
    void temporaryCredentialsComeWithTheirToken() {
        try (DynamoDbClient session =
                        client(AwsSessionCredentials.create("bob-for-now", "three", "token"));
                DynamoDbClient without = client("bob-for-now", "three")) {
            new KeyedTable("for-now", "pk").createAndWait(session);
            assertThat(bob.listTables().tableNames()).contains("for-now");
            assertThatThrownBy(without::listTables)
                    .hasMessageContaining("The security token included in the request is invalid");
        }
    }

    @Test
    void keysAreReplacedWhileTheServerRuns() throws Exception {
        try (DynamoDbClient carol = client("carol", "four")) {
            assertThatThrownBy(carol::listTables)
                    .hasMessageContaining("The security token included in the request is invalid");
            Files.writeString(
                    file,
                    KEYS
                            + "  - {accessKeyId: carol, secretAccessKey: four, account:"
                            + " '333333333333'}\n");
            await().atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> carol.listTables().tableNames().isEmpty());
        }
    }

    @Test
    void theModeThatOnlyLogsChangesWhileTheServerRuns() throws Exception {
        try (DynamoDbClient none = client("none", "s")) {
            assertThatThrownBy(none::listTables).hasMessageContaining("not authorized");
            try {
                Files.writeString(file, "policyMode: log\n" + KEYS);
                await().atMost(Duration.ofSeconds(60))
                        .ignoreExceptions()
                        .until(() -> none.listTables().hasTableNames());
                assertThat(administer("none", "s", "ListNodes", "{}"))
                        .startsWith("AccessDeniedException");
                assertThat(administer("viewer", "s", "ListRemarks", "{}"))
                        .contains("policyMode is log", "aws:SourceVpc");
            } finally {
                Files.writeString(file, KEYS);
            }
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() ->
                            assertThatThrownBy(none::listTables)
                                    .hasMessageContaining("not authorized"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ListScrubs          | {"CheckFiles":true}      | StartScrub
                    ListScrubs          | {"PassesAfter":{"0":0}}  | StartScrub
                    DescribeArchive     | {"CheckObjects":true}    | StartScrub
                    ConfigureThrottling | {"Mode":"off"}           | ConfigureThrottling
                    ConfigureThrottling | {"Reset":true}           | ConfigureThrottling
                    ConfigureThrottling | {"BurstSeconds":1}       | ConfigureThrottling
                    """)
    void aReadOnlyOperatorStartsAndChangesNothing(String operation, String body, String action)
            throws Exception {
        assertThat(administer("viewer", "s", operation, body))
                .contains("not authorized to perform: stator:" + action);
    }

    /** The type of the error, if any, and the body of the answer. */
    private String administer(String id, String secret, String operation, String body)
            throws IOException, InterruptedException {
        try (ClientLoop loop = new ClientLoop();
                BlockingClient client =
                        new BlockingClient(
                                loop,
                                new Endpoint("stator", stator.endpoint()),
                                new Credentials(id, secret, "us-east-1", "dynamodb"))) {
            BlockingClient.Response response =
                    client.call("StatorAdmin_20261221." + operation, body.getBytes(UTF_8));
            return response.errorType() + " " + new String(response.body(), UTF_8);
        }
    }

    /**
     * Both keys are of one account. The changes name no node that exists, so all stays as it is.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ListNodes      | {}                            | "State":"ACTIVE"
                    ListGroups     | {}                            | "Groups":[
                    ListPartitions | {}                            | "Partitions":[
                    DescribeHeat   | {}                            | "Rows":[
                    ListScrubs     | {}                            | "Overdue":false
                    ListReplication | {}                           | "Tables":[]
                    ListReplication | {"StartAfter":"x"}           | StartAfter must be
                    VerifyReplication | {"Account":"1","Table":"abc"} | not found
                    DescribeArchive | {}                           | "Findings":[
                    DescribeDiagnostics | {"NodeName":"embedded"}  | "Versions":"stator
                    ConfigureThrottling | {}                       | "Mode":"off"
                    DescribeAvailability | {}                      | "Points":[
                    ListAlarms     | {}                            | "Alarms":[
                    ListSlowRequests | {}                          | "SlowestStages":[
                    DescribeNodeMetrics | {"NodeName":"b"}         | "UptimeSeconds":
                    DescribeNodeMetrics | {"NodeName":"x"}         | No node is called 'x'
                    DescribeNodeMetrics | {"NodeName":""}          | NodeName must not be empty
                    DescribeTableMetrics | {"Account":"1","Table":"abc"} | "Series":[]
                    DescribeTableMetrics | {"Account":"1","Table":"abc","Seconds":86401} | Seconds must be from 1 to 86400
                    DescribeCapacity | {}                          | "Resources":[
                    ListEvents     | {}                            | "Events":[
                    ListRemarks    | {}                            | "Remarks":[
                    ListWorkers    | {}                            | "Workers":[]
                    DrainNode      | {"NodeName":"x","Drain":true} | no node 'x'
                    RemoveNode     | {"NodeName":"x"}              | no node 'x'
                    ReplaceNode    | {"NodeName":"x"}              | no node 'x'
                    RemoveRegion   | {"Region":"x","Confirmed":true} | not one of the other regions
                    AcceptRemoval  | {"Account":"1","Table":"abc"} | not found
                    ReconcileRegion | {"Region":"x","Account":"1","Table":"abc"} | not found
                    RestoreCluster | {"From":"s3://x"}             | neither a directory nor
                    ListJobs       | {}                            | "Jobs":[
                    ExplainAccess  | {"Principal":"ada","Operation":"ListTables","Request":"{}"} | "Decision":"ALLOWED"
                    PauseReplication | {"Paused":true}             | This cluster has no link
                    AcceptLoss     | {"Id":"x"}                    | is not lost
                    AcceptLoss     | {"Id":""}                     | Id must name a loss
                    AcceptLoss     | {"Id":"future-restore-points"} | "LostBackups":0
                    CheckArchive   | {"Place":"/x","Run":1}        | and not in /x
                    ListLosses     | {}                            | "LostBackups":0
                    ListLosses     | {"Limit":-1}                  | is negative or out of range
                    CancelJob      | {"Job":987}                   | no job 987
                    RestoreArchivedTable | {"TableName":"abc","TargetTableName":"def","RestoreDateTime":1} | not found: abc
                    """)
    void adminOperationsAreForOperatorsOnly(String operation, String body, String answer)
            throws Exception {
        assertThat(administer("ada", "one", operation, body))
                .startsWith("AccessDeniedException")
                .contains("The access key is not an operator's");
        assertThat(administer("all", "s", operation, body)).startsWith("AccessDeniedException");
        assertThat(administer("viewer", "s", operation, body))
                .contains(
                        operation.matches("(List|Describe|Configure).*")
                                ? answer
                                : "not authorized to perform: stator:" + operation);
        // RestoreCluster answers with its progress until it has looked at the archive.
        String last =
                await().atMost(Duration.ofSeconds(30))
                        .pollDelay(Duration.ZERO)
                        .until(
                                () -> administer("olga", "five", operation, body),
                                text -> !text.contains("{\"Reading\":"));
        assertThat(last).contains(answer);
    }

    @Test
    void anEndpointNamesNoAccountWhereKeysAreRequired() {
        URI ofAda = stator.endpoint().resolve("/111111111111");
        try (DynamoDbClient other = Stator.client(ofAda, AwsBasicCredentials.create("bob", "two"));
                DynamoDbClient unknown = Stator.client(ofAda)) {
            assertThatThrownBy(other::listTables).hasMessageContaining("Status Code: 404");
            assertThatThrownBy(unknown::listTables).hasMessageContaining("security token");
        }
    }

    @Test
    void eachCallForTestsNeedsItsOwnAction() throws Exception {
        for (String key : List.of("all", "viewer")) {
            assertThat(administer(key, "s", "ResetAccount", "{}"))
                    .contains("not authorized to perform: stator:ResetAccount");
            assertThat(administer(key, "s", "GetRequests", "{}"))
                    .contains("not authorized to perform: stator:GetRequests");
            assertThat(administer(key, "s", "SetFaults", "{}"))
                    .contains("not authorized to perform: stator:SetFaults");
        }
        assertThat(administer("ada", "one", "ResetAccount", "{}"))
                .contains("needs a policy that allows stator:ResetAccount");
        assertThat(administer("tester", "s", "DropAccount", "{}"))
                .contains("not authorized to perform: stator:DropAccount");
        assertThat(administer("tester", "s", "ResetAccount", "{}")).contains("--allow-reset");
        try (TestAccount unsigned = new TestAccount(stator.endpoint(), "tester")) {
            assertThat(unsigned.send("ResetAccount", "").toString())
                    .contains("MissingAuthenticationToken");
        }
    }
}
