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
 * Records when this process is not ready, and which share of its partitions has no leader. It needs
 * no requests of clients.
 */
public final class OutageWatch implements AutoCloseable {
    private static final long LOOK_MILLIS = 250;

    /** Beyond 25,000 replicas the looks are rarer, or they would slow the elections down. */
    private static final long REPLICAS_PER_MILLI = 100;

    /** While nothing changes, only every fourth look takes the time of the shards. */
    private static final int CALM_LOOKS = 4;

    /** A leader has been gone for about so long when a look first shows it. */
    private static final long NOTICED_AFTER_MILLIS = 600;

    /** A node whose shards take longer is not ready. */
    private static final long ANSWER_MILLIS_MAX = 2_000;

    private final Consumer<Outage> history;
    private Optional<Thread> thread = Optional.empty();
    private @Nullable Outage present;
    private long replicas;

    public OutageWatch(Consumer<Outage> history) {
        this.history = history;
    }

    /**
     * @param isRestart whether the time until the first quorum is an outage
     */
    public OutageWatch start(HealthWatch health, Predicate<NodeId> isSilent, boolean isRestart) {
        thread =
                Optional.of(
                        Thread.ofVirtual()
                                .name("outages")
                                .start(() -> run(health, isSilent, isRestart)));
        return this;
    }

    private void run(HealthWatch health, Predicate<NodeId> isSilent, boolean isRestart) {
        boolean counts = isRestart;
        long silentBefore = 0;
        try {
            for (long looks = 0; ; looks++) {
                long silent =
                        health.hearing().nodes().get().nodes().stream()
                                .map(ClusterNode::node)
                                .filter(isSilent)
                                .count();
                counts |= health.hasQuorum();
                boolean isDue =
                        present != null || silent != silentBefore || looks % CALM_LOOKS == 0;
                if (counts
                        && isDue
                        && health.nodes().stream()
                                .anyMatch(node -> node.featureLevel() >= FeatureLevel.OUTAGES)) {
                    long sinceMillis =
                            health.hasQuorum()
                                    ? System.currentTimeMillis()
                                    : health.unansweredMillis();
                    see(
                            health.hasQuorum()
                                    ? leaderless(health, isSilent)
                                    : Outage.ALL_PARTITIONS,
                            sinceMillis,
                            System.currentTimeMillis());
                }
                silentBefore = silent;
                Thread.sleep(Math.max(LOOK_MILLIS, replicas / REPLICAS_PER_MILLI));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private int leaderless(HealthWatch health, Predicate<NodeId> isSilent)
            throws InterruptedException {
        IntSummaryStatistics all = new IntSummaryStatistics();
        try {
            for (var shard :
                    health.nodes().stream()
                            .filter(NodeRuntime::isRunning)
                            .flatMap(
                                    node -> node.leaderless(isSilent, health.hearing().isRelayed()))
                            .toList()) {
                shard.await(ANSWER_MILLIS_MAX).forEach(lacks -> all.accept(lacks ? 1 : 0));
            }
            replicas = all.getCount();
            return (int) (all.getAverage() * Outage.ALL_PARTITIONS);
        } catch (ExecutionException | TimeoutException _) {
            return Outage.ALL_PARTITIONS;
        }
    }

    /** Takes the result of a look. What a single look shows, such as a handover, is no outage. */
    void see(int millionths, long sinceMillis, long nowMillis) {
        Outage before = present;
        Outage.Cause cause =
                millionths == Outage.ALL_PARTITIONS
                        ? Outage.Cause.NOT_READY
                        : Outage.Cause.LEADERLESS;
        if (millionths == 0) {
            present = null;
        } else if (before == null) {
            present = new Outage(sinceMillis - NOTICED_AFTER_MILLIS, nowMillis, cause, millionths);
        } else {
            long fromMillis =
                    millionths == before.millionths() ? before.fromMillis() : before.toMillis();
            present = new Outage(Math.min(fromMillis, sinceMillis), nowMillis, cause, millionths);
            history.accept(before);
            history.accept(present);
        }
    }

    @Override
    public void close() {
        thread.ifPresent(Thread::interrupt);
    }
}
