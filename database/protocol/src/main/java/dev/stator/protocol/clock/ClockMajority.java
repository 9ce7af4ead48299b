package dev.stator.protocol.clock;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.TimeRecord;
import java.util.concurrent.TimeUnit;

/**
 * What a {@link ClockComparison} has proved of the other nodes' wall clocks. It is relative to this
 * node's monotonic clock, so a jump of this node's wall clock changes nothing in it.
 *
 * @param most more than half of all clocks, this node's included, are no lower than its first
 *     bound, and as many no higher than its second
 * @param half likewise for at least half of them
 * @param untilMillis the reading of the monotonic clock at which the bounds are outdated
 * @param offMillis how far this node's clock was beyond most others at the comparison
 * @param isPair whether only one other node is left
 */
public record ClockMajority(
        Bounds most, Bounds half, long untilMillis, long offMillis, boolean isPair) {
    public static final ClockMajority NONE =
            new ClockMajority(Bounds.NONE, Bounds.NONE, 0, 0, false);

    static final long TOLERANCE_MILLIS =
            TimeUnit.MICROSECONDS.toMillis(TimeRecord.TOLERANCE_MICROS);

    /**
     * A node stops using its drifting clock at this offset. The switch is then too small to count
     * as a jump, and leaves no uncertain interval.
     */
    private static final long OWN_OFF_MILLIS_MAX = TOLERANCE_MILLIS / 2;

    /** Bounds on other nodes' wall clocks, as offsets from this node's monotonic clock. */
    record Bounds(long lowestMillis, long highestMillis) {
        static final Bounds NONE = new Bounds(Long.MIN_VALUE, Long.MAX_VALUE);

        long offMillis(long wallMillis, long monotonicMillis) {
            long offset = wallMillis - monotonicMillis;
            return offset - Math.clamp(offset, lowestMillis, highestMillis);
        }
    }

    public boolean isRight() {
        return Math.abs(offMillis) <= TOLERANCE_MILLIS;
    }

    /** Of a pair, both may have been found wrong, and one must lead. */
    public boolean mayLead() {
        return isRight() || isPair;
    }

    /** Returns this node's wall clock, or the time of most nodes where those differ from it. */
    public long agreedMillis(long wallMillis, long monotonicMillis) {
        long off = monotonicMillis < untilMillis ? most.offMillis(wallMillis, monotonicMillis) : 0;
        return Math.abs(off) > OWN_OFF_MILLIS_MAX ? wallMillis - off : wallMillis;
    }

    /**
     * Returns the time of a leader's entries and watermarks. All leaders of a cluster use the same
     * rule.
     */
    public long leaderMillis(long wallMillis, long monotonicMillis, int featureLevel) {
        return featureLevel >= FeatureLevel.AGREED_TIME
                ? agreedMillis(wallMillis, monotonicMillis)
                : wallMillis;
    }

    /** Returns how far half of all clocks are ahead of a time, or zero if that is tolerated. */
    public long disputedMillis(long wallMillis, long monotonicMillis) {
        if (monotonicMillis >= untilMillis) {
            return 0;
        }
        long off = half.offMillis(wallMillis, monotonicMillis);
        if (Math.abs(off) > TOLERANCE_MILLIS) {
            return -off;
        }
        // Where this node follows the only other one, its own clock is the other half.
        return isPair && !isRight() ? offMillis : 0;
    }
}
