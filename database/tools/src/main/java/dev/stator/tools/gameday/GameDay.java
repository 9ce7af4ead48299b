package dev.stator.tools.gameday;

import dev.stator.tools.cluster.ClusterSetup;
import dev.stator.tools.cluster.FindingException;
import dev.stator.tools.cluster.LocalCluster;
import dev.stator.tools.cluster.Place;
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
     * Six virtual machines on one host would spend its processors on their second compiler. The
     * archive works at a pace at which an outage of seconds shows.
     */
    private static final List<String> JAVA_OPTIONS =
            List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-Dstator.archiveUploadMillis=2000",
                    "-Dstator.archiveSettleMillis=1000");

    /** Gives the clients' table twelve partitions, so that every storage node leads some. */
    private static final String BILLING =
            "\"BillingMode\":\"PAY_PER_REQUEST\",\"WarmThroughput\":{\"WriteUnitsPerSecond\":12000}";

    /** Who follows a game day. */
    public interface Audience {
        /** Is told in a line what happens. */
        void tell(String line);

        /** Is shown the results so far, after each scenario. */
        void show(GameDayResult soFar) throws IOException;
    }

    private final GameDayPlan plan;
    private final Audience audience;
    private final String setting;
    private final List<ScenarioResult> results = new ArrayList<>();

    private GameDay(GameDayPlan plan, Audience audience) {
        this.plan = plan;
        this.audience = audience;
        this.setting = setting(plan);
    }

    /**
     * Runs the plan to its end, or until a scenario does not reach its own. No process is left.
     *
     * @throws IOException if a cluster does not start
     */
    public static GameDayResult run(GameDayPlan plan, Audience audience)
            throws IOException, InterruptedException {
        GameDay day = new GameDay(plan, audience);
        // The path starts at the directory of the configuration.
        day.play(
                Predicate.not(Scenario::needsRegions),
                plan.directory(),
                Stage.PLACES,
                List.of("archive: archive"));
        day.play(
                Scenario::needsRegions,
                plan.directory().resolve("regions"),
                RegionLoss.PLACES,
                List.of());
        return day.result();
    }

    private void play(
            Predicate<Scenario> which, Path directory, List<Place> places, List<String> settings)
            throws IOException, InterruptedException {
        List<Scenario> scenarios = plan.scenarios().stream().filter(which).toList();
        if (scenarios.isEmpty() || hasFinding()) {
            return;
        }
        ClusterSetup setup =
                new ClusterSetup(
                        plan.program(), directory, places, List.of(), settings, JAVA_OPTIONS);
        try (LocalCluster cluster = new LocalCluster(setup);
                Balancer balancer = Balancer.of(cluster, places.getFirst().region());
                Connections operator = new Connections(balancer);
                Connections ofClients = new Connections(balancer)) {
            Stage stage = new Stage(cluster, balancer, operator, directory.resolve("archive"));
            Workload usual = new NewItems(ofClients, new AcknowledgedWrites());
            start(stage, usual);
            for (Scenario scenario : scenarios) {
                ScenarioResult result =
                        new ScenarioRun(scenario, stage, plan.holdSeconds(), audience::tell)
                                .run(usual);
                results.add(result);
                result.summary().forEach(audience::tell);
                audience.show(result());
                if (hasFinding()) {
                    return;
                }
            }
        }
    }

    private boolean hasFinding() {
        return results.stream().anyMatch(result -> result.course().finding().isPresent());
    }

    private GameDayResult result() {
        return new GameDayResult(plan.scenarios(), results, setting);
    }

    private void start(Stage stage, Workload usual) throws IOException, InterruptedException {
        audience.tell("starting " + Stage.names(stage.cluster().nodes().members()));
        stage.cluster().bringBack();
        try {
            stage.cluster()
                    .await(
                            "the cluster does not serve",
                            () -> {
                                stage.createTable(stage.operator(), Clients.TABLE, BILLING);
                                return stage.illness();
                            });
        } catch (FindingException e) {
            throw new IOException(e.getMessage(), e);
        }
        audience.tell("the cluster is healthy, and warms up");
        try (Clients _ = new Clients(usual, new Timeline())) {
            TimeUnit.SECONDS.sleep(Math.min(plan.holdSeconds(), WARM_UP_SECONDS));
        }
    }

    private static String setting(GameDayPlan plan) {
        return ("Begun at %s, on one machine with %d processors. Nodes a1, a2, b1 and c1 route and store; memds-a and"
                        + " memds-b run MemDS and GAC. The letter is the zone. A lost region has two other clusters, of three nodes each. The clients make %d calls a second, half of"
                        + " them writes, with up to three attempts each. Faults last %d s at least, except the cold restart.")
                .formatted(
                        Instant.now().truncatedTo(ChronoUnit.SECONDS),
                        Runtime.getRuntime().availableProcessors(),
                        Clients.CALLS_PER_SECOND,
                        plan.holdSeconds());
    }
}
