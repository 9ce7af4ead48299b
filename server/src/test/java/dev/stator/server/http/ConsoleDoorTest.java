package dev.stator.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.auth.SigV4Verifier;
import dev.stator.server.console.ConsoleSite;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConsoleDoorTest {
    private static final String OPTIONS = "{\"Keys\":[\"id\"]}\n";

    private static HttpServer start() throws IOException {
        HttpServerConfig config =
                new HttpServerConfig(
                                "127.0.0.1", 0, 1, "us-west-2", Servers.LIMITS, Servers.TIMEOUTS)
                        .withConsole(Optional.of(new ConsoleSite("us-west-2", false)));
        return HttpServer.start(config, SigV4Verifier.permissive(), Servers.ECHO);
    }

    private static String get(String path, String headers) {
        return "GET " + path + " HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n";
    }

    private static String readFile(String body, String... headers) {
        return RawClient.post("None", body.length(), headers)
                        .replace("POST / ", "POST /console/read-file ")
                + body;
    }

    @Test
    void servesOnlyItsOwnFilesAndToNoOtherOrigin() throws IOException {
        try (HttpServer server = start();
                RawClient client = new RawClient(server)) {
            RawClient.Response settings =
                    client.exchange(get("/console/settings.json", "Origin: http://other.test\r\n"));
            assertThat(settings.text()).contains("us-west-2");
            assertThat(settings.headers()).doesNotContainKey("access-control-allow-origin");
            for (String name :
                    List.of(
                            "../ConsoleSite.class",
                            "../site/main.js",
                            "%2e%2e/x.js",
                            "none.js",
                            "/main.js")) {
                assertThat(client.exchange(get("/console/" + name, "")).status())
                        .as(name)
                        .isEqualTo(404);
            }
        }
    }

    @Test
    void aServerWithoutTheConsoleHasNoneOfIt() throws IOException {
        try (HttpServer server = Servers.start(Servers.ECHO);
                RawClient client = new RawClient(server)) {
            assertThat(client.exchange(get("/console/settings.json", "")).status()).isEqualTo(404);
            assertThat(client.exchange(readFile(OPTIONS + "id\na\n")).status()).isEqualTo(400);
        }
    }

    @Test
    void refusesCallsOfOperatorsFromOtherOrigins() throws IOException {
        String call =
                RawClient.post("ListNodes", 2, "Origin: http://other.test")
                        .replace("DynamoDB_20120810", "StatorAdmin_20261221");
        try (HttpServer server = start();
                RawClient client = new RawClient(server)) {
            assertThat(client.exchange(call + "{}").text()).contains("another origin");
            assertThat(client.exchange(readFile(OPTIONS, "Origin: http://other.test")).text())
                    .contains("another origin");
        }
    }

    @Test
    void convertsFilesOfSignedRequestsWithinTheMemoryForRequests() throws IOException {
        try (HttpServer server = start();
                RawClient client = new RawClient(server)) {
            String request = readFile(OPTIONS + "id,n\na,1\n");
            assertThat(client.exchange(request).text()).contains("\"n\":{\"N\":\"1\"}");
            assertThat(client.exchange(request.replaceFirst("(?i)authorization", "other")).text())
                    .contains("MissingAuthenticationToken");
            assertThat(client.exchange(readFile("{}\nid\n")).text()).contains("Keys needs");
            String swelling = OPTIONS + "id," + "n".repeat(1_000) + "\n" + "a,1\n".repeat(2_000);
            assertThat(client.exchange(readFile(swelling)).text()).contains("STATOR_MEMORY");
        }
    }
}
