package dev.stator.storagenode.partition;

import java.util.concurrent.TimeUnit;

/**
 * The time by which items expire, in seconds since 1970. It is the wall clock's, unless a test has
 * set it.
 *
 * @param earliestSeconds the earliest time that the clock has shown. An item that was recent then
 *     expires, however far the clock is moved
 */
public record ExpiryClock(long nowSeconds, long earliestSeconds) {
    private static final long MAX_AGE_DAYS = 5 * 365;
    private static final long MAX_AGE_SECONDS = TimeUnit.DAYS.toSeconds(MAX_AGE_DAYS);

    public static ExpiryClock at(long seconds) {
        return new ExpiryClock(seconds, seconds);
    }

    public static ExpiryClock atMillis(long millis) {
        return at(TimeUnit.MILLISECONDS.toSeconds(millis));
    }

    public ExpiryClock movedTo(long seconds) {
        return new ExpiryClock(seconds, Math.min(earliestSeconds, seconds));
    }

    /** Returns the oldest expiry time that counts. An item with an earlier one is never deleted. */
    public long oldestSeconds() {
        return Math.max(1, earliestSeconds - MAX_AGE_SECONDS);
    }
}
