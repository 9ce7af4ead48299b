package dev.stator.core.autoadmin;

import java.util.concurrent.TimeUnit;

/**
 * How long things hold.
 *
 * @param routerCacheNanos for how long a router may go by a table as it was before a change that
 *     every MemDS node knows; zero where these let all routers know
 * @param standInAfterNanos how long a node is away before log replicas stand in for its own
 * @param replaceAfterNanos how long it is away before others get its replicas for good
 */
public record AdminPeriods(
        long routerCacheNanos,
        StreamPeriods streams,
        long standInAfterNanos,
        long replaceAfterNanos) {
    /** Longer than most restarts of a process. */
    private static final long STAND_IN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** Long enough for a restart, and for a machine that is started anew. */
    private static final long REPLACE_AFTER_NANOS = TimeUnit.MINUTES.toNanos(10);

    public static AdminPeriods of(long routerCacheNanos) {
        return new AdminPeriods(
                routerCacheNanos, StreamPeriods.DEFAULT, STAND_IN_AFTER_NANOS, REPLACE_AFTER_NANOS);
    }

    public AdminPeriods withAbsence(long standInNanos, long replaceNanos) {
        return new AdminPeriods(routerCacheNanos, streams, standInNanos, replaceNanos);
    }

    public AdminPeriods withStreams(StreamPeriods periods) {
        return new AdminPeriods(routerCacheNanos, periods, standInAfterNanos, replaceAfterNanos);
    }
}
