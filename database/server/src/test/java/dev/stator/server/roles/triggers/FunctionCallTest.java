package dev.stator.server.roles.triggers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.consumers.triggers.FunctionPort.Invocation;
import dev.stator.model.Bytes;
import dev.stator.router.consumertable.Mapping;
import dev.stator.server.config.CallTarget;
import dev.stator.server.config.FunctionEntry;
import dev.stator.server.network.outbound.ClientConnection;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FunctionCallTest {
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    private static final Invocation BROKEN =
            new Invocation.Unanswered(
                    "the function closed the connection, or its answer is not valid HTTP");

    private final ServerSocket peer = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    private final FunctionEntry function =
            new FunctionEntry(
                    "f",
                    CallTarget.at(URI.create("http://127.0.0.1:" + peer.getLocalPort())),
                    List.of(),
                    1,
                    Duration.ofSeconds(30));
    private final ClientConnection connection =
            new ClientConnection(
                    function.target().url(),
                    ClientConnection.Route.EXTERNAL,
                    function.timeout(),
                    100);
    private final AtomicInteger events = new AtomicInteger();
    private final CompletableFuture<Boolean> sent = new CompletableFuture<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    FunctionCallTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        connection.close();
        peer.close();
    }

    /** Reads one event from a new connection, answers, and closes the connection without notice. */
    private Thread answer(String answer) {
        return Thread.startVirtualThread(() -> {
            try (Socket socket = peer.accept()) {
                InputStream in = socket.getInputStream();
                while (in.read() != ']') {}
                in.skipNBytes(1);
                events.incrementAndGet();
                socket.getOutputStream().write(answer.getBytes(UTF_8));
            } catch (IOException _) {
                // The caller has left.
            }
        });
    }

    private Invocation call() {
        return callOf(Mappings.of("u", true), 2).run(connection, _ -> {});
    }

    private FunctionCall callOf(Mapping mapping, int bytes) {
        return new FunctionCall(
                function, mapping, List.of(Bytes.wrap(new byte[bytes])), () -> sent.complete(true));
    }

    @Test
    void headersMayHave64KibAndATrailerMayReportAnError() {
        String chunked = "HTTP/1.1 200 OK\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n";
        answer(chunked + "X-Long: " + "a".repeat(60_000) + "\r\n\r\n0\r\nX-Sum: 1\r\n\r\n");
        assertThat(call()).isEqualTo(new Invocation.Succeeded());

        answer(chunked + "X-Long: " + "a".repeat(66_000) + "\r\n\r\n0\r\n\r\n");
        assertThat(call().toString()).contains("Failed", "64 KiB");

        for (String trailer :
                List.of("X-Amz-Function-Error", "Lambda-Runtime-Function-Error-Type")) {
            answer(chunked + "\r\n0\r\n" + trailer + ": Error\r\n\r\n");
            assertThat(call()).isEqualTo(new Invocation.Failed("the function returned an error"));
        }
    }

    @Test
    void aRefusalWithABodyThatIsTooLongUsesNoRetry() {
        answer("HTTP/1.1 503 Down\r\nContent-Length: 200\r\n\r\n" + "x".repeat(200));

        assertThat(call()).isInstanceOf(Invocation.NotStarted.class);
    }

    @Test
    void aRefusalWithABrokenBodyUsesNoRetry() {
        answer("HTTP/1.1 503 Down\r\nContent-Length: 9\r\n\r\nhalf");

        assertThat(call()).isInstanceOf(Invocation.NotStarted.class);
    }

    @Test
    void onlyACallThatHasNotSentItsEventCanBeCutOff() throws Exception {
        FunctionCall large = callOf(Mappings.of("u", true), 32 << 20);
        Future<Invocation> outcome = threads.submit(() -> large.run(connection, _ -> {}));
        try (Socket socket = peer.accept()) {
            socket.getInputStream().skipNBytes(1_000);
            large.abort();
            assertThat(outcome.get()).isInstanceOf(Invocation.NotStarted.class);
            assertThat(sent).isNotDone();
        }

        FunctionCall small = callOf(Mappings.of("u", true), 2);
        outcome = threads.submit(() -> small.run(connection, _ -> {}));
        try (Socket socket = peer.accept()) {
            sent.get();
            small.abort();
            socket.getOutputStream().write(OK.getBytes(UTF_8));
            assertThat(outcome.get()).isEqualTo(new Invocation.Succeeded());
        }
    }

    @Test
    void anEventThatWasSentOnAKeptConnectionIsNotSentAgain() throws Exception {
        Future<List<Invocation>> outcomes = threads.submit(() -> List.of(call(), call()));
        try (Socket socket = peer.accept()) {
            while (socket.getInputStream().read() != ']') {}
            socket.getOutputStream().write(OK.getBytes(UTF_8));
            while (socket.getInputStream().read() != ']') {}
        }

        assertThat(outcomes.get()).containsExactly(new Invocation.Succeeded(), BROKEN);
    }

    @Test
    void aMappingWithoutRetriesUsesNoKeptConnection() throws Exception {
        Future<Invocation> first = threads.submit(this::call);
        try (Socket socket = peer.accept()) {
            socket.getOutputStream().write(OK.getBytes(UTF_8));
            first.get();
            answer(OK);

            assertThat(callOf(Mappings.of("u", true, 0), 2).run(connection, _ -> {}))
                    .isEqualTo(new Invocation.Succeeded());
        }
    }

    @Test
    void aConnectionThatWasClosedWhileIdleIsNoFailure() throws Exception {
        for (int i = 1; i <= 3; i++) {
            Thread answering = answer(OK);
            assertThat(call()).isEqualTo(new Invocation.Succeeded());
            answering.join();
            assertThat(events).hasValue(i);
        }
    }

    @Test
    void aSecondAnswerIsNotTakenForTheNextCall() throws Exception {
        CompletableFuture<Invocation> first = CompletableFuture.supplyAsync(this::call);
        try (Socket socket = peer.accept()) {
            socket.setTcpNoDelay(true);
            while (socket.getInputStream().read() != ']') {}
            socket.getOutputStream().write(OK.getBytes(UTF_8));
            assertThat(first.get()).isEqualTo(new Invocation.Succeeded());
            socket.getOutputStream().write(OK.getBytes(UTF_8)); // On loopback it arrives at once.
            answer("HTTP/1.1 500 Error\r\nContent-Length: 0\r\n\r\n");

            assertThat(call()).isInstanceOf(Invocation.Failed.class);
        }
    }

    @Test
    void aBodyAfterNoContentIsNotTakenForTheNextCall() throws Exception {
        Future<Invocation> first = threads.submit(this::call);
        try (Socket socket = peer.accept()) {
            socket.getOutputStream()
                    .write("HTTP/1.1 204 OK\r\nContent-Length: 2\r\n\r\n{}".getBytes(UTF_8));
            assertThat(first.get()).isEqualTo(new Invocation.Succeeded());
            answer(OK);

            assertThat(call()).isEqualTo(new Invocation.Succeeded());
        }
    }

    @Test
    void anAnswerBeforeTheEventIsReadCountsUnlessItIsASuccess() throws Exception {
        assertThat(answeredEarly("429 Later")).isInstanceOf(Invocation.NotStarted.class);
        assertThat(answeredEarly("200 OK")).isEqualTo(BROKEN);
    }

    private Invocation answeredEarly(String status) throws Exception {
        FunctionCall large = callOf(Mappings.of("u", true), 32 << 20);
        Future<Invocation> outcome = threads.submit(() -> large.run(connection, _ -> {}));
        try (Socket socket = peer.accept()) {
            socket.setTcpNoDelay(true);
            socket.getInputStream().skipNBytes(1_000);
            socket.getOutputStream().write(OK.replace("200 OK", status).getBytes(UTF_8));
        }
        return outcome.get();
    }

    @Test
    void aFunctionThatTakesNoConnectionHasNotStarted() throws Exception {
        Thread answering = answer(OK);
        assertThat(call()).isEqualTo(new Invocation.Succeeded());
        answering.join();
        peer.close();

        assertThat(call()).isEqualTo(new Invocation.NotStarted("the function is unreachable"));
    }

    @Test
    void aFunctionThatTakesTheEventAndGivesNoCompleteAnswerHasFailed() {
        for (String answer :
                List.of(
                        "",
                        "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{}",
                        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n",
                        "HTTP/1.1 101 Switching Protocols\r\nUpgrade: other\r\n\r\nbytes")) {
            answer(answer);
            assertThat(call()).as(answer).isEqualTo(BROKEN);
        }
    }

    @Test
    void interimAnswersCountTowardsTheBound() {
        answer("HTTP/1.1 100 Continue\r\n\r\n".repeat(8_000) + OK);

        assertThat(call())
                .isEqualTo(new Invocation.Failed("the function's answer is larger than 6 MiB"));
    }
}
