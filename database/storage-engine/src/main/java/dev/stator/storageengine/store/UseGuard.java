package dev.stator.storageengine.store;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Counts the users of a native resource, so that it is neither used after closing nor freed while
 * in use. An access to freed native memory would crash the process. The guard is <i>open</i>, then
 * <i>closing</i> (it admits no new users), and <i>closed</i> once the count is zero.
 */
final class UseGuard {
    private static final long CLOSING = 1L << 62;
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    private final AtomicLong state = new AtomicLong();
    private final String name;

    UseGuard(String name) {
        this.name = name;
    }

    void enter() {
        if (!tryEnter()) {
            throw new IllegalStateException(name + " is closed");
        }
    }

    /** Adds a user, or returns false if the guard is closing or closed. */
    boolean tryEnter() {
        if (state.incrementAndGet() >= CLOSING) {
            state.decrementAndGet();
            return false;
        }
        return true;
    }

    boolean isClosed() {
        return state.get() >= CLOSING;
    }

    void leave() {
        state.decrementAndGet();
    }

    /** Refuses new users from now on. Returns false if it did so already. */
    boolean close() {
        long before = state.getAndUpdate(now -> now | CLOSING);
        return before < CLOSING;
    }

    /** Waits until there are no users, and returns false on a timeout. */
    boolean awaitUnused(long millis) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (state.get() != CLOSING) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }
}
