package dev.stator.conformance.clients;

import static dev.stator.conformance.clients.Regions.EAST;
import static dev.stator.conformance.clients.Regions.WEST;
import static dev.stator.conformance.clients.Regions.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.key.XxHash64;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Asks for forbidden data with the keys of {@code confined/keys.yaml}. All that they must not see
 * has the word SECRET in it. In the texts, ' stands for ", and ` for '.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConfinedKeysTest {
    private static final String TABLES = "arn:aws:dynamodb:us-east-1:111111111111:table/";
    private static final String MAPPINGS = "/2015-03-31/event-source-mappings/";
    private static final String DENIED = "is not authorized to perform: ";

    private final HttpClient http = HttpClient.newHttpClient();
    private final ServerSocket functions = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final Stator stator;

    ConfinedKeysTest(@TempDir Path directory) throws Exception {
        String keys =
                resource("keys.yaml")
                        + "lambdaEndpoint: http://127.0.0.1:"
                        + functions.getLocalPort();
        var read = ConfigFile.parse(keys, directory.resolve("s.yaml")).embedded(Settings.NONE);
        stator =
                Stator.start(
                        directory.resolve("data"),
                        read.access(),
                        read.settings().with(Setting.REGIONS, EAST + "," + WEST));
        List<String> tables = List.of("games", "vault", "spread");
        for (String table : tables) {
            call(
                    "root",
                    "CreateTable",
                    """
                    {'TableName':'%s','BillingMode':'PAY_PER_REQUEST',
                     'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'},
                     'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'S'},
                       {'AttributeName':'s','AttributeType':'S'},{'AttributeName':'x','AttributeType':'S'}],
                     'KeySchema':[{'AttributeName':'k','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],
                     'LocalSecondaryIndexes':[{'IndexName':'byX','Projection':{'ProjectionType':'KEYS_ONLY'},
                       'KeySchema':[{'AttributeName':'k','KeyType':'HASH'},{'AttributeName':'x','KeyType':'RANGE'}]}]}
                    """
                            .formatted(table));
        }
        tables.forEach(table ->
                awaitAnswer(
                        "DescribeTable",
                        "{'TableName':'" + table + "'}",
                        "'TableStatus':'ACTIVE'"));
        for (String row :
                List.of(
                        "games ada 1 mine",
                        "games ada 2 mine",
                        "games bob 1 SECRET",
                        "games bob 2 SECRET",
                        "games all 1 shown",
                        "vault ada 1 SECRET")) {
            String[] words = row.split(" ", -1);
            String hidden = words[1].equals("all") ? "SECRET" : "none";
            assertThat(
                            call(
                                    "root",
                                    "PutItem",
                                    "{'TableName':'%s','Item':{'k':{'S':'%s'},'s':{'S':'%s'},'x':{'S':'%s'},'pin':{'S':'%s'}}}"
                                            .formatted(
                                                    words[0], words[1], words[2], words[3],
                                                    hidden)))
                    .isEqualTo("{}");
        }
    }

    @AfterAll
    void stop() throws Exception {
        http.close();
        stator.close();
        functions.close();
    }

    private static String resource(String name) throws Exception {
        try (InputStream in = ConfinedKeysTest.class.getResourceAsStream("/confined/" + name)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
        }
    }

    static List<String> requests() throws Exception {
        return resource("requests.txt")
                .lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void aRequestGetsOnlyWhatItsPolicyAllows(String line) throws Exception {
        String[] parts = line.split(" +\\| +", -1);
        String everything = "{'TableName':'games','ConsistentRead':true}";
        String before = call("root", "Scan", everything);
        String body =
                parts[2].replaceAll("<(\\w+)>", "'k':{'S':'$1'},'s':{'S':'1'}")
                        .replace("@/", TABLES);

        String answer = call(parts[0], parts[1], body);

        assertThat(answer)
                .contains(parts[3].replace("denied ", DENIED + "dynamodb:"))
                .doesNotContain("SECRET");
        assertThat(call("root", "Scan", everything)).isEqualTo(before);
    }

    @Test
    void thePageAfterTheAllowedKeysOfAListIsDenied() throws Exception {
        String select = "{'Statement':'SELECT * FROM games WHERE k IN [`a`, `ada`, `bob`]'%s}";
        String first = call("any", "ExecuteStatement", select.formatted(""));
        String ofRoot = call("root", "ExecuteStatement", select.formatted(",'Limit':3"));

        assertThat(first).contains("mine").doesNotContain("SECRET");
        for (String page : List.of(first, ofRoot)) {
            String token = ",'NextToken':'" + member("NextToken", page) + "'";
            assertThat(call("any", "ExecuteStatement", select.formatted(token)))
                    .contains(DENIED + "dynamodb:PartiQLSelect");
        }
    }

    @Test
    void aNextTokenLeadsToNoOtherPartition() throws Exception {
        String select = "{'Statement':'SELECT * FROM games WHERE k = `ada`','Limit':1%s}";
        String issued = member("NextToken", call("ada", "ExecuteStatement", select.formatted("")));
        for (String other : List.of("bob", "all")) {
            BinaryWriter token = new BinaryWriter();
            BinaryReader head = new BinaryReader(Base64.getDecoder().decode(issued));
            token.writeByte(head.readByte());
            token.writeFixed64(head.readFixed64());
            token.writeVarint(0);
            token.writeBoolean(true);
            ItemCodec.write(
                    token,
                    Item.of(
                            Map.of(
                                    "k",
                                    new AttributeValue.S(other),
                                    "s",
                                    new AttributeValue.S("0"))));
            String forged = Base64.getEncoder().encodeToString(token.toByteArray());

            assertThat(
                            call(
                                    "ada",
                                    "ExecuteStatement",
                                    select.formatted(",'NextToken':'" + forged + "'")))
                    .contains("'Items'")
                    .doesNotContain("SECRET");
        }
    }

    @Test
    void aShardIteratorLeadsToNoOtherStream() throws Exception {
        String own = iterator("games");
        String other = iterator("vault");
        assertThat(call("root", "GetRecords", "{'ShardIterator':'" + other + "'}"))
                .contains("SECRET");
        assertThat(call("reader", "GetRecords", "{'ShardIterator':'" + own + "'}"))
                .contains("mine");
        assertThat(call("reader", "GetRecords", "{'ShardIterator':'" + other + "'}"))
                .contains(DENIED + "dynamodb:GetRecords");

        // The names have equal lengths, so the allowed stream's can replace the other's.
        byte[] allowed = Base64.getDecoder().decode(own);
        BinaryReader names = new BinaryReader(allowed, 1, allowed.length);
        int length = 3 + names.readString().length() + names.readString().length();
        byte[] place = Base64.getDecoder().decode(other);
        BinaryWriter forged = new BinaryWriter();
        for (int i = 0; i < place.length - Long.BYTES; i++) {
            forged.writeByte(i > 0 && i < length ? allowed[i] : place[i]);
        }
        forged.writeFixed64(XxHash64.hash(forged.unsafeArray(), 0, forged.size()));

        assertThat(
                        call(
                                "reader",
                                "GetRecords",
                                "{'ShardIterator':'"
                                        + Base64.getEncoder().encodeToString(forged.toByteArray())
                                        + "'}"))
                .contains("Stream does not exist");
    }

    @Test
    void aClientTokenRepeatsNothingForAKeyThatIsDenied() throws Exception {
        String write =
                "{'ClientRequestToken':'t','TransactItems':[{'Delete':{'TableName':'games','Key':{'k':{'S':'bob'},'s':{'S':'9'}}}}]}";
        awaitAnswer("TransactWriteItems", write, "{}");

        assertThat(call("ada", "TransactWriteItems", write))
                .contains(DENIED + "dynamodb:DeleteItem");
    }

    @Test
    void aMappingLeadsToNoOtherFunctionOrStream() throws Exception {
        String own = mapping("games", "mine", "red");
        String ofOtherFunction = mapping("games", "other", "red");
        String ofOtherStream = mapping("vault", "mine", "red");
        String ofOtherTeam = mapping("spread", "mine", "blue");

        assertThat(lambda("deployer", "PUT", own, "{'BatchSize':5}")).contains("'BatchSize':5");
        assertThat(lambda("deployer", "PUT", own, "{'FunctionName':'third'}"))
                .contains(DENIED + "lambda:UpdateEventSourceMapping");
        assertThat(lambda("deployer", "PUT", own, "{'FunctionName':'mine-too'}"))
                .contains(DENIED + "lambda:InvokeFunction");
        assertThat(lambda("deployer", "PUT", ofOtherFunction, "{'FunctionName':'mine'}"))
                .contains(DENIED + "lambda:UpdateEventSourceMapping");
        assertThat(lambda("deployer", "PUT", ofOtherStream, "{'Enabled':true}"))
                .contains(DENIED + "dynamodb:DescribeStream");
        assertThat(lambda("deployer", "GET", ofOtherTeam, ""))
                .contains(DENIED + "lambda:GetEventSourceMapping");
        assertThat(lambda("deployer", "DELETE", ofOtherFunction, ""))
                .contains(DENIED + "lambda:DeleteEventSourceMapping");
        assertThat(lambda("root", "GET", own, "")).contains("function:mine'");
        assertThat(lambda("root", "GET", ofOtherFunction, ""))
                .contains("function:other'")
                .doesNotContain("Deleting");
    }

    @Test
    void aChangeOfAnotherRegionNeedsItsPermissions() throws Exception {
        String replicas =
                "{'TableName':'spread','ReplicaUpdates':[{'%s':{'RegionName':'eu-west-1'}}]}";
        String expiry =
                "{'TableName':'spread','TimeToLiveSpecification':{'Enabled':true,'AttributeName':'t'}}";
        String inWest = " on resource: arn:aws:dynamodb:eu-west-1:111111111111:table/spread";
        assertThat(call("eastern", "UpdateTable", replicas.formatted("Create")))
                .contains(DENIED + "dynamodb:CreateTable" + inWest);
        assertThat(call("replicator", "UpdateTable", replicas.formatted("Create")))
                .contains("'TableDescription'");
        awaitAnswer("DescribeTable", "{'TableName':'spread'}", "'ReplicaStatus':'ACTIVE'");

        assertThat(call("eastern", "UpdateTimeToLive", expiry))
                .contains(DENIED + "dynamodb:UpdateTimeToLive" + inWest);
        assertThat(call("eastern", "UpdateTable", replicas.formatted("Delete")))
                .contains(DENIED + "dynamodb:DeleteTable" + inWest);
        assertThat(call("root", "DescribeTimeToLive", "{'TableName':'spread'}"))
                .contains("DISABLED");

        String arn = TABLES.replace(EAST, WEST) + "spread";
        String policy =
                """
                {'Version':'2012-10-17','Statement':[{'Effect':'Deny','Principal':'*','Resource':'%s',\
                'Action':['dynamodb:DeleteTable','dynamodb:UpdateTimeToLive']}]}\
                """
                        .formatted(arn)
                        .replace('\'', '"');
        try (DynamoDbClient west =
                Stator.client(
                        stator.endpoint(),
                        AwsBasicCredentials.create("root", "secret"),
                        Region.of(WEST))) {
            eventually()
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> west.putResourcePolicy(it -> it.resourceArn(arn).policy(policy)));
        }
        String byItsPolicy = inWest + " with an explicit deny in a resource-based policy";
        assertThat(call("root", "UpdateTable", replicas.formatted("Delete"))).contains(byItsPolicy);
        assertThat(call("root", "UpdateTimeToLive", expiry)).contains(byItsPolicy);
    }

    private String stream(String table) throws Exception {
        return member(
                "LatestStreamArn", call("root", "DescribeTable", "{'TableName':'" + table + "'}"));
    }

    /** Returns an iterator of a shard that has records of ada. */
    private String iterator(String table) throws Exception {
        String arn = stream(table);
        String described = call("root", "DescribeStream", "{'StreamArn':'" + arn + "'}");
        for (Matcher shard = Pattern.compile("shardId-[\\w-]+").matcher(described);
                shard.find(); ) {
            String iterator =
                    member(
                            "ShardIterator",
                            call(
                                    "root",
                                    "GetShardIterator",
                                    "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':'TRIM_HORIZON'}"
                                            .formatted(arn, shard.group())));
            if (call("root", "GetRecords", "{'ShardIterator':'" + iterator + "'}")
                    .contains("'ada'")) {
                return iterator;
            }
        }
        throw new AssertionError("no records in " + described);
    }

    private String mapping(String table, String function, String team) throws Exception {
        String body =
                "{'EventSourceArn':'%s','FunctionName':'%s','StartingPosition':'LATEST','Enabled':false,'Tags':{'Team':'%s'}}"
                        .formatted(stream(table), function, team);
        return member(
                "UUID",
                eventually()
                        .until(
                                () -> lambda("root", "POST", "", body),
                                answer -> !answer.contains("try again")));
    }

    private void awaitAnswer(String operation, String body, String expected) {
        eventually()
                .untilAsserted(() -> assertThat(call("root", operation, body)).contains(expected));
    }

    private static String member(String name, String answer) {
        Matcher value = Pattern.compile("'" + name + "':'([^']*)'").matcher(answer);
        assertThat(value.find()).as(answer).isTrue();
        return value.group(1);
    }

    private String call(String user, String operation, String body) throws Exception {
        boolean isOfStreams = operation.matches(".*Streams?|GetRecords|GetShardIterator");
        String target = (isOfStreams ? "DynamoDBStreams" : "DynamoDB") + "_20120810." + operation;
        return send(
                user,
                "dynamodb",
                request("POST", "/")
                        .putHeader("X-Amz-Target", target)
                        .putHeader("Content-Type", "application/x-amz-json-1.0"),
                body);
    }

    private String lambda(String user, String method, String uuid, String body) throws Exception {
        return send(user, "lambda", request(method, MAPPINGS + uuid), body);
    }

    private SdkHttpRequest.Builder request(String method, String path) {
        URI uri = stator.endpoint().resolve(path);
        return SdkHttpRequest.builder().method(SdkHttpMethod.fromValue(method)).uri(uri);
    }

    private String send(String user, String service, SdkHttpRequest.Builder unsigned, String body)
            throws Exception {
        String json = body.replace('\'', '"').replace('`', '\'');
        SdkHttpRequest signed =
                AwsV4HttpSigner.create()
                        .sign(it ->
                                it.identity(AwsBasicCredentials.create(user, "secret"))
                                        .request(unsigned.build())
                                        .payload(ContentStreamProvider.fromUtf8String(json))
                                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                                        .putProperty(AwsV4HttpSigner.REGION_NAME, EAST))
                        .request();
        HttpRequest.Builder request =
                HttpRequest.newBuilder(signed.getUri())
                        .version(HttpClient.Version.HTTP_1_1)
                        .method(signed.method().name(), HttpRequest.BodyPublishers.ofString(json));
        signed.forEachHeader((name, values) -> {
            if (!name.equalsIgnoreCase("Host")) {
                request.header(name, values.getFirst());
            }
        });
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                .body()
                .replace('"', '\'');
    }
}
