package dev.stator.server.roles.runtime;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs event loops on a thread that serves sockets, between its own work: a request that is routed,
 * evaluated and answered on one thread wakes no other thread.
 */
public final class SocketLoopHost implements LoopHost {
    private static final Logger LOG = LoggerFactory.getLogger(SocketLoopHost.class);

    /**
     * One turn each for a request, its answer and the answer's effects, and one to find no more
     * work.
     */
    private static final int TURNS_PER_TICK = 4;

    /** How long busy loops keep the sockets waiting. Netty's own bound is as long as a lease. */
    private static final long BUSY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

    private final io.netty.channel.EventLoop sockets;
    private final HostedLoops loops = new HostedLoops();
    private final Runnable turn = this::turn;
    private final AtomicBoolean turnScheduled = new AtomicBoolean();

    /** The timer that runs the loops when their next tick is due. */
    private @Nullable ScheduledFuture<?> tick;

    private long tickAtNanos;
    private boolean isBusy;
    private long busySinceNanos;

    public SocketLoopHost(io.netty.channel.EventLoop sockets) {
        this.sockets = sockets;
    }

    @Override
    public void add(EventLoop loop) {
        loops.add(loop);
        execute(this::turnWithNewLoop);
    }

    @Override
    public void wake() {
        if (!turnScheduled.get() && turnScheduled.compareAndSet(false, true)) {
            execute(turn);
        }
    }

    private void execute(Runnable task) {
        try {
            sockets.execute(task);
        } catch (RejectedExecutionException ended) {
            LOG.debug("an event loop was woken after its thread had ended");
        }
    }

    @Override
    public boolean isCurrent() {
        return sockets.inEventLoop();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A loop reports its own failure.
    private void turn() {
        if (!isBusy) {
            busySinceNanos = System.nanoTime();
        } else if (System.nanoTime() - busySinceNanos >= BUSY_NANOS_MAX
                && !sockets.isShuttingDown()) {
            isBusy = false;
            // Unlike a plain task, it runs after the sockets are polled.
            sockets.schedule(turn, 0, TimeUnit.NANOSECONDS);
            return;
        }
        turnScheduled.set(false);
        long idleNanos = loops.runOnce();
        isBusy = idleNanos == 0;
        scheduleNext(idleNanos);
    }

    private void scheduleNext(long idleNanos) {
        if (idleNanos == 0) {
            wake();
        } else if (!loops.isEmpty()) {
            scheduleTick(idleNanos);
        }
    }

    private void scheduleTick(long idleNanos) {
        long atNanos = System.nanoTime() + idleNanos;
        if (tick != null) {
            if (atNanos - tickAtNanos >= 0) {
                return; // The earlier timer runs the loops in time.
            }
            tick.cancel(false);
        }
        tickAtNanos = atNanos;
        tick = sockets.schedule(this::tick, idleNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Runs the loops for a few turns before the sockets are served, because a tick mostly causes
     * messages between the loops.
     */
    private void tick() {
        tick = null;
        long idleNanos = loops.runOnce();
        for (int i = 1; i < TURNS_PER_TICK && idleNanos == 0; i++) {
            idleNanos = loops.runOnce();
        }
        scheduleNext(idleNanos);
    }

    /** Runs the loops and resets the timer, because a new loop may need the earliest tick. */
    private void turnWithNewLoop() {
        if (tick != null) {
            tick.cancel(false);
        }
        tick();
    }
}
