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
 * How many items of a partition have expired and are still there. They are counted along the order
 * of their times, a bounded part at a time; what is deleted is subtracted. What clients delete
 * meanwhile counts until nothing is left that has expired.
 */
final class ExpiryBacklog {
    /** What is counted at a time, and how often. */
    static final int COUNTED_MAX = 10_000;

    private static final long COUNT_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Expiry OLDEST = new Expiry(0, PlacementKey.FIRST);

    private long items;
    private long oldestSeconds;

    /** What lies before is counted. */
    private Expiry countedTo = OLDEST;

    private long countAtNanos;

    /** Items begin to expire here: the first count is due at once. */
    void countFrom(long nowNanos) {
        countAtNanos = nowNanos;
    }

    ExpiredItems size() {
        return oldestSeconds == 0 ? ExpiredItems.NONE : new ExpiredItems(items, oldestSeconds);
    }

    /** No item has expired, or this replica is not the one to know. */
    void clear() {
        items = 0;
        oldestSeconds = 0;
        countedTo = OLDEST;
    }

    /**
     * These are the first ones that have expired.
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

    /** What may have expired and is to be counted now, if anything. */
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
