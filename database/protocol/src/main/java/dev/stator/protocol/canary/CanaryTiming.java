package dev.stator.protocol.canary;

import java.util.concurrent.TimeUnit;

/** The timeouts of canaries. All derive from the interval at which a node sends its status. */
public record CanaryTiming(long statusNanos) {
    public static final CanaryTiming DEFAULT = new CanaryTiming(TimeUnit.SECONDS.toNanos(2));

    /** A canary probes about this many endpoints in five seconds, however large the cluster. */
    private static final int NODES_PER_STEP = 10;

    /** Returns the time between two probes of one endpoint. */
    public long probeNanos(int nodes) {
        return statusNanos * 5 / 2 * Math.ceilDiv(Math.max(1, nodes), NODES_PER_STEP);
    }

    /** Returns the age from which a probe is ignored. */
    long freshNanos(int nodes) {
        return 6 * probeNanos(nodes);
    }

    /** A node counts as reachable for this long after its status. */
    long reachableNanos() {
        return statusNanos * 7 / 2;
    }

    /** A vote is valid for this long after the status that it answers was sent. */
    long voteNanos() {
        return 5 * statusNanos;
    }

    /** A voter votes against no other zone for this long. The excess covers the drift of clocks. */
    long holdNanos() {
        return voteNanos() * 3 / 2;
    }
}
