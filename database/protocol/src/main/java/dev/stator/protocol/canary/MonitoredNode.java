package dev.stator.protocol.canary;

import dev.stator.protocol.messages.CanaryMessage.CanaryEndpoint;
import dev.stator.protocol.messages.CanaryMessage.CanaryStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * A canary's view of one node. The node is failing after three failed probes in a row, until three
 * pass in a row.
 *
 * <p>The count restarts when the node returns from a restart or an outage. Leases have handled that
 * downtime, and the node must not withdraw for it afterwards.
 */
final class MonitoredNode {
    static final int PROBES_IN_A_ROW = 3;

    private final CanaryTiming timing;
    private final Deque<CanaryProbe> latest = new ArrayDeque<>();
    private CanaryStatus status;
    private long lastContactNanos;
    private long countsSinceNanos;
    private boolean hasPassed;
    private Optional<String> failure = Optional.empty();

    MonitoredNode(CanaryTiming timing, CanaryStatus first, long nowNanos) {
        this.timing = timing;
        status = first;
        lastContactNanos = nowNanos;
        countsSinceNanos = nowNanos;
    }

    void onStatus(CanaryStatus received, long nowNanos) {
        boolean isSameIncarnation =
                received.statusId().incarnation() == status.statusId().incarnation();
        if (isSameIncarnation
                && received.statusId().sentNanos() - status.statusId().sentNanos() < 0) {
            return;
        }
        if (!isSameIncarnation
                || !isReachable(nowNanos)
                || !received.endpoint().equals(status.endpoint())) {
            latest.clear();
            failure = Optional.empty();
            countsSinceNanos = nowNanos;
        }
        status = received;
        lastContactNanos = nowNanos;
    }

    boolean isReachable(long nowNanos) {
        return nowNanos - lastContactNanos < timing.reachableNanos();
    }

    Optional<CanaryEndpoint> endpoint() {
        return status.endpoint();
    }

    void add(CanaryProbe probe) {
        hasPassed |= probe.passed();
        if (probe.startNanos() - countsSinceNanos < 0) {
            return;
        }
        latest.addLast(probe);
        if (latest.size() > PROBES_IN_A_ROW) {
            latest.removeFirst();
        }
        if (latest.size() == PROBES_IN_A_ROW && latest.stream().noneMatch(CanaryProbe::passed)) {
            failure = Optional.of(probe.problem());
        } else if (latest.size() == PROBES_IN_A_ROW
                && latest.stream().allMatch(CanaryProbe::passed)) {
            failure = Optional.empty();
        }
    }

    /** Returns whether a probe has ever passed. Until then, a firewall may be in the way. */
    boolean hasPassed() {
        return hasPassed;
    }

    /** Returns the problem while the node fails. */
    Optional<String> failure() {
        return failure;
    }

    /** Returns when the first of the probes that show the failure ended. */
    long failsSinceNanos() {
        return latest.getFirst().endNanos();
    }

    boolean wasProbedSince(long nanos) {
        return !latest.isEmpty() && latest.getLast().endNanos() - nanos >= 0;
    }

    boolean passesSince(long nanos) {
        return failure.isEmpty()
                && latest.stream()
                        .anyMatch(probe -> probe.passed() && probe.startNanos() - nanos >= 0);
    }
}
