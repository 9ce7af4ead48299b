package dev.stator.tools.poweroff;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Counts the writes that each node has acknowledged, and lets others wait for more. */
final class AckCounter {
    private final long[] acknowledged;
    private long total;

    AckCounter(int nodes) {
        acknowledged = new long[nodes];
    }

    synchronized void acknowledge(int node) {
        acknowledged[node]++;
        total++;
        notifyAll();
    }

    /** Returns how many writes a node has acknowledged. */
    synchronized long of(int node) {
        return acknowledged[node];
    }

    /**
     * Waits until all nodes together have acknowledged so many more.
     *
     * @return false if that took too long
     */
    synchronized boolean awaitMore(long count, long millisMax) throws InterruptedException {
        long target = total + count;
        return await(() -> total >= target, millisMax);
    }

    /** Like {@link #awaitMore}, for one node. */
    synchronized boolean awaitMoreOf(int node, long count, long millisMax)
            throws InterruptedException {
        long target = acknowledged[node] + count;
        return await(() -> acknowledged[node] >= target, millisMax);
    }

    private synchronized boolean await(BooleanSupplier reached, long millisMax)
            throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        while (!reached.getAsBoolean()) {
            long millis = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (millis <= 0) {
                return false;
            }
            wait(millis);
        }
        return true;
    }
}
