package dev.stator.tools.gameday;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Threads that each repeat one task until they are closed. Owned by one thread. */
final class PeriodicTasks implements AutoCloseable {
    interface Task {
        void run() throws InterruptedException;
    }

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> running = new ArrayList<>();
    private volatile boolean stopped;

    /**
     * @param periodMillis the least time between the starts of two runs
     */
    void start(long periodMillis, Task task) {
        running.add(
                threads.submit(() -> {
                    while (!stopped) {
                        long nextNanos =
                                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(periodMillis);
                        task.run();
                        TimeUnit.NANOSECONDS.sleep(nextNanos - System.nanoTime());
                    }
                    return null;
                }));
    }

    int count() {
        return running.size();
    }

    /** Stops the tasks and waits for them. Fails if one has thrown an exception. */
    @Override
    public void close() {
        stopped = true;
        threads.close();
        for (Future<?> each : running) {
            if (each.state() == Future.State.FAILED) {
                throw new IllegalStateException(
                        "a client of the game day has failed", each.exceptionNow());
            }
        }
    }
}
