package dev.stator.server.faults;

import dev.stator.model.table.TableDescriptor;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** How far a stale read goes back. */
final class Staleness {
    /** DynamoDB's replicas and indexes usually catch up within this time. */
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private Staleness() {}

    /**
     * Returns what a read may see in place of a table's items, the last write first. An order
     * reaches back to its own time, so that a slow test gets it too.
     */
    static List<OldVersion> versions(FaultScope scope, TableDescriptor table, Occasion.Draw draw) {
        long nanos = draw.orderedAtNanos().orElseGet(() -> System.nanoTime() - WINDOW_NANOS);
        return scope.region().oldVersions().since(table.id(), nanos);
    }

    /** Returns how many of the last writes a read misses. Each further one is half as likely. */
    static int writesBehind(Occasion.Draw draw, int writes) {
        int further = Long.numberOfTrailingZeros(draw.random().nextLong());
        return draw.isOrdered() ? 1 : Math.min(writes, 1 + further);
    }
}
