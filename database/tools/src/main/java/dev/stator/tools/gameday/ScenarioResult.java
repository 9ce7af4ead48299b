package dev.stator.tools.gameday;

import dev.stator.model.plot.Plot;
import dev.stator.model.plot.Plot.Pen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** The measurements of one scenario, compared with its objectives. */
public final class ScenarioResult {
    /** The subjects of the checks that every scenario has and that the summaries show. */
    static final List<String> COMMON_CHECKS =
            List.of(
                    "time to detect",
                    "disruption",
                    "time to recover",
                    "calls that succeeded",
                    "lost writes");

    /** The acknowledged writes of all scenarios so far, and how many of them a read has missed. */
    record WriteCounts(int acknowledged, int lost) {}

    /** The checks and plots that are specific to one fault. */
    record FaultResults(List<ObjectiveCheck> checks, List<Plot> plots) {
        static final FaultResults NONE = new FaultResults(List.of(), List.of());
    }

    private final Scenario scenario;
    private final Milestones milestones;
    private final CallHistory calls;
    private final List<TimelineEntry> timeline;
    private final List<ObjectiveCheck> checks = new ArrayList<>();
    private final List<Plot> plots = new ArrayList<>();

    /**
     * @param writes empty if the table was not read at the end
     */
    ScenarioResult(
            Scenario scenario,
            Milestones milestones,
            CallHistory calls,
            Optional<WriteCounts> writes,
            FaultResults faultResults,
            List<TimelineEntry> timeline) {
        this.scenario = scenario;
        this.milestones = milestones;
        this.calls = calls;
        this.timeline = timeline;
        Objectives objectives = scenario.objectives();
        checks.add(
                ObjectiveCheck.ofTime(
                        COMMON_CHECKS.get(0),
                        objectives.detectSeconds(),
                        milestones.detectMillis()));
        checks.add(
                ObjectiveCheck.ofTime(
                        COMMON_CHECKS.get(1),
                        objectives.disruptionSeconds(),
                        OptionalLong.of(calls.disruptionMillis())));
        checks.add(
                ObjectiveCheck.ofTime(
                        COMMON_CHECKS.get(2),
                        objectives.recoverSeconds(),
                        milestones.recoverMillis()));
        checks.add(success(objectives.successPercent()));
        checks.add(
                new ObjectiveCheck(
                        COMMON_CHECKS.get(4),
                        "none",
                        writes.map(it -> it.lost() + " of " + it.acknowledged())
                                .orElse("not checked"),
                        writes.filter(it -> it.acknowledged() > 0 && it.lost() == 0).isPresent()));
        checks.addAll(faultResults.checks());
        checks.add(
                new ObjectiveCheck(
                        "the fault took effect",
                        "shown",
                        milestones.evidence().orElse("not shown"),
                        milestones.evidence().isPresent()));
        milestones
                .violation()
                .ifPresent(violation ->
                        checks.add(
                                new ObjectiveCheck(
                                        "the scenario", "runs to its end", violation, false)));
        addPlots(faultResults.plots());
    }

    private ObjectiveCheck success(double percentMin) {
        long succeeded = calls.count(ClientCall::succeeded);
        int all = calls.all().size();
        return new ObjectiveCheck(
                COMMON_CHECKS.get(3),
                percentMin > 0 ? "at least " + percentMin + " %" : "some",
                succeeded + " of " + all,
                succeeded > 0 && succeeded * 1_000 >= Math.round(percentMin * 10) * all);
    }

    private void addPlots(List<Plot> faultPlots) {
        plots.add(
                new Plot("Calls of the clients", "calls a second")
                        .line(
                                "needed a retry",
                                Pen.OFFERED,
                                calls.countBySecond(call -> call.attempts() > 1))
                        .line("succeeded", Pen.SERVED, calls.countBySecond(ClientCall::succeeded))
                        .line("failed", Pen.OTHER, calls.countBySecond(call -> !call.succeeded())));
        plots.add(
                new Plot("Latency of the clients, with retries", "milliseconds")
                        .line("median", Pen.SERVED, calls.latencyBySecond(0.5))
                        .line("slowest", Pen.OTHER, calls.latencyBySecond(1))
                        .limit("disrupted above", (double) ClientCall.SLOW_MILLIS));
        plots.addAll(faultPlots);
        milestones
                .faultMillis()
                .ifPresent(from ->
                        plots.forEach(plot ->
                                plot.shade(
                                        from / 1e3,
                                        milestones.repairMillis().orElse(Long.MAX_VALUE) / 1e3)));
    }

    public Scenario scenario() {
        return scenario;
    }

    /** Returns the checks, beginning with the {@link #COMMON_CHECKS}. */
    public List<ObjectiveCheck> checks() {
        return List.copyOf(checks);
    }

    public boolean isMet() {
        return checks.stream().allMatch(ObjectiveCheck::isMet);
    }

    /** Returns the figures in one line, and a line for each objective that was missed. */
    public List<String> summary() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "%s: %s; %s"
                        .formatted(
                                scenario.label(),
                                isMet() ? "met" : "MISSED",
                                checks.stream()
                                        .limit(COMMON_CHECKS.size())
                                        .map(check -> check.subject() + " " + check.measured())
                                        .collect(Collectors.joining(", "))));
        checks.stream()
                .filter(check -> !check.isMet())
                .forEach(check ->
                        lines.add(
                                "  missed: %s: %s (objective: %s)"
                                        .formatted(
                                                check.subject(),
                                                check.measured(),
                                                check.objective())));
        return lines;
    }

    Milestones milestones() {
        return milestones;
    }

    List<Plot> plots() {
        return plots;
    }

    List<TimelineEntry> timeline() {
        return timeline;
    }
}
