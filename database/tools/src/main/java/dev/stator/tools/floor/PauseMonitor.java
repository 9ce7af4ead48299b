package dev.stator.tools.floor;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * A thread that spins on the clock to measure when it loses its processor: to other threads, or to
 * a hypervisor that caps the machine's processor time, including that of its disk. No program on
 * the machine can answer during such a pause.
 */
public final class PauseMonitor implements AutoCloseable {
    /**
     * Shorter pauses are normal: they come from interrupts and other threads' short time slices.
     */
    private static final long SHORTEST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long MICROS_MAX = TimeUnit.MINUTES.toMicros(1);
    private static final int DIGITS = 3;

    private final Histogram pauses = new Histogram(MICROS_MAX, DIGITS);
    private final Thread thread = new Thread(this::spin, "clock-watch");
    private volatile boolean closed;

    private PauseMonitor() {}

    public static PauseMonitor start() {
        PauseMonitor monitor = new PauseMonitor();
        monitor.thread.setDaemon(true);
        monitor.thread.start();
        return monitor;
    }

    private void spin() {
        long before = System.nanoTime();
        while (!closed) {
            long now = System.nanoTime();
            if (now - before >= SHORTEST_NANOS) {
                long micros = TimeUnit.NANOSECONDS.toMicros(now - before);
                pauses.recordValue(Math.min(MICROS_MAX, micros));
            }
            before = now;
        }
    }

    /** Stops the thread, and returns the lengths of the pauses in microseconds. */
    public Histogram end() throws InterruptedException {
        close();
        thread.join();
        return pauses;
    }

    @Override
    public void close() {
        closed = true;
    }
}
