package dev.stator.simulator;

import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violation;
import dev.stator.simulator.engine.EventCounts;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.feature.Feature;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * What came of a history.
 *
 * @param digest of everything that happened: equal where two histories are the same
 * @param summary in a few lines
 */
public record Verdict(
        long seed,
        List<Violation> violations,
        String digest,
        List<String> summary,
        Statistics statistics) {

    /**
     * How much there was of it.
     *
     * @param faultCount faults that were made
     * @param simulatedNanos from its start to its end
     * @param activeFeatures the features that were at work while faults struck
     */
    public record Statistics(
            long faultCount,
            long simulatedNanos,
            EventCounts events,
            Map<Fault, Long> faults,
            Set<Feature> activeFeatures) {}

    public Verdict {
        violations = List.copyOf(violations);
        summary = List.copyOf(summary);
    }

    /** The simulator itself has failed, in the midst of a history. */
    static Verdict ofSimulatorFailure(long seed, ExecutionException failure) {
        return new Verdict(
                seed,
                List.of(
                        new Violation(
                                Property.SIMULATOR, "it has failed itself: " + failure.getCause())),
                "none",
                List.of(),
                new Statistics(0, 0, new EventCounts(), Map.of(), Set.of()));
    }

    public boolean passed() {
        return violations.isEmpty();
    }
}
