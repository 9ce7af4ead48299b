package dev.stator.model.table;

import java.util.concurrent.TimeUnit;

/**
 * The enabled point-in-time recovery of a table.
 *
 * @param periodDays how far back the table can be restored
 * @param sinceMillis no earlier point in time can be restored, whatever the period
 */
public record PointInTimeRecovery(int periodDays, long sinceMillis) {
    public static final int PERIOD_DAYS_MAX = 35;

    public PointInTimeRecovery {
        if (periodDays < 1 || periodDays > PERIOD_DAYS_MAX) {
            throw new IllegalArgumentException("a recovery period of " + periodDays + " days");
        }
    }

    /** Returns the earliest point in time that the setting allows. The archive may begin later. */
    public long earliestMillis(long nowMillis) {
        return Math.max(sinceMillis, nowMillis - TimeUnit.DAYS.toMillis(periodDays));
    }

    /**
     * Returns the point in time that a client means: some SDKs send the earliest one as a whole
     * second.
     */
    public static long meantMillis(long askedMillis, long earliestMillis) {
        return askedMillis == earliestMillis - Math.floorMod(earliestMillis, 1_000)
                ? earliestMillis
                : askedMillis;
    }

    /**
     * Returns the setting with another period. A longer one brings no expired point in time back.
     */
    public PointInTimeRecovery withPeriod(int days, long nowMillis) {
        return days == periodDays ? this : new PointInTimeRecovery(days, earliestMillis(nowMillis));
    }
}
