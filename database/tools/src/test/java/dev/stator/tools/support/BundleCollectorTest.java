package dev.stator.tools.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BundleCollectorTest {
    private final List<HttpServer> servers = new ArrayList<>();
    private final CompletableFuture<Boolean> isolatedHasAnswered = new CompletableFuture<>();

    @AfterEach
    void stop() {
        isolatedHasAnswered.complete(true);
        servers.forEach(server -> server.stop(0));
    }

    /** Starts a node of the cluster a, b, c, which reaches only these, and has no quorum. */
    private Supplier<BlockingClient> node(ClientLoop loop, String... reached) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> answer(exchange, List.of(reached)));
        server.start();
        servers.add(server);
        Endpoint endpoint =
                new Endpoint(
                        "node", URI.create("http://127.0.0.1:" + server.getAddress().getPort()));
        return () ->
                new BlockingClient(
                        loop, endpoint, new Credentials("any", "any", "us-east-1", "dynamodb"), 60);
    }

    private static String nodes(List<String> reached, String form, String yes, String no) {
        return Stream.of("a", "b", "c")
                .map(name ->
                        form.replace("NAME", name).replace("?", reached.contains(name) ? yes : no))
                .collect(Collectors.joining(",", "'Nodes':[", "]"));
    }

    private void answer(HttpExchange exchange, List<String> reached) throws IOException {
        String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        boolean asksAlarms =
                String.valueOf(exchange.getRequestHeaders().getFirst("X-Amz-Target"))
                        .endsWith("ListAlarms");
        int status = 200;
        String members;
        if (asksAlarms) {
            members =
                    "'Alarms':[],'Ended':[],"
                            + nodes(
                                    reached,
                                    "{'Name':'NAME','Answer':'?'}",
                                    "ANSWERED",
                                    "NO_ANSWER");
        } else if (request.contains("\"WithoutControlPlane\":true")) {
            String form = "{'Name':'NAME','Zone':'NAME','State':'?','Replicas':0,'Leads':0}";
            members =
                    "'HeardBy':'"
                            + reached.getFirst()
                            + "',"
                            + nodes(reached, form, "ACTIVE", "AWAY");
        } else {
            status = 503;
            members = "'__type':'ServiceUnavailable','message':'no quorum','Reason':'NO_QUORUM'";
        }
        if (asksAlarms && reached.size() > 1) {
            isolatedHasAnswered.join();
        }
        byte[] body = ("{" + members + "}").replace('\'', '"').getBytes(UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
        if (asksAlarms) {
            isolatedHasAnswered.complete(true);
        }
    }

    @Test
    void theViewWithTheMostNodesIsKeptAndTheOthersAreNamedAsMissing() throws Exception {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (ClientLoop loop = new ClientLoop();
                SupportBundle bundle = new SupportBundle(file, Instant.EPOCH)) {
            new BundleCollector(
                            List.of(node(loop, "a"), node(loop, "b", "c")),
                            bundle,
                            Duration.ofMinutes(1))
                    .collect();
        }
        Map<String, String> files = new TreeMap<>();
        try (ZipInputStream zip =
                new ZipInputStream(new ByteArrayInputStream(file.toByteArray()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
            }
        }
        assertThat(files.get("alarms.json")).containsOnlyOnce("NO_ANSWER");
        assertThat(files.get("reachable.json")).containsOnlyOnce("AWAY");
        assertThat(files.get("health.txt")).contains("node b reaches c");
        assertThat(files.get("README.txt")).contains("alarms.json: it has nothing from a\n");
    }
}
