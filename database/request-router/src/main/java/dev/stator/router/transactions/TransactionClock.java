package dev.stator.router.transactions;

import java.util.concurrent.TimeUnit;

/**
 * What a router's transactions take from its wall clock. That clock, and those of the routers that
 * dated the records of the ledger, may be wrong by hours and be corrected at any time.
 */
final class TransactionClock {
    /** How long the name that a client gave to a transaction counts after its end. */
    static final long TOKEN_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /** Clocks that work differ by less, from each other and from the monotonic clock. */
    private static final long WRONG_MILLIS = TimeUnit.SECONDS.toMillis(20);

    /** Timestamps rise from one to the next unless the clock goes back by more than this. */
    private static final long SET_BACK_MICROS = TimeUnit.SECONDS.toMicros(1);

    private static final long MICROS_PER_MILLI = 1_000;

    private final TransactionPort port;
    private long lastMicros;
    private boolean hasLooked;
    private long lookedAtMillis;
    private long lookedAtNanos;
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
    void look() {
        long millis = port.wallMillis();
        long nanos = port.nowNanos();
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(nanos - lookedAtNanos);
        if (hasLooked && millis - lookedAtMillis - passedMillis > WRONG_MILLIS) {
            keepsTokens = true;
            jumpedAtNanos = nanos;
        } else if (nanos - jumpedAtNanos > TimeUnit.MILLISECONDS.toNanos(TOKEN_MILLIS)) {
            keepsTokens = false;
        }
        hasLooked = true;
        lookedAtMillis = millis;
        lookedAtNanos = nanos;
    }

    /**
     * Returns the time before which a transaction must have ended for its token to count no more.
     * After a jump ahead all tokens look old, so none expires until they really are.
     */
    long tokensUntilMillis() {
        look();
        return keepsTokens ? 0 : lookedAtMillis - TOKEN_MILLIS;
    }

    /** Whether a record has not changed for so long, or a clock that was far ahead has dated it. */
    boolean hasRested(LedgerRecord record, long millis) {
        long ageMillis = port.wallMillis() - record.changedMillis();
        return ageMillis >= millis || ageMillis < -WRONG_MILLIS;
    }
}
