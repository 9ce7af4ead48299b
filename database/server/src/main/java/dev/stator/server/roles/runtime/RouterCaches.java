package dev.stator.server.roles.runtime;

import dev.stator.protocol.tables.TableCaching;

/**
 * How a change of a table reaches the routers' caches.
 *
 * @param tablesChanged notifies the routers of this process; any thread may run it
 * @param routerCacheNanos how long other routers may use their cached metadata
 */
public record RouterCaches(Runnable tablesChanged, long routerCacheNanos) {
    /** There are no routers in this process. */
    public static final RouterCaches ELSEWHERE =
            new RouterCaches(() -> {}, TableCaching.CACHES_ELSEWHERE_NANOS);
}
