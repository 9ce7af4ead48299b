package dev.stator.core.partition;

import static dev.stator.core.format.Dating.SHORT_JUMP_MICROS;
import static dev.stator.core.format.Dating.TOLERANCE_MICROS;

import dev.stator.core.format.ClockState;
import dev.stator.core.format.Dating;
import dev.stator.core.format.Dating.Doubt;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Notices when a node's wall clock jumps against the monotonic clock. The node cannot know whether
 * the clock was right before the jump or after it, so it doubts the moments between. Likewise it
 * doubts those between its own clock and the median of all nodes.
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

    /** A leader whose clock the others have left notices that within this time. */
    private static final long NOTICED_MICROS = TimeUnit.SECONDS.toMicros(5);

    /** Marks tell of a correction for so long. */
    private static final long TOLD_MICROS = 2 * SHORT_JUMP_MICROS;

    private final LongSupplier wallMicros;
    private final LongSupplier monotonicMicros;
    private final Supplier<ClockDispute> dispute;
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
            Supplier<ClockDispute> dispute,
            long settleLagMicros,
            ClockState past) {
        waitMicros = Math.min(settleLagMicros, DEPOSED_MICROS);
        this.wallMicros = wallMicros;
        this.monotonicMicros = monotonicMicros;
        this.dispute = dispute;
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
        Doubt own = doubtOfJumps();
        if (lastMicros - landedMicros < waitMicros) {
            // The comparison with the others lags behind, and the clock may have been right before.
            boolean isShortAhead = jumpMicros > 0 && jumpMicros <= SHORT_JUMP_MICROS;
            return isShortAhead ? own.and(offBy(jumpMicros)) : own;
        }
        ClockDispute last = shortDispute();
        if (!last.lasts()) {
            return own;
        }
        return own.isSkipped() ? offBy(last.offMicros()) : own.and(offBy(last.offMicros()));
    }

    /** Marks show a larger difference by themselves. */
    private ClockDispute shortDispute() {
        ClockDispute last = dispute.get();
        return Math.abs(last.offMicros()) <= Dating.CORRECTION_MICROS_MAX
                ? last
                : ClockDispute.NONE;
    }

    private Doubt offBy(long micros) {
        return new Doubt(lastMicros - Math.max(0, micros), lastMicros - Math.min(0, micros), false);
    }

    private Doubt doubtOfJumps() {
        long ageMicros = lastMicros - landedMicros;
        if (Math.abs(aheadMicros) <= TOLERANCE_MICROS || ageMicros >= MEMORY_MICROS) {
            return Doubt.NONE;
        }
        if (aheadMicros > SHORT_JUMP_MICROS && jumpMicros > SHORT_JUMP_MICROS) {
            return new Doubt(lastMicros - Math.min(aheadMicros, jumpMicros), landedMicros, true);
        }
        long offMicros = Math.abs(aheadMicros) <= SHORT_JUMP_MICROS ? aheadMicros : jumpMicros;
        return ageMicros < SHORT_JUMP_MICROS && Math.abs(offMicros) <= SHORT_JUMP_MICROS
                ? offBy(offMicros)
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
        return Math.max(nowMicros, told(isRecent).toMicros());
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
        return told(ageMicros >= waitMicros && ageMicros < TOLD_MICROS);
    }

    /**
     * Adds the time in which the others were ahead of this clock, if they have just been set back.
     */
    private Doubt told(boolean isOwnDue) {
        Doubt doubt = isOwnDue ? corrected : Doubt.NONE;
        ClockDispute last = shortDispute();
        boolean hasCaughtUp = jumpMicros > 0 && landedMicros > last.endedMicros() - DEPOSED_MICROS;
        if (!last.lasts()
                && last.offMicros() < 0
                && !hasCaughtUp
                && lastMicros - last.endedMicros() < TOLD_MICROS) {
            // A node that was corrected before the others has led nothing since, and so has told
            // nobody.
            long fromMicros = Math.max(last.beganMicros(), last.endedMicros() - MEMORY_MICROS);
            doubt =
                    new Doubt(fromMicros, last.endedMicros() - last.offMicros(), false)
                            .and(
                                    landedMicros > last.beganMicros() - DEPOSED_MICROS
                                            ? corrected
                                            : doubt);
        }
        return doubt.isEmpty()
                ? doubt
                : new Doubt(
                        doubt.fromMicros(),
                        doubt.toMicros() + Math.min(waitMicros, NOTICED_MICROS),
                        false);
    }
}
