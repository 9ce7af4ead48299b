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
 * The result of a history.
 *
 * @param digest covers everything that happened, so equal histories have equal digests
 */
public record Verdict(
        long seed,
        List<Violation> violations,
        String digest,
        List<String> summary,
        Statistics statistics) {

    /**
     * The size and coverage of a history.
     *
     * @param activeFeatures the features that were active while faults were injected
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

    /** Returns the verdict of a history in which the simulator itself has thrown. */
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
