package dev.stator.tools.rollout;

import dev.stator.interchange.canary.Canary;
import dev.stator.interchange.canary.Check;
import dev.stator.interchange.canary.Outcome;
import dev.stator.model.admin.GroupCall.Partition;
import dev.stator.model.admin.MonitorCall.DescribeAvailability;
import dev.stator.model.admin.MonitorCall.MeasuredNode;
import dev.stator.model.admin.MonitorCall.Tally;
import dev.stator.tools.canary.CanaryPlan;
import dev.stator.tools.canary.EndpointConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Sends test requests while it is open, and cuts their outcomes and the nodes' own counts into
 * intervals. A canary checks the API through every router, and a {@link LeaderProbe} times a few
 * nodes.
 */
final class Sampler implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** The canaries of a large cluster share this many rounds a second. */
    private static final int ROUNDS_PER_SECOND_MAX = 4;

    /** A condition that fails is a refusal, and many would hide those of the clients. */
    private static final int ROUNDS_PER_CONDITION = 10;

    /** A node's counts of the last seconds are not complete yet. */
    private static final int COUNTS_LAG_SECONDS = 2;

    private static final int CLIENT_REQUESTS_MIN = 30;

    private final ClusterClient cluster;
    private final TestTables tables;
    private final TestResults results;
    private volatile Optional<RuntimeException> bug = Optional.empty();
    private final List<Thread> threads = new ArrayList<>();
    private final long startNanos;
    private final long startSecond;
    private long countedSecond;
    private volatile List<Partition> partitions;

    private interface Loop {
        void run() throws InterruptedException;
    }

    /**
     * @param probed the nodes to time, each with whether it leads the keys that are timed
     */
    Sampler(Context context, Map<String, Boolean> probed) throws IOException, InterruptedException {
        cluster = context.cluster();
        tables = context.tests();
        results = new TestResults(context.progress().changed());
        partitions = tables.partitions();
        startSecond = cluster.askPatiently(client -> client.ask(counts(-1, Optional.empty()))).to();
        startNanos = System.nanoTime();
        countedSecond = startSecond;
        Map<String, CanaryPlan.Target> routers = cluster.routers();
        Duration pause = Duration.ofSeconds(Math.ceilDiv(routers.size(), ROUNDS_PER_SECOND_MAX));
        routers.forEach((node, target) -> start(() -> runCanary(node, target, pause)));
        probed.forEach((node, leads) ->
                start(() -> {
                    CanaryPlan.Target target =
                            routers.getOrDefault(node, List.copyOf(routers.values()).getLast());
                    try (EndpointConnection connection = cluster.connect(target)) {
                        new LeaderProbe(node, leads, () -> partitions, results).run(connection);
                    }
                }));
    }

    private void start(Loop loop) {
        threads.add(
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            try {
                                loop.run();
                            } catch (InterruptedException _) {
                                // The sampler is closed.
                            } catch (RuntimeException e) {
                                bug = Optional.of(e);
                            }
                        }));
    }

    private void runCanary(String node, CanaryPlan.Target target, Duration pause)
            throws InterruptedException {
        Canary canary = new Canary(TestTables.CANARY, UUID.randomUUID().toString());
        for (long round = 0; ; round++) {
            List<Check> checks = new ArrayList<>(List.of(Check.values()));
            if (round % ROUNDS_PER_CONDITION != 0) {
                checks.remove(Check.CONDITION);
            }
            try (EndpointConnection connection = cluster.connect(target)) {
                for (Outcome outcome : canary.round(connection, checks)) {
                    switch (outcome.result()) {
                        case PASSED -> results.passed(node);
                        case WRONG -> results.wrong(node, outcome.problem());
                        case REFUSED -> results.failed(node, outcome.problem());
                        case UNANSWERED -> results.unanswered(node, outcome.problem());
                        case SKIPPED -> {}
                    }
                }
            }
            Thread.sleep(pause);
        }
    }

    /**
     * Waits for the end of the next interval. Where the cluster does not answer, it lacks the
     * counts.
     */
    Interval next() throws InterruptedException {
        Thread.sleep(INTERVAL);
        bug.ifPresent(cause -> {
            throw new IllegalStateException("the test requests have ended", cause);
        });
        long from = countedSecond;
        countedSecond =
                startSecond
                        + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos)
                        - COUNTS_LAG_SECONDS;
        Map<String, Interval.OfNode> counted = new HashMap<>();
        try {
            DescribeAvailability call = counts(from, Optional.of(countedSecond));
            cluster.ask(client -> client.ask(call))
                    .nodes()
                    .forEach(node -> counted.put(node.asked().name(), of(node)));
            partitions = tables.partitions();
        } catch (IOException _) {
            // The test requests fail too, or a node is seen to be down.
        }
        return results.take((double) (countedSecond - from), counted);
    }

    /**
     * @param from a negative second counts back from the present
     */
    static DescribeAvailability counts(long from, Optional<Long> to) {
        return new DescribeAvailability(
                Optional.of(from), to, Optional.of(1), "SERVER", "", "", "", 0);
    }

    static Interval.OfNode of(MeasuredNode node) {
        Tally reads = node.tallies().reads();
        Tally writes = node.tallies().writes();
        Map<Measure, Double> millis = new EnumMap<>(Measure.class);
        add(millis, reads, Measure.READS, Measure.SLOW_READS);
        add(millis, writes, Measure.WRITES, Measure.SLOW_WRITES);
        var clients =
                new Interval.Counts(
                        reads.requests() + writes.requests(), reads.failed() + writes.failed());
        return new Interval.OfNode(Interval.Counts.NONE, clients, 0, millis, "");
    }

    private static void add(
            Map<Measure, Double> millis, Tally tally, Measure median, Measure slow) {
        tally.quality()
                .filter(_ -> tally.requests() - tally.failed() >= CLIENT_REQUESTS_MIN)
                .ifPresent(quality -> {
                    millis.put(median, quality.p50Millis());
                    millis.put(slow, quality.p99Millis());
                });
    }

    Optional<String> wrongAnswer() {
        return results.wrongAnswer();
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
