package dev.stator.tools.importexport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExportTest {
    private static final String TABLE =
            """
            {"Table":{"TableStatus":"ACTIVE","KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
            "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]}}\
            """;
    private static final String PAGE = "{\"Items\":[{\"id\":{\"S\":\"a\"}}]}";

    private final List<String> scans = Collections.synchronizedList(new ArrayList<>());

    private void answer(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        boolean isScan = exchange.getRequestHeaders().getFirst("X-Amz-Target").endsWith("Scan");
        if (isScan) {
            scans.add(body);
        }
        byte[] answer = (isScan ? PAGE : TABLE).getBytes(UTF_8);
        exchange.sendResponseHeaders(200, answer.length);
        exchange.getResponseBody().write(answer);
        exchange.close();
    }

    /** A page of 1 MB may hold more tiny items than fit into memory once they are read. */
    @Test
    void pagesHaveABoundedNumberOfItems() throws Exception {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        try {
            URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            ImportPlan.Destination source =
                    new ImportPlan.Destination(
                            new Endpoint("server", uri),
                            new Credentials("any", "any", "us-east-1", "dynamodb"),
                            null,
                            1);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ExportPlan plan =
                    new ExportPlan(
                            "tiny",
                            null,
                            ExportPlan.OutputFormat.JSONL,
                            false,
                            Double.POSITIVE_INFINITY,
                            false,
                            source);
            new Export(plan, out, new IgnoredProgress()).run();
            assertThat(out.toString(UTF_8)).isEqualTo("{\"id\":{\"S\":\"a\"}}\n");
            assertThat(scans).singleElement().asString().contains("\"Limit\":5000");
        } finally {
            server.stop(0);
        }
    }

    private static final class IgnoredProgress implements ImportExportProgress {
        @Override
        public void bad(BadRow row) {}

        @Override
        public void note(String text) {}

        @Override
        public void update(double share, long rows) {}
    }
}
