package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import tools.jackson.databind.JsonNode;

/**
 * An account of a server for tests. Its calls for tests are plain HTTP, as any language can send.
 */
final class TestAccount implements AutoCloseable {
    private static final AtomicLong NUMBERS = new AtomicLong();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final String id;
    final AwsBasicCredentials key;
    final DynamoDbClient client;
    private final URI endpoint;

    TestAccount(URI endpoint) {
        this(endpoint, "%012d".formatted(NUMBERS.incrementAndGet()));
    }

    TestAccount(URI endpoint, String id) {
        this.id = id;
        this.key = AwsBasicCredentials.create(id, "any");
        this.endpoint = endpoint;
        client = Stator.client(endpoint, key);
    }

    /**
     * Returns the answer, or the error.
     *
     * @param body has single quotes for double ones
     */
    JsonNode send(String operation, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(endpoint)
                        .header("X-Amz-Target", "StatorAdmin_20261221." + operation)
                        .header("X-Stator-Access-Key", id)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return Receiver.JSON.readTree(
                HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
    }

    JsonNode call(String operation, String body) throws IOException, InterruptedException {
        JsonNode answer = send(operation, body);
        assertThat(answer.has("__type")).as("%s", answer).isFalse();
        return answer;
    }

    /**
     * Sends one request to DynamoDB or its streams, without retries. Returns the answer or the
     * error, and for a closed connection an error of the type "Closed".
     */
    JsonNode request(String operation, String body, String... headers) throws InterruptedException {
        String api =
                operation.matches(".*(Stream|Shard|Records).*") ? "DynamoDBStreams" : "DynamoDB";
        HttpRequest.Builder request =
                HttpRequest.newBuilder(endpoint)
                        .header("X-Amz-Target", api + "_20120810." + operation)
                        .header("Content-Type", "application/x-amz-json-1.0")
                        .header("X-Amz-Date", "20270101T000000Z")
                        .header(
                                "Authorization",
                                "AWS4-HMAC-SHA256 Credential=%s/20270101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0"
                                        .formatted(id))
                        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return Receiver.JSON.readTree(
                    HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
        } catch (IOException _) {
            return Receiver.JSON.createObjectNode().put("__type", "#Closed");
        }
    }

    /** Calls Lambda's API of event source mappings. */
    JsonNode mappings(String method, String body) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(endpoint.resolve("/2015-03-31/event-source-mappings"))
                        .header("X-Amz-Date", "20270101T000000Z")
                        .header(
                                "Authorization",
                                "AWS4-HMAC-SHA256 Credential=%s/20270101/us-east-1/lambda/aws4_request, SignedHeaders=host, Signature=0"
                                        .formatted(id))
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build();
        return Receiver.JSON.readTree(
                HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body());
    }

    void reset() throws IOException, InterruptedException {
        call("ResetAccount", "");
    }

    void put(String table, String id) {
        client.putItem(
                request -> request.tableName(table).item(Map.of("id", AttributeValue.fromS(id))));
    }

    List<String> ids(String table) {
        return client.scan(request -> request.tableName(table)).items().stream()
                .map(item -> Objects.requireNonNull(item.get("id")).s())
                .sorted()
                .toList();
    }

    TableDescription describe(String table) {
        return client.describeTable(request -> request.tableName(table)).table();
    }

    @Override
    public void close() {
        client.close();
    }
}
