package dev.stator.tools.gameday;

import java.util.List;

/**
 * The results of a game day so far.
 *
 * @param results those of the scenarios that have run, in the planned order
 * @param environment describes when and on what it ran
 */
public record GameDayResult(
        List<Scenario> planned, List<ScenarioResult> results, String environment) {
    public GameDayResult {
        results = List.copyOf(results);
    }

    /** Returns whether every planned scenario has run and has met its objectives. */
    public boolean isMet() {
        return notRun().isEmpty() && results.stream().allMatch(ScenarioResult::isMet);
    }

    public String verdict() {
        return "%d of %d scenarios met their objectives%s"
                .formatted(
                        results.stream().filter(ScenarioResult::isMet).count(),
                        planned.size(),
                        notRun().isEmpty() ? "" : "; " + notRun().size() + " did not run");
    }

    List<Scenario> notRun() {
        return planned.subList(results.size(), planned.size());
    }
}
