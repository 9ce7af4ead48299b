package dev.stator.core.admission;

import java.util.concurrent.TimeUnit;

/**
 * Tells an overload from a pause, by the waiting times of the items that leave one queue. The queue
 * <i>stands</i> once its items have all waited longer than {@link #WAIT_NANOS_MAX}, for {@link
 * #STANDING_NANOS}. The queue that a pause leaves is worked off sooner.
 */
final class StandingQueue {
    /** Above what routers aim at: they refuse whole requests, a node only parts of a batch. */
    static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    static final long STANDING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A queue stands until an item has waited less than this. */
    private static final long DRAINED_NANOS = WAIT_NANOS_MAX / 2;

    private boolean isLong;
    private long longSinceNanos;
    private long takenAtNanos;

    /** Takes note of an item that leaves, and returns whether it is refused for overload. */
    boolean refuses(long waitedNanos, long nowNanos) {
        // An item that arrived after the queue was last seen tells of another queue.
        if (waitedNanos < DRAINED_NANOS || nowNanos - waitedNanos - takenAtNanos > 0) {
            isLong = false;
        }
        takenAtNanos = nowNanos;
        if (!isLong && waitedNanos > WAIT_NANOS_MAX) {
            isLong = true;
            longSinceNanos = nowNanos;
        }
        return isLong
                && nowNanos - longSinceNanos >= STANDING_NANOS
                && waitedNanos > WAIT_NANOS_MAX;
    }
}
