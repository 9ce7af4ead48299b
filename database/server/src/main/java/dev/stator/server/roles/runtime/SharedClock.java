package dev.stator.server.roles.runtime;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The clock of all nodes and routers of one process: it stands still while the process does.
 *
 * <p>Nodes of one process are starved together: of the processor by other programs, by the garbage
 * collector, by a machine that is suspended. By a real clock all leases would have ended after such
 * a pause, and every group would elect a leader, on a machine that is too busy already. But nobody
 * has been silent while nobody could speak. So time in which no thread has looked at the clock
 * counts up to {@link #PAUSE_NANOS_MAX} and no more; an idle process looks more often than that,
 * since it sends heartbeats.
 *
 * <p>Leases stay safe: who grants one and who relies on it read the same clock, which never goes
 * back. Between processes that does not hold, and they use {@link MonotonicClock}.
 */
public final class SharedClock implements Supplier<LongSupplier> {
    /** Somewhat more than a heartbeat. */
    static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    /** A look at the clock is noted at most this often, so that threads seldom meet here. */
    private static final long SAMPLE_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Supplier<LongSupplier> realClocks;
    private volatile ClockSample last;

    /**
     * @param realNanos of the last look that was noted
     * @param skippedNanos by how much this clock is behind the real one
     */
    private record ClockSample(long realNanos, long skippedNanos) {}

    /**
     * Goes by a clock that stands still while the machine is suspended, unlike {@link
     * MonotonicClock}: such a pause would not be counted anyway.
     */
    public SharedClock() {
        this(() -> System::nanoTime);
    }

    /**
     * @param realClocks gives each thread one of its own, all of one time
     */
    public SharedClock(Supplier<LongSupplier> realClocks) {
        this.realClocks = realClocks;
        this.last = new ClockSample(realClocks.get().getAsLong(), 0);
    }

    /** A view of this clock for one thread. */
    @Override
    public LongSupplier get() {
        LongSupplier real = realClocks.get();
        return () -> nanos(real);
    }

    private long nanos(LongSupplier real) {
        // Before the real clock: whoever is held up in between returns a time that has passed, and
        // never one that has not come.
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
