package dev.stator.simulator;

import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Timing;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.Guarantees;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.cluster.NodeVersions;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.fault.GrayFailure;
import dev.stator.simulator.fault.Nemesis;
import dev.stator.simulator.fault.Swarm;
import dev.stator.simulator.feature.Feature;
import dev.stator.simulator.global.FaultPlan;
import dev.stator.simulator.global.GlobalHistory;
import dev.stator.simulator.global.RegionPlan;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.slow.SlowNodeHistory;
import dev.stator.simulator.slow.Slowdown;
import dev.stator.simulator.workload.PolicyClient;
import dev.stator.simulator.workload.SimulatedTable;
import dev.stator.simulator.workload.StreamReader;
import dev.stator.simulator.workload.TriggerClient;
import dev.stator.simulator.workload.VectorClient;
import dev.stator.simulator.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** The cluster of one history, with the clients, faults and checkers of the history's features. */
final class Scenario {
    private static final int INITIAL_NODES = 3;
    private static final int INITIAL_NODES_WITH_MOVES = 4;
    private static final int JOINING_NODES = 2;
    private static final long SECOND = 1_000_000_000L;
    private static final int CHANGE_LOGS_EXEMPT_ONE_IN = 3;

    /** A table splits up to this many partitions. One with indexes begins with more. */
    private static final int PARTITIONS_MAX = 10;

    private static final int INDEXED_PARTITIONS_MAX = 20;
    private static final int EXPIRING_PARTITIONS_MAX = 14;

    /** The lifetime of a stream shard if a planted bug needs shards to end. */
    private static final long SHARD_MILLIS = 3_000;

    final RunOptions options;
    final Set<Feature> features;
    final Simulation simulation;
    final Swarm swarm;
    final Checkers checkers;
    final SimulatedCluster cluster;
    final Workload workload;
    final Nemesis nemesis;
    final Optional<LargeCluster> large;
    final Optional<RollingUpgrade> upgrade;
    final Optional<ScrubbedHistory> scrub;
    final Optional<ArchivedHistory> archive;
    final Optional<ThrottledHistory> throttling;
    final Optional<TriggerClient> triggers;
    final Optional<GlobalHistory> regions;
    final Optional<PolicyClient> policies;

    /** The feature level that the cluster begins at. */
    private final int firstLevel;

    /** Draws the choices of the history's own steps. */
    final SplittableRandom random;

    /** Present once the tables are added. */
    Optional<VectorClient> vectors = Optional.empty();

    /** Present once the clients have started, if they read streams while they write. */
    Optional<StreamReader> reader = Optional.empty();

    Scenario(
            Simulation simulation,
            RunOptions options,
            Set<Feature> features,
            SimulationRun.ObserverWrapper wrapper) {
        this.simulation = simulation;
        this.options = options;
        this.features = features;
        SplittableRandom swarmRandom = simulation.split();
        this.random = simulation.split();
        this.firstLevel = drawFirstLevel();
        Optional<RegionPlan> plan = ifHas(Feature.REGIONS, this::drawRegionPlan);
        this.swarm =
                drawSwarm(swarmRandom, plan.map(RegionPlan::faultsAtHome).orElse(options.faults()));
        this.checkers =
                new Checkers(simulation, new Guarantees(simulation, swarm.clocksWithinBound()));
        this.cluster =
                new SimulatedCluster(simulation, setup(), wrapper.wrap(checkers, simulation::stop));
        if (has(Feature.SLOW_NODES)) {
            cluster.compareSpeeds();
        }
        this.upgrade =
                ifHas(
                        Feature.UPGRADE,
                        () ->
                                new RollingUpgrade(
                                        cluster,
                                        firstLevel,
                                        has(Feature.ROLLBACK),
                                        checkers.violations()));
        upgrade.ifPresent(_ -> checkers.levels().monitorUpgrade(cluster, firstLevel));
        checkers.addBatchListener(batch ->
                batch.child().ifPresent(_ -> simulation.happened(RareEvent.SPLIT_APPLIED)));
        this.workload = new Workload(cluster, checkers);
        this.nemesis = new Nemesis(cluster, swarm, options.faultsMax());
        this.large =
                options.size().map(size -> new LargeCluster(size, cluster, checkers.violations()));
        this.scrub =
                ifHas(
                        Feature.SCRUB,
                        () ->
                                new ScrubbedHistory(
                                        cluster,
                                        checkers.violations(),
                                        () -> nemesis.counts().containsKey(Fault.DAMAGE)));
        this.archive =
                ifHas(
                        Feature.ARCHIVE,
                        () -> new ArchivedHistory(cluster, checkers, workload, swarm));
        this.throttling =
                ifHas(
                        Feature.THROTTLING,
                        () ->
                                new ThrottledHistory(
                                        cluster, checkers.throttling(), swarm.widePartitions()));
        this.triggers = ifHas(Feature.TRIGGERS, () -> new TriggerClient(workload));
        this.regions =
                plan.map(drawn -> new GlobalHistory(drawn, workload, swarm.clocksWithinBound()));
        this.policies = ifHas(Feature.POLICIES, () -> new PolicyClient(workload));
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    private <T> Optional<T> ifHas(Feature feature, Supplier<T> part) {
        return has(feature) ? Optional.of(part.get()) : Optional.empty();
    }

    boolean hasPlantedBug() {
        return options.bug() != PlantedBug.NONE;
    }

    private int drawFirstLevel() {
        if (!has(Feature.UPGRADE)) {
            return FeatureLevel.HIGHEST;
        }
        // The planted bugs concern what the first two releases lack.
        int drawn =
                NodeVersions.RELEASED.get(
                        random.nextInt(hasPlantedBug() ? 2 : NodeVersions.RELEASED.size()));
        return options.upgradeFrom()
                .orElse(has(Feature.ROLLBACK) ? NodeVersions.RELEASED.getLast() : drawn);
    }

    private RegionPlan drawRegionPlan() {
        return RegionPlan.draw(
                random.split(),
                options.incident(GlobalHistory.RegionIncident.class),
                new FaultPlan(
                        options.faults(),
                        options.faultSeconds() * SECOND,
                        options.faultsMax(),
                        options.bug()),
                firstLevel,
                has(Feature.VECTORS));
    }

    private Swarm drawSwarm(SplittableRandom choices, List<Fault> kinds) {
        Swarm drawn =
                hasPlantedBug()
                        ? Swarm.drawUsual(choices, kinds, features)
                        : Swarm.draw(choices, kinds, features);
        return options.size().isPresent() ? drawn.large(kinds) : drawn;
    }

    private SimulatedCluster.Setup setup() {
        boolean moves = has(Feature.MEMBERS);
        return new SimulatedCluster.Setup(
                options.size()
                        .map(ClusterSize::nodes)
                        .orElse(moves ? INITIAL_NODES_WITH_MOVES : INITIAL_NODES),
                moves ? JOINING_NODES : 0,
                swarm.specialized() && !hasPlantedBug() && firstLevel >= FeatureLevel.NODES_JOIN,
                swarm.shards(),
                Timing.DEFAULT,
                options.bug().needsRollOver()
                        ? conditions().withShardMillis(SHARD_MILLIS)
                        : conditions(),
                options.bug());
    }

    private UsualConditions conditions() {
        UsualConditions drawn = swarm.usual();
        return switch (options.bug()) {
            case NONE -> swarm.backlogs() ? drawn.withBacklogs() : drawn;
            case KEEP_ENTRY_WITHOUT_CONTENT -> drawn.withBacklogs();
            case FORGET_CHANGES_OF_OTHERS -> drawn.withoutStreamRepair();
            case SNAPSHOT_AHEAD_OF_POSITION, RESUME_ANOTHER_SNAPSHOT -> drawn.withManySnapshots();
            default -> has(Feature.SPLITS) ? drawn.withSplits(SECOND) : drawn;
        };
    }

    void addTables() {
        if (has(Feature.STREAMS) && firstLevel < FeatureLevel.STREAMS) {
            workload.addStreamsAfterUpgrade();
        } else if (has(Feature.STREAMS)) {
            workload.addStreams();
        }
        workload.createTable("accounts", false);
        workload.createTable("orders", true);
        workload.createFloodTable();
        if (swarm.widePartitions() > 0) {
            workload.createWideTable("events", swarm.widePartitions());
        }
        if (swarm.bulk()) {
            workload.addBulk();
        }
        if (has(Feature.INDEXES)) {
            workload.addIndexes();
        }
        vectors = ifHas(Feature.VECTORS, () -> new VectorClient(workload));
        if (has(Feature.TRANSACTIONS)) {
            workload.addTransactions();
        }
        if (has(Feature.EXPIRY)) {
            workload.addExpiry();
        }
        if (has(Feature.MEMBERS)) {
            workload.addOperator();
        }
    }

    /** Lets partitions split, and all clients begin. */
    void startClients() {
        cluster.splitUpTo(
                has(Feature.INDEXES) || has(Feature.VECTORS)
                        ? INDEXED_PARTITIONS_MAX
                        : has(Feature.EXPIRY) ? EXPIRING_PARTITIONS_MAX : PARTITIONS_MAX);
        workload.start(options.clients());
        vectors.ifPresent(VectorClient::start);
        policies.ifPresent(PolicyClient::start);
        if (has(Feature.STREAMS) && (swarm.rolling() || options.bug().needsRollOver())) {
            reader = Optional.of(workload.followStreams());
        }
        archive.ifPresent(archived -> archived.startClient(vectors));
    }

    /** Runs the cluster that has a slow member. Returns whether nothing was violated. */
    boolean runSlowNodes() {
        Simulation own = new Simulation(random.nextLong(), simulation.trace());
        new SlowNodeHistory(own, Slowdown.draw(own.split()), options.bug())
                .run()
                .ifPresent(what -> checkers.violations().add(Property.SLOW_NODES, what));
        simulation.events().add(own.events());
        return !simulation.stopped();
    }

    /** Runs until the failure has ended. Nothing else may be wrong yet. */
    void runGrayFailure() {
        throttling.ifPresent(ThrottledHistory::start);
        checkers.checkDuring(GrayFailure.draw(cluster, random.split()), cluster);
    }

    void startFaults() {
        if (options.faults().contains(Fault.DAMAGE)) {
            large.ifPresent(LargeCluster::loseNode);
        }
        regions.ifPresent(GlobalHistory::faultsBeginAtHome);
        nemesis.start(bulkGroups());
        policies.ifPresent(_ -> nemesis.aimAtMetadata());
        if (damagesChangeLogs()) {
            nemesis.damageChangeLogs();
        }
        archive.ifPresent(ArchivedHistory::startFaults);
        upgrade.ifPresent(operator -> operator.start(workload));
        throttling.filter(_ -> !has(Feature.GRAY_FAILURE)).ifPresent(ThrottledHistory::start);
    }

    private boolean damagesChangeLogs() {
        return hasPlantedBug()
                ? options.bug() == PlantedBug.TRUST_SHORT_CHANGE_LOG
                : (has(Feature.STREAMS) || has(Feature.REGIONS) || swarm.backlogs())
                        && large.isEmpty()
                        && options.faults().contains(Fault.DAMAGE)
                        && random.nextInt(CHANGE_LOGS_EXEMPT_ONE_IN) != 0;
    }

    void stopFaults() {
        simulation.note("faults stop");
        nemesis.stop();
        archive.ifPresent(ArchivedHistory::stopFaults);
        upgrade.ifPresent(RollingUpgrade::finish);
        throttling.ifPresent(ThrottledHistory::stopFaults);
        triggers.ifPresent(TriggerClient::stopFaults);
    }

    boolean areClientsIdle() {
        return workload.isIdle()
                && vectors.filter(VectorClient::isBusy).isEmpty()
                && policies.filter(PolicyClient::isBusy).isEmpty();
    }

    /** Returns the system group, and the groups of the clients' tables and indexes. */
    List<ReplicaDescriptor> groups() {
        List<ReplicaDescriptor> groups = new ArrayList<>();
        groups.add(cluster.systemReplica());
        tables().forEach(table -> groups.addAll(SimulatedCluster.groupsOf(table)));
        return groups.stream().map(cluster::withCurrentMembers).toList();
    }

    private List<TableDescriptor> tables() {
        List<TableDescriptor> tables = new ArrayList<>();
        for (SimulatedTable table : workload.allTables()) {
            tables.add(cluster.findTable(table.name()).orElse(table.descriptor()));
        }
        regions.flatMap(GlobalHistory::tableAtRest).ifPresent(tables::add);
        return tables;
    }

    /** Returns {@link #groups} without the groups of global indexes. */
    List<ReplicaDescriptor> groupsOfItems() {
        List<Long> ids = tables().stream().map(table -> table.id().value()).toList();
        return groups().stream()
                .filter(group ->
                        group.group().equals(GroupId.SYSTEM) || ids.contains(group.tableId()))
                .toList();
    }

    private List<GroupId> bulkGroups() {
        List<GroupId> groups = new ArrayList<>();
        for (SimulatedTable table : workload.bulkTables()) {
            SimulatedCluster.groupsOf(table.descriptor())
                    .forEach(replica -> groups.add(replica.group()));
        }
        return groups;
    }
}
