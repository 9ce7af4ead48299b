package dev.stator.router.routing;

import java.util.concurrent.TimeUnit;

/**
 * A token bucket that bounds a router's retries for one account. A retry takes a token, or waits
 * for one. Served calls and elapsed time add tokens. So failing retries stay below 500 a second
 * plus a tenth of the served calls. Successful retries, as after an election, add more tokens than
 * they took.
 */
final class RetryBudget {

    private static final long NANOS_PER_TOKEN = TimeUnit.MILLISECONDS.toNanos(2);
    private static final double TOKENS_PER_CALL = 0.1;
    private static final double TOKENS_PER_RETRIED_CALL = 2;

    private double tokens = RouterLimits.RETRIES_AT_ONCE;
    private long filledAtNanos;
    private boolean isUsed;

    /**
     * Whether a call may retry after so many back-offs. Its first retry is free, so that calls to a
     * dead partition do not hold up all others.
     */
    boolean allows(int waits, long nowNanos) {
        return waits <= 1 || tryTake(nowNanos);
    }

    /** Takes a token if there is one. */
    boolean tryTake(long nowNanos) {
        if (isUsed) {
            add((nowNanos - filledAtNanos) / (double) NANOS_PER_TOKEN);
        }
        isUsed = true;
        filledAtNanos = nowNanos;
        if (tokens < 1) {
            return false;
        }
        tokens--;
        return true;
    }

    void served(boolean wasRetried) {
        add(wasRetried ? TOKENS_PER_RETRIED_CALL : TOKENS_PER_CALL);
    }

    private void add(double more) {
        tokens = Math.min(tokens + more, RouterLimits.RETRIES_AT_ONCE);
    }
}
