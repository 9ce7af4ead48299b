package dev.stator.server.monitoring.slow;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/**
 * Finds the times in which the process did not run: in a collection, while it was stopped, or while
 * it had no processor. A thread sleeps for short periods, and notes when it wakes late. So it
 * misses up to one period of a pause. Any thread may use this class. Times are those of
 * System.nanoTime.
 */
public final class ProcessPauses {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A thread of a busy machine is often this late. */
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

    /** What has arrived in a pause is read within this time after it, and a part of its length. */
    private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int CATCH_UP_DIVISOR = 50;
    private static final int PAUSES_MAX = 256;

    private record Pause(long fromNanos, long toNanos) {
        long caughtUpNanos() {
            return toNanos + CATCH_UP_NANOS + (toNanos - fromNanos) / CATCH_UP_DIVISOR;
        }
    }

    /**
     * @param dueNanos when the thread is to wake next
     * @param pauses the oldest first
     */
    private record State(long dueNanos, List<Pause> pauses) {}

    private static final class OfProcess {
        private static final ProcessPauses STARTED = new ProcessPauses(System.nanoTime()).start();
    }

    private final List<LongConsumer> listeners = new CopyOnWriteArrayList<>();
    private volatile State state;

    ProcessPauses(long nowNanos) {
        state = new State(nowNanos + PERIOD_NANOS, List.of());
    }

    /** The first call starts the thread. */
    public static ProcessPauses ofProcess() {
        return OfProcess.STARTED;
    }

    private ProcessPauses start() {
        Thread.ofPlatform().daemon().name("pauses").start(this::run);
        return this;
    }

    private void run() {
        while (true) {
            LockSupport.parkNanos(state.dueNanos() - System.nanoTime());
            onWake(System.nanoTime());
        }
    }

    void onWake(long nowNanos) {
        long lateNanos = nowNanos - state.dueNanos();
        if (lateNanos >= 0) {
            state = new State(nowNanos + PERIOD_NANOS, pausesAt(nowNanos));
            listeners.forEach(listener -> listener.accept(lateNanos));
        }
    }

    /** Includes a pause from which the thread has not woken yet. */
    private List<Pause> pausesAt(long nowNanos) {
        State known = state;
        if (nowNanos - known.dueNanos() < PAUSE_NANOS_MIN) {
            return known.pauses();
        }
        List<Pause> all = new ArrayList<>(known.pauses());
        all.add(new Pause(known.dueNanos(), nowNanos));
        if (all.size() > PAUSES_MAX) {
            all.removeFirst();
        }
        return all;
    }

    /** Tells a listener after each period how late the thread has woken, until it is closed. */
    public AutoCloseable watch(LongConsumer listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Returns for how long the process has been paused since a time. */
    public long pausedNanos(long sinceNanos, long nowNanos) {
        List<Pause> pauses = pausesAt(nowNanos);
        long nanos = 0;
        for (int i = pauses.size() - 1; i >= 0 && pauses.get(i).toNanos() - sinceNanos > 0; i--) {
            Pause pause = pauses.get(i);
            nanos += Math.min(pause.toNanos() - pause.fromNanos(), pause.toNanos() - sinceNanos);
        }
        return nanos;
    }

    /**
     * Returns how long something that was read right after a pause may have waited in its socket.
     * That is the whole pause, since nothing tells when it arrived.
     */
    public long unreadNanos(long readAtNanos, long nowNanos) {
        List<Pause> pauses = pausesAt(nowNanos);
        for (int i = pauses.size() - 1; i >= 0; i--) {
            Pause pause = pauses.get(i);
            if (readAtNanos - pause.fromNanos() >= 0) {
                return readAtNanos - pause.caughtUpNanos() < 0
                        ? Math.min(
                                pause.toNanos() - pause.fromNanos(),
                                readAtNanos - pause.fromNanos())
                        : 0;
            }
        }
        return 0;
    }
}
