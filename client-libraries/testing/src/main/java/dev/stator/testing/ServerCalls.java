package dev.stator.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Calls a server without an SDK, which this artifact must not depend on. The server has no
 * configured keys, so it verifies no signature.
 */
record ServerCalls(URI endpoint, String region, String accessKeyId) {
    private static final int TIMEOUT_MILLIS = 60_000;

    /** A server that a busy machine has paused ends its refusal with these words. */
    private static final String NOTHING_DONE = "Nothing was done; try again.";

    private static final int ATTEMPTS_MAX = 10;

    /** The attempts must outlast the 2 seconds for which such a server may refuse. */
    private static final long RETRY_MILLIS = 300;

    /**
     * @throws StatorException if the server answers with an error
     */
    Map<?, ?> call(String target, Map<String, ?> members) {
        for (int attempt = 1; ; attempt++) {
            try {
                return attempt(target, members);
            } catch (StatorException e) {
                if (attempt == ATTEMPTS_MAX
                        || !String.valueOf(e.getMessage()).contains(NOTHING_DONE)) {
                    throw e;
                }
                try {
                    Thread.sleep(RETRY_MILLIS);
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw e;
                }
            }
        }
    }

    private Map<?, ?> attempt(String target, Map<String, ?> members) {
        String failure = target.substring(target.indexOf('.') + 1) + " has failed: ";
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) endpoint.toURL().openConnection(Proxy.NO_PROXY);
            try {
                send(connection, target, JsonText.write(members));
                if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                    throw new StatorException(failure + errorOf(connection));
                }
                String answer = textOf(connection.getInputStream());
                return answer.isEmpty() ? Map.of() : JsonText.readObject(answer);
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            throw new StatorException(failure + e.getMessage(), e);
        }
    }

    private void send(HttpURLConnection connection, String target, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(bytes.length); // Otherwise Java may send it twice.
        connection.setRequestProperty("Content-Type", "application/x-amz-json-1.0");
        connection.setRequestProperty("X-Amz-Target", target);
        // As a late attempt, the call is spared the faults of chance.
        connection.setRequestProperty("amz-sdk-request", "attempt=999999999");
        connection.setRequestProperty("X-Amz-Date", "20260101T000000Z");
        connection.setRequestProperty(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=%s/20260101/%s/dynamodb/aws4_request, SignedHeaders=host, Signature=0"
                        .formatted(accessKeyId, region));
        try (OutputStream out = connection.getOutputStream()) {
            out.write(bytes);
        }
    }

    private static String errorOf(HttpURLConnection connection) throws IOException {
        InputStream error = connection.getErrorStream();
        return error == null ? "HTTP " + connection.getResponseCode() : textOf(error);
    }

    private static String textOf(InputStream in) throws IOException {
        try (in) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
