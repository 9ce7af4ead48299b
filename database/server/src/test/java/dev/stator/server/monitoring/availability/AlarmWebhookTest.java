package dev.stator.server.monitoring.availability;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.alarms.AlarmKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** In the texts, ' stands for ". */
class AlarmWebhookTest {
    private final HttpServer receiver =
            HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    private final List<String> posts = new CopyOnWriteArrayList<>();
    private final AlarmWebhook webhook;
    private volatile int status = 200;
    private volatile String head = "";
    private List<Alarm> alarms = List.of();

    AlarmWebhookTest() throws IOException {
        receiver.createContext(
                "/api/v2/alerts",
                exchange -> {
                    try (exchange) {
                        var headers = exchange.getRequestHeaders();
                        head =
                                headers.getFirst("Content-Type")
                                        + " "
                                        + headers.getFirst("Authorization");
                        posts.add(
                                new String(exchange.getRequestBody().readAllBytes(), UTF_8)
                                        .replace('"', '\''));
                        exchange.sendResponseHeaders(status, -1);
                    }
                });
        receiver.start();
        int port = receiver.getAddress().getPort();
        URI url = URI.create("http://me:secret@127.0.0.1:%d/api/v2/alerts".formatted(port));
        webhook =
                new AlarmWebhook(
                        url, Map.of("node", "alpha"), () -> alarms, InstantSource.system());
    }

    @AfterEach
    void stop() {
        receiver.stop(0);
    }

    private static Alarm diskLow(long untilMillis) {
        return new Alarm("DiskLow", AlarmKind.Severity.WARNING, "beta", "low", 1_000, untilMillis);
    }

    @Test
    void anAlarmIsPostedAtOnceThenRepeatedAndItsEndIsPostedOnce() {
        webhook.check(0);
        alarms = List.of(diskLow(0));
        webhook.check(2_000);
        webhook.check(31_000);
        assertThat(head).isEqualTo("application/json Basic bWU6c2VjcmV0");
        assertThat(posts)
                .containsExactly(
                        "[]",
                        "[{'labels':{'alertname':'DiskLow','severity':'warning','node':'alpha','subject':'beta'},"
                                + "'annotations':{'summary':'low','page':'docs/reference/alarms.md#disklow'},"
                                + "'startsAt':'1970-01-01T00:00:01Z','endsAt':'1970-01-01T00:04:02Z'}]");
        webhook.check(32_000);
        assertThat(posts.getLast()).contains("'endsAt':'1970-01-01T00:04:32Z'");
        alarms = List.of(diskLow(33_000));
        webhook.check(34_000);
        assertThat(posts.getLast()).contains("'endsAt':'1970-01-01T00:00:33Z'");
        webhook.check(64_000);
        assertThat(posts).hasSize(5).last().isEqualTo("[]");
    }

    @Test
    void anAlarmThatAFastClockHasDatedNeitherStartsNorEndsInTheFuture() {
        alarms = List.of(diskLow(0));
        webhook.check(0);
        assertThat(posts.getLast())
                .contains("'startsAt':'1970-01-01T00:00:00Z','endsAt':'1970-01-01T00:04:00Z'");
        alarms = List.of(diskLow(900_000));
        webhook.check(2_000);
        assertThat(posts.getLast()).contains("'endsAt':'1970-01-01T00:00:02Z'");
    }

    @Test
    void aRefusalIsAnAlarmWithoutTheSecretAndIsRetried() {
        alarms = List.of(diskLow(0));
        status = 500;
        webhook.check(2_000);
        webhook.check(3_000);
        assertThat(posts).hasSize(1);
        assertThat(webhook.conditions().toString())
                .contains("WEBHOOK_FAILS", "status 500")
                .doesNotContain("secret");
        status = 200;
        webhook.check(7_000);
        assertThat(posts).hasSize(2).allMatch(post -> post.contains("DiskLow"));
        assertThat(webhook.conditions()).isEmpty();
    }
}
