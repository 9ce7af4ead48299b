package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.process.ClusterLauncher;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** A server that begins with triggers. */
class SeededTriggersTest {
    private static final String TEMPLATE =
            """
            Resources:
              people:
                Type: AWS::DynamoDB::Table
                Properties:
                  KeySchema: [{AttributeName: id, KeyType: HASH}]
                  AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
                  StreamSpecification: {StreamViewType: KEYS_ONLY}
              plain: {Type: "AWS::Serverless::SimpleTable"}
              All:
                Type: AWS::Serverless::Function
                Properties:
                  Events:
                    Changes:
                      Type: DynamoDB
                      Properties: {Stream: !GetAtt people.StreamArn, StartingPosition: TRIM_HORIZON}
            """;

    private final Path directory;
    private final Path seed;
    private final HttpServer functions =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Settings withFunctions =
            Settings.NONE.with(
                    Setting.LAMBDA_ENDPOINT,
                    "http://127.0.0.1:" + functions.getAddress().getPort());

    /** The events of each function. */
    private final Map<String, String> events = new ConcurrentHashMap<>();

    private final List<String> said = new ArrayList<>();

    SeededTriggersTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        seed = Files.createDirectory(directory.resolve("seed"));
        Files.writeString(seed.resolve("template.yaml"), TEMPLATE);
        Files.writeString(seed.resolve("people.csv"), "id\nseeded\n");
        functions.createContext(
                "/",
                call -> {
                    String name = call.getRequestURI().getPath().split("/", -1)[3];
                    events.merge(
                            name,
                            new String(call.getRequestBody().readAllBytes(), UTF_8),
                            String::concat);
                    call.sendResponseHeaders(200, -1);
                    call.close();
                });
        functions.start();
    }

    @AfterEach
    void stop() {
        functions.stop(0);
    }

    private void declare(String table, int batchSize) throws IOException {
        Files.writeString(
                seed.resolve("trigger.json"),
                """
                {"EventSourceArn": "%s", "FunctionName": "Later", "StartingPosition": "LATEST", "BatchSize": %d}
                """
                        .formatted(table, batchSize));
    }

    private RunningServer start(Settings settings) throws StartException, InterruptedException {
        said.clear();
        var data = new DataLocation.Directory(directory.resolve("data"));
        return new ClusterLauncher()
                .start(
                        new EmbeddedConfig(
                                        new Endpoint("127.0.0.1", 0),
                                        data,
                                        ClientAccess.OPEN,
                                        settings)
                                .withSeed(Optional.of(new SeedConfig(seed, said::add))));
    }

    @Test
    void aTemplatesQueueIsTheListedOneOfItsName() throws Exception {
        Files.writeString(
                seed.resolve("template.yaml"),
                TEMPLATE.replace(
                                "TRIM_HORIZON}",
                                "LATEST, DestinationConfig: {OnFailure: {Destination: !GetAtt Failed.Arn}}}")
                        + "  Failed: {Type: 'AWS::SQS::Queue', Properties: {QueueName: failed}}\n");
        String arn = "arn:aws:sqs:elasticmq:000000000000:failed";
        Path lists =
                Files.writeString(
                        directory.resolve("functions.yaml"),
                        "{functions: [], queues: [{arn: '%s', url: 'http://127.0.0.1:%d', accounts: [123456789012]}]}"
                                .formatted(arn, functions.getAddress().getPort()));

        try (RunningServer server =
                start(withFunctions.with(Setting.FUNCTIONS_FILE, lists.toString()))) {
            URI endpoint = URI.create("http://127.0.0.1:" + server.httpAddress().getPort());
            assertThat(
                            JsonCalls.firstMapping(endpoint)
                                    .at("/DestinationConfig/OnFailure/Destination")
                                    .asString())
                    .isEqualTo(arn);
        }
    }

    @Test
    void eachTriggerIsCreatedOnceWhenTheServerHasItsFunction() throws Exception {
        declare("people", 0);
        start(Settings.NONE).close();
        assertThat(said).filteredOn(line -> line.contains("the server has no function")).hasSize(2);

        assertThatThrownBy(() -> start(withFunctions))
                .hasMessageContainingAll("trigger.json", "BatchSize must be");
        declare("plain", 1);
        assertThatThrownBy(() -> start(withFunctions))
                .hasMessageContainingAll("trigger.json", "plain has no StreamSpecification");
        assertThat(said).contains("the trigger from people to All: seeded by an earlier start");

        // Without its notes, the seed finds the first trigger by the server's refusal.
        Files.delete(directory.resolve("data/seed"));
        declare("people", 1);
        try (RunningServer server = start(withFunctions);
                DynamoDbClient client =
                        Stator.client(
                                URI.create("http://127.0.0.1:" + server.httpAddress().getPort()))) {
            client.putItem(put ->
                    put.tableName("people").item(Map.of("id", AttributeValue.fromS("first"))));
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> {
                        assertThat(events.get("All")).contains("seeded", "first");
                        assertThat(events.get("Later")).contains("first").doesNotContain("seeded");
                    });
        }
        assertThat(said)
                .anyMatch(line -> line.contains("people to All: was there before the seed"));
    }
}
