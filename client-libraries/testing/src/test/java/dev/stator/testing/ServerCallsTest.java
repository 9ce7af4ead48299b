package dev.stator.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class ServerCallsTest {
    @Test
    void onlyACallThatHadNoEffectIsRetried() throws IOException {
        Queue<String> answers =
                new ConcurrentLinkedQueue<>(
                        List.of("Nothing was done; try again.", "{}", "Unknown outcome", "{}"));
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    String answer = answers.remove();
                    exchange.getRequestBody().readAllBytes();
                    exchange.sendResponseHeaders(answer.equals("{}") ? 200 : 503, answer.length());
                    exchange.getResponseBody().write(answer.getBytes(UTF_8));
                    exchange.close();
                });
        server.start();
        try {
            ServerCalls calls =
                    new ServerCalls(
                            URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
                            "us-east-1",
                            "any");

            assertThat(calls.call("Api.Reset", Map.of())).isEmpty();
            assertThatThrownBy(() -> calls.call("Api.Reset", Map.of()))
                    .hasMessageContaining("Unknown outcome");
            assertThat(answers).hasSize(1);
        } finally {
            server.stop(0);
        }
    }
}
