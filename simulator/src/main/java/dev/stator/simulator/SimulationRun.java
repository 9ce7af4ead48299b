package dev.stator.simulator;

import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.ProgressChecker;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violation;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.EventCounts;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.fault.FormationFaults;
import dev.stator.simulator.feature.Feature;
import dev.stator.simulator.feature.FeaturePairs;
import dev.stator.simulator.global.GlobalHistory;
import dev.stator.simulator.recovery.RecoveryHistory;
import dev.stator.simulator.recovery.RecoveryIncident;
import dev.stator.simulator.workload.TriggerClient;
import dev.stator.simulator.workload.Workload;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs one history through these phases. The first violation ends it.
 *
 * <pre>
 * SLOW    in some histories, a cluster of its own has a slow member
 * START   machines are started, and tables are created
 * GRAY    in some histories, the links of one zone fail for long, and the other zones must serve
 * FAULTS  clients use the tables while the nemesis runs; some clusters are upgraded meanwhile
 * RECOVER no more faults; clients go on; after a while nothing may fail any more
 * QUIET   clients stop; other regions end their steps; every replica catches up
 * CHECK   everything is read once more, and all checkers run
 * DISKS   in some histories with streams, all disks are replaced in turn, and a reader comes late
 * LOSSES  in histories with triggers, records are lost on purpose, and must be counted
 * </pre>
 */
public final class SimulationRun {
    private static final long SECOND = 1_000_000_000L;
    private static final long TRANSFER_NANOS_MAX = SECOND;
    private static final long START_NANOS = SECOND;
    private static final long CREATION_NANOS_MAX = 10 * SECOND;
    private static final long SERVING_NANOS = 3 * SECOND;
    private static final long QUIET_NANOS_MAX = 20 * SECOND;

    private final long seed;
    private final Trace trace;
    private final Scenario scenario;
    private final Simulation simulation;
    private final Checkers checkers;
    private final SimulatedCluster cluster;
    private final Workload workload;

    /** The features that were active while faults were injected. */
    private Set<Feature> activeFeatures = Set.of();

    public SimulationRun(long seed, RunOptions options, Trace trace) {
        this(seed, options, trace, (checkers, _) -> checkers);
    }

    /**
     * Inserts an observer between the cluster and its checkers. The observer must forward all
     * calls.
     */
    public interface ObserverWrapper {
        /**
         * @param stop ends the history after the present event
         */
        ClusterObserver wrap(ClusterObserver checkers, Runnable stop);
    }

    /** The history is never a {@link RecoveryHistory}. */
    public SimulationRun(long seed, RunOptions options, Trace trace, ObserverWrapper wrapper) {
        this.seed = seed;
        this.trace = trace;
        this.simulation = new Simulation(seed, trace);
        this.scenario =
                new Scenario(
                        simulation,
                        options,
                        options.without(Feature.RECOVERY).featuresOf(seed),
                        wrapper);
        this.checkers = scenario.checkers;
        this.cluster = scenario.cluster;
        this.workload = scenario.workload;
    }

    /** Runs the history of any seed, also a {@link RecoveryHistory}. */
    static Verdict verdictOf(long seed, RunOptions options, Trace trace) {
        Set<Feature> features = options.featuresOf(seed);
        if (!features.contains(Feature.RECOVERY)) {
            return new SimulationRun(seed, options, trace).run();
        }
        Simulation simulation = new Simulation(seed, trace);
        RecoveryHistory history =
                new RecoveryHistory(
                        simulation,
                        options.incident(RecoveryIncident.class),
                        features.contains(Feature.SPLITS));
        List<Violation> violations = history.run(options.bug(), options.faultsMax());
        return new Verdict(
                seed,
                violations,
                trace.digest(),
                List.of(
                        HistorySummary.featuresOf(features),
                        "incidents  " + history.incidents(),
                        HistorySummary.extentOf(simulation)),
                new Verdict.Statistics(
                        history.incidents().size(),
                        simulation.nowNanos(),
                        simulation.events(),
                        Map.of(),
                        Set.of()));
    }

    /** Runs the history, and returns its verdict. */
    public Verdict run() {
        try {
            if ((!scenario.has(Feature.SLOW_NODES) || scenario.runSlowNodes()) && start()) {
                if (scenario.has(Feature.GRAY_FAILURE)) {
                    scenario.runGrayFailure();
                }
                if (scenario.has(Feature.RESTORES)) {
                    scenario.archive.orElseThrow().awaitFirstRestore();
                }
                runFaults();
                runWithoutFaults();
                stopClients();
                new ChecksAtRest(scenario).run();
            }
            return verdict();
        } finally {
            scenario.regions.ifPresent(GlobalHistory::abandon);
        }
    }

    /** Returns whether the clients have begun. */
    private boolean start() {
        simulation.note("start of " + cluster.nodes().size() + " nodes");
        if (scenario.has(Feature.FORMATION) && scenario.large.isEmpty()) {
            new FormationFaults(cluster, scenario.options.faults())
                    .form()
                    .ifPresent(broken -> checkers.violations().add(Property.PROGRESS, broken));
        }
        cluster.nodes().forEach(SimulatedNode::start);
        simulation.runFor(START_NANOS);
        if (simulation.stopped()) {
            return false;
        }
        scenario.addTables();
        simulation.runUntil(workload::tablesReady, CREATION_NANOS_MAX);
        if (!workload.tablesReady()) {
            checkers.violations().add(Property.PROGRESS, "the tables are not created");
            return false;
        }
        scenario.large.ifPresent(all -> all.build(workload));
        scenario.triggers.ifPresent(TriggerClient::start);
        scenario.regions.ifPresent(GlobalHistory::runUntilFaultsAtHome);
        scenario.startClients();
        return true;
    }

    private void runFaults() {
        EventCounts before = new EventCounts();
        before.add(simulation.events());
        scenario.startFaults();
        simulation.runFor(scenario.options.faultSeconds() * SECOND);
        if (scenario.nemesis.faultCount() > 0) {
            activeFeatures =
                    FeaturePairs.activeBetween(scenario.features, before, simulation.events());
        }
        scenario.stopFaults();
    }

    private void runWithoutFaults() {
        workload.slowFloods();
        checkers.progress().faultsStopped();
        checkers.expiries().faultsStopped();
        simulation.runFor(ProgressChecker.RECOVERY_NANOS);
        checkers.guarantees().clocksRight();
        simulation.runFor(SERVING_NANOS);
        // A leader that is being replaced transfers its leadership.
        simulation.runUntil(
                () -> ProgressChecker.unserved(cluster, scenario.groups()).isEmpty(),
                TRANSFER_NANOS_MAX);
        if (!simulation.stopped()) {
            checkers.progress().checkServed(cluster, scenario.groups());
        }
        scenario.upgrade.ifPresent(RollingUpgrade::checkRisen);
    }

    private void stopClients() {
        workload.stop();
        cluster.splitUpTo(0); // Splits in flight continue.
        if (scenario.regions.isPresent()) {
            scenario.throttling.ifPresent(ThrottledHistory::relax);
            scenario.regions.get().runToItsEnd();
        }
        scenario.throttling.ifPresent(ThrottledHistory::stopClients);
        simulation.runUntil(scenario::areClientsIdle, QUIET_NANOS_MAX);
        if (cluster.setup().usual().areSplitsFrequent()) {
            simulation.runFor(SERVING_NANOS);
        }
        scenario.large.ifPresent(LargeCluster::awaitRebuild);
    }

    private Verdict verdict() {
        List<Violation> violations = new ArrayList<>(checkers.violations().found());
        Map<Fault, Long> faults = new EnumMap<>(Fault.class);
        faults.putAll(scenario.nemesis.counts());
        long faultCount = scenario.nemesis.faultCount();
        if (scenario.regions.isPresent()) {
            GlobalHistory regions = scenario.regions.get();
            violations.addAll(regions.violationsElsewhere());
            regions.faultsElsewhere()
                    .forEach((kind, count) -> faults.merge(kind, count, Long::sum));
            faultCount +=
                    regions.faultsElsewhere().values().stream().mapToLong(Long::longValue).sum();
        }
        return new Verdict(
                seed,
                violations,
                trace.digest(),
                new HistorySummary(scenario).lines(),
                new Verdict.Statistics(
                        faultCount,
                        simulation.nowNanos(),
                        simulation.events(),
                        faults,
                        activeFeatures));
    }
}
