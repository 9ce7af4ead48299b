package dev.stator.server.roles.runtime;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A thread that runs event loops in turn: a batch of each, repeatedly, until none has work. Loops
 * of one thread hand tasks to each other without waking a thread, and one that fails does not stop
 * the others.
 *
 * <p>On a machine with few processors the loops of several nodes share a thread: to wake a thread
 * costs several microseconds on both sides, more than most tasks, and threads beyond the number of
 * processors only take turns anyway.
 */
public final class LoopThread implements LoopHost {
    private static final int NODES_OF_ONE_PROCESS = 3;

    private final String name;
    private final HostedLoops loops = new HostedLoops();
    private final Parking parking = new Parking();
    private volatile @Nullable Thread thread;

    public LoopThread(String name) {
        this.name = name;
    }

    /**
     * Creates the threads for the nodes of one process: half of the processors are left to HTTP,
     * the logs, and the stores.
     */
    public static List<LoopThread> forNodesOfOneProcess(int shardsOfEach) {
        int half = Runtime.getRuntime().availableProcessors() / 2;
        List<LoopThread> threads = new ArrayList<>();
        for (int i = 0; i < Math.clamp(half, 1, NODES_OF_ONE_PROCESS * shardsOfEach); i++) {
            threads.add(new LoopThread("nodes-" + i));
        }
        return threads;
    }

    /** The thread lives while there are loops. */
    @Override
    public synchronized void add(EventLoop loop) {
        loops.add(loop);
        if (thread == null) {
            Thread started = new Thread(this::run, name);
            started.setDaemon(true);
            thread = started;
            started.start();
        } else {
            wake();
        }
    }

    @Override
    public void wake() {
        parking.wake();
    }

    @Override
    public boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }

    private void run() {
        while (hasLoops()) {
            long idleNanos = loops.runOnce();
            if (idleNanos > 0) {
                parking.park(() -> !loops.hasWork(), idleNanos);
            }
        }
    }

    /**
     * Returns whether the thread must keep running. After it has ended, the next {@link #add}
     * starts a new one.
     */
    private synchronized boolean hasLoops() {
        if (loops.isEmpty()) {
            thread = null;
            return false;
        }
        return true;
    }
}
