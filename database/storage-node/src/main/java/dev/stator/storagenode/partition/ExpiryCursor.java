package dev.stator.storagenode.partition;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command.Expiry;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.GroupId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The position at which the next scan for expired items begins. The store is slow to skip recently
 * deleted rows. So a scan begins where the last one ended, or at an earlier expiry time that was
 * written since. Once a minute a scan begins at the oldest time, so that no item is missed forever.
 */
final class ExpiryCursor {
    static final long OLDEST_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Expiry OLDEST = new Expiry(0, PlacementKey.FIRST);

    private Expiry next = OLDEST;
    private long oldestAtNanos;

    /** The end of the last scan's range. */
    private long toSeconds;

    /** The earliest time that has come into the store since the last scan began. */
    private long addedSeconds = Long.MAX_VALUE;

    /** Times that are committed, and not yet in the store. */
    private final ArrayDeque<AddedTime> committed = new ArrayDeque<>();

    private record AddedTime(long lsn, long seconds) {}

    /** Notes that a committed entry gives an item this expiry time, in seconds since 1970. */
    void committed(long lsn, long seconds) {
        committed.add(new AddedTime(lsn, seconds));
    }

    /** Notes that the store has applied the log up to this LSN. */
    void applied(long lsn) {
        AddedTime first = committed.peek();
        while (first != null && first.lsn() <= lsn) {
            addedSeconds = Math.min(addedSeconds, first.seconds());
            committed.remove();
            first = committed.peek();
        }
    }

    /** Makes the next scan begin at the oldest time. */
    void restart() {
        next = OLDEST;
    }

    /** Begins a scan, and returns its range, which ends before the current second. */
    StoreRange begin(GroupId group, ExpiryClock clock, long nowNanos) {
        long nowSeconds = clock.nowSeconds();
        if (next.equals(OLDEST) || oldestAtNanos - nowNanos <= 0) {
            next = OLDEST;
            oldestAtNanos = nowNanos + OLDEST_EVERY_NANOS;
        }
        backTo(Math.min(addedSeconds, nowSeconds)); // The clock may have gone back.
        addedSeconds = Long.MAX_VALUE;
        long oldestSeconds = clock.oldestSeconds();
        if (next.seconds() < oldestSeconds) {
            next = new Expiry(oldestSeconds, PlacementKey.FIRST);
        }
        toSeconds = nowSeconds;
        return StoreKey.expiries(group, next, toSeconds);
    }

    private void backTo(long seconds) {
        if (seconds <= next.seconds()) {
            next = new Expiry(seconds, PlacementKey.FIRST);
        }
    }

    /**
     * Moves past the items of the last scan, which are all handled.
     *
     * @param more whether that scan stopped at its limit
     */
    void passed(List<Expiry> found, boolean more) {
        next =
                more
                        ? new Expiry(found.getLast().seconds(), found.getLast().key().next())
                        : new Expiry(toSeconds, PlacementKey.FIRST);
    }
}
