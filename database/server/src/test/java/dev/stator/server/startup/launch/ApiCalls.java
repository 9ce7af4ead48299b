package dev.stator.server.startup.launch;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;

/** Calls the API without an SDK. In the request texts, ' stands for ". */
public final class ApiCalls {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private ApiCalls() {}

    public static URI uri(InetSocketAddress address, String path) {
        return URI.create("http://127.0.0.1:" + address.getPort() + path);
    }

    /** Returns the body of the answer, whatever its status. */
    public static String call(RunningServer server, String operation, String body)
            throws IOException, InterruptedException {
        return send(server, "DynamoDB_20120810." + operation, body);
    }

    /** Calls an operation for operators, and returns the body of the answer. */
    public static String administer(RunningServer server, String operation, String body)
            throws IOException, InterruptedException {
        return send(server, "StatorAdmin_20261221." + operation, body);
    }

    private static String send(RunningServer server, String target, String body)
            throws IOException, InterruptedException {
        return CLIENT.send(
                        HttpRequest.newBuilder(uri(server.httpAddress(), "/"))
                                .header("Content-Type", "application/x-amz-json-1.0")
                                .header("X-Amz-Target", target)
                                .header(
                                        "Authorization",
                                        "AWS4-HMAC-SHA256"
                                                + " Credential=any/20260101/us-east-1/dynamodb/aws4_request,"
                                                + " SignedHeaders=host, Signature=any")
                                .header("X-Amz-Date", "20260101T000000Z")
                                .POST(BodyPublishers.ofString(body.replace('\'', '"')))
                                .build(),
                        BodyHandlers.ofString())
                .body();
    }
}
