package dev.stator.archive.spool;

import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Finds out whether a node uploads to the location that the archiver reads: the epoch of its orders
 * must have a manifest there. One thread calls {@link #step}; any thread calls the rest.
 */
public final class LocationCheck {
    /**
     * The pause before each check. The archiver publishes its first manifest at once, so this is
     * enough.
     */
    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongFunction<Epoch> epochs;
    private final String location;
    private volatile long ordered;
    private volatile long missing;
    private long found;
    private long awaited;
    private long dueNanos;

    /**
     * @param epochs returns the cluster's epoch of a number, in the node's store
     */
    public LocationCheck(LongFunction<Epoch> epochs, String location) {
        this.epochs = epochs;
        this.location = location;
    }

    /** Takes the epoch from the orders, and returns whether a step is due. */
    public boolean apply(ArchiveOrders orders) {
        long before = ordered;
        ordered = orders.epoch();
        return orders.epoch() != before;
    }

    /** Returns the time until the next step. */
    public long step(long nowNanos) {
        long epoch = ordered;
        if (epoch == 0 || epoch == found) {
            return Long.MAX_VALUE;
        }
        if (epoch == awaited && nowNanos - dueNanos < 0) {
            return dueNanos - nowNanos;
        }
        if (epoch == awaited) {
            check(epoch);
        }
        awaited = epoch;
        dueNanos = nowNanos + PAUSE_NANOS;
        return PAUSE_NANOS;
    }

    private void check(long epoch) {
        try {
            boolean isThere = !new Manifests(epochs.apply(epoch)).numbersAbove(0).isEmpty();
            found = isThere ? epoch : 0;
            missing = isThere ? 0 : epoch;
        } catch (IOException _) {
            // The uploads report an outage.
        }
    }

    /** Adds the error of a wrong location to a report, unless it has another error. */
    public ArchiveReport withError(ArchiveReport report) {
        ArchiveReport.Spool spool = report.spool();
        if (missing == 0 || missing != ordered || !spool.lastError().isEmpty()) {
            return report;
        }
        String error =
                "%s has no manifest of the cluster's epoch. Give all nodes the same 'archive', and check that it is mounted"
                        .formatted(location);
        return new ArchiveReport(
                report.uploads(),
                report.servedRequest(),
                report.fullCopiesInProgress(),
                new ArchiveReport.Spool(spool.bytes(), spool.ageMillis(), spool.lostBytes(), error),
                report.scrubRequests(),
                report.heldGroups());
    }
}
