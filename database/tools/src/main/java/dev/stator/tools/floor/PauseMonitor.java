package dev.stator.tools.floor;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * A thread that does nothing but look at the clock, and so sees when its processor is taken away:
 * by other threads, or by whoever runs a virtual machine and bounds its processor time, that of its
 * disk included. No program on that machine answers faster than this meanwhile.
 */
public final class PauseMonitor implements AutoCloseable {
    /** What is shorter is the system's own business: interrupts, other threads' short turns. */
    private static final long SHORTEST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long MICROS_MAX = TimeUnit.MINUTES.toMicros(1);
    private static final int DIGITS = 3;

    private final Histogram pauses = new Histogram(MICROS_MAX, DIGITS);
    private final Thread thread = new Thread(this::spin, "clock-watch");
    private volatile boolean closed;

    private PauseMonitor() {}

    /** Begins to watch. */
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

    /**
     * Ends the watch, and returns how long the processor stood still each time, in microseconds.
     */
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
