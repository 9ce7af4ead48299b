package dev.stator.protocol.relay;

import dev.stator.replication.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The path to one other node. A path works while answers come back over it.
 *
 * <pre>
 * DIRECT       the direct link works
 * RELAYED      a relay works, and the direct link does not, flaps or is slow
 * UNREACHABLE  neither works, as at first
 * </pre>
 *
 * <p>A relay could forge the sender, so relayed messages are accepted only if the direct link was
 * recently overdue or slow. The other node uses a relay only while its probes are answered over it.
 * So this node stops answering relayed probes {@link #LOST_TICKS} before it begins to drop relayed
 * messages.
 *
 * <p>Time is counted in ticks of this process. So a pause of the process counts as one tick, and
 * fails no path.
 */
final class PeerPath {
    /** After this many ticks a heartbeat's answer is overdue, and probes begin. */
    static final int PROBE_TICKS = 4;

    /**
     * After this many ticks a path has failed. The first probe has then had the longest round trip
     * between two zones.
     */
    static final int FAILED_TICKS = 6;

    /**
     * A round trip of one lease duration is too slow, because a request needs several within five
     * seconds.
     */
    static final int SLOW_TICKS = 10;

    /**
     * After somewhat more than a lease, no caller waits for answers over a failed path any more.
     */
    static final int LOST_TICKS = 12;

    /**
     * A link that recovers twice within this time is flapping, and is avoided for as long again.
     */
    static final int STEADY_TICKS = 100;

    private static final int PROBE_EVERY_TICKS = 2;

    /** The direct link, or the two links of one relay. */
    private static final class Route {
        private final @Nullable NodeId relay;
        private long answeredTick;

        /** Is set by a late answer to a probe, and cleared by a timely one. */
        private boolean isSlow;

        Route(@Nullable NodeId relay, long tick) {
            this.relay = relay;
            this.answeredTick = tick;
        }

        boolean works(long tick) {
            return tick - answeredTick < FAILED_TICKS;
        }
    }

    private final Route direct = new Route(null, -FAILED_TICKS);
    private @Nullable Route relayed;

    /** Null while the node is unreachable. */
    private @Nullable Route chosen;

    /** The route that failed while it was chosen, until it answers or is given up. */
    private @Nullable Route failed;

    /** The first tick since which nothing was sent over the failed route. */
    private long leftTick;

    /** The last tick at which the direct link's answer was overdue, or the link was slow. */
    private long overdueTick;

    /** Whether this node has refused the other node's latest handshake. */
    private boolean isRefused;

    /** Whether a relay has answered while the direct link's answer is overdue. */
    private boolean isBroken;

    /** Whether the node has refused a lease since the last probe, as it does over a slow link. */
    private boolean needsProbe;

    private long recoveredTick = -STEADY_TICKS;
    private long relayedUntilTick;
    private long nextProbeTick;
    private int relaysTried;

    void heartbeatAnswered(boolean renewsLease, long tick) {
        needsProbe |= !renewsLease;
        answeredDirectly(tick);
    }

    /**
     * @param relay null if the answer came directly
     * @param sentTick may be of an earlier incarnation
     */
    void probeAnswered(@Nullable NodeId relay, long sentTick, long tick) {
        boolean isInTime = sentTick <= tick && sentTick > tick - SLOW_TICKS;
        if (relay == null) {
            direct.isSlow = !isInTime;
            answeredDirectly(tick);
            return;
        }
        answered(relay, tick);
        if (relayed != null && relay.equals(relayed.relay)) {
            relayed.isSlow = !isInTime;
        } else if (isInTime && !hasFastRelay(tick)) {
            relayed = new Route(relay, tick);
        }
    }

    void answered(NodeId relay, long tick) {
        isBroken |= isOverdue(tick);
        if (relayed != null && relay.equals(relayed.relay)) {
            relayed.answeredTick = tick;
        } else if (workingRelay(tick) == null) {
            relayed = new Route(relay, tick);
        }
    }

    private boolean isOverdue(long tick) {
        return tick - direct.answeredTick >= PROBE_TICKS;
    }

    /**
     * The node has sent a call or an answer through a relay. If the direct link is overdue here
     * too, it fails at once, so that the reply does not take it.
     */
    void peerRelays(long tick) {
        if (isDirect() && isOverdue(tick)) {
            direct.answeredTick = tick - FAILED_TICKS;
            leftTick = tick + 1;
        }
    }

    void onHandshake(boolean isAdmitted) {
        isRefused = !isAdmitted;
    }

    boolean answersRelayedProbes(long tick) {
        return !isRefused && tick - overdueTick <= STEADY_TICKS;
    }

    boolean acceptsRelayed(long tick) {
        return answersRelayedProbes(tick - LOST_TICKS);
    }

    private void answeredDirectly(long tick) {
        direct.answeredTick = tick;
        if (isBroken) {
            isBroken = false;
            relayedUntilTick = tick - recoveredTick < STEADY_TICKS ? tick + STEADY_TICKS : 0;
            recoveredTick = tick;
        }
        if (!isAvoided(tick)) {
            relaysTried = 0;
        }
    }

    /** Chooses the path by the answers so far, and returns whether it is another one. */
    boolean choose(long tick) {
        Route before = chosen;
        // After so long without an answer, the next answers to heartbeats may be equally old.
        direct.isSlow |= tick - direct.answeredTick >= SLOW_TICKS;
        if (isOverdue(tick) || direct.isSlow) {
            overdueTick = tick;
        }
        if (direct.works(tick)) {
            chosen = isAvoided(tick) && hasFastRelay(tick) ? relayed : direct;
        } else {
            chosen = workingRelay(tick) != null ? relayed : null;
        }
        if (before != null && !before.works(tick)) {
            failed = before;
            leftTick = Math.max(leftTick, tick);
        }
        return chosen != before;
    }

    private boolean isAvoided(long tick) {
        return direct.isSlow || tick < relayedUntilTick;
    }

    /** Returns true once for each failed path over which no more answers are to be expected. */
    boolean givesUp(long tick) {
        boolean isLost = failed != null && tick - failed.answeredTick >= LOST_TICKS;
        if (isLost || (failed != null && failed.works(tick))) {
            failed = null;
        }
        return isLost;
    }

    /** Returns for how long calls have avoided the path that has failed last. */
    long ticksSinceLeft(long tick) {
        return tick - leftTick;
    }

    /** Returns whether to send probes now. A link that renews its leases in time needs none. */
    boolean probes(long tick) {
        boolean isDue = tick >= nextProbeTick && (isOverdue(tick) || isAvoided(tick) || needsProbe);
        if (isDue) {
            needsProbe = false;
            nextProbeTick = tick + PROBE_EVERY_TICKS;
        }
        return isDue;
    }

    @Nullable NodeId workingRelay(long tick) {
        return relayed != null && relayed.works(tick) ? relayed.relay : null;
    }

    boolean hasFastRelay(long tick) {
        return relayed != null && relayed.works(tick) && !relayed.isSlow;
    }

    /** Returns how many relays were tried since the direct link last worked, and counts another. */
    int tryRelay() {
        return relaysTried++;
    }

    boolean isDirect() {
        return chosen == direct;
    }

    /** Returns null unless the node is reached through a relay. */
    @Nullable NodeId relay() {
        return chosen == null ? null : chosen.relay;
    }
}
