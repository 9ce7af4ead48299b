package dev.stator.protocol.speed;

import dev.stator.protocol.nodes.Slowness;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the own node is to be avoided.
 *
 * <pre>
 * FAST     ──a figure is too high──► SUSPECT
 * SUSPECT  ──none is──► FAST     ──for {@link #SUSPECT_NANOS}──► SLOW
 * SLOW     ──none has been for the time of the hold──► FAST
 * </pre>
 *
 * <p>A node that lacks processors may seem well as soon as its work has left. So the hold grows
 * each time that the same cause comes back while the work returns.
 */
final class SlowState {
    /** Long enough for the other nodes' figures to follow, if they have become slow too. */
    static final long SUSPECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long a node is avoided after its figures have become normal, the first time. */
    static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(10);

    static final long RELAPSE_NANOS = TimeUnit.SECONDS.toNanos(90);
    private static final int HOLD_GROWTH = 4;

    /** The longest hold ends long before a slow node's replicas move. */
    private static final int HOLD_FACTOR_MAX = 16;

    private boolean isSuspect;
    private long suspectSinceNanos;
    private boolean isSlow;
    private @Nullable Slowness last;
    private long measuredAtNanos;
    private long releasedAtNanos;
    private int holdFactor = 1;

    /**
     * @param measured the first figure that is too high now
     */
    void update(Optional<Slowness> measured, long nowNanos) {
        if (measured.isEmpty()) {
            isSuspect = false;
            if (isSlow && nowNanos - measuredAtNanos >= holdFactor * HOLD_NANOS) {
                isSlow = false;
                releasedAtNanos = nowNanos;
            }
            return;
        }
        if (!isSuspect) {
            isSuspect = true;
            suspectSinceNanos = nowNanos;
        }
        if (nowNanos - suspectSinceNanos < SUSPECT_NANOS) {
            return;
        }
        if (!isSlow) {
            boolean isRelapse =
                    last != null
                            && last.cause() == measured.get().cause()
                            && nowNanos - releasedAtNanos < RELAPSE_NANOS;
            holdFactor = isRelapse ? Math.min(holdFactor * HOLD_GROWTH, HOLD_FACTOR_MAX) : 1;
        }
        isSlow = true;
        last = measured.get();
        measuredAtNanos = nowNanos;
    }

    /** Returns whether a figure is too high now, if only for a moment. */
    boolean isSuspect() {
        return isSuspect;
    }

    /** Returns empty unless the node is to be avoided. */
    Optional<Slowness> slowness() {
        return isSlow ? Optional.ofNullable(last) : Optional.empty();
    }
}
