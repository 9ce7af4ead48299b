package dev.stator.core.partition;

/**
 * A time in which this node's wall clock differs from the median of the nodes that it hears. One
 * that is over is told only if most clocks were against this one, and a clock was then set.
 *
 * @param offMicros this clock minus the median
 * @param endedMicros by this clock; the highest value while they still differ
 */
public record ClockDispute(long offMicros, long beganMicros, long endedMicros) {
    public static final ClockDispute NONE = new ClockDispute(0, 0, 0);

    public boolean lasts() {
        return endedMicros == Long.MAX_VALUE;
    }

    /** Returns this dispute as it goes on, or a new one. */
    public ClockDispute goesOn(long presentOffMicros, long nowMicros) {
        return new ClockDispute(
                presentOffMicros, lasts() ? beganMicros : nowMicros, Long.MAX_VALUE);
    }

    public ClockDispute endedAt(long micros) {
        return new ClockDispute(offMicros, beganMicros, micros);
    }
}
