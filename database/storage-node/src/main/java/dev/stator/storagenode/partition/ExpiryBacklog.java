package dev.stator.storagenode.partition;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command.Expiry;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Counts the expired items that are not deleted yet. It scans their expiry times in order, a
 * bounded number at a time, and subtracts those that expiry deletes. An item that a client deletes
 * stays in the count until the backlog is empty.
 */
final class ExpiryBacklog {
    /** The most items that one scan counts. */
    static final int COUNTED_MAX = 10_000;

    private static final long COUNT_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Expiry OLDEST = new Expiry(0, PlacementKey.FIRST);

    private long items;
    private long oldestSeconds;

    /** The expiry times before this one are counted. */
    private Expiry countedTo = OLDEST;

    private long countAtNanos;

    /** Makes the first count due at once. It is called when expiry starts. */
    void countFrom(long nowNanos) {
        countAtNanos = nowNanos;
    }

    ExpiredItems size() {
        return oldestSeconds == 0 ? ExpiredItems.NONE : new ExpiredItems(items, oldestSeconds);
    }

    /** Resets the count: no item has expired, or this replica has stopped expiring them. */
    void clear() {
        items = 0;
        oldestSeconds = 0;
        countedTo = OLDEST;
    }

    /**
     * Takes the oldest expired items.
     *
     * @param more whether there may be others
     */
    void found(List<Expiry> first, boolean more) {
        oldestSeconds = first.getFirst().seconds();
        items = more ? Math.max(items, first.size()) : first.size();
        if (countedTo.equals(OLDEST)) {
            countedTo = after(first.getLast());
        }
    }

    /** Returns the range of expiry times to count now, if a count is due. */
    Optional<StoreRange> uncounted(GroupId group, long nowSeconds, long nowNanos) {
        if (countedTo.seconds() >= nowSeconds || countAtNanos - nowNanos > 0) {
            return Optional.empty();
        }
        countAtNanos = nowNanos + COUNT_EVERY_NANOS;
        return Optional.of(StoreKey.expiries(group, countedTo, nowSeconds));
    }

    void counted(int more, Expiry last) {
        items += more;
        countedTo = after(last);
    }

    void deleted(int gone) {
        items = Math.max(0, items - gone);
    }

    private static Expiry after(Expiry last) {
        return new Expiry(last.seconds(), last.key().next());
    }
}
