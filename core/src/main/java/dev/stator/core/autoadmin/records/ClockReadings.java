package dev.stator.core.autoadmin.records;

/**
 * What the wall clock has shown at the writes of an {@link EpochRecord}. It tells a new epoch that
 * the timestamps of its bases may be too early.
 *
 * @param isInDoubt whether the last reading was below the highest, or in a gap of a wrong clock
 * @param doubtedMillis writes before this time may be stamped too early; zero if none is known
 */
public record ClockReadings(
        long lastMillis, long highestMillis, boolean isInDoubt, long doubtedMillis) {
    public static final ClockReadings NONE = new ClockReadings(0, 0, false, 0);

    /** The right clocks of two nodes differ by no more. */
    private static final long SKEW_MILLIS = 1_000;

    /**
     * @param reachedMillis the latest time of the earlier epochs
     * @param gapEndMillis the end of the last gap that wrong clocks have left in the present epoch
     */
    public ClockReadings next(
            long wallMillis, long reachedMillis, long gapEndMillis, boolean beginsEpoch) {
        long highest = Math.max(wallMillis, Math.max(highestMillis, reachedMillis));
        boolean doubts = Math.max(highest - SKEW_MILLIS, gapEndMillis) > wallMillis;
        long untilMillis = Math.max(doubtedMillis, doubts ? 0 : gapEndMillis);
        boolean endsNow = doubts ? beginsEpoch : isInDoubt;
        return new ClockReadings(
                wallMillis,
                highest,
                doubts,
                endsNow ? wallMillis : Math.min(wallMillis, untilMillis));
    }
}
