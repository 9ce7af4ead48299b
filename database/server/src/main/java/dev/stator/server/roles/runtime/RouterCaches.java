package dev.stator.server.roles.runtime;

import dev.stator.protocol.tables.TableCaching;

/**
 * What routers remember of tables.
 *
 * @param tablesChanged tells the routers of this process; from any thread
 * @param routerCacheNanos for how long other routers may go by what they were told before
 */
public record RouterCaches(Runnable tablesChanged, long routerCacheNanos) {
    /** There are no routers in this process. */
    public static final RouterCaches ELSEWHERE =
            new RouterCaches(() -> {}, TableCaching.CACHES_ELSEWHERE_NANOS);
}
