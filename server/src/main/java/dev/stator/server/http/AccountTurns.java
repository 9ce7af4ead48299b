package dev.stator.server.http;

import dev.stator.core.admission.Company;
import dev.stator.core.admission.WaitingRequests;
import dev.stator.core.wire.Waiter;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Shares one event loop between accounts. While several use it, a request is not begun when it has
 * been read, but when its account has the turn. Owned by the loop.
 *
 * <p>Requests are begun in slices of time. Between two slices the loop reads its sockets, so a
 * flood hides neither the requests of others nor the messages of nodes.
 */
final class AccountTurns {
    private static final long SLICE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long SLICE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    /** How often windows are examined for requests that get no answer. */
    private static final long LOOK_MILLIS = 100;

    /** A connection whose request waits. */
    interface Taker {
        /** Begins or refuses the request. */
        void takeTurn(WaitingRequests<Taker>.Turn turn);
    }

    private final EventLoop loop;
    private final Company company = new Company();
    private final WaitingRequests<Taker> waiting = new WaitingRequests<>();
    private final Runnable slice = this::slice;
    private boolean isSliceDue;
    private boolean isLookDue;
    private long slicedAtNanos = System.nanoTime();

    AccountTurns(EventLoop loop) {
        this.loop = loop;
    }

    /** Takes note of a request whose signature may have been verified. */
    void see(Sender sender, long nowNanos) {
        if (sender.isVerified() && sender.account() != Waiter.PROBES) {
            company.see(sender.account(), nowNanos);
        }
    }

    /** Whether a request must wait for its turn. */
    boolean areTaken() {
        return company.isShared();
    }

    /** Queues the request that the connection has read. */
    void await(Taker connection, Sender sender, int bodyBytes, long nowNanos) {
        // A wrong secret does not use up the share of the right one.
        long account = sender.isVerified() ? sender.account() : ~sender.account();
        waiting.add(connection, account, bodyBytes, nowNanos);
        wake();
    }

    /** The request of this turn is answered. */
    void end(WaitingRequests<Taker>.Turn turn) {
        turn.end();
        if (waiting.mayHaveNext()) {
            wake();
        }
    }

    private void wake() {
        if (!isSliceDue) {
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
                turn.request().takeTurn(turn);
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
        } else if (!waiting.isEmpty() && !isLookDue) {
            isLookDue = true;
            var _ = loop.schedule(this::look, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void look() {
        isLookDue = false;
        wake();
    }
}
