package dev.stator.tools.importexport;

import java.util.concurrent.TimeUnit;

/** Limits the capacity units per second. Thread-safe. */
final class Pacer {
    private final double unitsPerSecond;
    private long freeAtNanos = System.nanoTime();

    Pacer(double unitsPerSecond) {
        this.unitsPerSecond = unitsPerSecond;
    }

    /** Returns the most units that one request should use: those of a quarter second. */
    long burstUnits() {
        return (long) Math.max(1, Math.min(Integer.MAX_VALUE, unitsPerSecond / 4));
    }

    /** Blocks until the rate allows these units. */
    void acquire(long units) throws InterruptedException {
        if (Double.isInfinite(unitsPerSecond)) {
            return;
        }
        long wait;
        synchronized (this) {
            long now = System.nanoTime();
            wait = Math.max(0, freeAtNanos - now);
            freeAtNanos = now + wait + (long) (units / unitsPerSecond * 1e9);
        }
        TimeUnit.NANOSECONDS.sleep(wait);
    }
}
