package dev.stator.tools.gameday;

import dev.stator.tools.cluster.ViolationException;
import dev.stator.tools.gameday.ScenarioResult.FaultResults;
import dev.stator.tools.gameday.ScenarioResult.WriteCounts;
import dev.stator.tools.gameday.TimelineEntry.Source;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs one scenario, and records when it reaches each phase.
 *
 * <p>The phases are: prepare a healthy cluster, run steady load, inject the fault, find evidence of
 * its effect, hold it, end it, await the recovery, run steady load again, and check the writes. The
 * measured clients call from the first steady phase through the second. A step that keeps failing
 * aborts the scenario with a violation.
 */
final class ScenarioRun {
    private static final int STEADY_SECONDS = 4;

    /** A node gets its leaderships back from ten seconds after its return. */
    private static final int LEADER_RETURN_SECONDS = 12;

    /** The wait for a fault's detection ends after this multiple of the objective. */
    private static final int DETECTION_TIMEOUT_FACTOR = 2;

    /** A step that is retried while it throws an IOException. */
    private interface RetriedStep {
        void run() throws IOException, InterruptedException;
    }

    private final Scenario scenario;
    private final Testbed testbed;
    private final int holdSeconds;
    private final Consumer<String> log;
    private final Timeline timeline = new Timeline();
    private OptionalLong faultMillis = OptionalLong.empty();
    private OptionalLong repairMillis = OptionalLong.empty();
    private OptionalLong healthyMillis = OptionalLong.empty();
    private Optional<String> evidence = Optional.empty();
    private CallHistory calls = new CallHistory(List.of());
    private Optional<WriteCounts> writes = Optional.empty();
    private FaultResults faultResults = FaultResults.NONE;

    ScenarioRun(Scenario scenario, Testbed testbed, int holdSeconds, Consumer<String> log) {
        this.scenario = scenario;
        this.testbed = testbed;
        this.holdSeconds = holdSeconds;
        this.log = log;
    }

    /** Runs the scenario. If the result has a violation, the state of the cluster is unknown. */
    ScenarioResult run(ScenarioWorkload defaultWorkload) throws InterruptedException {
        Optional<String> violation = Optional.empty();
        try (Fault fault = fault()) {
            ScenarioWorkload workload = fault.workload().orElse(defaultWorkload);
            try {
                retry("the scenario cannot be prepared", fault::prepare);
                testbed.cluster().await("the cluster is not healthy", testbed::healthProblem);
                measure(fault, workload);
                long endMillis = calls.all().getLast().dueMillis();
                retry("the scenario cannot be ended", () -> faultResults = fault.finish(endMillis));
                retry(
                        "the table cannot be read",
                        () -> writes = Optional.of(workload.check(this::note)));
            } catch (ViolationException | IOException e) {
                violation = Optional.of(String.valueOf(e.getMessage()));
                note(violation.get());
            }
            Milestones milestones =
                    new Milestones(
                            faultMillis,
                            evidence,
                            detection(fault),
                            repairMillis,
                            healthyMillis,
                            violation);
            return new ScenarioResult(
                    scenario, milestones, calls, writes, faultResults, timeline.entries());
        }
    }

    private Fault fault() {
        return switch (scenario) {
            case RACK_LOST -> new PowerLoss.OfRack(testbed);
            case ZONE_LOST -> new PowerLoss.OfZone(testbed);
            case MEMDS_LOST -> new PowerLoss.OfMemDs(testbed);
            case GAC_LOST -> new GacLoss(testbed, timeline);
            case ARCHIVE_AWAY -> new ArchiveOutage(testbed);
            case SLOW_DISK -> new DiskSlowdown(testbed);
            case HOT_KEY -> new HotKeyFault(testbed, timeline);
            case RETRY_STORM -> new RetryStorm(testbed, timeline);
            case COLD_RESTART -> new PowerLoss.OfAll(testbed);
            case REGION_LOST -> new RegionLoss(testbed, timeline, this::note);
        };
    }

    private void measure(Fault fault, ScenarioWorkload workload)
            throws ViolationException, IOException, InterruptedException {
        try (Observer _ = new Observer(testbed, timeline, fault::reports)) {
            timeline.restart();
            MeasuredClients clients = new MeasuredClients(workload, timeline);
            try (clients) {
                injectAndRecover(fault);
            } finally {
                calls = clients.calls();
            }
        }
    }

    private void injectAndRecover(Fault fault)
            throws ViolationException, IOException, InterruptedException {
        fault.startClients();
        TimeUnit.SECONDS.sleep(STEADY_SECONDS);
        long beganMillis = timeline.nowMillis();
        note(fault.begin());
        faultMillis = OptionalLong.of(beganMillis);
        retry("the fault takes no effect", () -> evidence = Optional.of(fault.evidence()));
        note("in effect: " + evidence.orElseThrow());
        if (fault.isHeld()) {
            awaitDetection(fault);
            TimeUnit.MILLISECONDS.sleep(beganMillis + holdSeconds * 1_000L - timeline.nowMillis());
        }
        repairMillis = OptionalLong.of(timeline.nowMillis());
        note(fault.end());
        testbed.cluster()
                .await(
                        "the cluster does not recover",
                        () -> {
                            fault.checkRecovered();
                            return testbed.healthProblem();
                        });
        healthyMillis = OptionalLong.of(timeline.nowMillis());
        note("the cluster is healthy");
        awaitDetection(fault);
        TimeUnit.SECONDS.sleep(
                Math.min(
                        holdSeconds,
                        fault.movesLeaders() ? LEADER_RETURN_SECONDS : STEADY_SECONDS));
    }

    private void awaitDetection(Fault fault) throws InterruptedException {
        long endMillis =
                faultMillis.orElseThrow()
                        + DETECTION_TIMEOUT_FACTOR * 1_000L * scenario.objectives().detectSeconds();
        while (detection(fault).isEmpty() && timeline.nowMillis() < endMillis) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    private Optional<TimelineEntry> detection(Fault fault) {
        return timeline.entries().stream()
                .filter(entry -> entry.millis() >= faultMillis.orElse(Long.MAX_VALUE))
                .filter(fault::isShownBy)
                .findFirst();
    }

    private void retry(String otherwise, RetriedStep step)
            throws ViolationException, IOException, InterruptedException {
        testbed.cluster()
                .await(
                        otherwise,
                        () -> {
                            step.run();
                            return Optional.empty();
                        });
    }

    private void note(String text) {
        timeline.add(Source.GAME, text);
        log.accept(scenario.label() + ": " + text);
    }
}
