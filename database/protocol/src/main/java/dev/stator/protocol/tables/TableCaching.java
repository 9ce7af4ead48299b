package dev.stator.protocol.tables;

import java.util.concurrent.TimeUnit;

/** How long a router may use a cached table. Auto-admin relies on these bounds. */
public final class TableCaching {
    /**
     * How long a router uses a cached table without waiting for MemDS. Auto-admin lets a change
     * take effect only when MemDS has known it for longer, so no router still uses the old table.
     * The time exceeds MemDS's usual latency, so requests to a busy table never wait.
     */
    public static final long MAX_TABLE_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * How long routers in other processes may use an outdated table. The extra half allows for
     * their different clocks. Routers in the process of the MemDS nodes see a change as soon as
     * those confirm it ({@code RouterEnvironment.tableChanges}).
     */
    public static final long CACHES_ELSEWHERE_NANOS = MAX_TABLE_AGE_NANOS * 3 / 2;

    private TableCaching() {}
}
