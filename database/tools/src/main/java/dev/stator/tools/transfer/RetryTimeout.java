package dev.stator.tools.transfer;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when a transfer gives a server up. All connections share it: they compete for a throttled
 * table, so one of them may get nothing for long while the transfer goes on. Safe for several
 * threads.
 */
final class RetryTimeout {
    /** A server that worked comes back, after a restart or once it is throttled less. */
    private static final int SECONDS = 180;

    /** One that has not answered yet may not be there, or not be meant. */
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

    /** The server is there, and takes the caller's credentials. */
    synchronized void answered() {
        hasAnswered = true;
    }

    /** A call has done something. */
    synchronized void succeeded() {
        lastSuccessNanos = nowNanos();
    }

    /** The service charges a page after reading it, and throttles until the page is paid for. */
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
