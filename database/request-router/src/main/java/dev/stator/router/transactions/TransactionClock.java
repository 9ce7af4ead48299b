package dev.stator.router.transactions;

import java.util.concurrent.TimeUnit;

/**
 * Derives transaction timestamps and the ages of ledger records from a router's wall clock. That
 * clock, and those of the routers that wrote the records, may be wrong by hours and be corrected at
 * any time.
 */
final class TransactionClock {
    /** How long an idempotency token stays valid after its transaction has ended. */
    static final long TOKEN_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /** Healthy clocks differ by less than this, from each other and from the monotonic clock. */
    private static final long SKEW_MILLIS_MAX = TimeUnit.SECONDS.toMillis(20);

    /** Timestamps rise from one to the next unless the clock goes back by more than this. */
    private static final long SET_BACK_MICROS = TimeUnit.SECONDS.toMicros(1);

    private static final long MICROS_PER_MILLI = 1_000;

    private final TransactionPort port;
    private long lastMicros;
    private boolean hasChecked;
    private long checkedAtMillis;
    private long checkedAtNanos;
    private boolean keepsTokens;
    private long jumpedAtNanos;

    TransactionClock(TransactionPort port) {
        this.port = port;
    }

    /**
     * Returns a timestamp for a transaction: the end of the present millisecond, so that what was
     * written in it is older.
     *
     * @param aboveMicros a timestamp that it must exceed. It counts for this transaction only,
     *     since it comes from another clock
     */
    long newTimestampMicros(long aboveMicros) {
        long now = port.wallMillis() * MICROS_PER_MILLI + MICROS_PER_MILLI - 1;
        lastMicros = lastMicros - now > SET_BACK_MICROS ? now : Math.max(now, lastMicros + 1);
        return Math.max(lastMicros, aboveMicros + 1);
    }

    /** Compares the wall clock with the monotonic one, to notice a jump ahead. */
    void checkForJump() {
        long millis = port.wallMillis();
        long nanos = port.nowNanos();
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(nanos - checkedAtNanos);
        if (hasChecked && millis - checkedAtMillis - passedMillis > SKEW_MILLIS_MAX) {
            keepsTokens = true;
            jumpedAtNanos = nanos;
        } else if (nanos - jumpedAtNanos > TimeUnit.MILLISECONDS.toNanos(TOKEN_MILLIS)) {
            keepsTokens = false;
        }
        hasChecked = true;
        checkedAtMillis = millis;
        checkedAtNanos = nanos;
    }

    /**
     * Returns a cutoff: the tokens of transactions that ended before it have expired. A forward
     * jump makes all tokens look old, so none expires for one token lifetime after it.
     */
    long tokenCutoffMillis() {
        checkForJump();
        return keepsTokens ? 0 : checkedAtMillis - TOKEN_MILLIS;
    }

    /**
     * Returns whether a record is at least this old, or was written by a clock that was far ahead.
     */
    boolean isUnchangedFor(LedgerRecord record, long millis) {
        long ageMillis = port.wallMillis() - record.changedMillis();
        return ageMillis >= millis || ageMillis < -SKEW_MILLIS_MAX;
    }
}
