package dev.stator.core.partition;

import static dev.stator.core.format.Dating.SHORT_JUMP_MICROS;
import static dev.stator.core.format.Dating.TOLERANCE_MICROS;

import dev.stator.core.format.Dating;
import dev.stator.core.format.Dating.Doubt;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Notices when a shard's wall clock jumps against the monotonic clock. The shard cannot know
 * whether the clock was right before the jump or after it, so it doubts the moments between.
 */
public final class ClockJumps {
    /** How long a jump is remembered, and how far back a correction of unknown cause is doubted. */
    private static final long MEMORY_MICROS = TimeUnit.HOURS.toMicros(1);

    /** A reading of both clocks that takes longer was interrupted. */
    private static final long READING_MICROS_MAX = TOLERANCE_MICROS / 4;

    private static final int READINGS_MAX = 3;

    /**
     * A node whose clock alone has gone back leads nothing after this time, and so doubts no past.
     */
    private static final long DEPOSED_MICROS = TimeUnit.SECONDS.toMicros(15);

    private final LongSupplier wallMicros;
    private final LongSupplier monotonicMicros;
    private final long startedMicros;
    private final long waitMicros;

    /** The last reading of the wall clock, and how far that was above the monotonic clock. */
    private long lastMicros;

    private long offsetMicros;

    /** The sum of the remembered jumps. */
    private long aheadMicros;

    /** The length of the last jump, and the wall clock after it. */
    private long jumpMicros;

    private long landedMicros;

    private Doubt corrected = Doubt.NONE;

    public ClockJumps(LongSupplier wallMicros, LongSupplier monotonicMicros, long settleLagMicros) {
        waitMicros = Math.min(settleLagMicros, DEPOSED_MICROS);
        this.wallMicros = wallMicros;
        this.monotonicMicros = monotonicMicros;
        startedMicros = monotonicMicros.getAsLong();
        read();
    }

    private void read() {
        for (int i = 0; i < READINGS_MAX; i++) {
            long monotonic = monotonicMicros.getAsLong();
            long wall = wallMicros.getAsLong();
            if (monotonicMicros.getAsLong() - monotonic <= READING_MICROS_MAX) {
                long jump = lastMicros == 0 ? 0 : wall - monotonic - offsetMicros;
                lastMicros = wall;
                offsetMicros = wall - monotonic;
                if (Math.abs(jump) > TOLERANCE_MICROS) {
                    jumped(jump);
                }
                return;
            }
        }
    }

    private void jumped(long micros) {
        long leftMicros = lastMicros - micros;
        long lastedMicros = leftMicros - landedMicros;
        boolean returns =
                aheadMicros > TOLERANCE_MICROS && Math.abs(jumpMicros + micros) <= TOLERANCE_MICROS;
        boolean staysBack =
                lastedMicros < 2 * SHORT_JUMP_MICROS && jumpMicros + micros < -TOLERANCE_MICROS;
        Doubt earlier = staysBack ? corrected : Doubt.NONE;
        corrected = Doubt.NONE;
        if (micros < 0 && returns && lastedMicros >= SHORT_JUMP_MICROS) {
            corrected = new Doubt(lastMicros - lastedMicros, leftMicros, false);
        } else if (micros < 0 && !returns && -micros <= Dating.CORRECTION_MICROS_MAX) {
            corrected =
                    new Doubt(
                            Math.max(startedMicros + offsetMicros, lastMicros - MEMORY_MICROS),
                            leftMicros,
                            false);
        }
        corrected = corrected.and(earlier);
        aheadMicros = (returns || lastedMicros < MEMORY_MICROS ? aheadMicros : 0) + micros;
        jumpMicros = micros;
        landedMicros = lastMicros;
    }

    /** Returns the doubt about what is made at this reading of the wall clock. */
    Doubt doubtAt(long nowMicros) {
        if (nowMicros != lastMicros) {
            read();
        }
        long ageMicros = lastMicros - landedMicros;
        if (Math.abs(aheadMicros) <= TOLERANCE_MICROS || ageMicros >= MEMORY_MICROS) {
            return Doubt.NONE;
        }
        if (aheadMicros > SHORT_JUMP_MICROS && jumpMicros > SHORT_JUMP_MICROS) {
            return new Doubt(lastMicros - Math.min(aheadMicros, jumpMicros), landedMicros, true);
        }
        long offMicros = Math.abs(aheadMicros) <= SHORT_JUMP_MICROS ? aheadMicros : jumpMicros;
        return ageMicros < SHORT_JUMP_MICROS && Math.abs(offMicros) <= SHORT_JUMP_MICROS
                ? new Doubt(
                        lastMicros - Math.max(0, offMicros),
                        lastMicros - Math.min(0, offMicros),
                        false)
                : Doubt.NONE;
    }

    /** Returns this reading of the wall clock, or a higher one before a recent correction. */
    long highestAt(long nowMicros) {
        var _ = doubtAt(nowMicros);
        boolean isRecent = lastMicros - landedMicros < 2 * SHORT_JUMP_MICROS;
        return Math.max(nowMicros, isRecent ? corrected.toMicros() : 0);
    }

    /**
     * Returns the moments that a recent jump back puts in doubt, unless the entries have said so.
     */
    Doubt corrected() {
        long ageMicros = lastMicros - landedMicros;
        return ageMicros >= waitMicros && ageMicros < 2 * SHORT_JUMP_MICROS
                ? corrected
                : Doubt.NONE;
    }
}
