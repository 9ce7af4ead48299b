package dev.stator.simulator.cluster;

import dev.stator.core.clock.ClockComparison;
import dev.stator.core.clock.ClockMajority;
import dev.stator.replication.NodeId;
import dev.stator.simulator.engine.RareEvent;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Compares a node's wall clock with those of the others, as the server does over its connections.
 * Clusters without an archive do not start it, so that their leaders may have any clock.
 */
final class ClockProcess {
    /** A connection that is down is tried so often, and begins with a reading. */
    private static final long CONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final NodeProcess process;
    private final SimulatedNode node;
    private final SplittableRandom random;
    private final ClockComparison comparison = new ClockComparison();
    private final Map<NodeId, Long> sentMillis = new TreeMap<>();
    private ClockMajority majority = ClockMajority.NONE;

    ClockProcess(NodeProcess process) {
        this.process = process;
        this.node = process.node();
        this.random = new SplittableRandom(node.id().low() + node.starts());
    }

    void start() {
        for (SimulatedNode other : node.cluster().nodes()) {
            Long lastMillis = sentMillis.remove(other.id());
            if (other == node
                    || !other.isRunning()
                    || !node.cluster().network().reaches(node.id(), other.id())) {
                continue;
            }
            boolean isDue =
                    lastMillis == null
                            || monotonicMillis() - lastMillis >= ClockComparison.SEND_EVERY_MILLIS;
            sentMillis.put(
                    other.id(), lastMillis == null || isDue ? monotonicMillis() : lastMillis);
            if (isDue) {
                long wallMillis = node.wallClockMillis();
                comparison.sent(other.id(), wallMillis, monotonicMillis());
                send(other, its -> its.hear(this, wallMillis));
            }
        }
        process.after(CONNECT_NANOS, this::start);
    }

    private void send(SimulatedNode to, Consumer<ClockProcess> arrival) {
        SimulatedNetwork network = node.cluster().network();
        to.clocks()
                .filter(_ -> network.reaches(node.id(), to.id()))
                .ifPresent(its ->
                        its.process.after(
                                network.latency().draw(random), () -> arrival.accept(its)));
    }

    private void hear(ClockProcess sender, long itsMillis) {
        comparison.heard(sender.node.id(), itsMillis, monotonicMillis());
        judge();
        long aheadMillis = itsMillis - node.wallClockMillis();
        send(
                sender.node,
                its -> {
                    if (its == sender) {
                        its.comparison.answered(node.id(), aheadMillis, its.monotonicMillis());
                        its.judge();
                    }
                });
    }

    private void judge() {
        majority = comparison.majority(node.wallClockMillis(), monotonicMillis());
        if (!majority.mayLead()) {
            node.simulation().happened(RareEvent.CLOCK_OUTVOTED);
        }
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(node.clock().nanos());
    }

    boolean mayLead() {
        return majority.mayLead();
    }

    long agreedMillis() {
        return majority.agreedMillis(node.wallClockMillis(), monotonicMillis());
    }

    long leaderMillis() {
        int level =
                Math.min(node.cluster().leadersLevel(), node.cluster().versions().inForceAt(node));
        return majority.leaderMillis(node.wallClockMillis(), monotonicMillis(), level);
    }

    long disputedMillis() {
        return majority.disputedMillis(leaderMillis(), monotonicMillis());
    }
}
