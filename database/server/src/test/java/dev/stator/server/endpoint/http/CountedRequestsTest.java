package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.availability.Subject;
import dev.stator.server.config.Settings;
import dev.stator.server.monitoring.availability.ProcessMonitor;
import dev.stator.server.security.signature.SigV4Verifier;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How refusals and clients that leave count for availability. In the texts, ' stands for ". */
@Tag("slow")
class CountedRequestsTest {
    private static final String LONG = "x".repeat(100_000);

    private final ProcessMonitor monitor = new ProcessMonitor("alpha", Settings.NONE);
    private final Queue<ApiCall> held = new ConcurrentLinkedQueue<>();
    private HttpServer server;

    /** The server has no memory for a long body. */
    @BeforeEach
    void start() throws IOException {
        var limits = new HttpServerConfig.Limits(100, 2 << 20, 4_096, 2_048, 4, 64 << 10);
        var config = new HttpServerConfig("127.0.0.1", 0, 1, "us-west-2", limits, Servers.TIMEOUTS);
        server =
                HttpServer.start(
                        config, SigV4Verifier.permissive(InstantSource.system()), held::add);
        server.countInto(monitor.measurements());
    }

    @AfterEach
    void stop() {
        server.close();
        monitor.close();
    }

    @Test
    void anUnparsedRefusalCountsForItsTableAndRaisesTheAlarmOfItsAccount() throws IOException {
        monitor.alarms().start();
        String body =
                "{'Item':{'a':{'S':'%s'}},'TableName':'songs'}".formatted(LONG).replace('\'', '"');
        try (RawClient client = new RawClient(server)) {
            for (int i = 0; i < 5; i++) {
                assertThat(
                                client.exchange(RawClient.post("PutItem", body.length()) + body)
                                        .status())
                        .isEqualTo(503);
            }
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> !monitor.alarms().all().isEmpty());

        assertThat(monitor.alarms().all())
                .extracting(Alarm::subject)
                .containsExactly("account 123456789012, writes");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> monitor.measurements().total(Subject.Kind.TABLE).failed() == 5);
        assertThat(monitor.measurements().total(Subject.Kind.SERVICE).failed()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failuresBesideTheOwnBacklogRaiseTheAlarmOfTheAccount(boolean hangsUp) throws IOException {
        monitor.alarms().start();
        String body = "{\"TableName\":\"songs\"}";
        int window = 8;
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i <= window; i++) {
            clients.add(new RawClient(server).send(RawClient.post("Scan", body.length()) + body));
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> held.size() > window);

        if (!hangsUp) {
            held.forEach(call -> call.fail(HttpResponses.INTERNAL_ERROR));
        }
        for (RawClient client : clients) {
            client.read(hangsUp ? 0 : 1);
            client.reset();
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> !monitor.alarms().all().isEmpty());

        assertThat(monitor.alarms().all())
                .extracting(Alarm::subject)
                .containsExactly("account 123456789012, reads");
    }

    @Test
    void aBodyThatCannotBeDecompressedIsNoFailureOfTheService() throws IOException {
        try (RawClient client = new RawClient(server)) {
            for (String encoding : List.of("gzip", "deflate", "unknown")) {
                String head = RawClient.post("GetItem", 2, "Content-Encoding: " + encoding);
                assertThat(client.exchange(head + "{}").status()).isEqualTo(500);
            }
            // A failure of the server marks the point up to which requests have been counted.
            String body = "{\"TableName\":\"songs\"}";
            client.send(RawClient.post("Scan", body.length()) + body);
            await().atMost(Duration.ofMinutes(1)).until(() -> !held.isEmpty());
            held.remove().fail(HttpResponses.INTERNAL_ERROR);
            client.read(1);
        }

        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        monitor.measurements().total(Subject.Kind.TABLE).failed() > 0
                                && monitor.measurements().total(Subject.Kind.SERVICE).failed() > 0);
        assertThat(monitor.measurements().total(Subject.Kind.SERVICE).failed()).isOne();
    }

    @Test
    void aRequestWhoseClientHasLeftIsNoSuccess() throws IOException {
        try (RawClient client = new RawClient(server)) {
            client.send(RawClient.listTables("one"));
            await().atMost(Duration.ofMinutes(1)).until(() -> !held.isEmpty());
            await().pollDelay(Duration.ofMillis(60)).until(() -> true);
            client.reset();
        }
        await().atMost(Duration.ofMinutes(1))
                .until(() -> monitor.measurements().total(Subject.Kind.SERVICE).failed() == 1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'TableName': 'songs', 'Item': {'TableName': {'S': '%s'}}}",
                "{'Item':{'a':{'S':'%s'}},'TableName':'arn:aws:dynamodb:us-east-1:123456789012:table/songs'}",
                "{'RequestItems': {'songs': [{'PutRequest': '%s'}]}}",
                "{'Statement':'select a from \\'songs\\' where a = %s'}",
                "{'Parameters':['%s'],'Statement':'UPDATE songs SET a = ?'}"
            })
    void theEndsOfABodyNameItsTableHoweverItArrives(String form) {
        for (String filling : List.of("", "x".repeat(700), LONG)) {
            byte[] body =
                    form.formatted(filling).replace('\'', '"').getBytes(StandardCharsets.UTF_8);
            for (int size : List.of(7, 600, body.length)) {
                BodyExcerpt excerpt = BodyExcerpt.NONE;
                for (int at = 0; at < body.length; at += size) {
                    excerpt =
                            excerpt.followedBy(
                                    Unpooled.wrappedBuffer(
                                            body, at, Math.min(size, body.length - at)));
                }
                assertThat(excerpt.tables()).containsExactly("songs");
                assertThat(excerpt.selects()).isEqualTo(form.contains("select"));
            }
        }
    }
}
