package dev.stator.tools.client;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Exponential backoff with full jitter, so that clients that were refused together do not retry
 * together. Owned by one thread.
 */
public final class Backoff {
    private static final long FIRST_MILLIS = 50;
    private static final long LONGEST_MILLIS = 10_000;

    private long boundMillis = FIRST_MILLIS;

    /** Makes the next wait a short one again. */
    public void reset() {
        boundMillis = FIRST_MILLIS;
    }

    /** Waits before the next attempt. */
    public void await() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(1, boundMillis + 1));
        boundMillis = Math.min(LONGEST_MILLIS, 2 * boundMillis);
    }
}
