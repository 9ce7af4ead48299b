package dev.stator.simulator.cluster;

import dev.stator.protocol.clock.ClockComparison;
import dev.stator.protocol.clock.ClockMajority;
import dev.stator.replication.NodeId;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Compares a node's wall clock with those of the others, as the server does over its connections.
 * Clusters without an archive do not start it, so that their leaders may have any clock.
 */
final class ClockProcess {
    /** A broken connection is retried at this interval. A new one begins with a clock reading. */
    private static final long CONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** One incarnation of a node. */
    interface Host extends ArchiveHost {
        /** Returns the other nodes, and whether each runs. */
        Map<NodeId, Boolean> others();

        /** Returns the comparison of another node, if that has a process and can be reached. */
        Optional<ClockProcess> clocksOf(NodeId other);

        Latency latency();

        /** Returns the feature level by which leaders choose their time. */
        int leadersLevel();
    }

    private final Host host;
    private final SplittableRandom random;
    private final ClockComparison comparison = new ClockComparison();
    private final Map<NodeId, Long> sentMillis = new TreeMap<>();
    private ClockMajority majority = ClockMajority.NONE;

    ClockProcess(Host host, long seed) {
        this.host = host;
        this.random = new SplittableRandom(seed);
    }

    void start() {
        host.others()
                .forEach((other, runs) -> {
                    Long lastMillis = sentMillis.get(other);
                    if (!runs || host.clocksOf(other).isEmpty()) {
                        sentMillis.remove(other);
                    } else if (lastMillis == null
                            || monotonicMillis() - lastMillis
                                    >= ClockComparison.SEND_EVERY_MILLIS) {
                        long wallMillis = host.wallClockMillis();
                        sentMillis.put(other, monotonicMillis());
                        comparison.sent(other, wallMillis, monotonicMillis());
                        send(other, peer -> peer.onReading(this, wallMillis));
                    }
                });
        host.after(CONNECT_NANOS, this::start);
    }

    private void send(NodeId to, Consumer<ClockProcess> arrival) {
        host.clocksOf(to)
                .ifPresent(peer ->
                        peer.host.after(host.latency().draw(random), () -> arrival.accept(peer)));
    }

    private void onReading(ClockProcess sender, long peerMillis) {
        comparison.onReading(sender.host.id(), peerMillis, monotonicMillis());
        updateMajority();
        long aheadMillis = peerMillis - host.wallClockMillis();
        send(
                sender.host.id(),
                peer -> {
                    if (peer == sender) {
                        peer.comparison.onAnswer(host.id(), aheadMillis, peer.monotonicMillis());
                        peer.updateMajority();
                    }
                });
    }

    private void updateMajority() {
        majority = comparison.majority(host.wallClockMillis(), monotonicMillis());
        if (!majority.mayLead()) {
            host.simulation().happened(RareEvent.CLOCK_OUTVOTED);
        }
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(host.clock().nanos());
    }

    boolean mayLead() {
        return majority.mayLead();
    }

    long agreedMillis() {
        return majority.agreedMillis(host.wallClockMillis(), monotonicMillis());
    }

    long leaderMillis() {
        return majority.leaderMillis(
                host.wallClockMillis(), monotonicMillis(), host.leadersLevel());
    }

    long disputedMillis() {
        return majority.disputedMillis(leaderMillis(), monotonicMillis());
    }
}
