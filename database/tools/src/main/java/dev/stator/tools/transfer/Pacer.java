package dev.stator.tools.transfer;

import java.util.concurrent.TimeUnit;

/** Lets through so many units a second, for any number of threads. */
final class Pacer {
    private final double unitsPerSecond;
    private long freeAtNanos = System.nanoTime();

    Pacer(double unitsPerSecond) {
        this.unitsPerSecond = unitsPerSecond;
    }

    /** A request with more than this would be a burst. */
    long burstUnits() {
        return (long) Math.max(1, Math.min(Integer.MAX_VALUE, unitsPerSecond / 4));
    }

    /** Waits for its turn. */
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
