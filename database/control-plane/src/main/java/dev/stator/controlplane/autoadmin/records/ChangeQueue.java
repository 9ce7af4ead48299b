package dev.stator.controlplane.autoadmin.records;

import dev.stator.protocol.scheduling.TaskQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Runs the changes of the cluster's metadata one after the other, so that each task sees what the
 * previous one committed.
 */
public final class ChangeQueue {
    /**
     * A change, or other work that must not overlap with changes. It ends by calling {@link
     * ChangeQueue#finished}.
     */
    public interface Task {
        void start();

        /** Called when the term ends. No answer to a call of the task arrives afterwards. */
        default void abandon() {}

        /** Returns whether abandoning the task would leave a client unsure of the outcome. */
        default boolean isWriting() {
            return false;
        }

        /**
         * Called when this auto-admin seems to have lost the leadership.
         *
         * @return whether the task has written nothing, has redirected its client, and is over
         */
        default boolean redirect() {
            return false;
        }

        /**
         * Called with every tick while the task waits for its turn.
         *
         * @return whether the task has waited too long, has answered its client, and is over
         */
        default boolean rejectIfLate() {
            return false;
        }
    }

    private final TaskQueue taskQueue;
    private final Runnable afterEachTask;
    private final Deque<Task> waiting = new ArrayDeque<>();
    private @Nullable Task current;

    ChangeQueue(TaskQueue taskQueue, Runnable afterEachTask) {
        this.taskQueue = taskQueue;
        this.afterEachTask = afterEachTask;
    }

    /** Returns how many tasks wait, not counting the current one. */
    public int queued() {
        return waiting.size();
    }

    public void submit(Task task) {
        waiting.add(task);
        if (current == null) {
            startNext();
        }
    }

    /** Ends the current task and starts the next one. */
    public void finished() {
        afterEachTask.run();
        current = null;
        startNext();
    }

    private void startNext() {
        Task next = waiting.poll();
        if (next != null) {
            current = next;
            taskQueue.next(next::start);
        }
    }

    /** Sends the clients of tasks that have written nothing to another auto-admin. */
    void redirect() {
        if (current != null) {
            current.redirect();
        }
        waiting.removeIf(Task::redirect);
    }

    /** Refuses the tasks that have waited too long for their turn. */
    public void expire() {
        waiting.removeIf(Task::rejectIfLate);
    }

    /** Returns whether a client waits for the outcome of a write that is in flight. */
    public boolean writesForClient() {
        return current != null && current.isWriting();
    }

    /** Abandons all tasks, because the term ends. */
    public void abandon() {
        if (current != null) {
            current.abandon();
        }
        waiting.forEach(Task::abandon);
        waiting.clear();
    }
}
