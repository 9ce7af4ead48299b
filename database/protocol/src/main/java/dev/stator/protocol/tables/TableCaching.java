package dev.stator.protocol.tables;

import java.util.concurrent.TimeUnit;

/** How long a router may go by a cached table. Auto-admin relies on these bounds. */
public final class TableCaching {
    /**
     * How long what MemDS told of a table is used without waiting for its next answer. Auto-admin
     * lets a change of a table take effect only when MemDS has known it for longer, so that no
     * router goes by the table as it was before. Above what a MemDS node takes that answers, so
     * that nobody waits who uses a table all the time.
     */
    public static final long MAX_TABLE_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * How long routers of other processes may use what they were told of a table before MemDS
     * learnt of a change: half as long again, since their clocks are others. Routers in the process
     * of the MemDS nodes see the change when these confirm it ({@code RouterPlace.tableChanges}).
     */
    public static final long CACHES_ELSEWHERE_NANOS = MAX_TABLE_AGE_NANOS * 3 / 2;

    private TableCaching() {}
}
