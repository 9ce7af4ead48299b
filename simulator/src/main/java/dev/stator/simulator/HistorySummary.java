package dev.stator.simulator;

import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.feature.Feature;
import dev.stator.simulator.feature.FeatureFlags;
import dev.stator.simulator.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The lines that say how much a history has done and checked. */
final class HistorySummary {
    private static final long SECOND = 1_000_000_000L;

    private final Scenario scenario;
    private final Checkers checkers;
    private final SimulatedCluster cluster;
    private final Workload workload;

    HistorySummary(Scenario scenario) {
        this.scenario = scenario;
        this.checkers = scenario.checkers;
        this.cluster = scenario.cluster;
        this.workload = scenario.workload;
    }

    List<String> lines() {
        List<String> summary = new ArrayList<>();
        summary.add(featuresOf(scenario.features));
        summary.add("requests   " + workload.requestCounts());
        summary.add("faults     " + faults());
        scenario.large.ifPresent(all -> summary.addAll(all.figures()));
        summary.add(
                String.format(
                        Locale.ROOT,
                        "cluster    %d entries committed, %d times a new leader, %d starts of"
                                + " nodes, %d messages lost, %d repeated",
                        checkers.log().entries(),
                        checkers.serving().leaders(),
                        cluster.nodes().stream().mapToLong(SimulatedNode::starts).sum(),
                        cluster.network().lost(),
                        cluster.network().duplicated()));
        summary.add(
                String.format(
                        Locale.ROOT,
                        "checked    %d calls on %d items, %d items written once, %d entries,"
                                + " %d lease reads, %d eventual reads, the stalest by %.1f s,"
                                + " %d tables made and deleted, %d items undecided",
                        checkers.history().operations(),
                        checkers.history().items().size(),
                        checkers.acknowledged().inserts(),
                        checkers.prefix().entries(),
                        checkers.leaseReads().reads(),
                        checkers.eventual().reads(),
                        checkers.eventual().stalestNanos() / (double) SECOND,
                        workload.tablesUsed(),
                        checkers.undecidedItems()));
        summary.addAll(linesOfFeatures());
        summary.add(extentOf(scenario.simulation));
        return summary;
    }

    private List<String> linesOfFeatures() {
        List<String> summary = new ArrayList<>();
        if (scenario.has(Feature.INDEXES)) {
            summary.add(
                    "indexes    %d entries read, %d walks compared with the table"
                            .formatted(
                                    checkers.indexes().entriesSeen(),
                                    checkers.indexes().walksCompared()));
        }
        if (scenario.has(Feature.TRANSACTIONS)) {
            summary.add(
                    "serialized %d requests, of which an order was sought"
                            .formatted(checkers.serializability().transactions()));
        }
        if (scenario.has(Feature.EXPIRY)) {
            summary.add(
                    "expiry     %d items deleted after their time"
                            .formatted(checkers.expiries().expiredItems()));
        }
        scenario.vectors.ifPresent(_ -> summary.add(checkers.searches().summary()));
        scenario.archive.ifPresent(archived -> summary.add(archived.summary()));
        if (scenario.has(Feature.STREAMS)) {
            summary.add("streams    %d records read".formatted(checkers.streams().records()));
        }
        scenario.triggers.ifPresent(_ -> summary.add(checkers.triggers().summary()));
        scenario.policies.ifPresent(_ -> summary.add(checkers.policies().summary()));
        scenario.regions.ifPresent(regions -> summary.add(regions.summary()));
        return summary;
    }

    private String faults() {
        StringBuilder text = new StringBuilder();
        scenario.nemesis
                .counts()
                .forEach((kind, count) ->
                        text.append(text.isEmpty() ? "" : ", ")
                                .append(kind.optionName())
                                .append(' ')
                                .append(count));
        return text.isEmpty() ? "none" : text.toString();
    }

    static String featuresOf(Set<Feature> features) {
        return "features   " + (features.isEmpty() ? "none" : FeatureFlags.namesOf(features));
    }

    static String extentOf(Simulation simulation) {
        return String.format(
                Locale.ROOT,
                "simulated  %.1f s in %d events",
                simulation.nowNanos() / (double) SECOND,
                simulation.eventsRun());
    }
}
