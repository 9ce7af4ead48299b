package dev.stator.server.network.rpc;

import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The metrics of a node's connections to other nodes. */
public final class RpcMetrics {
    private static final double SECONDS_PER_DAY = 86_400;
    private static final double MILLIS_PER_SECOND = 1_000;

    private RpcMetrics() {}

    public static void addTo(
            Scrape all, RpcServer server, Optional<RpcTls> security, WallClocks clocks) {
        all.add(Metric.WALL_CLOCK_OFFSET_SECONDS, clocks.offMillis() / MILLIS_PER_SECOND);
        all.add(Metric.RPC_CONNECTIONS, server.connections(true), "true");
        all.add(Metric.RPC_CONNECTIONS, server.connections(false), "false");
        security.ifPresent(tls -> {
            Duration left = Duration.between(Instant.now(), tls.certificate().expiry());
            all.add(Metric.RPC_CERTIFICATE_DAYS_LEFT, left.toSeconds() / SECONDS_PER_DAY);
            all.add(Metric.RPC_REFUSED, tls.refused().total());
        });
    }
}
