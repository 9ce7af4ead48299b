package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.elasticmq.NodeAddress;
import org.elasticmq.rest.sqs.SQSRestServer;
import org.elasticmq.rest.sqs.SQSRestServerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import tools.jackson.databind.JsonNode;

/** A server starts without functions and queues, and follows the changes of their file. */
class FunctionsFileTest {
    private static final TriggeredTable TABLE = new TriggeredTable("orders");
    private static final String QUEUE = "arn:aws:sqs:elasticmq:000000000000:failed";

    private final Receiver receiver = new Receiver();
    private final Path file;
    private final Stator stator;
    private final DynamoDbClient client;

    FunctionsFileTest(@TempDir Path directory) throws Exception {
        file = Files.writeString(directory.resolve("functions.yaml"), "functions: []");
        stator =
                Stator.start(
                        directory.resolve("data"),
                        Settings.NONE.with(Setting.FUNCTIONS_FILE, file.toString()));
        client = stator.client();
        TABLE.create(client);
    }

    @AfterEach
    void close() {
        receiver.close();
        client.close();
        stator.close();
    }

    private void list(String functions) throws IOException {
        Path copy = Files.writeString(file.resolveSibling("copy"), "functions:\n" + functions);
        Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private String stream() {
        return client.describeTable(request -> request.tableName(TABLE.name()))
                .table()
                .latestStreamArn();
    }

    private void mapOnceListed(String members) {
        String request =
                "{'FunctionName':'f','EventSourceArn':'%s','StartingPosition':'TRIM_HORIZON',%s}"
                        .formatted(stream(), members);
        eventually(() -> JsonCalls.createMapping(stator.endpoint(), request));
    }

    private void awaitMapping(String member, String text) {
        eventually(() ->
                assertThat(JsonCalls.firstMapping(stator.endpoint()).at("/" + member).asString())
                        .endsWith(text));
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(check);
    }

    @Test
    void aFunctionIsAddedChangedRemovedAndMovedWithoutALostOrRepeatedRecord() throws Exception {
        CountDownLatch twoCalls = new CountDownLatch(2);
        String first =
                receiver.serve(
                        "f",
                        "concurrency: 1",
                        call -> {
                            twoCalls.countDown();
                            twoCalls.await();
                            call.answer(200, "");
                        });
        List<String> keys = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        keys.forEach(key -> TABLE.put(client, key, 1));
        list(first);
        mapOnceListed("'ParallelizationFactor':2,'MaximumRetryAttempts':0");
        awaitMapping(
                "StateTransitionReason",
                "concurrency of 1, which the operator sets in 'functions'");
        eventually(() -> assertThat(twoCalls.getCount()).isOne());

        list(first.replace("concurrency: 1", "concurrency: 2"));
        awaitMapping("RecordCounts/Delivered", "20");
        awaitMapping("StateTransitionReason", "User action");

        list("  []");
        awaitMapping("LastProcessingResult", "no running router lists it for this account");
        keys.forEach(key -> TABLE.put(client, key, 2));
        list(
                receiver.serve("moved", "", call -> call.answer(200, ""))
                        .replace("name: moved", "name: f"));
        awaitMapping("RecordCounts/Delivered", "40");

        assertThat(TriggeredTable.versionsOf(receiver.recordsOf("f")).values())
                .hasSize(20)
                .containsOnly(List.of(1L));
        assertThat(TriggeredTable.versionsOf(receiver.recordsOf("moved")).values())
                .hasSize(20)
                .containsOnly(List.of(2L));
    }

    @Test
    void aBatchIsGivenUpOnlyOnceElasticMqHasItsMessage() throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            port = free.getLocalPort();
        }
        SQSRestServer queues =
                SQSRestServerBuilder.withInterface("127.0.0.1")
                        .withPort(port)
                        .withServerAddress(new NodeAddress("http", "127.0.0.1", port, ""))
                        .start();
        try {
            queues.waitUntilStarted();
            URI url = URI.create("http://127.0.0.1:" + port);
            list(
                    receiver.serve("f", "", call -> call.answer(500, ""))
                            + "queues: [{arn: '%s', url: '%s', accounts: [123456789012]}]"
                                    .formatted(QUEUE, url));
            TABLE.put(client, "a", 1);
            mapOnceListed(
                    "'MaximumRetryAttempts':0,'DestinationConfig':{'OnFailure':{'Destination':'%s'}}"
                            .formatted(QUEUE));
            awaitMapping("DestinationConfig/OnFailure/Destination", QUEUE);
            awaitMapping("LastProcessingResult", "status 400 and QueueDoesNotExist");
            awaitMapping("RecordCounts/GivenUp", "0");

            String queueUrl =
                    JsonCalls.sqs(url, "CreateQueue", "{'QueueName':'failed'}")
                            .get("QueueUrl")
                            .asString();
            awaitMapping("RecordCounts/GivenUp", "1");

            JsonNode messages =
                    JsonCalls.sqs(
                                    url,
                                    "ReceiveMessage",
                                    "{'QueueUrl':'%s','MaxNumberOfMessages':10}"
                                            .formatted(queueUrl))
                            .get("Messages");
            assertThat(messages.size()).isOne();
            checkMessage(Receiver.JSON.readTree(messages.at("/0/Body").asString()));
        } finally {
            queues.stopAndWait();
        }
    }

    private void checkMessage(JsonNode message) {
        assertThat(message.propertyNames())
                .containsExactly(
                        "requestContext",
                        "responseContext",
                        "version",
                        "timestamp",
                        "DDBStreamBatchInfo");
        assertThat(message.at("/requestContext/condition").asString())
                .isEqualTo("RetryAttemptsExhausted");
        assertThat(message.at("/DDBStreamBatchInfo/streamArn").asString()).isEqualTo(stream());
        assertThat(receiver.recordsOf("f"))
                .map(record -> record.at("/dynamodb/SequenceNumber").asString())
                .containsExactly(message.at("/DDBStreamBatchInfo/startSequenceNumber").asString());
    }
}
