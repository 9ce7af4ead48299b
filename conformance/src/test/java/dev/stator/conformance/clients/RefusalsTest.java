package dev.stator.conformance.clients;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends requests that are wrong in one way or in several, and compares which error is reported, and
 * how, with what DynamoDB has answered to others: see the files of requests and answers.
 */
class RefusalsTest {
    private static final JsonMapper JSON = new JsonMapper();

    private static List<String> lines(String name) throws IOException {
        try (var file = RefusalsTest.class.getResourceAsStream(name)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "refusals.txt",
                "values.txt",
                "statements.txt",
                "tables.txt",
                "transactions.txt"
            })
    void wrongRequestsAreRefusedInTheWordsOfTheService(String name, @TempDir Path directory)
            throws Exception {
        List<String> lines = lines(name);
        SoftAssertions answers = new SoftAssertions();
        try (Stator stator = Stator.start(directory);
                HttpClient client = HttpClient.newHttpClient()) {
            Sender sender = new Sender(client, stator.endpoint());
            for (int i = 0; i < lines.size(); i += 2) {
                answers.assertThat(sender.answer(lines.get(i)))
                        .as(lines.get(i))
                        .isEqualTo(lines.get(i + 1).strip());
            }
        }
        answers.assertAll();
    }

    /** Sends what no SDK lets through. */
    private record Sender(HttpClient client, URI endpoint) {

        /**
         * The message of the refusal, or ok, with the number of items for statements; a table that
         * was created is there afterwards.
         */
        String answer(String line) throws IOException, InterruptedException {
            int end = line.indexOf(' ');
            String operation = line.substring(0, end);
            String body = line.substring(end + 1);
            HttpResponse<String> response = send(operation, body);
            JsonNode answer = JSON.readTree(response.body());
            if (response.statusCode() != 200) {
                return answer.path(answer.has("Message") ? "Message" : "message")
                        .asString()
                        .strip();
            }
            if (operation.equals("ExecuteStatement")) {
                return "ok, items: " + answer.path("Items").size();
            }
            if (operation.equals("CreateTable")) {
                JsonNode name = JSON.readTree(body).path("TableName");
                await().until(() ->
                        send("DescribeTable", "{\"TableName\":" + name + "}")
                                .body()
                                .contains("\"TableStatus\":\"ACTIVE\""));
            }
            return "ok";
        }

        private HttpResponse<String> send(String operation, String body)
                throws IOException, InterruptedException {
            HttpRequest request =
                    HttpRequest.newBuilder(endpoint)
                            .header("Content-Type", "application/x-amz-json-1.0")
                            .header("X-Amz-Target", "DynamoDB_20120810." + operation)
                            .header("X-Amz-Date", "20260101T000000Z")
                            .header(
                                    "Authorization",
                                    "AWS4-HMAC-SHA256"
                                            + " Credential=any/20260101/us-east-1/dynamodb/aws4_request,"
                                            + " SignedHeaders=host;x-amz-date, Signature=any")
                            .POST(BodyPublishers.ofString(body))
                            .build();
            return client.send(request, BodyHandlers.ofString());
        }
    }
}
