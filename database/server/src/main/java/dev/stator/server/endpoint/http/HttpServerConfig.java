package dev.stator.server.endpoint.http;

import dev.stator.server.config.TrustedProxies;
import dev.stator.server.endpoint.console.ConsoleSite;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.sts.Sessions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The address, limits and timeouts of the HTTP server.
 *
 * @param host address or name to listen on; localhost is both loopback addresses
 * @param port 0 lets the system choose one
 * @param eventLoops the number of threads
 * @param region named in the answer to health checks
 * @param console empty to serve none
 * @param remoteRegions the other regions that may call
 */
public record HttpServerConfig(
        String host,
        int port,
        int eventLoops,
        String region,
        Limits limits,
        Timeouts timeouts,
        Optional<ConsoleSite> console,
        BrowserAccess browsers,
        TrustedProxies proxies,
        List<RemoteAccess> remoteRegions,
        Supplier<Sessions> sessions,
        AuditLog audit) {
    public HttpServerConfig(
            String host,
            int port,
            int eventLoops,
            String region,
            Limits limits,
            Timeouts timeouts) {
        this(
                host,
                port,
                eventLoops,
                region,
                limits,
                timeouts,
                Optional.empty(),
                BrowserAccess.ANY,
                TrustedProxies.NONE,
                List.of(),
                () -> Sessions.NONE,
                AuditLog.OFF);
    }

    public HttpServerConfig {
        require(port >= 0 && port <= 65_535, "port", port);
        require(eventLoops > 0, "eventLoops", eventLoops);
    }

    /** Returns a configuration for the loopback address, with one event loop for each processor. */
    public static HttpServerConfig local(int port) {
        return new HttpServerConfig(
                "127.0.0.1",
                port,
                Runtime.getRuntime().availableProcessors(),
                "us-east-1",
                Limits.DEFAULT,
                Timeouts.DEFAULT);
    }

    /**
     * Bounds on what clients can make the server hold.
     *
     * @param connections the most open connections; {@link OpenConnections} describes what happens
     *     beyond it
     * @param bodyBytes the largest body, also after decompression; a larger one gets 413
     * @param headerBytes the size of all headers; more gets 400
     * @param requestLineBytes the longest request line; a longer one gets 400
     * @param pipelined the number of unanswered requests at which a connection is no longer read
     * @param bufferedBytes the memory of all connections for requests, responses and {@linkplain
     *     Reservation work in flight}; a request that does not fit gets 503
     */
    public record Limits(
            int connections,
            int bodyBytes,
            int headerBytes,
            int requestLineBytes,
            int pipelined,
            long bufferedBytes) {
        public static final Limits DEFAULT = buffering(256L << 20);

        public static Limits buffering(long bufferedBytes) {
            return new Limits(10_000, 16 << 20, 16 << 10, 16 << 10, 16, bufferedBytes);
        }

        public Limits {
            require(connections > 0, "connections", connections);
            require(bodyBytes > 0, "bodyBytes", bodyBytes);
            require(headerBytes > 0, "headerBytes", headerBytes);
            require(requestLineBytes > 0, "requestLineBytes", requestLineBytes);
            require(pipelined > 0, "pipelined", pipelined);
            require(bufferedBytes > 0, "bufferedBytes", bufferedBytes);
        }
    }

    /**
     * How long the server waits.
     *
     * @param idle for the first or next request, its headers included. It is longer than clients
     *     keep unused connections (60 s in Java's SDK, 90 s in Go, 120 s in .NET): a server that
     *     closes first may lose a request in flight
     * @param body for the rest of a request whose headers have arrived; then it is answered with
     *     408
     * @param answer for the answer to a request; then it is answered with 500
     * @param write for a client that does not read its answers
     * @param linger for a client to read the last answer and disconnect
     * @param close for the requests in flight, when the server is closed
     */
    public record Timeouts(
            Duration idle,
            Duration body,
            Duration answer,
            Duration write,
            Duration linger,
            Duration close) {
        public static final Timeouts DEFAULT =
                new Timeouts(
                        Duration.ofSeconds(180),
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(5));

        public Timeouts {
            for (Duration timeout : new Duration[] {idle, body, answer, write, linger, close}) {
                require(timeout.isPositive(), "timeout", timeout);
            }
        }

        /** Returns how often timeouts are checked, so that none is more than an eighth late. */
        long tickMillis() {
            long shortest = Long.MAX_VALUE;
            for (Duration timeout : new Duration[] {idle, body, answer, write, linger}) {
                shortest = Math.min(shortest, timeout.toMillis());
            }
            return Math.clamp(shortest / 8, 5, 1_000);
        }
    }

    private static void require(boolean holds, String name, Object value) {
        if (!holds) {
            throw new IllegalArgumentException(name + " is out of range: " + value);
        }
    }
}
