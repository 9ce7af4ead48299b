package dev.stator.protocol.canary;

import dev.stator.protocol.messages.CanaryMessage.Entrance;
import dev.stator.protocol.messages.CanaryMessage.Presence;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * What a canary knows of one node. The node begins to fail with three failed probes in a row, and
 * ends with three passed ones.
 *
 * <p>Probes count anew when the node returns from a restart or a silence. Leases have dealt with
 * its absence, and it must not withdraw for that afterwards.
 */
final class Watched {
    static final int PROBES_IN_A_ROW = 3;

    private final CanaryTiming timing;
    private final Deque<Probe> latest = new ArrayDeque<>();
    private Presence presence;
    private long heardNanos;
    private long countsSinceNanos;
    private boolean hasPassed;
    private Optional<String> failure = Optional.empty();

    Watched(CanaryTiming timing, Presence first, long nowNanos) {
        this.timing = timing;
        presence = first;
        heardNanos = nowNanos;
        countsSinceNanos = nowNanos;
    }

    void hear(Presence told, long nowNanos) {
        boolean isSameRun = told.stamp().run() == presence.stamp().run();
        if (isSameRun && told.stamp().sentNanos() - presence.stamp().sentNanos() < 0) {
            return;
        }
        if (!isSameRun || !isHeard(nowNanos) || !told.entrance().equals(presence.entrance())) {
            latest.clear();
            failure = Optional.empty();
            countsSinceNanos = nowNanos;
        }
        presence = told;
        heardNanos = nowNanos;
    }

    boolean isHeard(long nowNanos) {
        return nowNanos - heardNanos < timing.heardNanos();
    }

    Optional<Entrance> entrance() {
        return presence.entrance();
    }

    void add(Probe probe) {
        hasPassed |= probe.passed();
        if (probe.startNanos() - countsSinceNanos < 0) {
            return;
        }
        latest.addLast(probe);
        if (latest.size() > PROBES_IN_A_ROW) {
            latest.removeFirst();
        }
        if (latest.size() == PROBES_IN_A_ROW && latest.stream().noneMatch(Probe::passed)) {
            failure = Optional.of(probe.problem());
        } else if (latest.size() == PROBES_IN_A_ROW && latest.stream().allMatch(Probe::passed)) {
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
