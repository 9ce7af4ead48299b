package dev.stator.router.routing;

import dev.stator.protocol.tables.TableCaching;
import java.util.concurrent.TimeUnit;

/**
 * The bounds of a router.
 *
 * @param deadlineMillis what a request may take. It is above the time in which a group gets a new
 *     leader (about 2.5 s), so that requests ride that out. At the bound: ServiceUnavailable if
 *     nothing was done, else InternalServerError
 * @param memDsMillis what a MemDS node may take before another one is asked
 * @param readMillis what a replica may take for a read before another one is asked. A write is
 *     waited for until the deadline, since it is not tried again unless nothing was done
 * @param suspicionMillis how long a node that did not answer is only asked when there is no other
 *     one, or another one is behind; then one request tries it
 * @param roundTripMillis the longest round trip between two zones; zero if they are near each other
 */
public record RouterLimits(
        int deadlineMillis,
        int memDsMillis,
        int readMillis,
        int suspicionMillis,
        int roundTripMillis) {
    public static final RouterLimits DEFAULT = across(0);

    /** Asks of MemDS in flight. At the bound a hit is used without asking, and a miss waits. */
    static final int MAX_MEMDS_QUERIES = 65_536;

    /** At the bound the least recently used one is forgotten. */
    static final int MAX_CACHED_TABLES = 10_000;

    /** At the bound the least recently used one is forgotten. */
    static final int MAX_CACHED_PARTITIONS = 100_000;

    /** A table that was not used for so long is forgotten: it may have been deleted. */
    static final long MAX_UNUSED_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** The tokens of a full {@link RetryBudget}. */
    public static final int RETRIES_AT_ONCE = 1_000;

    /** Times that one call follows a replica's word on who leads before it backs off. */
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

    public long roundTripNanos() {
        return TimeUnit.MILLISECONDS.toNanos(roundTripMillis);
    }
}
