package dev.stator.server.roles.globaltables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.messages.LinkCodec;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.router.operations.globaltables.RemoteResponse;
import dev.stator.server.config.TlsFiles;
import dev.stator.server.config.TrustedProxies;
import dev.stator.server.config.WebOrigins;
import dev.stator.server.endpoint.http.ApiCall;
import dev.stator.server.endpoint.http.BrowserAccess;
import dev.stator.server.endpoint.http.Certificates;
import dev.stator.server.endpoint.http.HttpServer;
import dev.stator.server.endpoint.http.HttpServerConfig;
import dev.stator.server.endpoint.http.RemoteAccess;
import dev.stator.server.network.outbound.ClientConnection;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.signature.CallerIdentity;
import dev.stator.server.security.signature.CredentialStore;
import dev.stator.server.security.signature.LinkKey;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.sts.Sessions;
import dev.stator.server.security.tls.CertificateFile;
import dev.stator.server.security.tls.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the client and the server side of the link against each other and against mocks of the
 * other end.
 */
@Tag("slow")
class RemoteRegionClientTest {
    private static final String EAST = "us-east-1";
    private static final String WEST = "eu-west-1";
    private static final String ACCOUNT = "111122223333";
    private static final LinkKey KEY = new LinkKey(EAST, WEST, "the secret");
    private static final RemoteCall<?> CALL = callOf(ACCOUNT);
    private static final RemoteAnswer ANSWER = new RemoteAnswer.Missing();
    private static final CompletableFuture<?> OPEN = CompletableFuture.completedFuture(true);

    private final List<AutoCloseable> parts = new ArrayList<>();
    private final Queue<ApiCall> handled = new ConcurrentLinkedQueue<>();
    private volatile CompletableFuture<?> serverGate = OPEN;
    private List<LinkKey> serverKeys = List.of(KEY);

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable part : parts) {
            part.close();
        }
    }

    private static RemoteCall<?> callOf(String account) {
        return new RemoteCall.DescribeReplica(new RemoteCall.Target(account, "orders", "a", "b"));
    }

    private URI startServer() throws IOException {
        return startServer(Optional.empty(), SigV4Verifier.permissive(InstantSource.system()));
    }

    private URI startServer(Optional<TlsIdentity> tls, SigV4Verifier ofClients) throws IOException {
        HttpServer server =
                HttpServer.start(
                        new HttpServerConfig(
                                "127.0.0.1",
                                0,
                                1,
                                "us-east-1",
                                HttpServerConfig.Limits.buffering(64 << 20),
                                HttpServerConfig.Timeouts.DEFAULT,
                                Optional.empty(),
                                new BrowserAccess(WebOrigins.ANY, _ -> true),
                                TrustedProxies.NONE,
                                List.of(
                                        new RemoteAccess(
                                                serverKeys,
                                                ACCOUNT::equals,
                                                () -> serverGate,
                                                CompletableFuture::new)),
                                () -> Sessions.NONE,
                                AuditLog.OFF),
                        tls,
                        ofClients,
                        call -> {
                            handled.add(call);
                            call.answer(new RemoteResponse(ANSWER));
                        });
        parts.add(server);
        return URI.create(
                (tls.isPresent() ? "https" : "http")
                        + "://127.0.0.1:"
                        + server.address().getPort());
    }

    private RemoteRegionClient client(
            LinkKey key, Optional<SSLSocketFactory> trust, URI... endpoints) {
        RemoteRegionClient client = new RemoteRegionClient(key, () -> OPEN, 8 << 20);
        Stream.of(endpoints)
                .forEach(url -> client.add(url, ClientConnection.Route.EXTERNAL, trust));
        parts.addFirst(client);
        return client;
    }

    private RemoteRegionClient client(URI... endpoints) {
        return client(KEY, Optional.empty(), endpoints);
    }

    private static CompletableFuture<Object> begin(RemoteRegionClient client, RemoteCall<?> call) {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        client.call(call, outcome::complete, outcome::complete);
        return outcome.orTimeout(30, TimeUnit.SECONDS);
    }

    private static Object ask(RemoteRegionClient client) {
        return begin(client, CALL).join();
    }

    private static ApiError unreachable(String cause) {
        return new ApiError.ServiceUnavailable("The region " + WEST + " is unreachable: " + cause);
    }

    private static ClientConnection.BufferedAnswer post(
            URI url, Map<String, String> headers, byte[] body) throws IOException {
        try (var connection =
                new ClientConnection(
                        url, ClientConnection.Route.EXTERNAL, Duration.ofSeconds(30), 1 << 20)) {
            return connection.post(headers, body);
        }
    }

    private static ClientConnection.BufferedAnswer postSigned(
            URI startServer, byte[] body, Instant at) throws IOException {
        return post(
                startServer.resolve(LinkKey.PATH),
                KEY.sign(startServer.getAuthority(), body, at),
                body);
    }

    private interface Mock {
        void serve(HttpExchange exchange, String authorization) throws IOException;
    }

    private URI mock(Mock mock) throws IOException {
        var server =
                com.sun.net.httpserver.HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getRequestBody().readAllBytes();
                        mock.serve(
                                exchange,
                                Objects.requireNonNull(
                                        exchange.getRequestHeaders().getFirst("Authorization")));
                    }
                });
        server.start();
        parts.add(() -> server.stop(0));
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private static void reply(HttpExchange exchange, String time, String signature, byte[] body)
            throws IOException {
        exchange.getResponseHeaders().set(LinkKey.TIME_HEADER, time);
        exchange.getResponseHeaders().set(LinkKey.SIGNATURE_HEADER, signature);
        exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
    }

    @Test
    void aCallRunsAsItsRegionAndInItsAccount() throws IOException {
        assertThat(ask(client(startServer()))).isEqualTo(ANSWER);

        ApiCall call = handled.remove();
        assertThat(call.request()).isEqualTo(new RemoteRequest(EAST, CALL));
        assertThat(call.caller()).isEqualTo(new CallerIdentity(ACCOUNT, KEY.id(), WEST, false));
    }

    @ParameterizedTest
    @CsvSource({
        "us-east-1,eu-west-1,another",
        "ap-south-1,eu-west-1,the secret",
        "eu-west-1,us-east-1,the secret"
    })
    void anotherKeyIsRefusedAlsoWhereClientsMayHaveAny(String from, String to, String secret)
            throws IOException {
        RemoteRegionClient client =
                client(new LinkKey(from, to, secret), Optional.empty(), startServer());

        assertThat(ask(client).toString()).contains("it refuses the key");
        assertThat(client.problem()).isPresent();
        assertThat(handled).isEmpty();
    }

    /** Each side lists its secret, and then its second one. */
    @ParameterizedTest
    @CsvSource({"old,old new", "old new,new old", "new old,new"})
    void callsPassBothWaysWhileOneSideIsAStepAheadInAChangeOfTheSecret(String behind, String ahead)
            throws IOException {
        for (String ofServer : List.of(behind, ahead)) {
            serverKeys = keys(ofServer);
            URI startServer = startServer();
            for (String ofClient : List.of(behind, ahead, behind)) {
                RemoteRegionClient client =
                        client(keys(ofClient).getFirst(), Optional.empty(), startServer);

                assertThat(ask(client)).isEqualTo(ANSWER);
                assertThat(client.failures()).isZero();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"old,new", "guess,new old"})
    void aSecretThatIsRemovedOrWasNeverListedIsRefused(String ofClient, String ofServer)
            throws IOException {
        serverKeys = keys(ofServer);

        assertThat(
                        ask(client(keys(ofClient).getFirst(), Optional.empty(), startServer()))
                                .toString())
                .contains("it refuses the key");
        assertThat(handled).isEmpty();
    }

    @Test
    void errorsAndTheClockAreSignedWithTheSecondSecretToo() throws IOException {
        serverKeys = List.of(keys("new").getFirst(), KEY);
        URI startServer = startServer();
        byte[] body = LinkCodec.encode(CALL);
        Map<String, String> expired = KEY.sign(startServer.getAuthority(), body, Instant.EPOCH);
        var answer = post(startServer.resolve(LinkKey.PATH), expired, body);

        assertThat(KEY.verifyAnswer(expired, answer.headers(), answer.body())).isPresent();
        assertThat(begin(client(startServer), callOf("999999999999")).join())
                .isInstanceOf(ApiError.AccessDenied.class);
    }

    private static List<LinkKey> keys(String secrets) {
        return Stream.of(secrets.split(" "))
                .map(secret -> new LinkKey(EAST, WEST, secret))
                .toList();
    }

    @Test
    void anotherAccountAndAPausedLinkAreRefused() throws IOException {
        RemoteRegionClient client = client(startServer());
        assertThat(begin(client, callOf("999999999999")).join())
                .isInstanceOf(ApiError.AccessDenied.class);

        ApiError paused = new ApiError.ServiceUnavailable("paused");
        serverGate = CompletableFuture.failedFuture(new ApiException(paused));
        assertThat(ask(client)).isEqualTo(paused);
        assertThat(client.problem()).isEmpty();
        assertThat(handled).isEmpty();
    }

    @Test
    void anEndpointThatAloneDeniesTheAccountIsLeft() throws IOException {
        URI denies =
                mock((exchange, authorization) -> {
                    String time = Long.toString(System.currentTimeMillis());
                    byte[] body = LinkCodec.encode(new ApiError.AccessDenied("not listed"));
                    reply(exchange, time, KEY.signAnswer(authorization, time, body), body);
                });
        URI startServer = startServer();
        for (int i = 0; i < 20; i++) { // A client begins at any endpoint.
            RemoteRegionClient client = client(denies, startServer);
            ask(client);

            assertThat(ask(client)).isEqualTo(ANSWER);
        }
    }

    @Test
    void aProxyThatHangsUpIsNoFaultOfTls() throws Exception {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            URI url = URI.create("https://127.0.0.1:" + proxy.getLocalPort());
            CompletableFuture<Object> outcome = begin(client(url), CALL);
            try (Socket accepted = proxy.accept()) {
                accepted.shutdownOutput();

                assertThat(outcome.join()).isEqualTo(unreachable("the connection fails"));
            }
        }
    }

    @Test
    void aClientsKeyMakesNoCallOfARemoteRegion() throws IOException {
        URI startServer = startServer();
        Map<String, String> headers =
                new HashMap<>(KEY.sign(startServer.getAuthority(), new byte[1], Instant.now()));
        headers.compute(
                "authorization", (_, signed) -> String.valueOf(signed).replace(KEY.id(), "any"));
        assertThat(
                        post(startServer.resolve(LinkKey.PATH), headers, LinkCodec.encode(CALL))
                                .status())
                .isEqualTo(400);

        headers.put("Content-Type", "application/x-amz-json-1.0");
        headers.put("X-Amz-Target", new RemoteRequest(EAST, CALL).operation().target());
        assertThat(new String(post(startServer, headers, "{}".getBytes(UTF_8)).body(), UTF_8))
                .contains("UnknownOperationException");
        assertThat(handled).isEmpty();
    }

    @Test
    void aPeersKeyMakesNoCallOfAClient() throws IOException {
        var keys =
                new SigV4Verifier.StrictConfig(
                        CredentialStore.of(Map.of()),
                        "stator-link",
                        Optional.empty(),
                        InstantSource.system());
        URI startServer = startServer(Optional.empty(), SigV4Verifier.strict(keys));
        byte[] body = "{}".getBytes(UTF_8);
        Map<String, String> headers =
                new HashMap<>(KEY.sign(startServer.getAuthority(), body, Instant.now()));
        headers.put("Content-Type", "application/x-amz-json-1.0");
        headers.put("X-Amz-Target", "DynamoDB_20120810.ListTables");

        assertThat(new String(post(startServer, headers, body).body(), UTF_8))
                .contains("UnrecognizedClientException");
    }

    @Test
    void bodiesThatAreAlteredMalformedOrTooLongAreRefused() throws IOException {
        URI startServer = startServer();
        Map<String, String> ofAnother =
                KEY.sign(startServer.getAuthority(), new byte[1], Instant.now());
        assertThat(
                        post(startServer.resolve(LinkKey.PATH), ofAnother, LinkCodec.encode(CALL))
                                .status())
                .isEqualTo(400);
        assertThat(
                        postSigned(startServer, new byte[LinkCodec.BYTES_MAX + 1], Instant.now())
                                .status())
                .isEqualTo(413);
        assertThat(new String(postSigned(startServer, new byte[9], Instant.now()).body(), UTF_8))
                .contains("cannot read this call");
        assertThat(handled).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {-70, 70, 100_000_000})
    void aCallOfAnotherTimeOnlyLearnsTheClock(long seconds) throws IOException {
        var answer =
                postSigned(
                        startServer(), LinkCodec.encode(CALL), Instant.now().plusSeconds(seconds));

        assertThat(answer.body()).isEmpty();
        assertThat(answer.headers().get(LinkKey.TIME_HEADER)).isNotNull();
        assertThat(handled).isEmpty();
    }

    @Test
    void theClientSignsByTheClockOfARegionThatIsYearsAhead() throws IOException {
        String time = Long.toString(Instant.parse("2099-05-06T07:00:00Z").toEpochMilli());
        AtomicInteger calls = new AtomicInteger();
        RemoteRegionClient client =
                client(
                        mock((exchange, authorization) -> {
                            calls.incrementAndGet();
                            byte[] body =
                                    authorization.contains("/20990506/")
                                            ? LinkCodec.encode(ANSWER)
                                            : new byte[0];
                            reply(exchange, time, KEY.signAnswer(authorization, time, body), body);
                        }));

        assertThat(List.of(ask(client), ask(client))).containsOnly(ANSWER);
        assertThat(calls).hasValue(3);
    }

    @Test
    void eachSignedAnswerMeasuresTheRegionsClock() throws IOException {
        AtomicLong aheadMillis = new AtomicLong();
        RemoteRegionClient client =
                client(
                        mock((exchange, authorization) -> {
                            String time =
                                    Long.toString(System.currentTimeMillis() + aheadMillis.get());
                            byte[] body = LinkCodec.encode(ANSWER);
                            reply(exchange, time, KEY.signAnswer(authorization, time, body), body);
                        }));
        assertThat(client.clockOffsetMillis()).isEmpty();

        for (long minutes : List.of(60L, -60L, 0L)) {
            aheadMillis.set(TimeUnit.MINUTES.toMillis(minutes));
            ask(client);

            assertThat(Math.round(client.clockOffsetMillis().orElseThrow() / 60_000.0))
                    .isEqualTo(minutes);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "body", "time", "call"})
    void anAnswerIsRefusedIfItsSignatureIsOfAnother(String part) throws IOException {
        byte[] removed = LinkCodec.encode(new RemoteAnswer.Removed());
        URI forger =
                mock((exchange, authorization) -> {
                    LinkKey key = part.equals("secret") ? new LinkKey(EAST, WEST, "guess") : KEY;
                    String signature =
                            key.signAnswer(
                                    part.equals("call") ? authorization + "0" : authorization,
                                    part.equals("time") ? "2" : "1",
                                    part.equals("body") ? LinkCodec.encode(ANSWER) : removed);
                    reply(exchange, "1", signature, removed);
                });
        RemoteRegionClient client = client(forger);

        assertThat(ask(client)).isEqualTo(unreachable("its answer has a wrong signature"));
        assertThat(client.clockOffsetMillis()).isEmpty();
    }

    @Test
    void equalCallsOfOneSecondHaveDifferentSignatures() {
        assertThat(KEY.sign("host", new byte[1], Instant.EPOCH).get("authorization"))
                .isNotEqualTo(KEY.sign("host", new byte[1], Instant.EPOCH).get("authorization"));
    }

    @Test
    void aCallGoesOnToTheEndpointThatWorks() throws IOException {
        URI hangsUp = mock((_, _) -> {});
        URI overloaded = mock((exchange, _) -> exchange.sendResponseHeaders(503, -1));
        URI startServer = startServer();
        for (int i = 0; i < 10; i++) { // A client begins at a random one.
            assertThat(ask(client(hangsUp, overloaded, startServer))).isEqualTo(ANSWER);
        }
        assertThat(ask(client(hangsUp))).isEqualTo(unreachable("the connection fails"));
    }

    @Test
    void aStalledRegionHoldsABoundedNumberOfCallsAndNoOtherRegion() throws IOException {
        ServerSocket unresponsive = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        parts.add(unresponsive);
        RemoteRegionClient stalled =
                client(URI.create("http://127.0.0.1:" + unresponsive.getLocalPort()));
        List<CompletableFuture<Object>> waiting =
                Stream.generate(() -> begin(stalled, CALL))
                        .limit(RemoteRegionClient.CALLS_MAX)
                        .toList();

        assertThat(ask(stalled)).isEqualTo(unreachable("too many calls wait for it"));
        assertThat(ask(client(startServer()))).isEqualTo(ANSWER);
        stalled.close();
        assertThat(waiting).allMatch(call -> call.join() instanceof ApiError.ServiceUnavailable);
    }

    @Test
    void tlsNeedsTheNamedAuthority(@TempDir Path directory) throws Exception {
        TlsFiles files = Certificates.make(directory, "west", "EC");
        URI startServer =
                startServer(
                        Optional.of(new TlsIdentity(files)),
                        SigV4Verifier.permissive(InstantSource.system()));
        SSLSocketFactory trust =
                CertificateFile.trusting(
                        CertificateFile.parse(files.certificateText(), files.certificate()));

        assertThat(ask(client(startServer)))
                .isEqualTo(unreachable("its certificate is not trusted, or is for another name"));
        assertThat(ask(client(KEY, Optional.of(trust), startServer))).isEqualTo(ANSWER);
    }
}
