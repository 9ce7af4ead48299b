package dev.stator.tools.gameday;

import dev.stator.tools.cluster.FindingException;
import dev.stator.tools.gameday.Entry.Source;
import dev.stator.tools.gameday.ScenarioResult.Further;
import dev.stator.tools.gameday.ScenarioResult.Writes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One scenario: a calm time, the fault, its end, the recovery, a calm time, and the checks. */
final class ScenarioRun {
    private static final int CALM_SECONDS = 4;

    /** A node gets its leaderships back from ten seconds after its return. */
    private static final int HAND_BACK_SECONDS = 12;

    /** A fault waits for its detection for so many times the objective. */
    private static final int PATIENCE = 2;

    /** A step that is repeated while it throws an IOException. */
    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final Scenario scenario;
    private final Stage stage;
    private final int holdSeconds;
    private final Consumer<String> log;
    private final Timeline timeline = new Timeline();
    private OptionalLong faultMillis = OptionalLong.empty();
    private OptionalLong repairMillis = OptionalLong.empty();
    private OptionalLong wholeMillis = OptionalLong.empty();
    private Optional<String> evidence = Optional.empty();
    private Calls calls = new Calls(List.of());
    private Optional<Writes> writes = Optional.empty();
    private Further further = Further.NONE;

    ScenarioRun(Scenario scenario, Stage stage, int holdSeconds, Consumer<String> log) {
        this.scenario = scenario;
        this.stage = stage;
        this.holdSeconds = holdSeconds;
        this.log = log;
    }

    /** After a result with a finding, the state of the cluster is not known. */
    ScenarioResult run(Workload usual) throws InterruptedException {
        Optional<String> finding = Optional.empty();
        try (Fault fault = fault()) {
            Workload workload = fault.workload().orElse(usual);
            try {
                repeat("the scenario cannot be prepared", fault::prepare);
                stage.cluster().await("the cluster is not healthy", stage::illness);
                measure(fault, workload);
                long endMillis = calls.all().getLast().dueMillis();
                repeat("the scenario cannot be ended", () -> further = fault.finish(endMillis));
                repeat(
                        "the table cannot be read",
                        () -> writes = Optional.of(workload.check(this::note)));
            } catch (FindingException | IOException e) {
                finding = Optional.of(String.valueOf(e.getMessage()));
                note(finding.get());
            }
            Course course =
                    new Course(
                            faultMillis,
                            evidence,
                            detection(fault),
                            repairMillis,
                            wholeMillis,
                            finding);
            return new ScenarioResult(scenario, course, calls, writes, further, timeline.entries());
        }
    }

    private Fault fault() {
        return switch (scenario) {
            case RACK_LOST -> new PowerLoss.OfRack(stage);
            case ZONE_LOST -> new PowerLoss.OfZone(stage);
            case MEMDS_LOST -> new PowerLoss.OfMemDs(stage);
            case GAC_LOST -> new GacLoss(stage, timeline);
            case ARCHIVE_AWAY -> new ArchiveOutage(stage);
            case SLOW_DISK -> new DiskSlowdown(stage);
            case HOT_KEY -> new HotKey(stage, timeline);
            case RETRY_STORM -> new RetryStorm(stage, timeline);
            case COLD_RESTART -> new PowerLoss.OfAll(stage);
            case REGION_LOST -> new RegionLoss(stage, timeline, this::note);
        };
    }

    private void measure(Fault fault, Workload workload)
            throws FindingException, IOException, InterruptedException {
        try (Observer _ = new Observer(stage, timeline, fault::reports)) {
            timeline.restart();
            Clients clients = new Clients(workload, timeline);
            try (clients) {
                play(fault);
            } finally {
                calls = clients.calls();
            }
        }
    }

    private void play(Fault fault) throws FindingException, IOException, InterruptedException {
        fault.lead();
        TimeUnit.SECONDS.sleep(CALM_SECONDS);
        long beganMillis = timeline.nowMillis();
        note(fault.begin());
        faultMillis = OptionalLong.of(beganMillis);
        repeat("the fault takes no effect", () -> evidence = Optional.of(fault.evidence()));
        note("in effect: " + evidence.orElseThrow());
        if (fault.isHeld()) {
            awaitDetection(fault);
            TimeUnit.MILLISECONDS.sleep(beganMillis + holdSeconds * 1_000L - timeline.nowMillis());
        }
        repairMillis = OptionalLong.of(timeline.nowMillis());
        note(fault.end());
        stage.cluster()
                .await(
                        "the cluster does not recover",
                        () -> {
                            fault.checkOver();
                            return stage.illness();
                        });
        wholeMillis = OptionalLong.of(timeline.nowMillis());
        note("the cluster is healthy");
        awaitDetection(fault);
        TimeUnit.SECONDS.sleep(
                Math.min(holdSeconds, fault.movesLeaders() ? HAND_BACK_SECONDS : CALM_SECONDS));
    }

    private void awaitDetection(Fault fault) throws InterruptedException {
        long endMillis =
                faultMillis.orElseThrow()
                        + PATIENCE * 1_000L * scenario.objectives().detectSeconds();
        while (detection(fault).isEmpty() && timeline.nowMillis() < endMillis) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    private Optional<Entry> detection(Fault fault) {
        return timeline.entries().stream()
                .filter(entry -> entry.millis() >= faultMillis.orElse(Long.MAX_VALUE))
                .filter(fault::isShownBy)
                .findFirst();
    }

    private void repeat(String otherwise, Step step)
            throws FindingException, IOException, InterruptedException {
        stage.cluster()
                .await(
                        otherwise,
                        () -> {
                            step.run();
                            return Optional.empty();
                        });
    }

    private void note(String text) {
        timeline.add(Source.GAME, text);
        log.accept(scenario.word() + ": " + text);
    }
}
