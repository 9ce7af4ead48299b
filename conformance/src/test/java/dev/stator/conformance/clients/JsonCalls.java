package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Calls of the APIs of Lambda, KMS and SQS that must succeed. Apostrophes in a body stand for
 * quotes.
 */
final class JsonCalls {
    private static final String MAPPINGS = "/2015-03-31/event-source-mappings";
    private static final Map<String, String> ANY_KEY =
            Map.of(
                    "X-Amz-Date", "20300101T000000Z",
                    "Authorization",
                            "AWS4-HMAC-SHA256 Credential=any/20300101/us-east-1/lambda/aws4_request, SignedHeaders=host, Signature=0");

    private JsonCalls() {}

    static JsonNode createMapping(URI server, String body)
            throws IOException, InterruptedException {
        return call(server.resolve(MAPPINGS), ANY_KEY, body);
    }

    static JsonNode firstMapping(URI server) throws IOException, InterruptedException {
        return call(server.resolve(MAPPINGS), ANY_KEY, "").at("/EventSourceMappings/0");
    }

    static JsonNode describeKey(URI server, String region, String keyId)
            throws IOException, InterruptedException {
        Map<String, String> headers = new HashMap<>(ANY_KEY);
        headers.replaceAll((_, value) -> value.replace("us-east-1/lambda", region + "/kms"));
        headers.put("Content-Type", "application/x-amz-json-1.1");
        headers.put("X-Amz-Target", "TrentService.DescribeKey");
        return call(server, headers, "{'KeyId':'" + keyId + "'}").path("KeyMetadata");
    }

    static JsonNode sqs(URI server, String action, String body)
            throws IOException, InterruptedException {
        return call(
                server,
                Map.of(
                        "Content-Type",
                        "application/x-amz-json-1.0",
                        "X-Amz-Target",
                        "AmazonSQS." + action),
                body);
    }

    /** An empty body makes it a GET. */
    private static JsonNode call(URI url, Map<String, String> headers, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(url);
        headers.forEach(request::header);
        if (!body.isEmpty()) {
            request.POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        }
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> answer =
                    http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isLessThan(300);
            return Receiver.JSON.readTree(answer.body());
        }
    }
}
