package dev.stator.server.triggers;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Shares memory among calls that may stall. An owner gets more only while it holds less than is
 * free. So one takes half at most, and the last free bytes go to owners that hold nothing. Any
 * thread may use it.
 */
final class CallMemory {
    private final long totalBytes;
    private final Map<String, Long> held = new HashMap<>();
    private long freeBytes;

    CallMemory(long totalBytes) {
        this.totalBytes = totalBytes;
        freeBytes = totalBytes;
    }

    /**
     * Waits for the bytes. A call that needs more than half counts as half, or it might never run.
     *
     * @return false if they did not become free in time
     */
    synchronized boolean take(String owner, long wantedBytes, Duration wait)
            throws InterruptedException {
        long endNanos = System.nanoTime() + wait.toNanos();
        long bytes = Math.min(wantedBytes, totalBytes / 2);
        while (held.getOrDefault(owner, 0L) + bytes > freeBytes) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        freeBytes -= bytes;
        held.merge(owner, bytes, Long::sum);
        return true;
    }

    synchronized void giveBack(String owner, long wantedBytes) {
        long bytes = Math.min(wantedBytes, totalBytes / 2);
        freeBytes += bytes;
        held.computeIfPresent(owner, (_, own) -> own == bytes ? null : own - bytes);
        notifyAll();
    }

    synchronized long heldBytes() {
        return totalBytes - freeBytes;
    }
}
