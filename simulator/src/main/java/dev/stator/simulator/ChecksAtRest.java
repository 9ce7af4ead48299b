package dev.stator.simulator;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.Member;
import dev.stator.simulator.check.AtRestChecker;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.LocalIndexChecker;
import dev.stator.simulator.check.PreparedItemsChecker;
import dev.stator.simulator.check.ProgressChecker;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.ReplicasEqualChecker;
import dev.stator.simulator.check.StreamRepairChecker;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.feature.Feature;
import dev.stator.simulator.global.GlobalHistory;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.workload.ExpiringTable;
import dev.stator.simulator.workload.FinalReader;
import dev.stator.simulator.workload.IndexClient;
import dev.stator.simulator.workload.PolicyClient;
import dev.stator.simulator.workload.StreamReader;
import dev.stator.simulator.workload.TriggerClient;
import dev.stator.simulator.workload.VectorClient;
import dev.stator.simulator.workload.Workload;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Runs the final checks of a history, once its clients have stopped. */
final class ChecksAtRest {
    private static final long SECOND = 1_000_000_000L;
    private static final long QUIET_NANOS_MAX = 20 * SECOND;
    private static final long READING_NANOS_MAX = 120 * SECOND;

    /** The time to find and end the last transaction whose coordinator has crashed. */
    private static final long ENDING_NANOS_MAX = 180 * SECOND;

    /** The time for replica moves to end, and for the cleanup after faults and dropped tables. */
    private static final long SETTLING_NANOS_MAX = 90 * SECOND;

    private static final int WAITS_MAX = 10;

    /** A node that was slow gets its votes back 30 seconds after its last verdict. */
    private static final int RECOVERY_WAITS = 2;

    private static final int DISKS_REPLACED_ONE_IN = 2;

    private final Scenario scenario;
    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final Checkers checkers;
    private final Workload workload;

    ChecksAtRest(Scenario scenario) {
        this.scenario = scenario;
        this.simulation = scenario.simulation;
        this.cluster = scenario.cluster;
        this.checkers = scenario.checkers;
        this.workload = scenario.workload;
    }

    void run() {
        for (Runnable step :
                List.<Runnable>of(
                        this::readEverything,
                        this::compareReplicas,
                        this::checkRepairedRecords,
                        () -> scenario.policies.ifPresent(PolicyClient::checkAtRest),
                        this::loseRecords)) {
            if (!simulation.stopped()) {
                step.run();
            }
        }
        scenario.large.ifPresent(LargeCluster::measureRest);
        checkers.checkLinearizability();
        if (scenario.has(Feature.TRANSACTIONS) && !simulation.stopped()) {
            workload.checkTransactions();
        }
    }

    private List<ReplicaDescriptor> groups() {
        return scenario.groups();
    }

    private void readEverything() {
        FinalReader reading = workload.readEverything();
        simulation.runUntil(reading::done, READING_NANOS_MAX);
        if (!reading.done() && !simulation.stopped()) {
            checkers.violations().add(Property.PROGRESS, "the items cannot be read at the end");
        }
        scenario.throttling.ifPresent(ThrottledHistory::end);
        scenario.vectors.ifPresent(VectorClient::checkAtRest);
        List<IndexClient> walks = workload.walkIndexes();
        simulation.runUntil(() -> walks.stream().allMatch(IndexClient::done), READING_NANOS_MAX);
        if (!walks.stream().allMatch(IndexClient::done)) {
            checkers.indexes().atRest("an index that cannot be read", false);
        }
        simulation.runUntil(
                () -> PreparedItemsChecker.held(cluster, groups()).isEmpty(), ENDING_NANOS_MAX);
        workload.expiring().ifPresent(ExpiringTable::awaitExpiries);
        Optional<TriggerClient> mapped =
                scenario.triggers.filter(_ -> cluster.versions().hasRisenTo(FeatureLevel.TRIGGERS));
        mapped.ifPresent(TriggerClient::awaitEnabled);
        readStreams(scenario.reader);
        mapped.ifPresent(TriggerClient::finish);
        scenario.archive.ifPresent(ArchivedHistory::restoreLast);
        PreparedItemsChecker.held(cluster, groups())
                .ifPresent(held -> checkers.violations().add(Property.PREPARED_ITEMS, held));
        awaitReplicas();
    }

    private void compareReplicas() {
        if (scenario.scrub.isPresent()) {
            scenario.scrub.get().checkWrongRowIsRepaired(groups());
            awaitReplicas();
        }
        if (scenario.archive.isPresent()) {
            scenario.archive.get().check(scenario.groupsOfItems());
            awaitReplicas();
        }
        checkers.progress().checkCaughtUp(cluster, groups());
        if (simulation.stopped()) {
            return; // A replica may have no items to compare.
        }
        new ReplicasEqualChecker(checkers.violations()).check(cluster, groups());
        new LocalIndexChecker(checkers.violations()).check(cluster, groups());
        scenario.regions.ifPresent(GlobalHistory::removeOtherRegions);
        awaitWhileProgressing(
                () -> AtRestChecker.firstProblem(cluster).isEmpty(), SETTLING_NANOS_MAX);
        AtRestChecker.firstProblem(cluster)
                .ifPresent(what -> checkers.violations().add(Property.AT_REST, what));
    }

    private void awaitReplicas() {
        awaitWhileProgressing(
                () -> ReplicasEqualChecker.lagging(cluster, groups()).isEmpty(), QUIET_NANOS_MAX);
    }

    private boolean hasLevel(int level) {
        return cluster.versions().hasRisenTo(level)
                && cluster.setup().usual().shardLevel() >= level;
    }

    private boolean areAllNodesIntact() {
        return cluster.nodes().stream().allMatch(node -> node.isRunning() && !node.damaged());
    }

    private void checkRepairedRecords() {
        if (!scenario.has(Feature.STREAMS) || !hasLevel(FeatureLevel.STREAM_REPAIRS)) {
            return;
        }
        cluster.nodes().forEach(node -> node.changeFiles().reveal());
        awaitWhileProgressing(() -> StreamRepairChecker.isRepaired(cluster), QUIET_NANOS_MAX);
        StreamRepairChecker.check(cluster, checkers.violations());
        boolean replacesDisks =
                scenario.hasPlantedBug()
                        ? scenario.options.bug() == PlantedBug.SKIP_HEALED_RECORD
                        : scenario.random.nextInt(DISKS_REPLACED_ONE_IN) == 0
                                && scenario.large.isEmpty()
                                && !scenario.swarm.bulk();
        if (replacesDisks && areAllNodesIntact()) {
            List.copyOf(cluster.nodes()).forEach(this::replaceDisk);
            checkers.streams().readAgain();
            readStreams(Optional.empty());
        }
    }

    private void loseRecords() {
        if ((!scenario.hasPlantedBug() || scenario.options.bug() == PlantedBug.END_UNKNOWN_SHARD)
                && hasLevel(FeatureLevel.STREAM_ENDS)
                && areAllNodesIntact()) {
            scenario.triggers.ifPresent(client -> client.loseRecords(this::isHealthy));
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
        node.replaceDisk();
        node.start();
        awaitWhileProgressing(
                () -> node.isRunning() && isHealthy() && hasAllItsReplicas(node),
                SETTLING_NANOS_MAX);
        if (!simulation.stopped()) {
            checkers.progress().checkCaughtUp(cluster, groups());
            StreamRepairChecker.check(cluster, checkers.violations());
        }
    }

    /** Includes the replicas of internal tables, such as that of the triggers. */
    private boolean hasAllItsReplicas(SimulatedNode node) {
        Member member = new Member(node.id(), Member.Role.STORAGE);
        return cluster.nodes().stream()
                .flatMap(other -> other.replicas().stream())
                .filter(replica -> replica.configuration().all().contains(member))
                .allMatch(replica ->
                        node.replica(replica.group()).filter(ReplicaStatus::hasItems).isPresent());
    }

    private boolean isHealthy() {
        return StreamRepairChecker.isRepaired(cluster)
                && ProgressChecker.unserved(cluster, groups()).isEmpty()
                && ReplicasEqualChecker.lagging(cluster, groups()).isEmpty();
    }

    /**
     * Replicas move, catch up and fetch records at a bounded rate, so the timeout restarts while
     * they do.
     */
    private void awaitWhileProgressing(BooleanSupplier condition, long nanosMax) {
        long records = 0;
        for (int waits = 0; waits < WAITS_MAX; waits++) {
            long before = configurationLsns();
            long behind = entriesBehind();
            long intact = intactReplicas();
            simulation.runUntil(condition, nanosMax);
            if (simulation.stopped() || condition.getAsBoolean()) {
                return;
            }
            long recordsBefore = records;
            records = StreamRepairChecker.recordsOfLacking(cluster);
            if (configurationLsns() == before
                    && entriesBehind() >= behind
                    && intactReplicas() <= intact
                    && records == recordsBefore
                    && !(waits < RECOVERY_WAITS && hasAbsentMember())) {
                return;
            }
        }
    }

    private boolean hasAbsentMember() {
        return cluster.nodes().stream()
                .flatMap(node -> node.replicas().stream())
                .filter(ReplicaStatus::leads)
                .flatMap(replica -> replica.configuration().all().stream())
                .anyMatch(member -> member.role() == Member.Role.ABSENT);
    }

    /** Returns the sum, over all groups, of the entries by which the slowest replica lags. */
    private long entriesBehind() {
        return cluster.nodes().stream()
                .flatMap(node -> node.replicas().stream())
                .collect(
                        Collectors.groupingBy(
                                ReplicaStatus::group,
                                Collectors.summarizingLong(ReplicaStatus::committedLsn)))
                .values()
                .stream()
                .mapToLong(lsns -> lsns.getMax() - lsns.getMin())
                .sum();
    }

    private long intactReplicas() {
        return cluster.nodes().stream()
                .flatMap(node -> node.replicas().stream())
                .filter(ReplicaStatus::hasItems)
                .count();
    }

    private long configurationLsns() {
        return cluster.nodes().stream()
                .flatMap(node -> node.replicas().stream())
                .mapToLong(replica -> replica.configuration().lsn())
                .sum();
    }

    private void readStreams(Optional<StreamReader> reader) {
        if (scenario.has(Feature.STREAMS)) {
            reader.ifPresent(StreamReader::finish);
            StreamReader streams = reader.orElseGet(workload::readStreams);
            simulation.runUntil(streams::done, READING_NANOS_MAX);
            if (!streams.done()) {
                checkers.streams().unreadable("a table");
            }
        }
    }
}
