package dev.stator.protocol.clock;

import static dev.stator.protocol.format.TimeRecord.TOLERANCE_MICROS;

import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.format.TimeRecord.UncertainInterval;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Computes the interval in which a shard's timestamps may be wrong. Its leaders add the interval to
 * their entries and watermarks, so that the archive refuses restores to it. It covers a recent jump
 * of the wall clock against the monotonic clock, and any current disagreement with the clocks of
 * half the nodes. The shard cannot know which clock is right, so the interval covers both cases.
 *
 * <p>Jumps are detected only between two readings that leaders take. So a clock that goes wrong and
 * is corrected between them leaves no interval. A first jump is dated to the reading that finds it,
 * since the entry created then may have a wrong time. A further jump may be the correction, and is
 * dated to when {@link #onTick} last saw the clock change.
 */
public final class ClockJumps {
    /**
     * A jump is repeated in the watermarks for this long, because a single watermark has no copy on
     * another node.
     */
    private static final long MEMORY_MICROS = TimeUnit.MINUTES.toMicros(5);

    /** A reading of both clocks that takes longer was interrupted. */
    private static final long READING_MICROS_MAX = TOLERANCE_MICROS / 4;

    private static final int READINGS_MAX = 3;

    private final LongSupplier wallMicros;
    private final LongSupplier monotonicMicros;
    private final LongSupplier disputedMicros;

    /**
     * The last reading of the wall clock, or zero, and how far that was above the monotonic one.
     */
    private long lastMicros;

    private long offsetMicros;
    private long jumpedAtMonotonicMicros;

    /** The offset that the clocks have kept, and since when. */
    private long steadyOffsetMicros;

    private long steadySinceMonotonicMicros;

    private UncertainInterval ofJumps = UncertainInterval.NONE;
    private UncertainInterval present = UncertainInterval.NONE;

    /**
     * @param disputedMicros see {@link ClockMajority#disputedMillis}
     */
    public ClockJumps(
            LongSupplier wallMicros, LongSupplier monotonicMicros, LongSupplier disputedMicros) {
        this.wallMicros = wallMicros;
        this.monotonicMicros = monotonicMicros;
        this.disputedMicros = disputedMicros;
    }

    /**
     * Returns the interval for an entry or watermark that is created at this reading of the wall
     * clock.
     */
    public UncertainInterval uncertaintyAt(long nowMicros) {
        for (int i = 0; i < READINGS_MAX && nowMicros != lastMicros; i++) {
            long monotonic = monotonicMicros.getAsLong();
            long wall = wallMicros.getAsLong();
            long disputed = disputedMicros.getAsLong();
            if (monotonicMicros.getAsLong() - monotonic <= READING_MICROS_MAX) {
                read(wall, monotonic, disputed);
                break;
            }
        }
        return present;
    }

    /**
     * Observes the clocks; call it on each tick. Otherwise a correction would be dated to the
     * shard's next leadership, and would invalidate times that may have been offered for restores.
     */
    public void onTick() {
        long wall = wallMicros.getAsLong();
        noteStep(wall, monotonicMicros.getAsLong());
    }

    /** An interrupted reading looks like a step, which only makes a jump count as later. */
    private void noteStep(long wall, long monotonic) {
        if (Math.abs(wall - monotonic - steadyOffsetMicros) > TOLERANCE_MICROS / 2) {
            steadyOffsetMicros = wall - monotonic;
            steadySinceMonotonicMicros = monotonic;
        }
    }

    private void read(long wall, long monotonic, long disputed) {
        noteStep(wall, monotonic);
        if (monotonic - jumpedAtMonotonicMicros >= MEMORY_MICROS) {
            ofJumps = UncertainInterval.NONE;
        }
        long expected = monotonic + offsetMicros;
        boolean hasLedRecently = lastMicros != 0 && expected - lastMicros < MEMORY_MICROS;
        if (hasLedRecently && Math.abs(wall - expected) > TOLERANCE_MICROS) {
            long agoMicros = ofJumps.isEmpty() ? 0 : monotonic - steadySinceMonotonicMicros;
            ofJumps = afterJump(expected, wall, agoMicros);
            jumpedAtMonotonicMicros = monotonic;
        }
        lastMicros = wall;
        offsetMicros = wall - monotonic;
        steadyOffsetMicros = offsetMicros;
        present =
                disputed == 0
                        ? ofJumps
                        : ofJumps.and(UncertainInterval.between(wall, wall + disputed));
    }

    private UncertainInterval afterJump(long expected, long wall, long agoMicros) {
        if (expected - wall > TimeRecord.SET_BACK_MICROS_MAX) {
            return ofJumps.below(wall); // The archive detects such a long jump itself.
        }
        return wall > expected
                ? ofJumps.and(UncertainInterval.between(expected - agoMicros, wall - agoMicros))
                : afterSetBack(expected - agoMicros, wall - agoMicros);
    }

    private UncertainInterval afterSetBack(long fromMicros, long toMicros) {
        long micros = fromMicros - toMicros;
        boolean undoes =
                Math.abs(ofJumps.toMicros() - ofJumps.fromMicros() - micros) <= TOLERANCE_MICROS;
        return undoes
                ? new UncertainInterval(ofJumps.fromMicros(), fromMicros, false)
                : ofJumps.and(
                        new UncertainInterval(
                                toMicros - TimeRecord.AHEAD_BEFORE_MICROS, fromMicros, false));
    }
}
