package dev.stator.simulator;

import dev.stator.simulator.engine.EventCounts;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.feature.FeaturePairs;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Sums up the verdicts of many histories. */
final class RunTotals {
    private static final double NANOS_PER_HOUR = 3.6e12;

    private final EventCounts events = new EventCounts();
    private final Map<Fault, Long> faults = new EnumMap<>(Fault.class);
    private final List<Long> failed = new ArrayList<>();
    private final FeaturePairs pairs = new FeaturePairs();
    private long histories;
    private long simulatedNanos;

    void add(Verdict verdict) {
        histories++;
        if (!verdict.passed()) {
            failed.add(verdict.seed());
        }
        simulatedNanos += verdict.statistics().simulatedNanos();
        events.add(verdict.statistics().events());
        pairs.add(verdict.statistics().activeFeatures());
        verdict.statistics()
                .faults()
                .forEach((kind, count) -> faults.merge(kind, count, Long::sum));
    }

    /** Returns whether every rare event has happened, and every pair of features has met. */
    boolean hasFullCoverage() {
        return events.missing().isEmpty() && pairs.missing().isEmpty();
    }

    /**
     * Returns tables of how often, and in how many histories, faults, rare events and pairs of
     * features occurred.
     */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(
                String.format(
                        Locale.ROOT,
                        "%d histories, %.2f simulated hours, %d failed%s",
                        histories,
                        simulatedNanos / NANOS_PER_HOUR,
                        failed.size(),
                        failed.isEmpty() ? "" : ": " + failed));
        lines.add(String.format(Locale.ROOT, "%-24s %10s", "fault", "times"));
        faults.forEach((kind, count) ->
                lines.add(
                        String.format(
                                Locale.ROOT,
                                "%-24s %10d  %s",
                                kind.optionName(),
                                count,
                                kind.description())));
        lines.add(String.format(Locale.ROOT, "%-24s %10s %9s  %s", "event", "times", "seeds", ""));
        for (RareEvent event : RareEvent.values()) {
            lines.add(
                    String.format(
                            Locale.ROOT,
                            "%-24s %10d %9d  %s",
                            event,
                            events.times(event),
                            events.histories(event),
                            event.description()));
        }
        for (RareEvent missing : events.missing()) {
            lines.add("never happened: " + missing);
        }
        lines.addAll(pairs.lines());
        return lines;
    }
}
