package dev.stator.server.roles.runtime;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The clock of all nodes and routers of one process. It stands still while the process is paused.
 *
 * <p>The nodes of one process pause together: when other programs take the processor, during
 * garbage collection, or while the machine is suspended. By a real clock all leases would expire in
 * such a pause, although no node has failed. Every group would then hold an election, on a machine
 * that is already overloaded. So an interval in which no thread reads this clock counts as at most
 * {@link #PAUSE_NANOS_MAX}. An idle process reads it more often than that, since it sends
 * heartbeats.
 *
 * <p>Leases stay safe, because grantor and holder read the same clock, which never goes back. That
 * does not hold between processes, which use {@link MonotonicClock}.
 */
public final class SharedClock implements Supplier<LongSupplier> {
    /** Somewhat more than the time between heartbeats. */
    static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    /** A reading is recorded at most this often, so that threads seldom contend for the lock. */
    private static final long SAMPLE_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Supplier<LongSupplier> realClocks;
    private volatile ClockSample last;

    /**
     * @param realNanos the real time of the last recorded reading
     * @param skippedNanos by how much this clock is behind the real one
     */
    private record ClockSample(long realNanos, long skippedNanos) {}

    /**
     * Uses a clock that stands still while the machine is suspended, unlike {@link MonotonicClock}:
     * such a pause would not be counted anyway.
     */
    public SharedClock() {
        this(() -> System::nanoTime);
    }

    /**
     * @param realClocks supplies a clock for each thread; all show the same time
     */
    public SharedClock(Supplier<LongSupplier> realClocks) {
        this.realClocks = realClocks;
        this.last = new ClockSample(realClocks.get().getAsLong(), 0);
    }

    /** Returns a view of this clock for one thread. */
    @Override
    public LongSupplier get() {
        LongSupplier real = realClocks.get();
        return () -> nanos(real);
    }

    private long nanos(LongSupplier real) {
        // Read the sample before the real clock. A thread that is delayed in between then returns a
        // past time, never a future one.
        ClockSample known = last;
        long now = real.getAsLong();
        return now - known.realNanos() <= SAMPLE_EVERY_NANOS
                ? now - known.skippedNanos()
                : sample(real);
    }

    private synchronized long sample(LongSupplier real) {
        ClockSample known = last;
        long now = real.getAsLong();
        long pause = Math.max(0, now - known.realNanos());
        long skipped = known.skippedNanos() + Math.max(0, pause - PAUSE_NANOS_MAX);
        last = new ClockSample(known.realNanos() + pause, skipped);
        return known.realNanos() + pause - skipped;
    }
}
