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
final class AccountTurns {
    private static final long SLICE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long SLICE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    /** A connection whose request waits. */
    interface Taker {
        void takeTurn();

        void loseTurn();
    }

    private final EventLoop loop;
    private final Contention company = new Contention();
    private final WaitingRequests<Taker> waiting;
    private final Runnable slice = this::slice;
    private boolean isSliceDue;
    private boolean isTickDue;
    private long slicedAtNanos = System.nanoTime();

    AccountTurns(EventLoop loop, long roundTripNanos) {
        this.waiting = new WaitingRequests<>(Taker::loseTurn, roundTripNanos);
        this.loop = loop;
    }

    /** Takes note of a request whose signature may have been verified. */
    void see(Sender sender, long nowNanos) {
        if (sender.isVerified() && sender.account() != Tenant.PROBES) {
            company.onUse(sender.account(), nowNanos);
        }
    }

    /** Returns the turn of the request that the connection has read. */
    WaitingRequests<Taker>.Turn arrive(
            Taker connection, Sender sender, RequestKind kind, long nowNanos) {
        // A wrong secret does not use up the share of the right one.
        long account = sender.isVerified() ? sender.account() : ~sender.account();
        return waiting.arrive(connection, account, kind, nowNanos);
    }

    /** Returns true if the request may begin at once. Otherwise its connection is told later. */
    boolean beginsAtOnce(WaitingRequests<Taker>.Turn turn) {
        if (!company.isShared() && turn.tryBegin()) {
            return true;
        }
        turn.await();
        planTick();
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

    List<WaitingRequests.Status> status() {
        return waiting.status();
    }

    /** To be called when a request has left its window. */
    void wake() {
        if (!isSliceDue && waiting.mayHaveNext()) {
            isSliceDue = true;
            loop.execute(slice);
        }
    }

    private void slice() {
        long now = System.nanoTime();
        // Requests get as much time as the loop's other work has taken.
        long endNanos = now + Math.clamp(now - slicedAtNanos, SLICE_NANOS_MIN, SLICE_NANOS_MAX);
        try {
            for (var turn = waiting.next(now); turn != null; turn = waiting.next(now)) {
                long beganNanos = now;
                turn.request().takeTurn();
                now = System.nanoTime();
                turn.took(now - beganNanos);
                if (now - endNanos >= 0) {
                    break;
                }
            }
        } finally {
            slicedAtNanos = now;
            planNextSlice();
        }
    }

    private void planNextSlice() {
        isSliceDue = waiting.mayHaveNext();
        if (isSliceDue) {
            // A task that is executed would run before the loop reads its sockets.
            var _ = loop.schedule(slice, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void planTick() {
        if (!isTickDue && !waiting.isEmpty()) {
            isTickDue = true;
            var _ = loop.schedule(this::tick, WaitingRequests.TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        isTickDue = false;
        planTick();
        long now = System.nanoTime();
        waiting.onTick(now, ProcessorLoad.OF_PROCESS.isSaturated(now));
        wake();
    }
}
