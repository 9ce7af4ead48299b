package dev.stator.controlplane.autoadmin.context;

import java.util.concurrent.TimeUnit;

/**
 * The periods that auto-admin works with.
 *
 * @param routerCacheNanos how long a router may still use a table's old state after every MemDS
 *     node knows the new one; zero if MemDS notifies all routers
 * @param logReplicaAfterNanos how long a node is down before log replicas take over the votes of
 *     its replicas
 * @param replaceAfterNanos how long a node is down before its replicas move permanently
 * @param roundTripNanos the longest round trip between two zones; zero if they are near each other
 */
public record AdminPeriods(
        long routerCacheNanos,
        StreamPeriods streams,
        long logReplicaAfterNanos,
        long replaceAfterNanos,
        long roundTripNanos) {
    /** The default is longer than most restarts of a process. */
    private static final long LOG_REPLICA_AFTER_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** The default leaves time to reboot a machine. */
    private static final long REPLACE_AFTER_NANOS = TimeUnit.MINUTES.toNanos(10);

    public static AdminPeriods of(long routerCacheNanos) {
        return new AdminPeriods(
                routerCacheNanos,
                StreamPeriods.DEFAULT,
                LOG_REPLICA_AFTER_NANOS,
                REPLACE_AFTER_NANOS,
                0);
    }

    public AdminPeriods withDownTimeouts(long logReplicaNanos, long replaceNanos) {
        return new AdminPeriods(
                routerCacheNanos, streams, logReplicaNanos, replaceNanos, roundTripNanos);
    }

    public AdminPeriods withStreams(StreamPeriods periods) {
        return new AdminPeriods(
                routerCacheNanos, periods, logReplicaAfterNanos, replaceAfterNanos, roundTripNanos);
    }

    public AdminPeriods withRoundTrip(long nanos) {
        return new AdminPeriods(
                routerCacheNanos, streams, logReplicaAfterNanos, replaceAfterNanos, nanos);
    }
}
