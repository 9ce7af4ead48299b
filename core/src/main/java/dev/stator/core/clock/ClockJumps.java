package dev.stator.core.clock;

import static dev.stator.core.format.Dating.TOLERANCE_MICROS;

import dev.stator.core.format.Dating;
import dev.stator.core.format.Dating.Doubt;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The uncertain interval of one shard, which its leaders add to their entries and marks. It covers
 * a recent jump of the wall clock against the monotonic clock, and a present difference from half
 * of all clocks. The shard cannot know which clock is right, so the interval suits either.
 *
 * <p>Only a leader notices a first jump. So a wrong clock that is corrected while the shard leads
 * nothing leaves no interval. After that the clocks are {@linkplain #watch watched}.
 */
public final class ClockJumps {
    /** Several marks tell of a jump, since no other node has a copy of a mark. */
    private static final long MEMORY_MICROS = TimeUnit.MINUTES.toMicros(5);

    /** A reading of both clocks that takes longer was interrupted. */
    private static final long READING_MICROS_MAX = TOLERANCE_MICROS / 4;

    private static final int READINGS_MAX = 3;

    private final LongSupplier wallMicros;
    private final LongSupplier monotonicMicros;
    private final LongSupplier disputedMicros;

    /** A leader's last reading of the wall clock, or zero, and of the monotonic one. */
    private long ledAtMicros;

    private long ledAtMonotonicMicros;

    /** How far the wall clock was above the monotonic one at the last reading. */
    private long offsetMicros;

    private long jumpedAtMonotonicMicros;
    private Doubt ofJumps = Doubt.NONE;
    private Doubt present = Doubt.NONE;

    /**
     * @param disputedMicros see {@link ClockMajority#disputedMillis}
     */
    public ClockJumps(
            LongSupplier wallMicros, LongSupplier monotonicMicros, LongSupplier disputedMicros) {
        this.wallMicros = wallMicros;
        this.monotonicMicros = monotonicMicros;
        this.disputedMicros = disputedMicros;
    }

    /** Returns the interval for what is made at this reading of the wall clock. */
    public Doubt doubtAt(long nowMicros) {
        if (nowMicros != ledAtMicros) {
            readClocks(true);
        }
        return present;
    }

    /**
     * To be called with each tick. A correction that is noticed only at the next leadership would
     * stretch the interval until then, over times that were offered for restores meanwhile.
     */
    public void watch() {
        if (!ofJumps.isEmpty()) {
            readClocks(false);
        }
    }

    private void readClocks(boolean leads) {
        for (int i = 0; i < READINGS_MAX; i++) {
            long monotonic = monotonicMicros.getAsLong();
            long wall = wallMicros.getAsLong();
            long disputed = disputedMicros.getAsLong();
            if (monotonicMicros.getAsLong() - monotonic <= READING_MICROS_MAX) {
                read(wall, monotonic, disputed);
                if (leads) {
                    ledAtMicros = wall;
                    ledAtMonotonicMicros = monotonic;
                }
                return;
            }
        }
    }

    private void read(long wall, long monotonic, long disputed) {
        boolean hasLedLately = ledAtMicros != 0 && monotonic - ledAtMonotonicMicros < MEMORY_MICROS;
        if (!hasLedLately || monotonic - jumpedAtMonotonicMicros >= MEMORY_MICROS) {
            ofJumps = Doubt.NONE;
        }
        long expected = monotonic + offsetMicros;
        if (hasLedLately && Math.abs(wall - expected) > TOLERANCE_MICROS) {
            ofJumps =
                    wall > expected
                            ? ofJumps.and(Doubt.between(expected, wall))
                            : afterSetBack(expected, wall);
            jumpedAtMonotonicMicros = monotonic;
        }
        offsetMicros = wall - monotonic;
        present = disputed == 0 ? ofJumps : ofJumps.and(Doubt.between(wall, wall + disputed));
    }

    private Doubt afterSetBack(long fromMicros, long toMicros) {
        long micros = fromMicros - toMicros;
        if (micros > Dating.SET_BACK_MICROS_MAX) {
            return ofJumps.below(toMicros); // The archive sees so long a jump by itself.
        }
        boolean undoes =
                Math.abs(ofJumps.toMicros() - ofJumps.fromMicros() - micros) <= TOLERANCE_MICROS;
        return undoes
                ? new Doubt(ofJumps.fromMicros(), fromMicros, false)
                : ofJumps.and(new Doubt(toMicros - Dating.AHEAD_BEFORE_MICROS, fromMicros, false));
    }
}
