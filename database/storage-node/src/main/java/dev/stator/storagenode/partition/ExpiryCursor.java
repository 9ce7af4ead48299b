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
 * Where in the order of their times it is looked for items that have expired. A store goes slowly
 * over what was deleted not long ago; so a look begins where the last one ended, or at an earlier
 * time that the store was given since. Now and then one begins with the oldest time, so that
 * nothing is left behind for good.
 */
final class ExpiryCursor {
    static final long OLDEST_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Expiry OLDEST = new Expiry(0, PlacementKey.FIRST);

    private Expiry next = OLDEST;
    private long oldestAtNanos;

    /** Where the last look ended. */
    private long toSeconds;

    /** The earliest time that has come into the store since the last look began. */
    private long addedSeconds = Long.MAX_VALUE;

    /** Times that are committed, and not yet in the store. */
    private final ArrayDeque<AddedTime> committed = new ArrayDeque<>();

    private record AddedTime(long lsn, long seconds) {}

    /** An item expires at a time, in seconds since 1970, from this entry on. */
    void committed(long lsn, long seconds) {
        committed.add(new AddedTime(lsn, seconds));
    }

    /** The store has the log up to here. */
    void applied(long lsn) {
        AddedTime first = committed.peek();
        while (first != null && first.lsn() <= lsn) {
            addedSeconds = Math.min(addedSeconds, first.seconds());
            committed.remove();
            first = committed.peek();
        }
    }

    /** The next look is to begin with the oldest time. */
    void restart() {
        next = OLDEST;
    }

    /** A look begins, at what lies before the present second. */
    StoreRange begin(GroupId group, long nowSeconds, long nowNanos) {
        if (next.equals(OLDEST) || oldestAtNanos - nowNanos <= 0) {
            next = OLDEST;
            oldestAtNanos = nowNanos + OLDEST_EVERY_NANOS;
        }
        backTo(Math.min(addedSeconds, nowSeconds)); // The clock may have gone back.
        addedSeconds = Long.MAX_VALUE;
        long oldestSeconds = ExpiryRule.oldestSeconds(nowSeconds);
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
     * Nothing is left to be done of what the look found.
     *
     * @param more whether there was more than it could take
     */
    void passed(List<Expiry> found, boolean more) {
        next =
                more
                        ? new Expiry(found.getLast().seconds(), found.getLast().key().next())
                        : new Expiry(toSeconds, PlacementKey.FIRST);
    }
}
