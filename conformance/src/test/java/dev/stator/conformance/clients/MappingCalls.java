package dev.stator.conformance.clients;

import static java.net.http.HttpResponse.BodyHandlers.ofString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import tools.jackson.databind.JsonNode;

/** Calls Lambda's API of event source mappings, on a server that accepts any key. */
public record MappingCalls(URI endpoint) {
    private static final String ANY_KEY =
            "AWS4-HMAC-SHA256 Credential=any/20300101/us-east-1/lambda/aws4_request, SignedHeaders=host, Signature=0";

    private static final Duration RETRY_TIME_MAX = Duration.ofSeconds(60);

    /** Creates a mapping that begins with the stream's oldest record. */
    public void create(String streamArn, String function) {
        String body =
                """
                {"EventSourceArn": "%s", "FunctionName": "%s", "StartingPosition": "TRIM_HORIZON"}
                """
                        .formatted(streamArn, function);
        HttpResponse<String> answer =
                send(HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofString(body)));
        // An attempt that has timed out may have created it.
        assertThat(answer.statusCode()).as(answer.body()).isIn(202, 409);
    }

    /** Returns the array of all mappings. */
    public JsonNode list() {
        HttpResponse<String> answer = send(HttpRequest.newBuilder());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return Receiver.JSON.readTree(answer.body()).required("EventSourceMappings");
    }

    /** Retries the server's errors, as an SDK does. A busy cluster gives some. */
    private HttpResponse<String> send(HttpRequest.Builder request) {
        request.uri(endpoint.resolve("/2015-03-31/event-source-mappings"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("X-Amz-Date", "20300101T000000Z")
                .header("Authorization", ANY_KEY);
        try (HttpClient client = HttpClient.newHttpClient()) {
            return await().atMost(RETRY_TIME_MAX)
                    .pollDelay(Duration.ZERO)
                    .until(
                            () -> client.send(request.build(), ofString()),
                            answer -> answer.statusCode() < 500);
        }
    }
}
