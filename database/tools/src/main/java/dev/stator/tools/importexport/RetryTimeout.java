package dev.stator.tools.importexport;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when an import or export stops retrying. Thread-safe.
 *
 * <p>All connections share it, because they compete for a throttled table: one may starve while the
 * others make progress. So the timeout counts from the last success of any connection. For
 * throttled calls it starts only once the earlier reads are paid for.
 */
final class RetryTimeout {
    /** The timeout once the server has answered. It allows for a restart or for throttling. */
    private static final int SECONDS = 180;

    /** The timeout before the first answer. It is short, since the endpoint may be wrong. */
    private static final int FIRST_SECONDS = 5;

    private static final long DEBT_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private final LongSupplier clockNanos;
    private boolean hasAnswered;
    private long lastSuccessNanos;

    /** Until then a table with one read unit a second may be paying for what was read. */
    private long paidAtNanos;

    RetryTimeout(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        lastSuccessNanos = clockNanos.getAsLong();
        paidAtNanos = lastSuccessNanos;
    }

    long nowNanos() {
        return clockNanos.getAsLong();
    }

    /** Records that the server is reachable and accepts the credentials. */
    synchronized void answered() {
        hasAnswered = true;
    }

    /** Records that a call has made progress. */
    synchronized void succeeded() {
        lastSuccessNanos = nowNanos();
    }

    /** DynamoDB charges a page after reading it, and throttles until the page is paid for. */
    synchronized void charged(long readUnits) {
        long now = nowNanos();
        long debtNanos =
                Math.max(0, paidAtNanos - now)
                        + Math.min(TimeUnit.SECONDS.toNanos(readUnits), DEBT_NANOS_MAX);
        paidAtNanos = now + Math.min(debtNanos, DEBT_NANOS_MAX);
    }

    synchronized int seconds() {
        return hasAnswered ? SECONDS : FIRST_SECONDS;
    }

    /** Returns whether a connection whose calls have failed since the given time is to give up. */
    synchronized boolean hasExpired(long failingSinceNanos, boolean isThrottled) {
        long now = nowNanos();
        long waitedNanos = Math.min(now - failingSinceNanos, now - lastSuccessNanos);
        return (isThrottled ? Math.min(waitedNanos, now - paidAtNanos) : waitedNanos)
                > TimeUnit.SECONDS.toNanos(seconds());
    }
}
