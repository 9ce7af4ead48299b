package dev.stator.server.endpoint.http;

import dev.stator.protocol.admission.Contention;
import dev.stator.protocol.items.Tenant;
import dev.stator.router.admission.RequestKind;
import dev.stator.router.admission.WaitingRequests;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs the {@link WaitingRequests} of one event loop, which owns it. While one account is alone, a
 * request with room in its window is begun as soon as it has been read.
 *
 * <p>Requests are begun in slices of time. Between two slices the loop reads its sockets, so a
 * flood hides neither the requests of others nor the messages of nodes.
 */
final class RequestScheduler {
    private static final long SLICE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long SLICE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    /** A connection whose request waits. */
    interface QueuedConnection {
        void onAdmitted();

        void onRefused();
    }

    private final EventLoop loop;
    private final Contention contention = new Contention();
    private final WaitingRequests<QueuedConnection> waiting;
    private final Runnable slice = this::runSlice;
    private boolean isSliceScheduled;
    private boolean isTickScheduled;
    private long sliceEndedAtNanos = System.nanoTime();

    RequestScheduler(EventLoop loop, long roundTripNanos) {
        this.waiting = new WaitingRequests<>(QueuedConnection::onRefused, roundTripNanos);
        this.loop = loop;
    }

    /** Takes note of a request whose signature may have been verified. */
    void recordUse(RequestSender sender, long nowNanos) {
        if (sender.isVerified() && sender.account() != Tenant.PROBES) {
            contention.onUse(sender.account(), nowNanos);
        }
    }

    /** Returns the turn of the request that the connection has read. */
    WaitingRequests<QueuedConnection>.Permit arrive(
            QueuedConnection connection, RequestSender sender, RequestKind kind, long nowNanos) {
        // A wrong secret does not use up the share of the right one.
        long account = sender.isVerified() ? sender.account() : ~sender.account();
        return waiting.arrive(connection, account, kind, nowNanos);
    }

    /** Returns true if the request may begin at once. Otherwise its connection is told later. */
    boolean beginOrQueue(WaitingRequests<QueuedConnection>.Permit permit) {
        if (!contention.isShared() && permit.tryBegin()) {
            return true;
        }
        permit.await();
        scheduleTick();
        wake();
        return false;
    }

    boolean isOverloaded() {
        return waiting.isOverloaded();
    }

    /** The server ends. What is not begun within a second could not be finished. */
    void finish() {
        var _ = loop.schedule(waiting::refuseAll, 1, TimeUnit.SECONDS);
    }

    /** Whether the bodies of any requests wait. */
    boolean hasBacklog() {
        return !waiting.isEmpty();
    }

    List<WaitingRequests.QueueStatus> status() {
        return waiting.status();
    }

    /** To be called when a request has left its window. */
    void wake() {
        if (!isSliceScheduled && waiting.mayHaveNext()) {
            isSliceScheduled = true;
            loop.execute(slice);
        }
    }

    private void runSlice() {
        long now = System.nanoTime();
        // Requests get as much time as the loop's other work has taken.
        long endNanos = now + Math.clamp(now - sliceEndedAtNanos, SLICE_NANOS_MIN, SLICE_NANOS_MAX);
        try {
            for (var permit = waiting.next(now); permit != null; permit = waiting.next(now)) {
                long beganNanos = now;
                permit.request().onAdmitted();
                now = System.nanoTime();
                permit.chargeStartTime(now - beganNanos);
                if (now - endNanos >= 0) {
                    break;
                }
            }
        } finally {
            sliceEndedAtNanos = now;
            scheduleNextSlice();
        }
    }

    private void scheduleNextSlice() {
        isSliceScheduled = waiting.mayHaveNext();
        if (isSliceScheduled) {
            // A task that is executed would run before the loop reads its sockets.
            var _ = loop.schedule(slice, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void scheduleTick() {
        if (!isTickScheduled && !waiting.isEmpty()) {
            isTickScheduled = true;
            var _ = loop.schedule(this::tick, WaitingRequests.TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        isTickScheduled = false;
        scheduleTick();
        long now = System.nanoTime();
        waiting.onTick(now, ProcessorLoad.OF_PROCESS.isSaturated(now));
        wake();
    }
}
