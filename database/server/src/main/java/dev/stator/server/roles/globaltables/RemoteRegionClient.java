package dev.stator.server.roles.globaltables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.stator.interchange.DisplayText;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.messages.LinkCodec;
import dev.stator.server.network.outbound.ClientConnection;
import dev.stator.server.network.outbound.Dialer;
import dev.stator.server.network.outbound.IdleConnections;
import dev.stator.server.security.signature.LinkKey;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls one other region, each call on a virtual thread. It has connections and memory of its own,
 * so a region that stalls holds up no other. Any thread may use it.
 *
 * <p>It keeps to one endpoint until that fails. Tenants see the causes of failures, so only the log
 * names an address.
 */
final class RemoteRegionClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteRegionClient.class);
    private static final int CONNECTIONS_MAX = 32;
    static final int CALLS_MAX = 2_048;

    /** Bounds each attempt, and the time in which a call may begin one. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Less than servers and load balancers commonly keep an idle connection. */
    private static final Duration IDLE_MAX = Duration.ofSeconds(30);

    /** The buffers of a connection, and the thread's stack. */
    private static final int CALL_BYTES = 32 << 10;

    private static final long LOG_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int LOGGED_LENGTH_MAX = 300;

    private final LinkKey key;
    private final Supplier<CompletableFuture<?>> gate;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("link-call").factory());
    private final Semaphore calls = new Semaphore(CALLS_MAX);
    private final Semaphore connections = new Semaphore(CONNECTIONS_MAX, true);

    /**
     * Held until a call has reserved memory for its body, so at most one encoded body is
     * unaccounted for.
     */
    private final ReentrantLock encoding = new ReentrantLock(true);

    private final int memoryBytesEach;
    private final Semaphore callMemory;

    /**
     * The memory for answers. It is separate from that for requests, so that two calls cannot
     * deadlock.
     */
    private final Semaphore answerMemory;

    private final List<RemoteEndpoint> endpoints = new ArrayList<>();
    private final IdleConnections<RemoteEndpoint> idle =
            new IdleConnections<>(CONNECTIONS_MAX, IDLE_MAX, Optional.empty());
    private int current;
    private long loggedNanos = System.nanoTime() - LOG_EVERY_NANOS;
    private long failures;
    private @Nullable LinkProblem problem;
    private volatile @Nullable RemoteClock clock;

    /** Why the last attempt has brought no authentic answer. */
    record LinkProblem(String cause, long atNanos) {}

    private static final class RemoteEndpoint {
        final URI url;
        final Function<URI, ClientConnection> connector;

        /**
         * The endpoint's wall clock minus the local monotonic clock. It stays valid if the local
         * wall clock is set.
         */
        volatile long offsetMillis = System.currentTimeMillis() - monotonicMillis();

        RemoteEndpoint(URI url, Function<URI, ClientConnection> connector) {
            this.url = url;
            this.connector = connector;
        }
    }

    /** An answer that is not signed. Its message is safe to show, and its details are not. */
    private static final class UnsignedAnswerException extends IOException {
        private static final long serialVersionUID = 1L;

        private final String details;

        UnsignedAnswerException(int status, byte[] body) {
            super(
                    switch (status) {
                        case 200 -> "its answer has a wrong signature";
                        case 400 -> "it refuses the key; compare 'peers' in both regions";
                        case 404 -> "its endpoint is no Stator with global tables";
                        default -> "it answers with the HTTP status " + status;
                    });
            // After a refused signature, further lines quote the signed text. Drop them.
            details =
                    new String(body, 0, Math.min(body.length, LOGGED_LENGTH_MAX), UTF_8)
                            .replaceFirst("(?s)\\\\n.*", "");
        }
    }

    RemoteRegionClient(LinkKey key, Supplier<CompletableFuture<?>> gate, long memoryBytes) {
        this.key = key;
        this.gate = gate;
        memoryBytesEach = Math.clamp(memoryBytes / 2, CALL_BYTES, Integer.MAX_VALUE);
        callMemory = new Semaphore(memoryBytesEach);
        answerMemory = new Semaphore(memoryBytesEach, true);
    }

    /**
     * @param trust empty for Java's authorities
     */
    synchronized void add(URI url, ClientConnection.Route route, Optional<SSLSocketFactory> trust) {
        Dialer dialer = new Dialer(url, route, trust, Optional.empty());
        endpoints.add(
                new RemoteEndpoint(
                        url.resolve(LinkKey.PATH),
                        at -> new ClientConnection(at, dialer, TIMEOUT, LinkCodec.BYTES_MAX)));
        current = ThreadLocalRandom.current().nextInt(endpoints.size());
    }

    private static long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Sends a call. Exactly one of the callbacks runs, once, on any thread. */
    <R extends RemoteAnswer> void call(
            RemoteCall<R> call, Consumer<R> answered, Consumer<ApiError> failed) {
        if (!calls.tryAcquire()) {
            failed.accept(busy().error());
            return;
        }
        try {
            threads.execute(() -> {
                try {
                    run(call, answered, failed);
                } catch (ApiException refused) {
                    failed.accept(refused.error());
                } catch (InterruptedException _) {
                    failed.accept(unreachable("this server stops").error());
                } catch (RuntimeException bug) {
                    LOG.error("a call of the region {} failed", key.toRegion(), bug);
                    failed.accept(unreachable("internal error; see the server's log").error());
                } finally {
                    calls.release();
                }
            });
        } catch (RejectedExecutionException _) {
            failed.accept(unreachable("this server stops").error());
        }
    }

    private <R extends RemoteAnswer> void run(
            RemoteCall<R> call, Consumer<R> answered, Consumer<ApiError> failed)
            throws InterruptedException {
        try (CallPermits held = new CallPermits()) {
            held.acquire(connections, 1);
            byte[] body;
            encoding.lockInterruptibly();
            try {
                body = LinkCodec.encode(call);
                held.acquire(callMemory, Math.min(body.length + CALL_BYTES, memoryBytesEach));
            } finally {
                encoding.unlock();
            }
            if (body.length > LinkCodec.BYTES_MAX) {
                throw ApiException.validation("A call of another region may have 4 MiB at most");
            }
            EndpointAnswer served = send(body, held);
            LinkCodec.deliver(
                    call,
                    served.answer,
                    answered,
                    error -> {
                        // The endpoint's node may be cut off from the others, or list other
                        // accounts.
                        if (error instanceof ApiError.ServiceUnavailable
                                || error instanceof ApiError.AccessDenied) {
                            failOverFrom(served.endpoint);
                        }
                        failed.accept(error);
                    });
        }
    }

    /**
     * The connection and memory permits that one call holds. Waiting for them ends at the call's
     * deadline.
     */
    private final class CallPermits implements AutoCloseable {
        private final long endMillis = monotonicMillis() + TIMEOUT.toMillis();
        private final List<Runnable> releases = new ArrayList<>();

        void acquire(Semaphore from, int permits) throws InterruptedException {
            if (!from.tryAcquire(permits, endMillis - monotonicMillis(), MILLISECONDS)) {
                throw busy();
            }
            releases.add(() -> from.release(permits));
        }

        @Override
        public void close() {
            releases.forEach(Runnable::run);
        }
    }

    private record EndpointAnswer(RemoteEndpoint endpoint, byte[] answer) {}

    /**
     * Tries each endpoint. A stale connection or a wrong signing time does not count as a failure
     * of the endpoint.
     */
    private EndpointAnswer send(byte[] body, CallPermits held) throws InterruptedException {
        String cause = "its clock keeps changing";
        int count = endpointCount();
        for (int attempts = 0, failed = 0;
                failed < count && attempts < 2 * count + 1 && monotonicMillis() < held.endMillis;
                attempts++) {
            awaitGate();
            RemoteEndpoint endpoint = currentEndpoint();
            Optional<ClientConnection> kept = idle.take(endpoint);
            ClientConnection connection =
                    kept.orElseGet(() -> endpoint.connector.apply(endpoint.url));
            try {
                byte[] answer = post(endpoint, connection, body, held);
                idle.keep(endpoint, connection);
                recordSuccess();
                if (answer.length > 0) {
                    return new EndpointAnswer(endpoint, answer);
                }
            } catch (IOException e) {
                connection.close();
                idle.closeAllOf(endpoint);
                cause = causeOf(e);
                if (kept.isEmpty()
                        || e instanceof UnsignedAnswerException
                        || e instanceof SocketTimeoutException) {
                    failed++;
                    recordFailure(
                            endpoint,
                            cause,
                            e instanceof UnsignedAnswerException it ? it.details : e.toString());
                }
            }
        }
        throw unreachable(cause);
    }

    private void awaitGate() throws InterruptedException {
        try {
            gate.get().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ApiException closed
                    ? closed
                    : new IllegalStateException(e);
        }
    }

    private byte[] post(
            RemoteEndpoint endpoint, ClientConnection connection, byte[] body, CallPermits held)
            throws IOException {
        Map<String, String> headers =
                key.sign(
                        endpoint.url.getRawAuthority(),
                        body,
                        Instant.ofEpochMilli(monotonicMillis() + endpoint.offsetMillis));
        long sentMillis = monotonicMillis();
        return connection.post(
                headers,
                ClientConnection.Upload.of(body),
                (status, head, in) -> {
                    long receivedMillis = monotonicMillis();
                    int length = head.getInt(HttpHeaderNames.CONTENT_LENGTH, LinkCodec.BYTES_MAX);
                    try {
                        held.acquire(answerMemory, Math.min(length, memoryBytesEach));
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                        throw new InterruptedIOException();
                    }
                    byte[] answer = in.readAllBytes();
                    long remoteMillis =
                            key.verifyAnswer(headers, head, answer)
                                    .orElseThrow(() -> new UnsignedAnswerException(status, answer));
                    endpoint.offsetMillis = remoteMillis - receivedMillis;
                    clock = new RemoteClock(remoteMillis, sentMillis, receivedMillis);
                    return answer;
                });
    }

    private static String causeOf(IOException failure) {
        return switch (failure) {
            case UnsignedAnswerException _, ClientConnection.TooLongException _ ->
                    String.valueOf(failure.getMessage());
            case SocketTimeoutException _ -> "no answer in " + TIMEOUT.toSeconds() + " s";
            case SSLException tls when tls.getCause() instanceof CertificateException ->
                    "its certificate is not trusted, or is for another name";
            case SSLException tls when !(tls.getCause() instanceof IOException) -> "TLS fails";
            default -> "the connection fails";
        };
    }

    private ApiException unreachable(String cause) {
        return new ApiException(
                new ApiError.ServiceUnavailable(
                        "The region " + key.toRegion() + " is unreachable: " + cause));
    }

    private ApiException busy() {
        return unreachable("too many calls wait for it");
    }

    private synchronized int endpointCount() {
        return endpoints.size();
    }

    private synchronized RemoteEndpoint currentEndpoint() {
        return endpoints.get(current);
    }

    private synchronized void failOverFrom(RemoteEndpoint endpoint) {
        if (currentEndpoint().equals(endpoint)) {
            current = (current + 1) % endpoints.size();
        }
    }

    private synchronized void recordFailure(RemoteEndpoint endpoint, String cause, String details) {
        failOverFrom(endpoint);
        failures++;
        problem = new LinkProblem(cause, System.nanoTime());
        if (problem.atNanos - loggedNanos >= LOG_EVERY_NANOS && !threads.isShutdown()) {
            loggedNanos = problem.atNanos;
            LOG.warn(
                    "a call of the region {} failed at {}: {} ({})",
                    key.toRegion(),
                    endpoint.url.getAuthority(),
                    cause,
                    DisplayText.text(details, LOGGED_LENGTH_MAX));
        }
    }

    private synchronized void recordSuccess() {
        problem = null;
    }

    synchronized Optional<LinkProblem> problem() {
        return Optional.ofNullable(problem);
    }

    /** Returns how far the region's clock is ahead at least; empty without a recent answer. */
    OptionalLong clockOffsetMillis() {
        RemoteClock last = clock;
        return last == null
                ? OptionalLong.empty()
                : last.offsetMillis(System.currentTimeMillis(), monotonicMillis());
    }

    /** Counts the attempts that have brought no authentic answer. */
    synchronized long failures() {
        return failures;
    }

    long heldBytes() {
        return 2L * memoryBytesEach
                - callMemory.availablePermits()
                - answerMemory.availablePermits();
    }

    /** Aborts the calls in flight. */
    @Override
    public void close() {
        threads.shutdownNow();
        idle.close();
    }
}
