package dev.stator.server.monitoring.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.server.config.HostNames;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Serves GET /metrics on a separate address, so that the API's port behaves exactly like
 * DynamoDB's. Each request has a virtual thread, so a slow client blocks no other.
 */
public final class MetricsEndpoint implements AutoCloseable {
    private static final String PATH = "/metrics";
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int OK = 200;
    private static final int NO_BODY = -1;

    static {
        // The JDK's server has no limits by default, and reads these properties once. The times are
        // in seconds.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "10");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "60");
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", "256");
    }

    private final HttpServer server;
    private final Supplier<Scrape> metrics;

    private MetricsEndpoint(HttpServer server, Supplier<Scrape> metrics) {
        this.server = server;
        this.metrics = metrics;
    }

    /**
     * Starts to listen.
     *
     * @param metrics is called for each scrape
     * @throws IOException if the address cannot be listened on
     */
    public static MetricsEndpoint start(
            InetSocketAddress address, Predicate<String> hosts, Supplier<Scrape> metrics)
            throws IOException {
        if (address.isUnresolved()) {
            throw new IOException("the host is not known");
        }
        HttpServer server = HttpServer.create(address, 0);
        MetricsEndpoint endpoint = new MetricsEndpoint(server, metrics);
        server.createContext("/", exchange -> endpoint.answer(exchange, hosts));
        server.setExecutor(Thread::startVirtualThread);
        server.start();
        return endpoint;
    }

    private void answer(HttpExchange exchange, Predicate<String> hosts) throws IOException {
        try (exchange) {
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            if (!exchange.getRequestHeaders().getOrDefault("Host", List.of()).stream()
                    .allMatch(hosts)) {
                byte[] reason = (HostNames.REFUSAL + "\n").getBytes(StandardCharsets.US_ASCII);
                exchange.sendResponseHeaders(FORBIDDEN, isHead ? NO_BODY : reason.length);
                if (!isHead) {
                    exchange.getResponseBody().write(reason);
                }
                return;
            }
            if (!exchange.getRequestURI().getPath().equals(PATH)
                    || !(isHead || exchange.getRequestMethod().equals("GET"))) {
                exchange.sendResponseHeaders(NOT_FOUND, NO_BODY);
                return;
            }
            byte[] text = metrics.get().text();
            exchange.getResponseHeaders()
                    .set("Content-Type", PrometheusTextFormatWriter.CONTENT_TYPE);
            exchange.sendResponseHeaders(OK, isHead ? NO_BODY : text.length);
            if (!isHead) {
                exchange.getResponseBody().write(text);
            }
        }
    }

    public InetSocketAddress address() {
        return server.getAddress();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
