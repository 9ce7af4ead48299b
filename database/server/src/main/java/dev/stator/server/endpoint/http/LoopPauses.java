package dev.stator.server.endpoint.http;

import dev.stator.server.config.JavaProperty;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Tells which requests may have arrived while an event loop did not run. Their clients may have
 * given up long ago, and a proxy need not pass that on. Owned by the loop.
 *
 * <p>After a pause the loop looks at its sockets a number of times, and for as long as the listener
 * hands it connections. The pause lasts until then.
 */
final class LoopPauses {
    static final long PAUSE_NANOS =
            TimeUnit.MILLISECONDS.toNanos(
                    Math.max(1_000, JavaProperty.ROUTER_PAUSE_MILLIS.number()));
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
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
        if (pollsLeft > 0 && --pollsLeft == 0) {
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
     * Whether a request may have been sent before the end of a pause.
     *
     * @param readAtNanos when its head was read
     * @param notBeforeNanos when its client got the answer before it, if it has waited for that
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
