package dev.stator.server.security.sts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.nimbusds.jose.jwk.JWKSet;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Issuer;
import dev.stator.server.network.outbound.ClientConnection;
import dev.stator.server.network.outbound.Dialer;
import dev.stator.server.security.tls.CertificateFile;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the public keys of one issuer of web tokens from one URL, on its own thread. Any thread
 * may call it, and no call waits for the network.
 *
 * <p>The thread fetches on a schedule, and when a token matches none of the keys. Sending such a
 * token needs no credentials, so those fetches have a minimum interval. Within that interval, a
 * token waits only for a fetch that is already in flight. A failure leaves the last keys in force.
 */
final class KeyFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(KeyFetcher.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int ANSWER_BYTES_MAX = 256 << 10;
    private static final int KEYS_MAX = 100;
    private static final int CAUSE_LENGTH_MAX = 300;

    /**
     * The most tokens that wait for a fetch. Further ones are refused at once, and SDKs retry them.
     */
    private static final int WAITERS_MAX = 100;

    private final String issuer;
    private final FetchIntervals intervals;
    private final Thread thread = Thread.ofVirtual().name("issuer-keys").unstarted(this::run);

    private volatile Issuer.AtUrl source;
    private volatile JWKSet keys = new JWKSet();
    private volatile Consumer<JWKSet> saver = _ -> {};

    /** Why the last fetch has failed; empty if it has not. */
    private volatile String failure = "";

    private long dueNanos = System.nanoTime();
    private long requestAllowedAtNanos = dueNanos;
    private boolean isRequested;
    private boolean isClosed;
    private int waiters;
    private CompletableFuture<Boolean> latest = CompletableFuture.completedFuture(true);
    private CompletableFuture<Boolean> next = new CompletableFuture<>();

    /**
     * The time between two fetches.
     *
     * @param onRequest the minimum between fetches that tokens cause
     */
    record FetchIntervals(Duration periodic, Duration afterFailure, Duration onRequest) {
        static final FetchIntervals DEFAULT =
                new FetchIntervals(
                        Duration.ofMinutes(5), Duration.ofSeconds(10), Duration.ofSeconds(5));
    }

    KeyFetcher(String issuer, Issuer.AtUrl source, FetchIntervals intervals) {
        this.issuer = issuer;
        this.source = source;
        this.intervals = intervals;
    }

    /**
     * @param saved the keys to use until the first fetch succeeds
     * @param saver gets the keys of each fetch
     */
    void start(JWKSet saved, Consumer<JWKSet> saver) {
        this.keys = saved;
        this.saver = saver;
        thread.start();
    }

    /**
     * Applies a change of the trusted authorities or the proxy for the same URL, and fetches at
     * once.
     */
    synchronized void updateSource(Issuer.AtUrl changed) {
        if (!changed.equals(source)) {
            source = changed;
            dueNanos = System.nanoTime();
            notifyAll();
        }
    }

    JWKSet keys() {
        return keys;
    }

    boolean isFailing() {
        return !failure.isEmpty() || keys.isEmpty();
    }

    /**
     * Requests a fetch. The result completes with true when one has ended, and with false after a
     * timeout or if there is none to wait for.
     */
    synchronized CompletableFuture<Boolean> refresh() {
        isRequested = true;
        notifyAll();
        CompletableFuture<Boolean> awaited =
                System.nanoTime() - requestAllowedAtNanos >= 0 ? next : latest;
        if (awaited.isDone() || waiters == WAITERS_MAX) {
            return CompletableFuture.completedFuture(false);
        }
        waiters++;
        return awaited.copy().completeOnTimeout(false, TIMEOUT.toNanos(), NANOSECONDS);
    }

    Optional<Condition> condition() {
        String cause = failure;
        if (cause.isEmpty()) {
            return Optional.empty();
        }
        String message =
                "the keys of the issuer %s cannot be fetched from %s: %s; %s"
                        .formatted(issuer, source, cause, consequence());
        return Optional.of(new Condition(AlarmKind.ISSUER_KEYS_NOT_FETCHED, issuer, message));
    }

    private String consequence() {
        return keys.isEmpty()
                ? "all its tokens are refused"
                : "the keys that were fetched last stay in force";
    }

    /** Stops the thread. A fetch in flight is not interrupted, and ends within its timeout. */
    synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    private void run() {
        try {
            while (awaitNextFetch()) {
                Issuer.AtUrl used = source;
                attempt(used);
                finish(used).complete(true);
            }
        } catch (InterruptedException _) {
            LOG.debug("the keys of {} are no longer fetched", issuer);
        }
    }

    /** Waits until a fetch is due. Returns false once the fetcher is closed. */
    private synchronized boolean awaitNextFetch() throws InterruptedException {
        while (!isClosed) {
            long now = System.nanoTime();
            long waitNanos =
                    Math.min(
                            dueNanos - now,
                            isRequested ? requestAllowedAtNanos - now : Long.MAX_VALUE);
            if (waitNanos > 0) {
                NANOSECONDS.timedWait(this, waitNanos);
                continue;
            }
            if (isRequested && now - requestAllowedAtNanos >= 0) {
                requestAllowedAtNanos = now + intervals.onRequest.toNanos();
            }
            isRequested = false;
            latest = next;
            next = new CompletableFuture<>();
            return true;
        }
        return false;
    }

    /** Schedules the next fetch, and returns the future of the one that has just ended. */
    private synchronized CompletableFuture<Boolean> finish(Issuer.AtUrl used) {
        if (used.equals(source)) {
            dueNanos =
                    System.nanoTime()
                            + (failure.isEmpty() ? intervals.periodic : intervals.afterFailure)
                                    .toNanos();
        }
        waiters = 0;
        return latest;
    }

    private void attempt(Issuer.AtUrl from) {
        try {
            keys = fetch(from);
        } catch (IOException | RuntimeException e) {
            String cause =
                    (e instanceof ConfigException refused ? refused.line() : e.toString())
                            .replaceAll("[^ -~]", "?");
            cause = cause.substring(0, Math.min(cause.length(), CAUSE_LENGTH_MAX));
            if (!cause.equals(failure)) {
                LOG.warn(
                        "the keys of the issuer {} cannot be fetched from {}: {}; {}",
                        issuer,
                        from,
                        cause,
                        consequence());
            }
            failure = cause;
            return;
        }
        if (!failure.isEmpty()) {
            LOG.info("the keys of the issuer {} are fetched again", issuer);
        }
        failure = "";
        saver.accept(keys);
    }

    private static JWKSet fetch(Issuer.AtUrl from) throws IOException {
        Dialer dialer =
                new Dialer(
                        from.url(),
                        ClientConnection.Route.EXTERNAL,
                        Optional.of(from.authorities())
                                .filter(own -> !own.isEmpty())
                                .map(CertificateFile::trusting),
                        from.proxy());
        ClientConnection.BufferedAnswer answer;
        try (var connection = new ClientConnection(from.url(), dialer, TIMEOUT, ANSWER_BYTES_MAX)) {
            answer = connection.get(Map.of("Accept", "application/jwk-set+json, application/json"));
        }
        if (answer.status() != 200) {
            throw new ConfigException(
                    "the answer has the status "
                            + answer.status()
                            + (answer.status() / 100 == 3 ? ", and no redirect is followed" : ""));
        }
        JWKSet fetched = Issuer.publicKeys("the answer", new String(answer.body(), UTF_8));
        if (fetched.size() > KEYS_MAX) {
            throw new ConfigException("the answer has more than " + KEYS_MAX + " keys");
        }
        return fetched;
    }
}
