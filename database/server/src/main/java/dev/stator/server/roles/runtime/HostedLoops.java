package dev.stator.server.roles.runtime;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The event loops of one thread, which run in turn. Any thread may add one. */
final class HostedLoops {
    private final List<EventLoop> loops = new CopyOnWriteArrayList<>();

    void add(EventLoop loop) {
        loops.add(loop);
    }

    boolean isEmpty() {
        return loops.isEmpty();
    }

    /**
     * Runs a batch of each loop, and removes the loops that have ended.
     *
     * @return the nanoseconds until the next call is due; 0 if there was work
     */
    long runOnce() {
        long idleNanos = Long.MAX_VALUE;
        for (EventLoop loop : loops) {
            idleNanos = Math.min(idleNanos, loop.runOnce());
        }
        return loops.removeIf(EventLoop::hasEnded) ? 0 : idleNanos;
    }

    boolean hasWork() {
        for (EventLoop loop : loops) {
            if (loop.hasWork()) {
                return true;
            }
        }
        return false;
    }
}
