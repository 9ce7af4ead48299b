package dev.stator.tools.gameday;

import dev.stator.model.plot.Plot;
import dev.stator.model.plot.Plot.Pen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** What one scenario came to, and the verdict on it. */
public final class ScenarioResult {
    /** The subjects of the checks that every scenario has and that the summaries show. */
    static final List<String> FIGURES =
            List.of(
                    "time to detect",
                    "disruption",
                    "time to recover",
                    "calls that succeeded",
                    "lost writes");

    /** Of the acknowledged writes of the whole day, so many were missing in a read. */
    record Writes(int acknowledged, int lost) {}

    /** The checks and plots of one fault alone. */
    record Further(List<Check> checks, List<Plot> plots) {
        static final Further NONE = new Further(List.of(), List.of());
    }

    private final Scenario scenario;
    private final Course course;
    private final Calls calls;
    private final List<Entry> timeline;
    private final List<Check> checks = new ArrayList<>();
    private final List<Plot> plots = new ArrayList<>();

    /**
     * @param writes empty if the table was not read at the end
     */
    ScenarioResult(
            Scenario scenario,
            Course course,
            Calls calls,
            Optional<Writes> writes,
            Further further,
            List<Entry> timeline) {
        this.scenario = scenario;
        this.course = course;
        this.calls = calls;
        this.timeline = timeline;
        Objectives objectives = scenario.objectives();
        checks.add(Check.ofTime(FIGURES.get(0), objectives.detectSeconds(), course.detectMillis()));
        checks.add(
                Check.ofTime(
                        FIGURES.get(1),
                        objectives.disruptionSeconds(),
                        OptionalLong.of(calls.disruptionMillis())));
        checks.add(
                Check.ofTime(FIGURES.get(2), objectives.recoverSeconds(), course.recoverMillis()));
        checks.add(success(objectives.successPercent()));
        checks.add(
                new Check(
                        FIGURES.get(4),
                        "none",
                        writes.map(it -> it.lost() + " of " + it.acknowledged())
                                .orElse("not checked"),
                        writes.filter(it -> it.acknowledged() > 0 && it.lost() == 0).isPresent()));
        checks.addAll(further.checks());
        checks.add(
                new Check(
                        "the fault took effect",
                        "shown",
                        course.evidence().orElse("not shown"),
                        course.evidence().isPresent()));
        course.finding()
                .ifPresent(finding ->
                        checks.add(new Check("the scenario", "runs to its end", finding, false)));
        addPlots(further.plots());
    }

    private Check success(double percentMin) {
        long succeeded = calls.count(Call::succeeded);
        int all = calls.all().size();
        return new Check(
                FIGURES.get(3),
                percentMin > 0 ? "at least " + percentMin + " %" : "some",
                succeeded + " of " + all,
                succeeded > 0 && succeeded * 1_000 >= Math.round(percentMin * 10) * all);
    }

    private void addPlots(List<Plot> further) {
        plots.add(
                new Plot("Calls of the clients", "calls a second")
                        .line(
                                "needed a retry",
                                Pen.OFFERED,
                                calls.countBySecond(call -> call.attempts() > 1))
                        .line("succeeded", Pen.SERVED, calls.countBySecond(Call::succeeded))
                        .line("failed", Pen.OTHER, calls.countBySecond(call -> !call.succeeded())));
        plots.add(
                new Plot("Latency of the clients, with retries", "milliseconds")
                        .line("median", Pen.SERVED, calls.latencyBySecond(0.5))
                        .line("slowest", Pen.OTHER, calls.latencyBySecond(1))
                        .limit("disrupted above", (double) Call.SLOW_MILLIS));
        plots.addAll(further);
        course.faultMillis()
                .ifPresent(from ->
                        plots.forEach(plot ->
                                plot.shade(
                                        from / 1e3,
                                        course.repairMillis().orElse(Long.MAX_VALUE) / 1e3)));
    }

    public Scenario scenario() {
        return scenario;
    }

    /** Returns those of {@link #FIGURES} first. */
    public List<Check> checks() {
        return List.copyOf(checks);
    }

    public boolean isMet() {
        return checks.stream().allMatch(Check::isMet);
    }

    /** Returns the figures in one line, and a line for each objective that was missed. */
    public List<String> summary() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "%s: %s; %s"
                        .formatted(
                                scenario.word(),
                                isMet() ? "met" : "MISSED",
                                checks.stream()
                                        .limit(FIGURES.size())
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

    Course course() {
        return course;
    }

    List<Plot> plots() {
        return plots;
    }

    List<Entry> timeline() {
        return timeline;
    }
}
