package dev.stator.server.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.interchange.json.Json;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.ApiCalls;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.process.ClusterLauncher;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/**
 * Reads the log that one run of a cluster has left. In the texts, ' stands for " and ` for ', and
 * all that the log must not have contains HIDDEN.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AuditedClusterTest {
    private static final String CREDENTIALS =
            """
            credentials:
              - {accessKeyId: ADMINKEY, secretAccessKey: HIDDEN-1, user: admin, operator: true}
              - {accessKeyId: GUESTKEY, secretAccessKey: HIDDEN-2, user: guest, policies: []}
            sessionKeys: {current: %s}
            iamRoles: [{name: reader, users: [admin], sessionTags: [a], policies: [{Version: "2012-10-17", Statement: {Effect: Allow, Action: "*", Resource: "*"}}]}]
            """
                    .formatted("a1".repeat(32));
    private static final AwsCredentialsIdentity ADMIN =
            AwsCredentialsIdentity.create("ADMINKEY", "HIDDEN-1");
    private static final AwsCredentialsIdentity GUEST =
            AwsCredentialsIdentity.create("GUESTKEY", "HIDDEN-2");
    private static final String ENDED_KEY = "ASIA2222222222220123456789ABCDEF";
    private static final String SONGS = "arn:aws:dynamodb:us-east-1:123456789012:table/songs";
    private static final String CREATE =
            "{'TableName':'%s','BillingMode':'PAY_PER_REQUEST',"
                    + "'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'},"
                    + "'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}],"
                    + "'KeySchema':[{'AttributeName':'id','KeyType':'HASH'}]}";

    private final HttpClient client = HttpClient.newHttpClient();
    private URI uri;
    private String issued;
    private AuditRecords records;

    private static RunningServer start(Path directory, String credentials) throws Exception {
        Files.writeString(directory.resolve("keys.yaml"), credentials);
        String file =
                "{port: 0, host: 127.0.0.1, dataDir: data, credentialsFile: keys.yaml, auditTables: [songs]}";
        var config =
                ConfigFile.parse(file, directory.resolve("stator.yaml")).embedded(Settings.NONE);
        return new ClusterLauncher().start(config);
    }

    @AfterAll
    void closeClient() {
        client.close();
    }

    @BeforeAll
    void run(@TempDir Path directory) throws Exception {
        records = new AuditRecords(directory.resolve("data/audit"));
        try (RunningServer server = start(directory, CREDENTIALS)) {
            uri = ApiCalls.uri(server.httpAddress(), "/");
            Json songs = call(ADMIN, "CreateTable", CREATE.formatted("songs"));
            call(ADMIN, "CreateTable", CREATE.formatted("films"));
            call(ADMIN, "DescribeTable", "{'TableName':'songs'}");
            useItems();
            export();
            beRefused();
            assumeRoles();
            call(ADMIN, "StatorAdmin_20261221.ConfigureThrottling", "{}");
            call(ADMIN, "StatorAdmin_20261221.ConfigureThrottling", "{'Mode':'report'}");
            call(ADMIN, "DeleteTable", "{'TableName':'songs'}");
            readStream(songs.at("/TableDescription/LatestStreamArn").text());
        }
    }

    private void useItems() throws Exception {
        String item = "{'id':{'S':'one'},'title':{'S':'HIDDEN'}}";
        String other = "{'id':{'S':'HIDDEN'}}";
        call(ADMIN, "PutItem", "{'TableName':'%s','Item':%s}".formatted(SONGS, item));
        call(ADMIN, "PutItem", "{'TableName':'films','Item':%s}".formatted(other));
        call(ADMIN, "GetItem", "{'TableName':'songs','Key':%s}".formatted(item));
        call(
                ADMIN,
                "UpdateItem",
                "{'TableName':'songs','Key':{'id':{'S':'one'}},'UpdateExpression':'SET title = :t',"
                        + "'ConditionExpression':'title <> :t','ReturnValuesOnConditionCheckFailure':'ALL_OLD',"
                        + "'ExpressionAttributeValues':{':t':{'S':'HIDDEN'}}}");
        call(
                ADMIN,
                "TransactWriteItems",
                "{'TransactItems':[{'Put':{'TableName':'films','Item':%s}},{'Put':{'TableName':'songs','Item':%s}}]}"
                        .formatted(other, item));
        call(
                ADMIN,
                "ExecuteStatement",
                "{'Statement':'UPDATE songs SET a = [7, true, `HIDDEN``s`] WHERE id = `one` -- HIDDEN'}");
        call(
                ADMIN,
                "Query",
                "{'TableName':'songs','KeyConditionExpression':'id = :i','FilterExpression':'a = :a',"
                        + "'ExpressionAttributeValues':{':i':{'S':'one'},':a':{'S':'HIDDEN'}}}");
    }

    private void export() throws Exception {
        String export = "{'TableArn':'" + SONGS + "','S3Bucket':'bucket',%s}";
        String filter = "'FilterSpecification':{'ExpressionAttributeValues':{':a':%s}}";
        for (String more :
                List.of(
                        filter.formatted("{'N':'HIDDEN'}"),
                        filter.formatted("{'SS':['HIDDEN','HIDDEN']}"),
                        "'IncrementalExportSpecification':{%s}"
                                .formatted(filter.formatted("{'S':'HIDDEN'}")))) {
            call(ADMIN, "ExportTableToPointInTime", export.formatted(more));
        }
    }

    private void beRefused() throws Exception {
        call(GUEST, "GetItem", "{'TableName':'films','Key':{'id':{'S':'HIDDEN'}}}");
        call(GUEST, "DeleteTable", "{'TableName':'films'}");
        call(GUEST, "StatorAdmin_20261221.ListRemarks", "{}");
        call(
                AwsSessionCredentialsIdentity.create("ADMINKEY", "wrong", "HIDDEN-token"),
                "Scan",
                "{'TableName':'HIDDEN'}");
        call(AwsCredentialsIdentity.create("HIDDEN-1", "ADMINKEY"), "ListTables", "{}");
    }

    private void assumeRoles() throws Exception {
        String form =
                "Version=2011-06-15&RoleArn=arn:aws:iam::123456789012:role/reader&RoleSessionName=job&Action=AssumeRole";
        var request =
                SdkHttpRequest.builder()
                        .putHeader("Content-Type", "application/x-www-form-urlencoded");
        issued =
                send(
                        ADMIN,
                        "sts",
                        request,
                        form + "&DurationSeconds=900&Tags.member.1.Key=a&Tags.member.1.Value=b");
        send(GUEST, "sts", request, form);
        send(GUEST, "sts", request, "Action=GetCallerIdentity");
        call(GUEST, "DescribeTable", "{'TableName':''}");
        call(
                AwsSessionCredentialsIdentity.create(ENDED_KEY, "s", "HIDDEN"),
                "DescribeLimits",
                "{}");
        send(GUEST, "sts", request, form + "WithWebIdentity&WebIdentityToken=HIDDEN");
        call(
                AwsSessionCredentialsIdentity.create(
                        issued("AccessKeyId"), issued("SecretAccessKey"), issued("SessionToken")),
                "ListTables",
                "{}");
    }

    private String issued(String element) {
        return issued.split("</?" + element + ">", 3)[1];
    }

    private void readStream(String arn) throws Exception {
        String api = "DynamoDBStreams_20120810.";
        String shard =
                call(ADMIN, api + "DescribeStream", "{'StreamArn':'%s'}".formatted(arn))
                        .at("/StreamDescription/Shards/0/ShardId")
                        .text();
        Json iterator =
                call(
                        ADMIN,
                        api + "GetShardIterator",
                        "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':'TRIM_HORIZON'}"
                                .formatted(arn, shard));
        call(ADMIN, api + "GetRecords", iterator.serialize());
    }

    private Json call(AwsCredentialsIdentity key, String operation, String text) throws Exception {
        String target = operation.contains(".") ? operation : "DynamoDB_20120810." + operation;
        var request =
                SdkHttpRequest.builder()
                        .putHeader("X-Amz-Target", target)
                        .putHeader("Content-Type", "application/x-amz-json-1.0");
        return Json.parse(
                send(key, "dynamodb", request, text.replace('\'', '"').replace('`', '\'')));
    }

    private String send(
            AwsCredentialsIdentity key, String service, SdkHttpRequest.Builder request, String body)
            throws Exception {
        SdkHttpRequest signed =
                AwsV4HttpSigner.create()
                        .sign(it ->
                                it.identity(key)
                                        .request(
                                                request.uri(uri).method(SdkHttpMethod.POST).build())
                                        .payload(ContentStreamProvider.fromUtf8String(body))
                                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1"))
                        .request();
        HttpRequest.Builder post =
                HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body));
        signed.toBuilder()
                .removeHeader("Host")
                .forEachHeader((name, values) -> post.header(name, values.getFirst()));
        return client.send(post.build(), BodyHandlers.ofString()).body();
    }

    private static String textOf(Json json) {
        return json.serialize().replace('"', '\'');
    }

    @Test
    void changesAreKeptApartFromReadsAndPolling() throws IOException {
        assertThat(records.events("changes"))
                .containsExactly(
                        "ChangeRights",
                        "CreateTable",
                        "CreateTable",
                        "ConfigureThrottling",
                        "DeleteTable");
        assertThat(records.events("calls"))
                .filteredOn(event -> !event.startsWith("Export"))
                .containsExactly("DescribeTable", "ListTables", "DescribeStream");
        assertThat(records.events("monitoring"))
                .containsExactly("GetCallerIdentity", "ConfigureThrottling");
        assertThat(textOf(records.of("changes").get(1)))
                .contains(
                        "'arn':'arn:aws:iam::123456789012:user/admin'",
                        "'accessKeyId':'ADMINKEY'",
                        "'eventSource':'dynamodb.amazonaws.com'",
                        "'sourceIPAddress':'127.0.0.1'",
                        "'keySchema':[{'attributeName':'id','keyType':'HASH'}]",
                        "'tableArn':'" + SONGS,
                        "'readOnly':false",
                        "'resources':[{'ARN':'"
                                + SONGS
                                + "','accountId':'123456789012','type':'AWS::DynamoDB::Table'}",
                        "'eventCategory':'Management'");
    }

    @Test
    void theDataCallsOfANamedTableHaveKeysAndExpressions() throws IOException {
        assertThat(records.events("data"))
                .containsExactly(
                        "PutItem",
                        "GetItem ValidationException",
                        "UpdateItem ConditionalCheckFailedException",
                        "TransactWriteItems",
                        "ExecuteStatement",
                        "Query",
                        "GetShardIterator",
                        "GetRecords");
        List<String> parameters =
                records.of("data").stream()
                        .map(each -> textOf(each.member("requestParameters")))
                        .toList();
        assertThat(parameters.getFirst()).contains("'key':{'id':'one'}");
        assertThat(parameters.get(2)).contains("'updateExpression':'SET title = :t'");
        assertThat(parameters.get(3))
                .isEqualTo(
                        "{'requestItems':[{'tableName':'songs','key':{'id':'one'},'operation':'Put'}]}");
        assertThat(parameters.get(4)).contains("UPDATE songs SET a = [ ? , ? , ? ] WHERE id = ?'");
        assertThat(parameters.subList(4, 6)).allMatch(it -> it.contains("'key':{'id':'one'}"));
    }

    @Test
    void onlyAnExportWithAFilterLosesItsErrorMessage() throws IOException {
        assertThat(records.of("calls").subList(1, 4))
                .map(each -> each.member("errorMessage").text().contains("left out"))
                .containsExactly(true, true, false);
    }

    @Test
    void everyRefusalIsRecorded() throws IOException {
        assertThat(records.events("denials"))
                .containsExactly(
                        "GetItem AccessDenied",
                        "DeleteTable AccessDenied",
                        "ListRemarks AccessDenied",
                        "AssumeRole AccessDenied",
                        "DescribeTable ValidationException");
        assertThat(records.lines("denials"))
                .allMatch(line -> line.contains("\"userName\":\"guest\""));
        assertThat(records.of("denials").subList(0, 3))
                .allMatch(each -> textOf(each).contains("'enforced':true"));
        assertThat(records.events("unauthenticated"))
                .containsExactly(
                        "Scan InvalidSignatureException",
                        "ListTables UnrecognizedClientException",
                        "DescribeLimits UnrecognizedClientException",
                        "AssumeRoleWithWebIdentity InvalidIdentityToken");
        assertThat(records.of("unauthenticated").getFirst().at("/userIdentity/accessKeyId").text())
                .isEqualTo("ADMINKEY");
        assertThat(records.lines("unauthenticated").get(2)).contains(ENDED_KEY);
    }

    @Test
    void whatTheLoggingModeWouldDenyIsServedAndRecorded(@TempDir Path directory) throws Exception {
        AuditRecords own = new AuditRecords(directory.resolve("data/audit"));
        try (RunningServer server = start(directory, CREDENTIALS + "policyMode: log")) {
            uri = ApiCalls.uri(server.httpAddress(), "/");
            call(GUEST, "CreateTable", CREATE.formatted("films"));
            call(GUEST, "CreateTable", CREATE.formatted("songs"));
            call(GUEST, "PutItem", "{'TableName':'songs','Item':{'id':{'S':'one'}}}");
            assertThat(textOf(call(GUEST, "Scan", "{'TableName':'films'}"))).contains("'Count':0");
        }

        assertThat(own.events("changes"))
                .containsExactly("ChangeRights", "CreateTable", "CreateTable");
        assertThat(own.events("data")).containsExactly("PutItem");
        assertThat(own.events("denials")).containsExactly("Scan");
        assertThat(own.of("").stream().skip(1))
                .allMatch(
                        each -> textOf(each).contains("'effect':'implicitDeny','enforced':false"));
    }

    @Test
    void aSessionLeadsBackToItsUser() throws IOException {
        assertThat(records.lines("sessions"))
                .singleElement()
                .asString()
                .contains("user/admin", "role/reader", issued("AccessKeyId"))
                .doesNotContain(issued("SecretAccessKey"), issued("SessionToken"));
        assertThat(textOf(records.of("sessions").getFirst()))
                .contains(
                        "'tag:a':'b','tags':[{'key':'a','value':'b'}],'durationSeconds':900",
                        "'credentials':{'accessKeyId':'" + issued("AccessKeyId"),
                        "'type':'AWS::IAM::Role'");
        assertThat(records.lines("calls").get(4))
                .contains("assumed-role/reader/job", issued("AccessKeyId"))
                .doesNotContain(issued("SessionToken"));
    }

    @Test
    void noRecordHasASecretATokenOrAnItem() throws IOException {
        assertThat(records.lines("")).isNotEmpty().noneMatch(line -> line.contains("HIDDEN"));
    }
}
