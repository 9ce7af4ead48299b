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
        send(HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofString(body)), 202);
    }

    /** Returns the array of all mappings. */
    public JsonNode list() {
        return send(HttpRequest.newBuilder(), 200).required("EventSourceMappings");
    }

    private JsonNode send(HttpRequest.Builder request, int status) {
        request.uri(endpoint.resolve("/2015-03-31/event-source-mappings"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("X-Amz-Date", "20300101T000000Z")
                .header("Authorization", ANY_KEY);
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> answer =
                    await().atMost(RETRY_TIME_MAX)
                            .pollDelay(Duration.ZERO)
                            .until(
                                    () -> client.send(request.build(), ofString()),
                                    MappingCalls::isFinal);
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
            return Receiver.JSON.readTree(answer.body());
        }
    }

    /** A busy cluster asks to try again while it creates the table of mappings, and an SDK does. */
    private static boolean isFinal(HttpResponse<String> answer) {
        return answer.statusCode() != 503 || !answer.body().contains("Nothing was done");
    }
}
