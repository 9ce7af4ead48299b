package dev.stator.core.partition;

import static dev.stator.core.format.Dating.SHORT_JUMP_MICROS;
import static dev.stator.core.format.Dating.TOLERANCE_MICROS;

import dev.stator.core.format.ClockState;
import dev.stator.core.format.Dating;
import dev.stator.core.format.Dating.Doubt;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Notices when a node's wall clock jumps against the monotonic clock. The node cannot know whether
 * the clock was right before the jump or after it, so it doubts the moments between.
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

    /** Marks tell of a correction for so long. */
    private static final long TOLD_MICROS = 2 * SHORT_JUMP_MICROS;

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

    private Doubt corrected;

    /** Whether the correction is from before the start, and nothing has been led since. */
    private boolean awaitsLeader;

    /**
     * @param past what an earlier run knew. A jump since then counts as one at the start
     */
    public ClockJumps(
            LongSupplier wallMicros,
            LongSupplier monotonicMicros,
            long settleLagMicros,
            ClockState past) {
        waitMicros = Math.min(settleLagMicros, DEPOSED_MICROS);
        this.wallMicros = wallMicros;
        this.monotonicMicros = monotonicMicros;
        lastMicros = past.lastMicros();
        offsetMicros = past.offsetMicros();
        aheadMicros = past.aheadMicros();
        jumpMicros = past.jumpMicros();
        landedMicros = past.landedMicros();
        corrected = past.corrected();
        long monotonic = monotonicMicros.getAsLong();
        long downMicros =
                offsetMicros == ClockState.NO_OFFSET ? 0 : monotonic - (lastMicros - offsetMicros);
        startedMicros = monotonic - downMicros - past.watchedMicros();
        if (!corrected.isEmpty()) {
            landedMicros = lastMicros + downMicros;
        }
        read(downMicros);
        awaitsLeader = !corrected.isEmpty();
        if (awaitsLeader) {
            landedMicros = lastMicros;
        }
    }

    /** Reads the clocks, and returns what a later run needs. */
    public ClockState state() {
        read(0);
        return new ClockState(
                lastMicros,
                offsetMicros,
                offsetMicros == ClockState.NO_OFFSET
                        ? 0
                        : lastMicros - offsetMicros - startedMicros,
                aheadMicros,
                jumpMicros,
                landedMicros,
                lastMicros - landedMicros < (awaitsLeader ? MEMORY_MICROS : TOLD_MICROS)
                        ? corrected
                        : Doubt.NONE);
    }

    /**
     * @param downMicros for how long the node has not run before this reading
     */
    private void read(long downMicros) {
        for (int i = 0; i < READINGS_MAX; i++) {
            long monotonic = monotonicMicros.getAsLong();
            long wall = wallMicros.getAsLong();
            if (monotonicMicros.getAsLong() - monotonic <= READING_MICROS_MAX) {
                long jump =
                        offsetMicros == ClockState.NO_OFFSET ? 0 : wall - monotonic - offsetMicros;
                lastMicros = wall;
                offsetMicros = wall - monotonic;
                if (Math.abs(jump) > TOLERANCE_MICROS) {
                    jumped(jump, downMicros);
                }
                return;
            }
        }
    }

    private void jumped(long micros, long downMicros) {
        long leftMicros = lastMicros - micros;
        long lastedMicros = leftMicros - landedMicros;
        boolean returns =
                aheadMicros > TOLERANCE_MICROS && Math.abs(jumpMicros + micros) <= TOLERANCE_MICROS;
        boolean staysBack = lastedMicros < TOLD_MICROS && jumpMicros + micros < -TOLERANCE_MICROS;
        Doubt earlier = staysBack ? corrected : Doubt.NONE;
        // An earlier run has ended soon after the last reading that it has stored.
        long stampedMicros = leftMicros - Math.max(0, downMicros - TOLD_MICROS);
        // Marks show a longer jump by themselves, unless its timestamps have passed meanwhile.
        long unseenMicrosMax = Math.max(Dating.CORRECTION_MICROS_MAX, downMicros + TOLD_MICROS);
        corrected = Doubt.NONE;
        if (micros < 0 && returns && lastedMicros >= SHORT_JUMP_MICROS) {
            corrected = new Doubt(lastMicros - lastedMicros, leftMicros, false);
        } else if (micros < 0 && !returns && -micros <= unseenMicrosMax) {
            corrected =
                    new Doubt(
                            Math.max(
                                    startedMicros + offsetMicros,
                                    lastMicros - downMicros - MEMORY_MICROS),
                            leftMicros,
                            false);
        }
        corrected = corrected.below(stampedMicros).and(earlier);
        aheadMicros = (returns || lastedMicros < MEMORY_MICROS ? aheadMicros : 0) + micros;
        jumpMicros = micros;
        landedMicros = lastMicros;
    }

    /** Returns the doubt about what is made at this reading of the wall clock. */
    Doubt doubtAt(long nowMicros) {
        if (nowMicros != lastMicros) {
            read(0);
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

    /**
     * Tells that a leadership begins at this reading of the wall clock.
     *
     * @return the reading, or a higher one before a recent correction
     */
    long beginLeadership(long nowMicros) {
        var _ = doubtAt(nowMicros);
        leads();
        boolean isRecent = lastMicros - landedMicros < TOLD_MICROS;
        return Math.max(nowMicros, isRecent ? corrected.toMicros() : 0);
    }

    /** Tells that the node leads. From here on marks tell of a correction from before the start. */
    public void leads() {
        if (awaitsLeader && !corrected.isEmpty() && lastMicros - landedMicros < MEMORY_MICROS) {
            landedMicros = lastMicros; // The other nodes may have started much later.
        }
        awaitsLeader = false;
    }

    /**
     * Returns the moments that a recent jump back puts in doubt, unless the entries have said so.
     */
    Doubt corrected() {
        long ageMicros = lastMicros - landedMicros;
        return ageMicros >= waitMicros && ageMicros < TOLD_MICROS ? corrected : Doubt.NONE;
    }
}
