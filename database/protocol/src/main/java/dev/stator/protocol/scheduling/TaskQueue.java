package dev.stator.protocol.scheduling;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.PriorityQueue;

/**
 * The pending tasks and timers of a state machine. A task runs after the current step, so that no
 * caller is called back from within its call. Tasks with the same due time run in the order in
 * which they were added.
 *
 * <p>Each event is one <em>turn</em>, from {@link #begin} to {@link #finish}. The state machine's
 * thread owns the queue.
 */
public final class TaskQueue {
    private record Timer(long atNanos, long sequence, Runnable task) {}

    private final Deque<Runnable> next = new ArrayDeque<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>((a, b) ->
                    a.atNanos != b.atNanos
                            ? Long.signum(a.atNanos - b.atNanos)
                            : Long.compare(a.sequence, b.sequence));
    private long sequence;
    private long nowNanos;
    private boolean begun;

    /** The time of the turn. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Begins a turn; the clock does not go back. */
    public void begin(long now) {
        if (!begun || now - nowNanos > 0) {
            nowNanos = now;
            begun = true;
        }
    }

    /** Runs the task in this turn, after the current step. */
    public void next(Runnable task) {
        next.add(task);
    }

    /** Runs the task in the first turn that begins after the delay. */
    public void after(long delayNanos, Runnable task) {
        timers.add(new Timer(nowNanos + delayNanos, sequence++, task));
    }

    /** Returns the time until the next timer, or {@link Long#MAX_VALUE} if there is none. */
    public long idleNanos(long now) {
        Timer timer = timers.peek();
        return timer == null ? Long.MAX_VALUE : Math.max(0, timer.atNanos - now);
    }

    /** Ends a turn by running all due tasks, including those that they add. */
    public void finish() {
        while (true) {
            Timer timer = timers.peek();
            if (timer != null && timer.atNanos - nowNanos <= 0) {
                timers.remove();
                timer.task.run();
            }
            Runnable task = next.poll();
            if (task != null) {
                task.run();
            } else if (timer == null || timer.atNanos - nowNanos > 0) {
                return;
            }
        }
    }
}
