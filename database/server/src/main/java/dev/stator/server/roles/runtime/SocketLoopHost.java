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
 * evaluated and answered on one thread wakes nobody.
 */
public final class SocketLoopHost implements LoopHost {
    private static final Logger LOG = LoggerFactory.getLogger(SocketLoopHost.class);

    /** A question, its answer, what comes of that, and that there is nothing more. */
    private static final int TURNS_PER_TICK = 4;

    /** How long busy loops keep the sockets waiting. Netty's own bound is as long as a lease. */
    private static final long BUSY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

    private final io.netty.channel.EventLoop sockets;
    private final HostedLoops loops = new HostedLoops();
    private final Runnable turn = this::turn;
    private final AtomicBoolean turnScheduled = new AtomicBoolean();

    /** The thread will look at the loops by itself when the next tick is due. */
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
            sockets.schedule(turn, 0, TimeUnit.NANOSECONDS); // Unlike a task, it follows a poll.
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
                return; // It will look again then.
            }
            tick.cancel(false);
        }
        tickAtNanos = atNanos;
        tick = sockets.schedule(this::tick, idleNanos, TimeUnit.NANOSECONDS);
    }

    /** What a tick begins is mostly messages between the loops: sockets wait a few turns. */
    private void tick() {
        tick = null;
        long idleNanos = loops.runOnce();
        for (int i = 1; i < TURNS_PER_TICK && idleNanos == 0; i++) {
            idleNanos = loops.runOnce();
        }
        scheduleNext(idleNanos);
    }

    /** The new one may tick before all others. */
    private void turnWithNewLoop() {
        if (tick != null) {
            tick.cancel(false);
        }
        tick();
    }
}
