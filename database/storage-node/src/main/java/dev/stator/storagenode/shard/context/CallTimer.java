package dev.stator.storagenode.shard.context;

import dev.stator.protocol.items.CallTimes;

/** Adds up what one call waits for at its replica. The shard's thread owns it. */
public final class CallTimer {
    private final long arrivedNanos;
    private final long queueNanos;
    private Wait wait = Wait.DISK;
    private long sinceNanos;
    private long lockNanos;
    private long diskNanos;
    private long followersNanos;

    /** See {@link CallTimes}. */
    public enum Wait {
        LOCK,
        DISK,
        FOLLOWERS
    }

    CallTimer(long queueNanos, long nowNanos) {
        this.queueNanos = queueNanos;
        this.arrivedNanos = nowNanos;
        this.sinceNanos = nowNanos;
    }

    /** Returns when the shard began the call. */
    public long arrivedNanos() {
        return arrivedNanos;
    }

    /** Ends the present wait, and begins another. */
    public void await(Wait next, long nowNanos) {
        long nanos = nowNanos - sinceNanos;
        switch (wait) {
            case LOCK -> lockNanos += nanos;
            case DISK -> diskNanos += nanos;
            case FOLLOWERS -> followersNanos += nanos;
        }
        wait = next;
        sinceNanos = nowNanos;
    }

    long totalNanos(long nowNanos) {
        return queueNanos + nowNanos - arrivedNanos;
    }

    CallTimes times(long pauseNanos, long nowNanos) {
        await(wait, nowNanos);
        return new CallTimes(
                queueNanos / 1_000,
                lockNanos / 1_000,
                diskNanos / 1_000,
                followersNanos / 1_000,
                pauseNanos / 1_000);
    }
}
