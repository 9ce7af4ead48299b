package dev.stator.simulator.engine;

/** The time of day on one machine, in milliseconds since 1970. It may jump either way. */
public final class WallClock {
    /** How far a clock may be off, either way, without having an error. */
    public static final long SKEW_MILLIS_MAX = 5_000;

    private static final long START_MILLIS = 1_700_000_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Simulation simulation;
    private long skewMillis;
    private long errorMillis;
    private boolean wasWrong;
    private long latestBeforeJumpMillis;
    private long aheadMillisMax;

    public WallClock(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Returns the time of a correct clock. */
    public static long trueMillis(Simulation simulation) {
        return START_MILLIS + simulation.nowNanos() / NANOS_PER_MILLI;
    }

    public long millis() {
        return trueMillis(simulation) + skewMillis + errorMillis;
    }

    /** Sets the skew. A positive one puts the clock ahead. */
    public void setSkewMillis(long skew) {
        latestBeforeJumpMillis = latestMillis();
        skewMillis = skew;
        aheadMillisMax = Math.max(aheadMillisMax, skewMillis + errorMillis);
    }

    /** Sets an error in addition to the skew. Zero corrects it. */
    public void setErrorMillis(long error) {
        if (error != errorMillis) {
            latestBeforeJumpMillis = latestMillis();
            errorMillis = error;
            aheadMillisMax = Math.max(aheadMillisMax, skewMillis + errorMillis);
            wasWrong = true;
        }
    }

    /** Whether it has ever had an error besides its skew. */
    public boolean wasWrong() {
        return wasWrong;
    }

    /** The latest time that it has ever shown. */
    public long latestMillis() {
        return Math.max(latestBeforeJumpMillis, millis());
    }

    /** Returns how far it has ever been ahead. */
    public long aheadMillisMax() {
        return aheadMillisMax;
    }

    public boolean hasJumped() {
        return latestBeforeJumpMillis != 0;
    }
}
