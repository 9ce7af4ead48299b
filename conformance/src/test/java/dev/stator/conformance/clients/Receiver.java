package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An HTTP server with a function at each path. It keeps the records that each has got. */
public final class Receiver implements AutoCloseable {
    static final JsonMapper JSON = new JsonMapper();

    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, Queue<JsonNode>> received = new ConcurrentHashMap<>();

    public record Call(HttpExchange exchange, byte[] body, JsonNode records) {
        public void answer(int status, String text) throws IOException {
            byte[] bytes = text.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    public interface Handler {
        void handle(Call call) throws IOException, InterruptedException;
    }

    public Receiver() throws IOException {
        server.setExecutor(threads);
        server.start();
    }

    /** Serves a function, and returns its entry in the key {@code functions}. */
    public String serve(String name, String moreKeys, Handler handler) {
        Queue<JsonNode> all = new ConcurrentLinkedQueue<>();
        received.put(name, all);
        server.createContext(
                "/" + name,
                exchange -> {
                    try (exchange) {
                        byte[] body = exchange.getRequestBody().readAllBytes();
                        JsonNode records = JSON.readTree(body).get("Records");
                        records.forEach(all::add);
                        handler.handle(new Call(exchange, body, records));
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                });
        return "  - {name: %s, url: 'http://127.0.0.1:%d/%s?a=b', accounts: [123456789012], %s}\n"
                .formatted(name, server.getAddress().getPort(), name, moreKeys);
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns a function's records in the order of their arrival, with repetitions. */
    public List<JsonNode> recordsOf(String name) {
        return List.copyOf(received.getOrDefault(name, new ConcurrentLinkedQueue<>()));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
