package dev.stator.simulator.global;

import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.Timing;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.Guarantees;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.ConsumerProcess;
import dev.stator.simulator.cluster.RegionSetting;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.fault.Nemesis;
import dev.stator.simulator.fault.Swarm;
import dev.stator.simulator.feature.Feature;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A region of three nodes that has only the global table, with its own faults and checkers. */
final class RemoteRegion extends Region {
    private static final int NODES = 3;
    private static final int PARTITIONS_MAX = 8;
    private static final int JUMPING_ONE_IN = 5;

    private final Checkers checkers;
    private final RegionSetting setting;
    private final Swarm swarm;
    private final long faultsMax;
    private final ConsumerProcess.Wiring wiring;
    private final List<Nemesis> nemeses = new ArrayList<>();

    private SimulatedCluster cluster;
    private boolean hasFaults;
    private boolean isRestored;
    private boolean isRestoreKnown;

    private long formerAheadMillisMax;

    /** The disks of all nodes at one time. */
    record RegionCopy(SimulatedCluster cluster, RegionLog log) {}

    RemoteRegion(
            Script script,
            RegionSetting setting,
            FaultPlan plan,
            VersionChecker.RegionReplica replica,
            ConsumerProcess.Wiring wiring) {
        super(script, setting.name(), replica);
        this.setting = setting;

        this.wiring = wiring;
        this.faultsMax = plan.faultsMax();

        this.swarm = draw(plan.kinds());
        this.checkers = new Checkers(simulation, new Guarantees(simulation, leasesHold()));
        UsualConditions usual = swarm.backlogs() ? swarm.usual().withBacklogs() : swarm.usual();
        this.cluster =
                new SimulatedCluster(
                        simulation,
                        new SimulatedCluster.Setup(
                                NODES,
                                0,
                                false,
                                swarm.shards(),
                                Timing.DEFAULT,
                                usual,
                                PlantedBug.NONE),
                        new Observer(false));
    }

    /** Faults are rarer than in one cluster, since a round needs all regions to work. */
    private Swarm draw(List<Fault> kinds) {
        Swarm drawn =
                Swarm.draw(
                        random.split(),
                        kinds,
                        random.nextBoolean() ? Set.of(Feature.SPLITS) : Set.of());
        List<Fault> weightedFaults = new ArrayList<>(drawn.weightedFaults());
        if (random.nextInt(JUMPING_ONE_IN) == 0 && kinds.contains(Fault.JUMP)) {
            weightedFaults.addAll(List.of(Fault.JUMP, Fault.JUMP));
        }

        return drawn.withWeightedFaults(weightedFaults)
                .withIntervalNanosMax(2 * drawn.intervalNanosMax())
                .withUsual(drawn.usual().atHighestLevel());
    }

    void start() {
        cluster.setRegion(setting);
        cluster.addConsumer(wiring);
        cluster.splitUpTo(PARTITIONS_MAX);
        cluster.nodes().forEach(SimulatedNode::start);
        nemeses.add(new Nemesis(cluster, swarm, faultsMax));
    }

    @Override
    SimulatedCluster cluster() {
        return cluster;
    }

    @Override
    Checkers checkers() {
        return checkers;
    }

    void setFaults(boolean on) {
        hasFaults = on;
        if (on) {
            nemeses.getLast().start(List.of());
            if (swarm.includes(Fault.DAMAGE)) {
                nemeses.getLast().damageChangeLogs();
            }
        } else {
            nemeses.getLast().stop();
        }
    }

    List<Map<Fault, Long>> faults() {
        return nemeses.stream().map(Nemesis::counts).toList();
    }

    @Override
    boolean leasesHold() {
        return swarm.clocksWithinBound();
    }

    @Override
    boolean keepsStreams() {
        return setting.retentionMillis() == RegionSetting.ALONE.retentionMillis();
    }

    void setClockErrors(long millis) {
        simulation.note("the wall clocks of %s are off by %d ms".formatted(name, millis));
        cluster.nodes().forEach(node -> node.wallClock().setErrorMillis(millis));
    }

    @Override
    long aheadMillisMax() {
        return Math.max(formerAheadMillisMax, super.aheadMillisMax());
    }

    RegionCopy copy() {
        return new RegionCopy(cluster.copy(), replica.log().copy());
    }

    /** Copies the disks for a second cluster, which no checker monitors. */
    SimulatedCluster copyForSecondCluster() {
        return cluster.copy(new Observer(true));
    }

    /** Starts a second cluster under this region's name. */
    void startSecondCluster(SimulatedCluster copy, ConsumerProcess.Wiring ofCopy) {
        simulation.note("a copy of " + name + " starts beside it");
        copy.setRegion(setting);
        copy.addConsumer(ofCopy);
        copy.nodes().forEach(SimulatedNode::start);
    }

    /** Replaces all machines by those of a copy. */
    void restore(RegionCopy copy) {
        simulation.note(name + " is restored from a copy of its disks");
        nemeses.getLast().stop();
        cluster.nodes().forEach(SimulatedNode::destroy);
        isRestored = true;
        formerAheadMillisMax = aheadMillisMax();
        replica.replaceLog(copy.log());
        cluster = copy.cluster();
        start();
        setFaults(hasFaults);
    }

    @Override
    boolean mayHideItsRestore() {
        return isRestored && !isRestoreKnown;
    }

    /** The other regions will know of the writes that the next restore loses. */
    void makeRestoreKnown() {
        isRestoreKnown = true;
    }

    @Override
    boolean isRestored() {
        return isRestored;
    }

    /**
     * Gives the items to the checker of versions, and all else to the checkers of a cluster. Those
     * cannot follow a log that goes back, so they get only failures after a restore.
     */
    private final class Observer implements ClusterObserver {
        private final boolean isSecondCluster;

        Observer(boolean isSecondCluster) {
            this.isSecondCluster = isSecondCluster;
        }

        private boolean isFollowed() {
            return !isRestored && !isSecondCluster;
        }

        @Override
        public List<ShardMonitor> monitorsOf(SimulatedNode node, int shard) {
            return isFollowed() ? checkers.monitorsOf(node, shard) : List.of();
        }

        @Override
        public void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas) {
            if (!isSecondCluster) {
                checkers.storageEvent(node, replicas);
            }
        }

        @Override
        public void sent(Envelope envelope) {
            if (!isSecondCluster) {
                checkers.sent(envelope);
            }
        }

        @Override
        public void applied(SimulatedNode node, StoreBatch batch) {
            if (isFollowed()) {
                batch.writes().stream()
                        .filter(write -> StoreKey.isItem(write.key()))
                        .forEach(write ->
                                checkers.loads(
                                        new TableId(ByteBuffer.wrap(write.key()).getLong())));
                checkers.applied(node, batch);
            }
            if (!isSecondCluster) {
                replica.log().applied(batch, _ -> true, replica);
            }
        }

        @Override
        public void repaired(SimulatedNode node, StoreBatch batch) {
            if (isFollowed()) {
                checkers.repaired(node, batch);
            }
        }

        @Override
        public void snapshotInstalled(SimulatedNode node, GroupId group) {
            if (isFollowed()) {
                checkers.snapshotInstalled(node, group);
            }
        }

        @Override
        public void crashed(SimulatedNode node) {
            if (!isSecondCluster) {
                checkers.crashed(node);
            }
        }

        @Override
        public void replicaStopped(SimulatedNode node, GroupId group, String reason) {
            checkers.replicaStopped(node, group, reason);
        }

        @Override
        public void failed(SimulatedNode node, Throwable cause) {
            checkers.failed(node, cause);
        }

        @Override
        public void cannotStart(SimulatedNode node, Throwable cause) {
            checkers.cannotStart(node, cause);
        }
    }
}
