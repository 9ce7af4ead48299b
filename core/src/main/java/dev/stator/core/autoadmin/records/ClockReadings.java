package dev.stator.core.autoadmin.records;

/**
 * What the wall clock has shown at the writes of an {@link EpochRecord}. It tells a new epoch that
 * the timestamps of its bases may be too early.
 *
 * @param isInDoubt whether the last reading was below the highest, or in a gap of a wrong clock
 * @param doubtedMillis writes before this time may be stamped too early; zero if none is known
 * @param recentMillis like the highest, but it falls to a clock that stays below it
 * @param returnedMillis the end of an earlier epoch that this epoch's clock has jumped to, or zero
 */
public record ClockReadings(
        long lastMillis,
        long highestMillis,
        boolean isInDoubt,
        long doubtedMillis,
        long recentMillis,
        long returnedMillis) {
    public static final ClockReadings NONE = new ClockReadings(0, 0, false, 0, 0, 0);

    /** The right clocks of two nodes differ by no more. */
    private static final long SKEW_MILLIS = 1_000;

    /** For so long after a doubt ends, a clock that seems corrected may be behind instead. */
    private static final long TRIAL_MILLIS = 600_000;

    /**
     * @param reachedMillis the latest time of the earlier epochs
     * @param gapEndMillis the end of the last gap that wrong clocks have left in the present epoch
     */
    public ClockReadings next(
            long wallMillis, long reachedMillis, long gapEndMillis, boolean beginsEpoch) {
        long highest = Math.max(wallMillis, Math.max(highestMillis, reachedMillis));
        boolean doubts = Math.max(highest - SKEW_MILLIS, gapEndMillis) > wallMillis;
        long untilMillis = Math.max(doubtedMillis, doubts ? 0 : gapEndMillis);
        boolean isOnTrial = doubtedMillis > 0 && lastMillis - doubtedMillis < TRIAL_MILLIS;
        boolean endsNow =
                (doubts ? beginsEpoch : isInDoubt)
                        || (beginsEpoch && isOnTrial)
                        || (isBelow(lastMillis) && !isBelow(wallMillis));
        return new ClockReadings(
                wallMillis,
                highest,
                doubts,
                endsNow ? wallMillis : Math.min(wallMillis, untilMillis),
                Math.max(recentMillis, wallMillis),
                returnedMillis);
    }

    public boolean isBelow(long wallMillis) {
        return wallMillis < recentMillis - SKEW_MILLIS;
    }

    public ClockReadings with(long recent, long returned) {
        return new ClockReadings(
                lastMillis, highestMillis, isInDoubt, doubtedMillis, recent, returned);
    }
}
