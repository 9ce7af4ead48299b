package dev.stator.server.roles.runtime;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One owner of state, on one thread: it runs tasks in the order in which they were given, and after
 * each batch of them lets the owner finish what the batch has begun. What other processes send is
 * {@linkplain #offer bounded} here; the rest by what feeds it (the bytes of the requests that HTTP
 * has taken, one completion for each read or write).
 *
 * <p>Calls of clients {@linkplain #runLast wait apart}, behind the other tasks: replication and
 * completions finish work that is paid for, while a call begins more.
 */
public final class EventLoop implements AutoCloseable {
    /** Tasks that are run before what they caused is written and sent together. */
    private static final int BATCH_MAX = 512;

    /**
     * A batch begins no further task after so long: other loops of the thread wait, which may be
     * nodes that want to be heard.
     */
    private static final long BATCH_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    /** Calls of clients that a batch runs even where other tasks have filled it. */
    private static final int CALLS_MIN = 16;

    /** What a message takes in memory besides its bytes on the wire. */
    private static final int MESSAGE_OVERHEAD_BYTES = 256;

    /** The calls of clients. Each run takes one of them. */
    interface CallSource extends Runnable {
        boolean hasWork();
    }

    /** What the owner does besides single tasks. */
    public interface LoopOwner {
        /** A batch of tasks was run. */
        void afterBatch(long nowNanos);

        /** At least {@link #tickNanos} have passed. */
        void onTick(long nowNanos);

        /**
         * After how long the next tick is wanted. Asked after each tick and each batch: what a
         * batch begins may bring the tick forward, and never puts it off.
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

    /** The thread does not know yet when this loop ticks. */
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
     * The same for a task that takes a message, unless too many wait.
     *
     * @param wireBytes of the message; zero for one of this process, which is always taken
     * @param waitingBytesMax of the messages of other processes; the last one taken may exceed it
     * @return false where the task is not run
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

    /** Gives the loop the calls that it runs behind all other tasks; before it starts. */
    void runLast(CallSource waiting) {
        calls = waiting;
    }

    /** Tells the loop that its calls have work. May be called by any thread. */
    void wake() {
        thread.wake();
    }

    /** Returns the bytes of the offered messages that wait. By any thread. */
    long offeredBytes() {
        return offeredBytes.get();
    }

    /** Like {@link #execute}, before all tasks that are not urgent. */
    public void executeFirst(Runnable task) {
        urgentTasks.add(task);
        thread.wake();
    }

    /** The time at which the present task began. Only for the loop's own thread. */
    public long nowNanos() {
        return nowNanos;
    }

    /** For how long its batches of tasks have run, all together. By any thread. */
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
     * Runs a batch of tasks, and the tick if it is due. Called by the thread.
     *
     * @return after how many nanoseconds it wants to be called again; 0 if there was something to
     *     do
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

    /** Whether there is something to do before the tick that the last turn told of. */
    boolean hasWork() {
        return closed || isNew || !tasks.isEmpty() || !urgentTasks.isEmpty() || hasCalls();
    }

    private boolean hasCalls() {
        return calls != null && calls.hasWork();
    }

    /** Whether it will run nothing any more. */
    boolean hasEnded() {
        return ended.getCount() == 0;
    }

    private int runBatch() {
        int done = 0;
        callsRun = 0;
        Runnable task = nextTask();
        while (task != null) {
            // Later than what the task tells of: a lease that was granted or is checked at this
            // time is never believed to be longer than it is, however long the tasks before took.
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

    /** A batch that is full still runs a few calls, for as long again at most. */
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
