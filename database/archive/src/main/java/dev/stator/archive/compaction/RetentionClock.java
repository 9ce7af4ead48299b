package dev.stator.archive.compaction;

import dev.stator.model.table.PointInTimeRecovery;
import java.util.concurrent.TimeUnit;

/**
 * The time by which archived data expires. It follows the wall clock at twice the rate of the
 * monotonic clock at most, so no jump advances it. Each manifest stores it, so no restart does
 * either.
 */
final class RetentionClock {
    /** A wall clock that has stayed below this time for this long is taken to be right. */
    private static final long BEHIND_MICROS_MAX = TimeUnit.MINUTES.toMicros(10);

    /** Whatever is older than a reading of this age has expired, even if the reading was wrong. */
    private static final long READING_AGE_MICROS =
            TimeUnit.DAYS.toMicros(PointInTimeRecovery.PERIOD_DAYS_MAX + 1);

    private static final int RATE_MAX = 2;

    private long micros;
    private long behindForMicros;
    private long readingMicros;
    private long readingAgeMicros;

    /**
     * Starts at a stored time.
     *
     * @param micros zero in a new epoch, which begins with the wall clock
     */
    RetentionClock(long micros) {
        this.micros = micros;
    }

    /** Returns the time, which stands still while the wall clock is below it. */
    long micros() {
        return micros;
    }

    /**
     * Advances the time.
     *
     * @param passedMicros the time since the last tick, by the monotonic clock
     */
    void tick(long wallMicros, long passedMicros) {
        long reachableMicros = micros + RATE_MAX * passedMicros;
        readingAgeMicros += passedMicros;
        if (readingMicros == 0 || readingAgeMicros >= READING_AGE_MICROS) {
            reachableMicros = Math.max(reachableMicros, readingMicros);
            readingMicros = wallMicros;
            readingAgeMicros = 0;
        }
        behindForMicros = wallMicros < micros ? behindForMicros + passedMicros : 0;
        micros =
                micros == 0 || behindForMicros >= BEHIND_MICROS_MAX
                        ? wallMicros
                        : Math.clamp(wallMicros, micros, reachableMicros);
    }
}
