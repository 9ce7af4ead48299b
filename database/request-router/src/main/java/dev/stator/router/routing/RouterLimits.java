package dev.stator.router.routing;

import dev.stator.protocol.tables.TableCaching;
import java.util.concurrent.TimeUnit;

/**
 * A router's timeouts and bounds.
 *
 * @param deadlineMillis the timeout of a request. It exceeds a leader failover (about 2.5 s), so
 *     that requests survive one. On expiry the error is ServiceUnavailable if nothing was done, and
 *     otherwise InternalServerError
 * @param memDsMillis how long a MemDS node may take before another is tried
 * @param readMillis how long a replica may take for a read before another is tried. A write waits
 *     until the deadline, since it is retried only if nothing was done
 * @param suspicionMillis how long an unresponsive node is avoided, unless there is no other or
 *     another is behind. Then one request probes it
 * @param roundTripMillis the longest round trip between two zones; zero if they are near each other
 */
public record RouterLimits(
        int deadlineMillis,
        int memDsMillis,
        int readMillis,
        int suspicionMillis,
        int roundTripMillis) {
    public static final RouterLimits DEFAULT = across(0);

    /**
     * Bounds the MemDS queries in flight. At the bound a cache hit sends no query, and a miss
     * waits.
     */
    static final int MAX_MEMDS_QUERIES = 65_536;

    /** Beyond this, the least recently used table is evicted. */
    static final int MAX_CACHED_TABLES = 10_000;

    /** Beyond this, a cluster in one process evicts tables that may have changed. */
    static final int MAX_STALE_TABLES = 100;

    /** Beyond this, the least recently used route is evicted. */
    static final int MAX_CACHED_PARTITIONS = 100_000;

    /** A table that is unused for this long is evicted, since it may have been deleted. */
    static final long MAX_UNUSED_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** The tokens of a full {@link RetryBudget}. */
    public static final int RETRIES_AT_ONCE = 1_000;

    /** How many leader hints one call follows before it backs off. */
    static final int MAX_REDIRECTS = 3;

    /**
     * Returns the bounds for zones that are this far apart. Only the waits for answers grow.
     * Auto-admin relies on {@link TableCaching#MAX_TABLE_AGE_NANOS}, so that stays, and nodes may
     * disagree on the round trip.
     */
    public static RouterLimits across(int roundTripMillis) {
        return new RouterLimits(
                5_000, 200 + roundTripMillis, 500 + 2 * roundTripMillis, 2_000, roundTripMillis);
    }

    /** Returns these bounds, with more time for a replica to answer a read. */
    public RouterLimits withLongerReads(int moreMillis) {
        return new RouterLimits(
                deadlineMillis,
                memDsMillis,
                readMillis + moreMillis,
                suspicionMillis,
                roundTripMillis);
    }

    public long roundTripNanos() {
        return TimeUnit.MILLISECONDS.toNanos(roundTripMillis);
    }
}
