package dev.stator.simulator;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.Member;
import dev.stator.replication.Timing;
import dev.stator.simulator.check.AtRestChecker;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.Guarantees;
import dev.stator.simulator.check.HealedRecordsChecker;
import dev.stator.simulator.check.LocalIndexChecker;
import dev.stator.simulator.check.PreparedItemsChecker;
import dev.stator.simulator.check.ProgressChecker;
import dev.stator.simulator.check.ReplicasEqualChecker;
import dev.stator.simulator.check.Violation;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.cluster.Versions;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.fault.Nemesis;
import dev.stator.simulator.fault.Swarm;
import dev.stator.simulator.global.FaultPlan;
import dev.stator.simulator.global.GlobalHistory;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.recovery.RecoveryHistory;
import dev.stator.simulator.workload.Embeddings;
import dev.stator.simulator.workload.ExpiringTable;
import dev.stator.simulator.workload.FinalReading;
import dev.stator.simulator.workload.IndexClient;
import dev.stator.simulator.workload.SimulatedTable;
import dev.stator.simulator.workload.StreamReading;
import dev.stator.simulator.workload.TriggerClient;
import dev.stator.simulator.workload.VectorClient;
import dev.stator.simulator.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * One history.
 *
 * <pre>
 * START   machines are started, and tables come into being
 * FAULTS  clients use the tables while the nemesis strikes; some clusters are upgraded meanwhile
 * CALM    no more faults; clients go on; after a while nothing may fail any more
 * QUIET   clients stop; every replica catches up
 * CHECK   everything is read once more, and all checkers have their say
 * DISKS   in some histories with streams, all disks are replaced in turn, and a reader comes late
 * LOSSES  in histories with triggers, records are lost on purpose, and must be counted
 * </pre>
 */
public final class SimulationRun {
    private static final int FOUNDERS = 3;
    private static final int FOUNDERS_WHERE_REPLICAS_MOVE = 4;
    private static final int LATECOMERS = 2;
    private static final long SECOND = 1_000_000_000L;
    private static final long HAND_OVER_NANOS_MAX = SECOND;
    private static final long START_NANOS = SECOND;
    private static final long CREATION_NANOS_MAX = 10 * SECOND;
    private static final long SERVING_NANOS = 3 * SECOND;
    private static final long QUIET_NANOS_MAX = 20 * SECOND;
    private static final long READING_NANOS_MAX = 120 * SECOND;

    /** Until the last transaction of somebody who is gone is found and ended. */
    private static final long ENDING_NANOS_MAX = 180 * SECOND;

    /** Until nothing moves any more, and what is left of faults and dropped tables is gone. */
    private static final long SETTLING_NANOS_MAX = 90 * SECOND;

    private static final int WAITS_BESIDE_MOVES_MAX = 10;
    private static final int DISKS_REPLACED_ONE_IN = 2;
    private static final int CHANGE_LOGS_SPARED_ONE_IN = 3;

    /** Of a table that is split; one with indexes begins with more. */
    private static final int PARTITIONS_MAX = 10;

    private static final int INDEXED_PARTITIONS_MAX = 20;
    private static final int EXPIRING_PARTITIONS_MAX = 14;

    /** Where shards of streams must end. */
    private static final long SHARD_MILLIS = 3_000;

    private final long seed;
    private final RunOptions options;
    private final Trace trace;
    private final Simulation simulation;
    private final Swarm swarm;
    private final Checkers checkers;
    private final SimulatedCluster cluster;
    private final Workload workload;
    private final Nemesis nemesis;
    private final Optional<LargeCluster> large;
    private final Optional<RollingUpgrade> upgrade;
    private final Optional<ScrubbedHistory> scrub;
    private final Optional<ArchivedHistory> archive;
    private final Optional<ThrottledHistory> throttling;
    private final Optional<TriggerClient> triggers;

    /** The feature level that the cluster begins at. */
    private final int firstLevel;

    private final boolean indexed;
    private final boolean streamed;
    private final boolean moving;
    private final boolean rolling;
    private final boolean expiring;
    private Optional<VectorClient> vectors = Optional.empty();

    public SimulationRun(long seed, RunOptions options, Trace trace) {
        this(seed, options, trace, (checkers, _) -> checkers);
    }

    /** What stands between the cluster and those who check it, and passes on what it is told. */
    public interface Watching {
        /**
         * @param stop ends the history after the present event
         */
        ClusterObserver watch(ClusterObserver checkers, Runnable stop);
    }

    public SimulationRun(long seed, RunOptions options, Trace trace, Watching watching) {
        this.seed = seed;
        this.options = options;
        this.trace = trace;
        this.simulation = new Simulation(seed, trace);
        Swarm drawn =
                options.bug() == PlantedBug.NONE
                        ? Swarm.draw(simulation.split(), options.faults())
                        : Swarm.drawUsual(simulation.split(), options.faults());
        this.swarm = options.size().isPresent() ? drawn.large(options.faults()) : drawn;
        this.checkers =
                new Checkers(simulation, new Guarantees(simulation, swarm.clocksWithinBound()));
        this.streamed = swarm.streamed() || options.bug().needsStreams();
        this.indexed = swarm.indexed() || options.bug().needsIndexes();
        this.moving = swarm.moving() || options.bug().needsMoves();
        this.expiring =
                options.bug() == PlantedBug.NONE ? swarm.expiring() : options.bug().needsExpiry();
        boolean mustRoll = options.bug().needsRollOver();
        this.rolling = streamed && (swarm.rolling() || mustRoll);
        this.firstLevel = drawFirstLevel();
        UsualConditions usual = conditions(options.bug(), swarm.usual(), swarm.backlogs());
        SimulatedCluster.Setup setup =
                new SimulatedCluster.Setup(
                        options.size()
                                .map(ClusterSize::nodes)
                                .orElse(moving ? FOUNDERS_WHERE_REPLICAS_MOVE : FOUNDERS),
                        moving ? LATECOMERS : 0,
                        swarm.specialized()
                                && options.bug() == PlantedBug.NONE
                                && firstLevel >= FeatureLevel.NODES_JOIN,
                        swarm.shards(),
                        Timing.DEFAULT,
                        mustRoll ? usual.withShardMillis(SHARD_MILLIS) : usual,
                        options.bug());
        this.cluster =
                new SimulatedCluster(simulation, setup, watching.watch(checkers, simulation::stop));
        this.upgrade =
                firstLevel < FeatureLevel.HIGHEST
                        ? Optional.of(
                                new RollingUpgrade(cluster, firstLevel, checkers.violations()))
                        : Optional.empty();
        upgrade.ifPresent(_ -> checkers.levels().watchUpgrade(cluster, firstLevel));
        this.workload = new Workload(cluster, checkers);
        this.nemesis = new Nemesis(cluster, swarm, options.strikesMax());
        this.large =
                options.size().map(size -> new LargeCluster(size, cluster, checkers.violations()));
        this.scrub = drawScrub();
        this.archive = drawArchive();
        this.throttling = drawThrottling();
        this.triggers = drawTriggers();
    }

    private Optional<TriggerClient> drawTriggers() {
        boolean hasTriggers =
                options.bug() == PlantedBug.NONE
                        ? streamed && large.isEmpty() && throttling.isEmpty() && scrub.isEmpty()
                        : options.bug().needsTriggers();
        return hasTriggers ? Optional.of(new TriggerClient(workload)) : Optional.empty();
    }

    private Optional<ThrottledHistory> drawThrottling() {
        return ThrottledHistory.isThrottled(seed)
                        && options.bug() == PlantedBug.NONE
                        && large.isEmpty()
                ? Optional.of(
                        new ThrottledHistory(
                                cluster, checkers.throttling(), swarm.widePartitions()))
                : Optional.empty();
    }

    private Optional<ArchivedHistory> drawArchive() {
        boolean isArchived =
                options.bug() == PlantedBug.NONE
                        ? ArchivedHistory.isArchived(seed) && large.isEmpty()
                        : options.bug().needsArchive();
        return isArchived
                ? Optional.of(new ArchivedHistory(cluster, checkers, workload, swarm))
                : Optional.empty();
    }

    private Optional<ScrubbedHistory> drawScrub() {
        return ScrubbedHistory.isScrubbed(seed)
                        && options.bug() == PlantedBug.NONE
                        && large.isEmpty()
                ? Optional.of(
                        new ScrubbedHistory(
                                cluster,
                                checkers.violations(),
                                () -> nemesis.counts().containsKey(Fault.DAMAGE)))
                : Optional.empty();
    }

    private int drawFirstLevel() {
        boolean isUpgrade =
                options.bug() == PlantedBug.NONE ? swarm.upgraded() : options.bug().needsUpgrade();
        if (!isUpgrade && options.upgradeFrom().isEmpty()) {
            return FeatureLevel.HIGHEST;
        }
        // The planted mistakes concern what the first two releases lack.
        int releases = options.bug() == PlantedBug.NONE ? Versions.RELEASED.size() : 2;
        SplittableRandom random = simulation.split();
        int drawn = random.nextInt(Math.min(releases, 3));
        // A later release takes its share of the seeds, and the others keep their histories.
        for (int later = 3; later < releases; later++) {
            drawn = random.nextInt(later + 1) == 0 ? later : drawn;
        }
        return options.upgradeFrom().orElse(Versions.RELEASED.get(drawn));
    }

    int firstLevel() {
        return firstLevel;
    }

    /** Splits leave less room for the faults by which other mistakes show. */
    private static UsualConditions conditions(
            PlantedBug bug, UsualConditions drawn, boolean backlogs) {
        if (bug == PlantedBug.NONE) {
            return backlogs ? drawn.withBacklogs() : drawn;
        }
        if (bug == PlantedBug.KEEP_ENTRY_WITHOUT_CONTENT) {
            return drawn.withBacklogs();
        }
        if (bug == PlantedBug.FORGET_CHANGES_OF_OTHERS) {
            return drawn.withoutSplits().withoutHealedStreams();
        }
        if (bug.needsSplits()) {
            return drawn.withSplits(SECOND);
        }
        return (bug.needsSnapshots() ? drawn.withManySnapshots() : drawn).withoutSplits();
    }

    /** Runs the history of any seed, also a {@link RecoveryHistory} or a {@link GlobalHistory}. */
    static Verdict verdictOf(long seed, RunOptions options, Trace trace) {
        boolean isPlain = options.size().isEmpty() && options.upgradeFrom().isEmpty();
        if (isPlain && GlobalHistory.has(seed)) {
            return verdictOfRegions(seed, options, trace);
        }
        if (!isPlain || !RecoveryHistory.has(seed)) {
            return new SimulationRun(seed, options, trace).run();
        }
        Simulation simulation = new Simulation(seed, trace);
        RecoveryHistory history = new RecoveryHistory(seed, simulation);
        List<Violation> violations = history.run(options.bug(), options.strikesMax());
        return new Verdict(
                seed,
                violations,
                trace.digest(),
                List.of("incidents  " + history.incidents(), extentOf(simulation)),
                new Verdict.Extent(
                        history.incidents().size(),
                        simulation.nowNanos(),
                        simulation.events(),
                        Map.of()));
    }

    private static Verdict verdictOfRegions(long seed, RunOptions options, Trace trace) {
        Simulation simulation = new Simulation(seed, trace);
        GlobalHistory history =
                new GlobalHistory(
                        seed,
                        simulation,
                        new FaultPlan(
                                options.faults(),
                                options.faultSeconds() * SECOND,
                                options.strikesMax(),
                                options.bug()));
        List<Violation> violations = history.run();
        List<String> summary = new ArrayList<>(history.summary());
        summary.add(extentOf(simulation));
        Map<Fault, Long> faults = history.faults();
        return new Verdict(
                seed,
                violations,
                trace.digest(),
                summary,
                new Verdict.Extent(
                        faults.values().stream().mapToLong(Long::longValue).sum(),
                        simulation.nowNanos(),
                        simulation.events(),
                        faults));
    }

    /** Runs it from its start to its verdict. */
    public Verdict run() {
        simulation.note("start of " + cluster.nodes().size() + " nodes");
        cluster.nodes().forEach(SimulatedNode::start);
        simulation.runFor(START_NANOS);
        addTables();
        simulation.runUntil(workload::tablesReady, CREATION_NANOS_MAX);
        if (!workload.tablesReady()) {
            checkers.violations().add("progress", "the tables do not come into being");
            return verdict();
        }
        large.ifPresent(all -> all.build(workload));
        cluster.splitUpTo(
                indexed || vectors.isPresent()
                        ? INDEXED_PARTITIONS_MAX
                        : expiring ? EXPIRING_PARTITIONS_MAX : PARTITIONS_MAX);
        triggers.ifPresent(TriggerClient::start);
        workload.start(options.clients());
        vectors.ifPresent(VectorClient::start);
        Optional<StreamReading> reader =
                rolling ? Optional.of(workload.followStreams()) : Optional.empty();
        if (options.faults().contains(Fault.DAMAGE)) {
            large.ifPresent(LargeCluster::loseNode);
        }
        nemesis.start(bulkGroups());
        if (damagesChangeLogs()) {
            nemesis.damageChangeLogs();
        }
        archive.ifPresent(archived -> archived.start(vectors));
        upgrade.ifPresent(RollingUpgrade::start);
        throttling.ifPresent(ThrottledHistory::start);
        simulation.runFor(options.faultSeconds() * SECOND);

        stopFaults();
        checkers.progress().calm();
        checkers.expiries().calm();
        simulation.runFor(ProgressChecker.RECOVERY_NANOS);
        checkers.guarantees().clocksRight();
        simulation.runFor(SERVING_NANOS);
        // A leader that is exchanged hands over.
        simulation.runUntil(
                () -> ProgressChecker.unserved(cluster, groups()).isEmpty(), HAND_OVER_NANOS_MAX);
        if (!simulation.stopped()) {
            checkers.progress().checkServed(cluster, groups());
        }
        upgrade.ifPresent(RollingUpgrade::checkRisen);
        workload.stop();
        throttling.ifPresent(ThrottledHistory::stopClients);
        cluster.splitUpTo(0); // Those that are under way go on.

        simulation.runUntil(this::areClientsIdle, QUIET_NANOS_MAX);
        if (cluster.setup().usual().areSplitsFrequent()) {
            simulation.runFor(SERVING_NANOS);
        }
        large.ifPresent(LargeCluster::awaitHealing);
        settle(reader);
        checkHealedRecords();
        loseRecords();
        large.ifPresent(LargeCluster::measureRest);
        checkers.checkLinearizability();
        if (swarm.transacted() && !simulation.stopped()) {
            workload.checkTransactions();
        }
        return verdict();
    }

    private boolean damagesChangeLogs() {
        return options.bug() == PlantedBug.NONE
                ? (streamed || swarm.backlogs())
                        && large.isEmpty()
                        && options.faults().contains(Fault.DAMAGE)
                        && seed % CHANGE_LOGS_SPARED_ONE_IN != 0
                : options.bug() == PlantedBug.TRUST_SHORT_CHANGE_LOG;
    }

    private void loseRecords() {
        if (!simulation.stopped()
                && (options.bug() == PlantedBug.NONE
                        || options.bug() == PlantedBug.END_UNKNOWN_SHARD)
                && cluster.versions().hasRisenTo(FeatureLevel.STREAM_ENDS)
                && cluster.setup().usual().snapshotLevel() >= FeatureLevel.STREAM_ENDS
                && cluster.nodes().stream().allMatch(node -> node.isRunning() && !node.damaged())) {
            triggers.ifPresent(client -> client.loseRecords(this::isHealthy));
        }
    }

    private void stopFaults() {
        simulation.note("faults stop");
        nemesis.stop();
        archive.ifPresent(ArchivedHistory::stopFaults);
        upgrade.ifPresent(RollingUpgrade::finish);
        throttling.ifPresent(ThrottledHistory::stopFaults);
        triggers.ifPresent(TriggerClient::stopFaults);
    }

    private void addTables() {
        if (streamed && firstLevel < FeatureLevel.STREAMS) {
            workload.addStreamsAfterUpgrade();
        } else if (streamed) {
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
        if (indexed) {
            workload.addIndexes();
        }
        if (options.bug() == PlantedBug.NONE
                ? Embeddings.areIn(seed) && large.isEmpty()
                : options.bug() == PlantedBug.KEEP_STALE_VECTORS) {
            vectors = Optional.of(new VectorClient(workload));
        }
        if (swarm.transacted()) {
            workload.addTransactions();
        }
        if (expiring) {
            workload.addExpiry();
        }
        if (moving) {
            workload.addOperator();
        }
    }

    private List<ReplicaDescriptor> groups() {
        List<ReplicaDescriptor> groups = new ArrayList<>();
        groups.add(cluster.systemReplica());
        for (SimulatedTable table : workload.allTables()) {
            groups.addAll(
                    SimulatedCluster.groupsOf(
                            cluster.findTable(table.name()).orElse(table.descriptor())));
        }
        return groups.stream().map(cluster::present).toList();
    }

    /** Returns whether the group holds items, and not the entries of a global index. */
    private boolean isOfTable(ReplicaDescriptor group) {
        return group.group().equals(GroupId.SYSTEM)
                || workload.allTables().stream()
                        .anyMatch(table -> table.descriptor().id().value() == group.tableId());
    }

    private List<GroupId> bulkGroups() {
        List<GroupId> groups = new ArrayList<>();
        for (SimulatedTable table : workload.bulkTables()) {
            SimulatedCluster.groupsOf(table.descriptor())
                    .forEach(replica -> groups.add(replica.group()));
        }
        return groups;
    }

    private void settle(Optional<StreamReading> reader) {
        if (simulation.stopped()) {
            return;
        }
        FinalReading reading = workload.readEverything();
        simulation.runUntil(reading::done, READING_NANOS_MAX);
        if (throttling.isPresent() && !reading.done() && !simulation.stopped()) {
            checkers.violations().add("progress", "the items cannot be read at the end");
        }
        throttling.ifPresent(ThrottledHistory::end);
        vectors.ifPresent(VectorClient::checkAtRest);
        List<IndexClient> walks = workload.walkIndexes();
        simulation.runUntil(() -> walks.stream().allMatch(IndexClient::done), READING_NANOS_MAX);
        if (!walks.stream().allMatch(IndexClient::done)) {
            checkers.indexes().atRest("an index that cannot be read", false);
        }
        simulation.runUntil(
                () -> PreparedItemsChecker.held(cluster, groups()).isEmpty(), ENDING_NANOS_MAX);
        workload.expiring().ifPresent(ExpiringTable::awaitExpiries);
        Optional<TriggerClient> mapped =
                triggers.filter(_ -> cluster.versions().hasRisenTo(FeatureLevel.TRIGGERS));
        mapped.ifPresent(TriggerClient::awaitEnabled);
        readStreams(reader);
        mapped.ifPresent(TriggerClient::finish);
        archive.ifPresent(ArchivedHistory::restoreLast);
        PreparedItemsChecker.held(cluster, groups())
                .ifPresent(held -> checkers.violations().add("prepared items", held));
        awaitBesideMoves(
                () -> ReplicasEqualChecker.lagging(cluster, groups()).isEmpty(), QUIET_NANOS_MAX);
        if (simulation.stopped()) {
            return;
        }
        if (scrub.isPresent()) {
            scrub.get().healWrongRow(groups());
            awaitBesideMoves(
                    () -> ReplicasEqualChecker.lagging(cluster, groups()).isEmpty(),
                    QUIET_NANOS_MAX);
        }
        if (archive.isPresent()) {
            archive.get().check(groups().stream().filter(this::isOfTable).toList());
            awaitBesideMoves(
                    () -> ReplicasEqualChecker.lagging(cluster, groups()).isEmpty(),
                    QUIET_NANOS_MAX);
        }
        checkers.progress().checkCaughtUp(cluster, groups());
        new ReplicasEqualChecker(checkers.violations()).check(cluster, groups());
        new LocalIndexChecker(checkers.violations()).check(cluster, groups());
        awaitBesideMoves(() -> AtRestChecker.unsettled(cluster).isEmpty(), SETTLING_NANOS_MAX);
        AtRestChecker.unsettled(cluster)
                .ifPresent(what -> checkers.violations().add("at rest", what));
    }

    private void checkHealedRecords() {
        if (!streamed
                || simulation.stopped()
                || !cluster.versions().hasRisenTo(FeatureLevel.HEALED_STREAMS)
                || cluster.setup().usual().snapshotLevel() < FeatureLevel.HEALED_STREAMS) {
            return;
        }
        cluster.nodes().forEach(node -> node.changeFiles().reveal());
        awaitBesideMoves(() -> HealedRecordsChecker.isHealed(cluster), QUIET_NANOS_MAX);
        HealedRecordsChecker.check(cluster, checkers.violations());
        boolean replacesDisks =
                options.bug() == PlantedBug.NONE
                        ? seed % DISKS_REPLACED_ONE_IN == 0 && large.isEmpty() && !swarm.bulk()
                        : options.bug() == PlantedBug.SKIP_HEALED_RECORD;
        if (replacesDisks
                && cluster.nodes().stream().allMatch(node -> node.isRunning() && !node.damaged())) {
            List.copyOf(cluster.nodes()).forEach(this::replaceDisk);
            checkers.streams().readAgain();
            readStreams(Optional.empty());
        }
    }

    /** Replaces a disk, and waits no longer than an operator who asks for the cluster's health. */
    private void replaceDisk(SimulatedNode node) {
        if (simulation.stopped() || node.replicas().isEmpty()) {
            return;
        }
        simulation.note(node.name() + " gets a new disk in its turn");
        simulation.happened(RareEvent.DISK_REPLACED_IN_TURN);
        node.crash(SimulatedNode.Crash.POWER);
        node.wipe();
        Invariants.check(node.replaceDisk(), "all other nodes run");
        node.start();
        awaitBesideMoves(
                () -> node.isRunning() && isHealthy() && hasAllItsReplicas(node),
                SETTLING_NANOS_MAX);
        if (!simulation.stopped()) {
            checkers.progress().checkCaughtUp(cluster, groups());
            HealedRecordsChecker.check(cluster, checkers.violations());
        }
    }

    /** Also those of the cluster's own tables, such as that of the triggers. */
    private boolean hasAllItsReplicas(SimulatedNode node) {
        Member member = new Member(node.id(), Member.Role.STORAGE);
        return cluster.nodes().stream()
                .flatMap(other -> other.replicas().stream())
                .filter(replica -> replica.configuration().all().contains(member))
                .allMatch(replica ->
                        node.replica(replica.group()).filter(ReplicaStatus::whole).isPresent());
    }

    private boolean isHealthy() {
        return HealedRecordsChecker.isHealed(cluster)
                && ProgressChecker.unserved(cluster, groups()).isEmpty()
                && ReplicasEqualChecker.lagging(cluster, groups()).isEmpty();
    }

    /** Replicas move at a bounded rate, so the time begins anew while members change. */
    private void awaitBesideMoves(BooleanSupplier condition, long nanosMax) {
        for (int waits = 0; waits < WAITS_BESIDE_MOVES_MAX; waits++) {
            long before = configurationLsns();
            simulation.runUntil(condition, nanosMax);
            if (simulation.stopped() || condition.getAsBoolean() || configurationLsns() == before) {
                return;
            }
        }
    }

    private long configurationLsns() {
        return cluster.nodes().stream()
                .flatMap(node -> node.replicas().stream())
                .mapToLong(replica -> replica.configuration().lsn())
                .sum();
    }

    private void readStreams(Optional<StreamReading> reader) {
        if (streamed) {
            reader.ifPresent(StreamReading::finish);
            StreamReading streams = reader.orElseGet(workload::readStreams);
            simulation.runUntil(streams::done, READING_NANOS_MAX);
            if (!streams.done()) {
                checkers.streams().unreadable("a table");
            }
        }
    }

    private String faults() {
        StringBuilder text = new StringBuilder();
        nemesis.counts()
                .forEach((kind, count) ->
                        text.append(text.isEmpty() ? "" : ", ")
                                .append(kind.optionName())
                                .append(' ')
                                .append(count));
        return text.isEmpty() ? "none" : text.toString();
    }

    private Verdict verdict() {
        List<String> summary = new ArrayList<>();
        summary.add("requests   " + workload.tally());
        summary.add("faults     " + faults());
        large.ifPresent(all -> summary.addAll(all.figures()));
        summary.add(
                String.format(
                        Locale.ROOT,
                        "cluster    %d entries committed, %d times a new leader, %d starts of"
                                + " nodes, %d messages lost, %d repeated",
                        checkers.log().entries(),
                        checkers.serving().leaders(),
                        cluster.nodes().stream().mapToLong(SimulatedNode::starts).sum(),
                        cluster.network().lost(),
                        cluster.network().repeated()));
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
        if (indexed) {
            summary.add(
                    "indexes    %d entries read, %d walks compared with the table"
                            .formatted(
                                    checkers.indexes().entriesSeen(),
                                    checkers.indexes().walksCompared()));
        }
        if (swarm.transacted()) {
            summary.add(
                    "serialized %d requests, of which an order was sought"
                            .formatted(checkers.serializability().transactions()));
        }
        if (expiring) {
            summary.add(
                    "expiry     %d items deleted after their time"
                            .formatted(checkers.expiries().expiredItems()));
        }
        vectors.ifPresent(_ -> summary.add(checkers.searches().summary()));
        archive.ifPresent(archived -> summary.add(archived.summary()));
        if (streamed) {
            summary.add("streams    %d records read".formatted(checkers.streams().records()));
        }
        triggers.ifPresent(_ -> summary.add(checkers.triggers().summary()));
        summary.add(extentOf(simulation));
        return new Verdict(
                seed,
                checkers.violations().found(),
                trace.digest(),
                summary,
                new Verdict.Extent(
                        nemesis.strikes(),
                        simulation.nowNanos(),
                        simulation.events(),
                        nemesis.counts()));
    }

    private static String extentOf(Simulation simulation) {
        return String.format(
                Locale.ROOT,
                "simulated  %.1f s in %d events",
                simulation.nowNanos() / (double) SECOND,
                simulation.eventsRun());
    }

    private boolean areClientsIdle() {
        return workload.isIdle() && vectors.filter(VectorClient::isBusy).isEmpty();
    }
}
