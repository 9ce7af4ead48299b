package dev.stator.server.roles.runtime;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs all tasks of one owner on one thread, so that the owner's state needs no locks. Tasks run in
 * batches. After each batch the owner writes and sends what the batch has produced. Several loops
 * may share a thread, their {@link LoopHost}.
 *
 * <p>There are three priorities:
 *
 * <ol>
 *   <li>{@linkplain #executeFirst Urgent tasks}, such as heartbeats.
 *   <li>Ordinary tasks, in the order of submission.
 *   <li>{@linkplain #runLast Calls of clients}. They come last because replication and completions
 *       finish admitted work, while a call starts new work. Even a full batch runs a few calls.
 * </ol>
 *
 * <p>The loop {@linkplain #offer bounds} the queued messages of other processes. Other tasks are
 * bounded at their source: HTTP limits the bytes of requests, and each read or write has one
 * completion. A task that throws ends the loop.
 */
public final class EventLoop implements AutoCloseable {
    /** A batch is full after this many tasks. Their effects are written and sent together. */
    private static final int BATCH_MAX = 512;

    /**
     * After this time a batch is full, and starts only a few more client calls. The thread's other
     * loops are waiting, and may have heartbeats to send.
     */
    private static final long BATCH_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    /** A full batch continues with client calls until it has run this many, if time allows. */
    private static final int CALLS_MIN = 16;

    /** The memory that a message takes besides its bytes on the wire. */
    private static final int MESSAGE_OVERHEAD_BYTES = 256;

    /** The queued calls of clients. Each run handles one call. */
    interface CallSource extends Runnable {
        boolean hasWork();
    }

    /** The callbacks of the component whose state the loop guards. */
    public interface LoopOwner {
        /** Called after each batch of tasks, and after each tick. */
        void afterBatch(long nowNanos);

        /** Called when at least {@link #tickNanos} have passed. */
        void onTick(long nowNanos);

        /**
         * Returns the delay until the next tick. The loop asks after each tick and each batch. A
         * batch may bring the tick forward, but never postpones it.
         */
        long tickNanos();
    }

    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Runnable> urgentTasks = new ConcurrentLinkedQueue<>();
    private @Nullable CallSource calls;
    private final AtomicLong offeredBytes = new AtomicLong();

    private final LongSupplier clock;
    private final Consumer<Throwable> onFailure;
    private final LoopHost thread;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean started;
    private volatile boolean closed;

    /** Whether the loop has yet to run, so that its thread does not know when it ticks. */
    private volatile boolean isNew;

    private long nowNanos;
    private long nextTick;

    /** Written by the loop's thread only. */
    private final AtomicLong busyNanos = new AtomicLong();

    private long batchBeganNanos;
    private int callsRun;

    /**
     * @param thread may run other loops besides
     * @param onFailure called on the loop's thread when a task or the owner threw; the loop has
     *     ended then, and other loops of the thread go on
     */
    public EventLoop(LoopHost thread, Consumer<Throwable> onFailure) {
        this(thread, onFailure, thread.newClock());
    }

    public EventLoop(LoopHost thread, Consumer<Throwable> onFailure, LongSupplier clock) {
        this.clock = clock;
        this.onFailure = onFailure;
        this.thread = thread;
        this.nowNanos = clock.getAsLong();
    }

    private volatile LoopOwner owner = NO_OWNER;

    private static final LoopOwner NO_OWNER =
            new LoopOwner() {
                @Override
                public void afterBatch(long nowNanos) {}

                @Override
                public void onTick(long nowNanos) {}

                @Override
                public long tickNanos() {
                    return 1_000_000_000L;
                }
            };

    public void start(LoopOwner newOwner) {
        owner = newOwner;
        nextTick = clock.getAsLong() + newOwner.tickNanos();
        isNew = true;
        started = true;
        thread.add(this);
    }

    /**
     * Runs the task on the loop's thread, after those given before. May be called by any thread.
     */
    public void execute(Runnable task) {
        tasks.add(task);
        thread.wake();
    }

    /**
     * Queues a task that handles a message, unless too many bytes are queued.
     *
     * @param wireBytes the message's size; zero for a message of this process, which is always
     *     accepted
     * @param waitingBytesMax bounds the queued messages of other processes; the last accepted one
     *     may exceed it
     * @return false if the task is rejected
     */
    public boolean offer(Runnable task, int wireBytes, long waitingBytesMax) {
        if (wireBytes == 0) {
            execute(task);
            return true;
        }
        if (offeredBytes.get() >= waitingBytesMax) {
            return false;
        }
        long bytes = (long) MESSAGE_OVERHEAD_BYTES + wireBytes;
        offeredBytes.addAndGet(bytes);
        execute(() -> {
            offeredBytes.addAndGet(-bytes);
            task.run();
        });
        return true;
    }

    /** Sets the source of the calls that run after all other tasks. Call it before the start. */
    void runLast(CallSource waiting) {
        calls = waiting;
    }

    /** Notifies the loop that its calls have work. May be called by any thread. */
    void wake() {
        thread.wake();
    }

    /** Returns the bytes of the offered messages that wait. Any thread may call it. */
    long offeredBytes() {
        return offeredBytes.get();
    }

    /** Like {@link #execute}, before all tasks that are not urgent. */
    public void executeFirst(Runnable task) {
        urgentTasks.add(task);
        thread.wake();
    }

    /** Returns the time at which the current task began. Only the loop's thread may call it. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the total time spent in batches of tasks. Any thread may call it. */
    long busyNanos() {
        return busyNanos.getOpaque();
    }

    LoopHost thread() {
        return thread;
    }

    public boolean inLoop() {
        return thread.isCurrent();
    }

    /**
     * Runs a batch of tasks, and the tick if it is due. The host thread calls it.
     *
     * @return the nanoseconds until the next call is due; 0 if there was work
     */
    long runOnce() {
        if (closed) {
            ended.countDown();
            return 0;
        }
        if (isNew) {
            isNew = false;
        }
        try {
            LoopOwner current = owner;
            int done = runBatch();
            if (done > 0) {
                current.afterBatch(nowNanos);
            }
            nowNanos = clock.getAsLong();
            if (done > 0) {
                busyNanos.setOpaque(busyNanos.getPlain() + nowNanos - batchBeganNanos);
            }
            if (nowNanos - nextTick >= 0) {
                current.onTick(nowNanos);
                current.afterBatch(nowNanos);
                nextTick = nowNanos + current.tickNanos();
                nowNanos = clock.getAsLong();
                if (nowNanos - nextTick > 0) { // Tasks get their time however long a tick takes.
                    nextTick = nowNanos + current.tickNanos();
                }
                return 0;
            }
            if (done > 0) {
                nextTick = Math.min(nextTick, nowNanos + current.tickNanos());
            }
            return done > 0 ? 0 : nextTick - nowNanos;
        } catch (RuntimeException | Error e) {
            closed = true;
            try {
                onFailure.accept(e);
            } finally {
                ended.countDown();
            }
            return 0;
        }
    }

    /**
     * Returns whether the loop must run before the delay that {@link #runOnce} last returned is
     * over.
     */
    boolean hasWork() {
        return closed || isNew || !tasks.isEmpty() || !urgentTasks.isEmpty() || hasCalls();
    }

    private boolean hasCalls() {
        return calls != null && calls.hasWork();
    }

    boolean hasEnded() {
        return ended.getCount() == 0;
    }

    private int runBatch() {
        int done = 0;
        callsRun = 0;
        Runnable task = nextTask();
        while (task != null) {
            // Read the clock after taking the task, so the time is later than the task's event. A
            // lease that is granted or checked at this time is then never overestimated, however
            // long the earlier tasks took.
            nowNanos = clock.getAsLong();
            if (done == 0) {
                batchBeganNanos = nowNanos;
            }
            task.run();
            done++;
            task =
                    done < BATCH_MAX && nowNanos - batchBeganNanos < BATCH_NANOS_MAX
                            ? nextTask()
                            : nextGuaranteedCall();
        }
        return done;
    }

    private @Nullable Runnable nextTask() {
        Runnable urgent = urgentTasks.poll();
        Runnable task = urgent == null ? tasks.poll() : urgent;
        return task == null ? nextCall() : task;
    }

    private @Nullable Runnable nextCall() {
        callsRun++;
        return hasCalls() ? calls : null;
    }

    /**
     * Returns a call that a full batch still runs, or null. Such calls at most double the batch's
     * time limit.
     */
    private @Nullable Runnable nextGuaranteedCall() {
        boolean isGuaranteed =
                callsRun == 0
                        || (callsRun < CALLS_MIN
                                && nowNanos - batchBeganNanos < 2 * BATCH_NANOS_MAX);
        return isGuaranteed ? nextCall() : null;
    }

    /**
     * Ends the loop after the present task; what is still queued is not run. Waits unless called on
     * the loop's thread.
     */
    @Override
    public void close() {
        closed = true;
        thread.wake();
        if (started && !inLoop()) {
            try {
                ended.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
