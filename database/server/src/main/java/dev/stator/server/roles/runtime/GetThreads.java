package dev.stator.server.roles.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node's gets, and wakes few threads for them, since that costs as much as a get from the
 * page cache. A thread takes a <i>share</i> of the tasks at a time. Tasks join the last share until
 * it is full or has begun, so the busier the processors are, the more go together. The thread that
 * has slept least is woken first, because the processor's caches may still have its memory.
 *
 * <p>Any thread may use this class.
 */
final class GetThreads {
    private final int threadsMax;
    private final ThreadFactory factory;
    private final Deque<Share> shares = new ArrayDeque<>();
    private final List<Thread> all = new ArrayList<>();
    private final Deque<Reader> asleep = new ArrayDeque<>();
    private boolean isStopped;

    private static final class Share {
        private final List<Runnable> tasks = new ArrayList<>(4);
        private double load;
    }

    GetThreads(int threadsMax, ThreadFactory factory) {
        this.threadsMax = threadsMax;
        this.factory = factory;
    }

    /**
     * Runs a task, which must not throw.
     *
     * @param load how much of a share it fills, from 0 to 1
     */
    void execute(Runnable task, double load) {
        Reader reader = add(task, load);
        if (reader != null) {
            LockSupport.unpark(reader.thread);
        }
    }

    /** Returns the reader that is to be woken, if any. */
    private synchronized @Nullable Reader add(Runnable task, double load) {
        if (isStopped) {
            return null;
        }
        boolean isNew = shares.isEmpty() || shares.getLast().load + load > 1;
        if (isNew) {
            shares.add(new Share());
        }
        shares.getLast().tasks.add(task);
        shares.getLast().load += load;
        Reader reader = isNew ? asleep.poll() : null;
        if (reader != null) {
            reader.isAsleep = false;
        } else if (isNew && all.size() < threadsMax) {
            Thread thread = new Reader().thread;
            thread.start();
            all.add(thread);
        }
        return reader;
    }

    /** Returns the next tasks, or null after the stop. Without any, the reader counts as asleep. */
    private synchronized @Nullable List<Runnable> next(Reader reader) {
        if (isStopped) {
            return null;
        }
        if (!shares.isEmpty()) {
            return shares.remove().tasks;
        }
        reader.isAsleep = true;
        asleep.push(reader);
        return List.of();
    }

    /** Drops the shares that have not begun, and lets the threads end. */
    synchronized void stop() {
        isStopped = true;
        shares.clear();
        for (Reader reader = asleep.poll(); reader != null; reader = asleep.poll()) {
            reader.isAsleep = false;
            LockSupport.unpark(reader.thread);
        }
    }

    /** Returns false if a task still runs after that time. */
    boolean awaitEnd(long millisMax) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        for (Thread thread : threads()) {
            if (!thread.join(Duration.ofNanos(endNanos - System.nanoTime()))) {
                return false;
            }
        }
        return true;
    }

    private synchronized List<Thread> threads() {
        return List.copyOf(all);
    }

    private final class Reader {
        private final Thread thread = factory.newThread(this::run);
        private volatile boolean isAsleep;

        private void run() {
            for (List<Runnable> tasks = next(this); tasks != null; tasks = next(this)) {
                tasks.forEach(Runnable::run);
                while (isAsleep) {
                    LockSupport.park(this);
                }
            }
        }
    }
}
