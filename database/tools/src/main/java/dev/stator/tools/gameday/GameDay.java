package dev.stator.tools.gameday;

import dev.stator.tools.cluster.ClusterSetup;
import dev.stator.tools.cluster.LocalCluster;
import dev.stator.tools.cluster.NodeSpec;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Runs scenarios one after the other, on one cluster, and then those that need two. */
public final class GameDay {
    private static final int WARM_UP_SECONDS = 10;

    /**
     * Turns off the C2 compiler, on which six JVMs would spend the host's processors. The archive
     * uploads often enough for an outage of seconds to show.
     */
    private static final List<String> JAVA_OPTIONS =
            List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-Dstator.archiveUploadMillis=2000",
                    "-Dstator.archiveSettleMillis=1000");

    /** Gives the clients' table twelve partitions, so that every storage node leads some. */
    private static final String BILLING =
            "\"BillingMode\":\"PAY_PER_REQUEST\",\"WarmThroughput\":{\"WriteUnitsPerSecond\":12000}";

    /** Receives the progress of a game day. */
    public interface Listener {
        /** Receives one line of progress. */
        void log(String line);

        /** Receives the results so far, after each scenario. */
        void show(GameDayResult soFar) throws IOException;
    }

    private final GameDayPlan plan;
    private final Listener listener;
    private final String environment;
    private final List<ScenarioResult> results = new ArrayList<>();

    private GameDay(GameDayPlan plan, Listener listener) {
        this.plan = plan;
        this.listener = listener;
        this.environment = environment(plan);
    }

    /**
     * Runs the plan to its end, or until a scenario aborts. No process is left.
     *
     * @throws IOException if a cluster does not start
     */
    public static GameDayResult run(GameDayPlan plan, Listener listener)
            throws IOException, InterruptedException {
        GameDay day = new GameDay(plan, listener);
        // The archive's path is relative to the configuration file.
        day.runScenarios(
                Predicate.not(Scenario::needsRegions),
                plan.directory(),
                Testbed.NODES,
                List.of("archive: archive"));
        day.runScenarios(
                Scenario::needsRegions,
                plan.directory().resolve("regions"),
                RegionLoss.NODES,
                List.of());
        return day.result();
    }

    private void runScenarios(
            Predicate<Scenario> which, Path directory, List<NodeSpec> specs, List<String> settings)
            throws IOException, InterruptedException {
        List<Scenario> scenarios = plan.scenarios().stream().filter(which).toList();
        if (scenarios.isEmpty() || hasViolation()) {
            return;
        }
        ClusterSetup setup =
                new ClusterSetup(
                        plan.program(), directory, specs, List.of(), settings, JAVA_OPTIONS);
        try (LocalCluster cluster = new LocalCluster(setup);
                LoadBalancer balancer = LoadBalancer.of(cluster, specs.getFirst().region());
                ConnectionPool operator = new ConnectionPool(balancer);
                ConnectionPool clientPool = new ConnectionPool(balancer)) {
            Testbed testbed =
                    new Testbed(cluster, balancer, operator, directory.resolve("archive"));
            ScenarioWorkload defaultWorkload =
                    new NewItemsWorkload(clientPool, new AcknowledgedWrites());
            start(testbed, defaultWorkload);
            for (Scenario scenario : scenarios) {
                ScenarioResult result =
                        new ScenarioRun(scenario, testbed, plan.holdSeconds(), listener::log)
                                .run(defaultWorkload);
                results.add(result);
                result.summary().forEach(listener::log);
                listener.show(result());
                if (hasViolation()) {
                    return;
                }
            }
        }
    }

    private boolean hasViolation() {
        return results.stream().anyMatch(result -> result.milestones().violation().isPresent());
    }

    private GameDayResult result() {
        return new GameDayResult(plan.scenarios(), results, environment);
    }

    private void start(Testbed testbed, ScenarioWorkload defaultWorkload)
            throws IOException, InterruptedException {
        listener.log("starting " + Testbed.names(testbed.cluster().nodes().members()));
        testbed.cluster().clearFaults();
        try {
            testbed.cluster()
                    .await(
                            "the cluster does not serve",
                            () -> {
                                testbed.createTable(
                                        testbed.operator(), MeasuredClients.TABLE, BILLING);
                                return testbed.healthProblem();
                            });
        } catch (ViolationException e) {
            throw new IOException(e.getMessage(), e);
        }
        listener.log("the cluster is healthy, and warms up");
        try (MeasuredClients _ = new MeasuredClients(defaultWorkload, new Timeline())) {
            TimeUnit.SECONDS.sleep(Math.min(plan.holdSeconds(), WARM_UP_SECONDS));
        }
    }

    private static String environment(GameDayPlan plan) {
        return ("Begun at %s, on one machine with %d processors. Nodes a1, a2, b1 and c1 route and store; memds-a and"
                        + " memds-b run MemDS and GAC. The letter is the zone. A lost region has two other clusters, of three nodes each. The clients make %d calls a second, half of"
                        + " them writes, with up to three attempts each. Faults last %d s at least, except the cold restart.")
                .formatted(
                        Instant.now().truncatedTo(ChronoUnit.SECONDS),
                        Runtime.getRuntime().availableProcessors(),
                        MeasuredClients.CALLS_PER_SECOND,
                        plan.holdSeconds());
    }
}
