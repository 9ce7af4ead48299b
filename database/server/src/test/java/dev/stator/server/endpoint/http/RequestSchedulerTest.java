package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.availability.Subject;
import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.server.endpoint.http.RawClient.Response;
import dev.stator.server.monitoring.availability.Measurements;
import dev.stator.server.security.signature.CanaryKey;
import dev.stator.server.security.signature.SigV4Verifier;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Connections of one event loop that two accounts use. */
@ExtendWith(LeakCheck.class)
@Tag("slow")
class RequestSchedulerTest {
    private static final int FLOOD = 16;
    private static final int BEYOND_MEMORY = 40 << 20;
    private static final String LONG_BODY =
            "{\"TableName\":\"flooded\"" + " ".repeat(1 << 20) + "}";

    private final Queue<ApiCall> held = new ConcurrentLinkedQueue<>();
    private final List<RawClient> clients = new ArrayList<>();
    private HttpServer server;
    private RawClient small;

    /** Scans are not answered. */
    private final class Handler implements ApiHandler {
        @Override
        public void handle(ApiCall call) {
            if (call.request() instanceof ListTablesRequest) {
                Servers.ECHO.handle(call);
            } else {
                held.add(call);
            }
        }
    }

    @BeforeEach
    void start() throws IOException {
        var limits = new HttpServerConfig.Limits(100, BEYOND_MEMORY, 4_096, 2_048, 4, 32 << 20);
        var config = new HttpServerConfig("127.0.0.1", 0, 1, "us-west-2", limits, Servers.TIMEOUTS);
        var verifier = SigV4Verifier.permissive(InstantSource.system()).with(CanaryKey.random());
        server = HttpServer.start(config, verifier, new Handler());
        small = connect();
        small.exchange(ofAccount(1, RawClient.listTables("one")));
        small.exchange(ofAccount(2, RawClient.listTables("two")));
    }

    @AfterEach
    void stop() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        await().until(() -> {
            held.forEach(call -> call.fail(HttpResponses.INTERNAL_ERROR));
            return server.openConnections() == 0;
        });
        server.close();
        assertThat(server.bufferedBytes()).isZero();
    }

    private RawClient connect() throws IOException {
        clients.add(new RawClient(server));
        return clients.getLast();
    }

    private static String ofAccount(int number, String request) {
        return request.replace("Credential=key/", "Credential=%012d/".formatted(number));
    }

    private void flood() throws IOException {
        String request = ofAccount(1, RawClient.post("Scan", LONG_BODY.length())) + LONG_BODY;
        for (int i = 0; i < FLOOD; i++) {
            connect().send(request);
        }
    }

    @Test
    void aRequestPassesTheLongOnesThatAnotherAccountSentBefore() throws IOException {
        long beganNanos = System.nanoTime();
        flood();
        await().until(() -> held.size() >= 2);

        assertThat(small.exchange(ofAccount(2, RawClient.listTables("mine"))).status())
                .isEqualTo(200);
        // One fills the window, which grows by one in half a second.
        int begun = held.size();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos);
        assertThat(begun).isLessThanOrEqualTo(2 * (int) (seconds + 1));
    }

    @Test
    void theRequestsOfClientsThatHaveGivenUpAreNotBegun() throws IOException {
        flood();

        await().until(() -> held.size() >= 2);
        ApiCall first = held.element();
        assertThat(first.hasLeft()).isFalse();

        for (RawClient client : clients) {
            client.close();
        }
        await().until(first::hasLeft);
        await().until(() -> {
            held.forEach(call -> call.fail(HttpResponses.INTERNAL_ERROR));
            return server.openConnections() == 0;
        });

        assertThat(held).hasSizeLessThan(FLOOD);
    }

    @Test
    void requestsThatAreResetWhileTheyWaitForTheirTurnCountAsFailed() throws IOException {
        Measurements measures = new Measurements();
        server.countInto(measures);
        flood();
        // A reset counts only after 0.5 s of waiting.
        await().pollDelay(Duration.ofMillis(1_500)).until(() -> held.size() >= 2);

        for (RawClient client : clients) {
            client.reset();
        }

        await().until(() -> measures.total(Subject.Kind.SERVICE).of(Access.READ).failed() == FLOOD);
    }

    @Test
    void aCanarysRequestThatIsRefusedUnparsedDoesNotCountForTheService() throws IOException {
        Measurements measures = new Measurements();
        server.countInto(measures);
        String request = RawClient.post("ListTables", BEYOND_MEMORY) + " ".repeat(BEYOND_MEMORY);
        String ofCanary = request.replace("Credential=key/", "Credential=STATOR.CANARY/");
        assertThat(small.exchange(ofCanary).status()).isEqualTo(503);
        assertThat(small.exchange(request).status()).isEqualTo(503);
        server.finish();

        assertThat(measures.total(Subject.Kind.SERVICE).of(Access.READ).failed()).isEqualTo(1);
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws IOException {
        List<String> names = IntStream.range(0, 50).mapToObj(i -> "table" + i).toList();
        small.send(
                IntStream.range(0, names.size())
                        .mapToObj(i -> ofAccount(i % 2, RawClient.listTables(names.get(i))))
                        .collect(Collectors.joining()));

        assertThat(small.read(names.size()))
                .extracting(Response::text)
                .isEqualTo(names.stream().map("{\"TableNames\":[\"%s\"]}"::formatted).toList());
    }

    @Test
    void aClientThatHasClosedItsSideGetsItsAnswers() throws IOException {
        small.send(RawClient.listTables("one") + RawClient.listTables("two")).shutdownOutput();

        assertThat(small.read(2)).extracting(Response::status).containsExactly(200, 200);
        assertThat(small.isClosed()).isTrue();
    }

    @Test
    void aWriteThatArrivesDuringAPauseIsRefusedAndItsRetryIsNot() throws Exception {
        String body = "{\"TableName\":\"orders\",\"Key\":{\"p\":{\"S\":\"a\"}}}";
        String write = RawClient.post("DeleteItem", body.length()) + body;
        CompletableFuture<Long> paused = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        server.eventLoops()
                .getFirst()
                .execute(() -> {
                    paused.complete(System.nanoTime());
                    resumed.join();
                });
        long endNanos = paused.join() + LoopPauses.PAUSE_NANOS;
        List<RawClient> writers = List.of(small.send(write), connect().send(write));
        RawClient reader = connect().send(RawClient.listTables("one"));
        await().atMost(Servers.LONG).until(() -> System.nanoTime() - endNanos > 0);
        resumed.complete(true);

        for (RawClient writer : writers) {
            assertThat(writer.read(1).getFirst().text()).contains("was paused");
        }
        assertThat(reader.read(1).getFirst().status()).isEqualTo(200);
        assertThat(held).isEmpty();
        small.send(write);
        await().until(() -> held.size() == 1);
    }
}
