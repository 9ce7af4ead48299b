package dev.stator.server.startup.process;

import dev.stator.protocol.speed.MeanTime;
import dev.stator.protocol.speed.SpeedMonitor;
import dev.stator.server.monitoring.slow.ProcessPauses;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Measures how slow the processor is for one thread, apart from how much work that thread has.
 *
 * <p>Many times a second it gives the thread an empty task. The time until the task runs, less the
 * processor time that the thread used meanwhile, is what the thread has waited for a processor. A
 * pause of the whole process adds to that. A fixed computation shows a processor that runs slowly.
 */
final class ProcessorProbe {
    /** Each step depends on the last, so all processors need about 50 µs for them. */
    private static final int WORK_STEPS = 25_000;

    /** The work counts this many times, so that a processor that is ten times slower shows. */
    private static final int WORK_WEIGHT = 10;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final Executor thread;
    private final MeanTime waits = new MeanTime();
    private final MeanTime turns = new MeanTime();
    private final AtomicBoolean isTaskPending = new AtomicBoolean();

    /** Zero until the thread has run a task. */
    private volatile long threadId;

    private long workResult = 1;
    private long longestWaitNanos;

    ProcessorProbe(Executor thread) {
        this.thread = thread;
    }

    /** See {@link ProcessPauses#watch}. */
    void onWake(long lateNanos) {
        if (!isTaskPending.compareAndSet(false, true)) {
            return;
        }
        long id = threadId;
        long usedNanos = id == 0 ? -1 : threads.getThreadCpuTime(id);
        long givenNanos = System.nanoTime();
        try {
            thread.execute(() -> onTask(givenNanos, usedNanos, lateNanos));
        } catch (RejectedExecutionException ended) {
            // The task stays pending, so no other follows.
        }
    }

    /**
     * @param usedNanos negative if the thread's processor time is not known
     */
    private void onTask(long givenNanos, long usedNanos, long lateNanos) {
        long turnNanos = System.nanoTime() - givenNanos;
        long workedNanos =
                usedNanos < 0 ? turnNanos : threads.getCurrentThreadCpuTime() - usedNanos;
        turns.add(turnNanos);
        long waitNanos = lateNanos + Math.max(0, turnNanos - workedNanos);
        waits.add(waitNanos);
        longestWaitNanos = Math.max(longestWaitNanos, waitNanos);
        threadId = Thread.currentThread().threadId();
        isTaskPending.set(false);
    }

    /** See {@link SpeedMonitor.Sample#processorNanos}. The measured thread calls it. */
    long takeProcessorNanos() {
        long beganNanos = threads.getCurrentThreadCpuTime();
        long bits = workResult;
        for (int i = 0; i < WORK_STEPS; i++) {
            bits ^= bits << 13;
            bits ^= bits >>> 7;
            bits ^= bits << 17;
        }
        workResult = bits;
        return waits.takeNanos() + WORK_WEIGHT * (threads.getCurrentThreadCpuTime() - beganNanos);
    }

    /** See {@link SpeedMonitor.Sample#turnNanos}. */
    long takeTurnNanos() {
        return turns.takeNanos();
    }

    /** See {@link SpeedMonitor.Sample#stallNanos}. The measured thread calls it. */
    long takeStallNanos() {
        long nanos = longestWaitNanos;
        longestWaitNanos = 0;
        return nanos;
    }
}
