package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.process.ClusterLauncher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** A server that begins with tables and items. */
class SeedTest {
    @TempDir private Path directory;

    private final List<String> said = new ArrayList<>();
    private Path seed = Path.of("");

    @BeforeEach
    void writeSeed() throws Exception {
        seed = Files.createDirectory(directory.resolve("seed"));
        Files.writeString(
                seed.resolve("people.json"),
                """
                {"TableName":"people","BillingMode":"PAY_PER_REQUEST",
                 "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                 "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]}
                """);
        Files.writeString(seed.resolve("people.csv"), "id,age\n1,34\n2,41\n");
        Files.writeString(seed.resolve("people.more.jsonl"), "{\"id\":\"2\",\"age\":42}\n");
    }

    private interface Use {
        void by(DynamoDbClient client);
    }

    private void start(Use use) throws StartException, InterruptedException {
        start(0, said::add, use);
    }

    private void start(int port, Consumer<String> report, Use use)
            throws StartException, InterruptedException {
        EmbeddedConfig config =
                new EmbeddedConfig(
                                new Endpoint("127.0.0.1", port),
                                new DataLocation.Directory(directory.resolve("data")),
                                ClientAccess.OPEN)
                        .withSeed(Optional.of(new SeedConfig(seed, report)));
        try (RunningServer server = new ClusterLauncher().start(config);
                DynamoDbClient client =
                        Stator.client(
                                URI.create("http://127.0.0.1:" + server.httpAddress().getPort()))) {
            use.by(client);
        }
    }

    private static int count(DynamoDbClient client) {
        return count(client, "people");
    }

    private static int count(DynamoDbClient client, String table) {
        return client.scan(scan -> scan.tableName(table).consistentRead(true)).count();
    }

    private void write(String name, String text) throws IOException {
        Path file = seed.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static int readiness(int port) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection)
                            URI.create("http://127.0.0.1:" + port + "/ready")
                                    .toURL()
                                    .openConnection();
            try {
                return connection.getResponseCode();
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void tablesAreThereAtOnceAndAreLoadedOnce() throws Exception {
        Map<String, AttributeValue> key = Map.of("id", AttributeValue.fromS("2"));
        start(client -> {
            assertThat(count(client)).isEqualTo(2);
            assertThat(
                            client.getItem(get ->
                                            get.tableName("people").key(key).consistentRead(true))
                                    .item())
                    .containsEntry("age", AttributeValue.fromN("42"));
            client.deleteItem(delete -> delete.tableName("people").key(key));
        });
        start(client -> assertThat(count(client)).isEqualTo(1));
    }

    @Test
    void everyFileIsAccountedFor() throws Exception {
        Files.writeString(seed.resolve("people.csv.bak"), "id\n9\n");
        Files.writeString(seed.resolve("other.csv"), "id\n8\n");
        Files.writeString(
                seed.resolve("described.json"),
                """
                {"Table":{"TableName":"visits","TableStatus":"ACTIVE","Replicas":[],
                 "ProvisionedThroughput":{"ReadCapacityUnits":0,"WriteCapacityUnits":0},
                 "OnDemandThroughput":{"MaxReadRequestUnits":-1,"MaxWriteRequestUnits":-1},
                 "TimeToLiveSpecification":{"AttributeName":"ends","Enabled":true},
                 "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                 "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]}}
                """,
                StandardCharsets.UTF_16);
        write("people.prices.csv", "id,price\n1,19.99\n2,5.50\n");
        start(client -> {
            assertThat(count(client)).isEqualTo(2);
            assertThat(
                            client.describeTimeToLive(ask -> ask.tableName("visits"))
                                    .timeToLiveDescription()
                                    .attributeName())
                    .isEqualTo("ends");
        });
        assertThat(String.join("\n", said))
                .contains(
                        "people.csv.bak: not used",
                        "other.csv: not used",
                        "Replicas is left out",
                        "people.csv: 2",
                        "people.more.jsonl:1:1: replaces an earlier row",
                        "people: rows replaced by a later row with the same key: 3",
                        "the heading price:N")
                .doesNotContain("--types");
    }

    @Test
    void whatIsHalfLoadedIsCompleted() throws Exception {
        Path more = seed.resolve("people.more.jsonl");
        Files.writeString(more, "{\"id\":3}\n");
        assertThatThrownBy(() -> start(client -> {})).hasMessageContaining("people.more.jsonl:1:1");
        Files.writeString(more, "{\"id\":\"3\"}\n");
        start(client -> assertThat(count(client)).isEqualTo(3));
    }

    @Test
    void aSeedThatWasInterruptedAfterItsTimeToLiveGoesOn() throws Exception {
        write(
                "visits.json",
                """
                {"TableName":"visits","BillingMode":"PAY_PER_REQUEST",
                 "TimeToLiveSpecification":{"AttributeName":"ends","Enabled":true},
                 "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                 "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]}
                """);
        start(client -> {});
        Path notes = directory.resolve("data/seed");
        Files.writeString(notes, Files.readString(notes).replace("done visits\n", ""));
        assertThat(notes).content().doesNotContain("done visits");
        start(client -> assertThat(notes).content().contains("done visits"));
    }

    @Test
    void tablesOfATemplateAreReadyWithTheirIndexes() throws Exception {
        write(
                "template.yaml",
                """
                Parameters:
                  Stage: {Type: String, Default: dev}
                Resources:
                  Orders:
                    Type: AWS::DynamoDB::Table
                    Properties:
                      TableName: !Sub orders-${Stage}
                      KeySchema: [{AttributeName: id, KeyType: HASH}]
                      AttributeDefinitions:
                        - {AttributeName: id, AttributeType: S}
                        - {AttributeName: total, AttributeType: N}
                      ProvisionedThroughput: &little {ReadCapacityUnits: 1, WriteCapacityUnits: "1"}
                      GlobalSecondaryIndexes:
                        - IndexName: by-total
                          KeySchema: [{AttributeName: total, KeyType: HASH}]
                          Projection: {ProjectionType: ALL}
                          ProvisionedThroughput: *little
                      StreamSpecification: {StreamViewType: NEW_IMAGE}
                      SSESpecification: {SSEEnabled: true}
                      TimeToLiveSpecification: {AttributeName: ends, Enabled: true}
                  Sessions:
                    Type: AWS::Serverless::SimpleTable
                """);
        write(
                "Orders.csv",
                IntStream.range(0, 500)
                        .mapToObj(n -> n + "," + n)
                        .collect(Collectors.joining("\n", "id,total\n", "\n")));
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        List<Integer> whileSeeding = new ArrayList<>();
        start(
                port,
                line -> whileSeeding.add(readiness(port)),
                client -> {
                    assertThat(
                                    client.scan(scan ->
                                                    scan.tableName("orders-dev")
                                                            .indexName("by-total"))
                                            .count())
                            .isEqualTo(500);
                    assertThat(readiness(port)).isEqualTo(200);
                    assertThat(
                                    client.describeTable(ask -> ask.tableName("orders-dev"))
                                            .table()
                                            .streamSpecification()
                                            .streamViewTypeAsString())
                            .isEqualTo("NEW_IMAGE");
                    assertThat(
                                    client.describeTimeToLive(ask -> ask.tableName("orders-dev"))
                                            .timeToLiveDescription()
                                            .attributeName())
                            .isEqualTo("ends");
                    assertThat(count(client, "Sessions")).isZero();
                });
        assertThat(whileSeeding).containsOnly(503);
    }

    @Test
    void dumpsModelsAndRequestsNameTheirOwnTables() throws Exception {
        write(
                "dump/visits/schema.json",
                """
                {"Table":{"TableName":"visits","TableStatus":"ACTIVE","CreationDateTime":1.7E9,
                 "ProvisionedThroughput":{"ReadCapacityUnits":100,"WriteCapacityUnits":10},
                 "WarmThroughput":{"ReadUnitsPerSecond":100,"WriteUnitsPerSecond":10},
                 "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                 "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]}}
                """);
        write("dump/visits/data/0001.json", "{\"Items\":[{\"id\":{\"S\":\"a\"}}],\"Count\":1}");
        write("dump/notes.txt", "Monday");
        write(
                "shop.json",
                """
                {"ModelName":"Shop","DataModel":[
                 {"TableName":"empty","KeyAttributes":{"PartitionKey":{"AttributeName":"PK","AttributeType":"N"}}},
                 {"TableName":"goods","KeyAttributes":{"PartitionKey":{"AttributeName":"PK","AttributeType":"S"}},
                  "GlobalSecondaryIndexes":[{"IndexName":"by-label","Projection":{"ProjectionType":"ALL"},
                   "KeyAttributes":{"PartitionKey":{"AttributeName":"label","AttributeType":"S"}}}],
                  "BillingMode":"PROVISIONED",
                  "ProvisionedCapacitySettings":{"ProvisionedThroughput":{"ReadCapacityUnits":5,"WriteCapacityUnits":5}},
                  "TableFacets":[{"FacetName":"Customer","TableData":[{"PK":{"S":"c"}}]}],
                  "TableData":[{"PK":{"S":"p"},"label":{"S":"pen"}}]}]}
                """);
        write(
                "seed-data.json",
                """
                {"people":[{"PutRequest":{"Item":{"id":{"S":"3"}}}}],
                 "visits":[{"PutRequest":{"Item":{"id":{"S":"b"}}}}],
                 "absent":[{"PutRequest":{"Item":{"id":{"S":"c"}}}}]}
                """);
        start(client -> {
            assertThat(List.of("people", "visits", "goods", "empty"))
                    .map(table -> count(client, table))
                    .containsExactly(3, 2, 2, 0);
            assertThat(client.scan(scan -> scan.tableName("goods").indexName("by-label")).count())
                    .isEqualTo(1);
            assertThat(
                            client.describeTable(ask -> ask.tableName("visits"))
                                    .table()
                                    .provisionedThroughput()
                                    .readCapacityUnits())
                    .isEqualTo(100);
        });
        assertThat(String.join("\n", said))
                .contains(
                        "WarmThroughput is left out",
                        "notes.txt: not used",
                        "without a definition are left out: absent")
                .doesNotContain("several tables");
    }
}
