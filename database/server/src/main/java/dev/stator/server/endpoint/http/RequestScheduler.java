package dev.stator.server.endpoint.http;

import dev.stator.protocol.admission.Contention;
import dev.stator.protocol.items.Tenant;
import dev.stator.router.admission.RequestKind;
import dev.stator.router.admission.WaitingRequests;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the requests of one event loop begin, by running its {@link WaitingRequests}. The
 * loop owns it.
 *
 * <p>A request needs a permit from its window, which bounds the requests in flight. While only one
 * account uses the loop and a permit is free, a request begins as soon as it has been read.
 * Otherwise it is queued, and its connection is notified when it is admitted or refused.
 *
 * <p>Queued requests begin in time slices. Between two slices the loop reads its sockets, so one
 * account's flood hides neither the requests of others nor the messages of nodes.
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

    /**
     * Records that the sender's account uses this loop. Unverified senders and probes do not count.
     */
    void recordUse(RequestSender sender, long nowNanos) {
        if (sender.isVerified() && sender.account() != Tenant.PROBES) {
            contention.onUse(sender.account(), nowNanos);
        }
    }

    /** Returns the permit, not yet granted, of the request that the connection has read. */
    WaitingRequests<QueuedConnection>.Permit arrive(
            QueuedConnection connection, RequestSender sender, RequestKind kind, long nowNanos) {
        // Unverified senders have a separate queue, so a wrong secret cannot use up the account's
        // share.
        long account = sender.isVerified() ? sender.account() : ~sender.account();
        return waiting.arrive(connection, account, kind, nowNanos);
    }

    /**
     * Returns true if the request may begin at once. Otherwise it is queued, and its connection is
     * notified later.
     */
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

    /**
     * Prepares for shutdown: refuses the requests that are still queued after a second, since they
     * could not finish in time.
     */
    void finish() {
        var _ = loop.schedule(waiting::refuseAll, 1, TimeUnit.SECONDS);
    }

    /** Returns whether any request is queued, and so holds its body in memory. */
    boolean hasBacklog() {
        return !waiting.isEmpty();
    }

    List<WaitingRequests.QueueStatus> status() {
        return waiting.status();
    }

    /**
     * Schedules a slice if a queued request may begin. To be called when a request has released its
     * permit.
     */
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
            // With execute, the slice would run before the loop reads its sockets.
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
