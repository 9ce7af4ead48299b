package dev.stator.server.endpoint.http;

import dev.stator.server.config.JavaProperty;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Finds the requests that may have arrived while an event loop was paused. Their clients may have
 * timed out long ago, and a proxy need not report that. The loop owns it.
 *
 * <p>A long gap between two ticks is a pause. The loop then catches up: it polls its sockets a
 * fixed number of times, and longer while the listener still accepts connections from its backlog.
 * That takes {@link #CATCH_UP_NANOS_MAX} at most, since refused clients connect again, and would
 * prolong it. The pause counts as ended only after that. Any request that was read before then may
 * be old, unless its client first waited for a response from after the gap.
 */
final class LoopPauses {
    static final long PAUSE_NANOS =
            TimeUnit.MILLISECONDS.toNanos(
                    Math.max(1_000, JavaProperty.ROUTER_PAUSE_MILLIS.number()));
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    static final long CATCH_UP_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final int POLLS = 20;
    private static final int POLLS_AFTER_CONNECTION = 3;

    private final int backlog;
    private long tickedAtNanos;
    private long resumedAtNanos;
    private long endedAtNanos;
    private int pollsLeft;
    private int connectionsLeft;

    /**
     * @param backlog how many connections the system keeps for a listener
     */
    LoopPauses(int backlog, long nowNanos) {
        this.backlog = backlog;
        tickedAtNanos = nowNanos;
        resumedAtNanos = nowNanos;
        endedAtNanos = nowNanos;
    }

    /** Returns the time until the next tick. The loop reads its sockets between two ticks. */
    long onTick(long nowNanos) {
        detectPause(nowNanos);
        tickedAtNanos = nowNanos;
        if (pollsLeft > 0
                && (--pollsLeft == 0 || nowNanos - resumedAtNanos >= CATCH_UP_NANOS_MAX)) {
            pollsLeft = 0;
            endedAtNanos = nowNanos;
        }
        return pollsLeft > 0 ? POLL_NANOS : TICK_NANOS;
    }

    void onConnection() {
        if (pollsLeft > 0 && connectionsLeft-- > 0) {
            pollsLeft = Math.max(pollsLeft, POLLS_AFTER_CONNECTION);
        }
    }

    /**
     * Returns whether a request may have been sent before the end of a pause.
     *
     * @param readAtNanos when its head was read
     * @param notBeforeNanos when its client got the previous response; empty if it did not wait for
     *     one
     */
    boolean mayHaveDelayed(long readAtNanos, OptionalLong notBeforeNanos, long nowNanos) {
        detectPause(nowNanos);
        return (pollsLeft > 0 || readAtNanos - endedAtNanos < 0)
                && notBeforeNanos.orElse(resumedAtNanos) - resumedAtNanos <= 0;
    }

    private void detectPause(long nowNanos) {
        if (nowNanos - tickedAtNanos >= PAUSE_NANOS) {
            tickedAtNanos = nowNanos;
            resumedAtNanos = nowNanos;
            pollsLeft = POLLS;
            connectionsLeft = backlog;
        }
    }
}
