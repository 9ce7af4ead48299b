package dev.stator.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Changes the tags of one table without an SDK, which this artifact must not depend on. */
final class TableTags {
    private static final Pattern TABLE_NAME = Pattern.compile("[a-zA-Z0-9_.-]{3,255}");
    private static final int TIMEOUT_MILLIS = 30_000;

    private final URI endpoint;
    private final String region;
    private final String table;

    TableTags(URI endpoint, String region, String table) {
        if (!TABLE_NAME.matcher(table).matches()) {
            throw new StatorException("'" + table + "' is not the name of a table");
        }
        this.endpoint = endpoint;
        this.region = region;
        this.table = table;
    }

    void set(String key, String value) {
        call("TagResource", "\"Tags\":[{\"Key\":\"%s\",\"Value\":\"%s\"}]".formatted(key, value));
    }

    void remove(String key) {
        call("UntagResource", "\"TagKeys\":[\"%s\"]".formatted(key));
    }

    /** A cluster without configured keys has one account, and verifies no signature. */
    private void call(String operation, String member) {
        String body =
                "{\"ResourceArn\":\"%s\",%s}"
                        .formatted(
                                "arn:aws:dynamodb:%s:123456789012:table/%s"
                                        .formatted(region, table),
                                member);
        String failure = "The tags of table '" + table + "' were not changed: ";
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) endpoint.toURL().openConnection(Proxy.NO_PROXY);
            try {
                send(connection, operation, body);
                if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                    throw new StatorException(failure + errorOf(connection));
                }
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            throw new StatorException(failure + e.getMessage(), e);
        }
    }

    private void send(HttpURLConnection connection, String operation, String body)
            throws IOException {
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/x-amz-json-1.0");
        connection.setRequestProperty("X-Amz-Target", "DynamoDB_20120810." + operation);
        connection.setRequestProperty("X-Amz-Date", "20260101T000000Z");
        connection.setRequestProperty(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=any/20260101/%s/dynamodb/aws4_request, SignedHeaders=host, Signature=0"
                        .formatted(region));
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static String errorOf(HttpURLConnection connection) throws IOException {
        try (InputStream error = connection.getErrorStream()) {
            return error == null
                    ? "HTTP " + connection.getResponseCode()
                    : new String(error.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
