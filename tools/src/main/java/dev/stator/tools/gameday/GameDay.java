package dev.stator.tools.gameday;

import dev.stator.tools.cluster.ClusterSetup;
import dev.stator.tools.cluster.FindingException;
import dev.stator.tools.cluster.LocalCluster;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs scenarios one after the other, on one cluster. */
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
    private final Stage stage;
    private final Connections ofClients;
    private final Audience audience;
    private final AcknowledgedWrites writes = new AcknowledgedWrites();

    private GameDay(GameDayPlan plan, Stage stage, Connections ofClients, Audience audience) {
        this.plan = plan;
        this.stage = stage;
        this.ofClients = ofClients;
        this.audience = audience;
    }

    /**
     * Runs the plan to its end, or until a scenario does not reach its own. No process is left.
     *
     * @throws IOException if the cluster does not start
     */
    public static GameDayResult run(GameDayPlan plan, Audience audience)
            throws IOException, InterruptedException {
        // The path starts at the directory of the configuration.
        ClusterSetup setup =
                new ClusterSetup(
                        plan.program(),
                        plan.directory(),
                        Stage.PLACES,
                        List.of(),
                        List.of("archive: archive"),
                        JAVA_OPTIONS);
        try (LocalCluster cluster = new LocalCluster(setup);
                Balancer balancer =
                        new Balancer(
                                cluster.nodes().members().stream()
                                        .filter(node -> node.place().roles().contains(Stage.ROUTER))
                                        .toList());
                Connections operator = new Connections(balancer);
                Connections ofClients = new Connections(balancer)) {
            Stage stage =
                    new Stage(cluster, balancer, operator, plan.directory().resolve("archive"));
            return new GameDay(plan, stage, ofClients, audience).run();
        }
    }

    private GameDayResult run() throws IOException, InterruptedException {
        String setting = setting();
        start();
        List<ScenarioResult> results = new ArrayList<>();
        for (Scenario scenario : plan.scenarios()) {
            ScenarioResult result =
                    new ScenarioRun(scenario, stage, plan.holdSeconds(), audience::tell)
                            .run(ofClients, writes);
            results.add(result);
            result.summary().forEach(audience::tell);
            audience.show(new GameDayResult(plan.scenarios(), results, setting));
            if (result.course().finding().isPresent()) {
                break;
            }
        }
        return new GameDayResult(plan.scenarios(), results, setting);
    }

    private void start() throws IOException, InterruptedException {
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
        try (Clients _ = new Clients(ofClients, writes, new Timeline())) {
            TimeUnit.SECONDS.sleep(Math.min(plan.holdSeconds(), WARM_UP_SECONDS));
        }
    }

    private String setting() {
        return ("Begun at %s, on one machine with %d processors. Nodes a1, a2, b1 and c1 route and store; memds-a and"
                        + " memds-b run MemDS and GAC. The letter is the zone. The clients make %d calls a second, half of"
                        + " them writes, with up to three attempts each. Faults last %d s at least, except the cold restart.")
                .formatted(
                        Instant.now().truncatedTo(ChronoUnit.SECONDS),
                        Runtime.getRuntime().availableProcessors(),
                        Clients.CALLS_PER_SECOND,
                        plan.holdSeconds());
    }
}
