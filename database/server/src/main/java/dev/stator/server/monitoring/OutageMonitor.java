package dev.stator.server.monitoring;

import dev.stator.protocol.availability.Outage;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import dev.stator.server.roles.node.NodeRuntime;
import java.util.IntSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records when this process is not ready, and which share of its partitions has no leader. It polls
 * the shards, so it also detects outages while no client sends requests.
 */
public final class OutageMonitor implements AutoCloseable {
    private static final long CHECK_INTERVAL_MILLIS = 250;

    /**
     * Lengthens the check interval beyond 25,000 replicas. Otherwise the checks would slow
     * elections down.
     */
    private static final long REPLICAS_PER_MILLI = 100;

    /** While nothing changes, only every fourth check queries the shards. */
    private static final int IDLE_CHECKS = 4;

    /** The approximate time between the loss of a leader and the first check that shows it. */
    private static final long DETECTION_DELAY_MILLIS = 600;

    /** A node whose shards take longer to answer is not ready. */
    private static final long ANSWER_MILLIS_MAX = 2_000;

    private final Consumer<Outage> history;
    private Optional<Thread> thread = Optional.empty();
    private @Nullable Outage current;
    private long replicas;

    public OutageMonitor(Consumer<Outage> history) {
        this.history = history;
    }

    /**
     * Starts the monitor's thread.
     *
     * @param isRestart whether the time until the first quorum is an outage
     */
    public OutageMonitor start(
            HealthMonitor health, Predicate<NodeId> isUnresponsive, boolean isRestart) {
        thread =
                Optional.of(
                        Thread.ofVirtual()
                                .name("outages")
                                .start(() -> run(health, isUnresponsive, isRestart)));
        return this;
    }

    private void run(HealthMonitor health, Predicate<NodeId> isUnresponsive, boolean isRestart) {
        boolean isCounting = isRestart;
        long unresponsiveBefore = 0;
        try {
            for (long checks = 0; ; checks++) {
                long unresponsive =
                        health.reachability().nodes().get().nodes().stream()
                                .map(ClusterNode::node)
                                .filter(isUnresponsive)
                                .count();
                isCounting |= health.hasQuorum();
                boolean isDue =
                        current != null
                                || unresponsive != unresponsiveBefore
                                || checks % IDLE_CHECKS == 0;
                if (isCounting
                        && isDue
                        && health.nodes().stream()
                                .anyMatch(node -> node.featureLevel() >= FeatureLevel.OUTAGES)) {
                    long sinceMillis =
                            health.hasQuorum()
                                    ? System.currentTimeMillis()
                                    : health.lastFailedProbeMillis();
                    observe(
                            health.hasQuorum()
                                    ? leaderless(health, isUnresponsive)
                                    : Outage.ALL_PARTITIONS,
                            sinceMillis,
                            System.currentTimeMillis());
                }
                unresponsiveBefore = unresponsive;
                Thread.sleep(Math.max(CHECK_INTERVAL_MILLIS, replicas / REPLICAS_PER_MILLI));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private int leaderless(HealthMonitor health, Predicate<NodeId> isUnresponsive)
            throws InterruptedException {
        IntSummaryStatistics all = new IntSummaryStatistics();
        try {
            for (var shard :
                    health.nodes().stream()
                            .filter(NodeRuntime::isRunning)
                            .flatMap(node ->
                                    node.leaderless(
                                            isUnresponsive, health.reachability().isRelayed()))
                            .toList()) {
                shard.await(ANSWER_MILLIS_MAX).forEach(lacks -> all.accept(lacks ? 1 : 0));
            }
            replicas = all.getCount();
            return (int) (all.getAverage() * Outage.ALL_PARTITIONS);
        } catch (ExecutionException | TimeoutException _) {
            return Outage.ALL_PARTITIONS;
        }
    }

    /**
     * Records the result of a check. A state that only one check sees, such as a leadership
     * transfer, is not an outage.
     */
    void observe(int millionths, long sinceMillis, long nowMillis) {
        Outage before = current;
        Outage.Cause cause =
                millionths == Outage.ALL_PARTITIONS
                        ? Outage.Cause.NOT_READY
                        : Outage.Cause.LEADERLESS;
        if (millionths == 0) {
            current = null;
        } else if (before == null) {
            current =
                    new Outage(sinceMillis - DETECTION_DELAY_MILLIS, nowMillis, cause, millionths);
        } else {
            long fromMillis =
                    millionths == before.millionths() ? before.fromMillis() : before.toMillis();
            current = new Outage(Math.min(fromMillis, sinceMillis), nowMillis, cause, millionths);
            history.accept(before);
            history.accept(current);
        }
    }

    @Override
    public void close() {
        thread.ifPresent(Thread::interrupt);
    }
}
