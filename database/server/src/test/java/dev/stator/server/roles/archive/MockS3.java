package dev.stator.server.roles.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.interchange.files.ExportLayout;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An S3 server on the loopback interface with the one bucket "bucket", and with faults. */
final class MockS3 implements AutoCloseable {
    /** A header Content-Length that is greater than the body cuts the answer short. */
    record Answer(int status, Map<String, String> headers, String body) {
        static Answer error(int status, String code) {
            return new Answer(status, Map.of(), "<Error><Code>" + code + "</Code></Error>");
        }
    }

    final Map<String, String> objects = new ConcurrentSkipListMap<>();

    /** The headers, in lower case, and the parameters of each request. */
    final List<Map<String, String>> requests = new CopyOnWriteArrayList<>();

    /** These take the place of the next answers. */
    final Queue<Answer> next = new ConcurrentLinkedQueue<>();

    volatile @Nullable Answer always;
    volatile boolean sparesLists;
    volatile String ignored = "";
    volatile UnaryOperator<List<String>> order = keys -> keys;
    volatile int pageKeys = 1_000;

    private final HttpServer server;

    MockS3(HttpServer unbound) throws IOException {
        server = unbound;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    URI url(String scheme) {
        return URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort());
    }

    static String tagOf(String content) {
        return '"'
                + HexFormat.of().formatHex(ExportLayout.md5(content.getBytes(UTF_8)).unsafeArray())
                + '"';
    }

    private void serve(HttpExchange exchange) throws IOException {
        Map<String, String> request = new HashMap<>();
        exchange.getRequestHeaders()
                .forEach((name, values) ->
                        request.put(name.toLowerCase(Locale.ROOT), values.getFirst()));
        for (String pair :
                Objects.toString(exchange.getRequestURI().getRawQuery(), "").split("&", -1)) {
            String[] parts = (pair + "=").split("=", -1);
            request.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
        }
        request.remove(ignored);
        requests.add(request);
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String key = exchange.getRequestURI().getPath().replaceFirst("^/(bucket/)?", "");
        boolean isList = request.containsKey("list-type");
        Answer answer = always == null || (isList && sparesLists) ? next.poll() : always;
        if (answer == null) {
            answer =
                    isList
                            ? list(request)
                            : answer(exchange.getRequestMethod(), key, body, request);
        }
        answer.headers().forEach(exchange.getResponseHeaders()::set);
        exchange.getResponseHeaders().set("Connection", "close");
        int length =
                Integer.parseInt(
                        answer.headers()
                                .getOrDefault("Content-Length", "" + answer.body().length()));
        exchange.sendResponseHeaders(
                answer.status(),
                length == 0 || exchange.getRequestMethod().equals("HEAD") ? -1 : length);
        try (exchange) {
            exchange.getResponseBody().write(answer.body().getBytes(UTF_8));
            exchange.getResponseBody().flush();
        }
    }

    private Answer answer(String method, String key, String body, Map<String, String> request) {
        String content = objects.get(key);
        if (method.equals("PUT")) {
            if (content != null && request.containsKey("if-none-match")) {
                return Answer.error(412, "PreconditionFailed");
            }
            objects.put(key, body);
            return new Answer(200, Map.of("ETag", tagOf(body)), "");
        }
        if (method.equals("DELETE")) {
            objects.remove(key);
            return new Answer(204, Map.of(), "");
        }
        if (content == null) {
            return Answer.error(404, "NoSuchKey");
        }
        String range = request.get("range");
        if (range == null) {
            return new Answer(200, Map.of("ETag", tagOf(content)), content);
        }
        String[] ends = range.split("[=-]", -1);
        return new Answer(
                206,
                Map.of(
                        "ETag",
                        tagOf(content),
                        "Content-Range",
                        range.replace('=', ' ') + "/" + content.length()),
                content.substring(Integer.parseInt(ends[1]), Integer.parseInt(ends[2]) + 1));
    }

    private Answer list(Map<String, String> request) {
        List<String> keys =
                order.apply(
                        objects.keySet().stream()
                                .filter(key -> key.startsWith(request.getOrDefault("prefix", "")))
                                .filter(key ->
                                        key.compareTo(request.getOrDefault("start-after", "")) > 0)
                                .toList());
        int from = Integer.parseInt(request.getOrDefault("continuation-token", "0"));
        int to = Math.min(keys.size(), from + pageKeys);
        StringBuilder xml = new StringBuilder("<ListBucketResult>");
        for (String key : keys.subList(from, to)) {
            String content = objects.getOrDefault(key, "");
            xml.append(
                    "<Contents><Key>%s</Key><ETag>%s</ETag><Size>%d</Size></Contents>"
                            .formatted(key, tagOf(content), content.length()));
        }
        xml.append(
                "<IsTruncated>%s</IsTruncated><NextContinuationToken>%d</NextContinuationToken>"
                        .formatted(to < keys.size(), to));
        return new Answer(200, Map.of(), xml + "</ListBucketResult>");
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
