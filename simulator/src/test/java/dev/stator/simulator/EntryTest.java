package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.Guarantees;
import dev.stator.simulator.check.Violation;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.SimulatedNode.Crash;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.fault.FormationFaults;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.workload.Workload;
import dev.stator.storageengine.disk.SimulatedDisk;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes form a cluster, join it and replace their disks, by the server's code and among faults. */
class EntryTest {
    private static final int SEEDS = Integer.getInteger("stator.seeds", 30);
    private static final long SECOND = FaultFreeCluster.SECOND;

    /** Three initial nodes, and one machine that may join. */
    private static final class World {
        final Simulation simulation;
        final Checkers checkers;
        final SimulatedCluster cluster;
        final SimulatedNode first;
        final SimulatedNode second;
        final SimulatedNode third;

        World(long seed, PlantedBug bug) {
            simulation = new Simulation(seed, new Trace(0, _ -> {}));
            checkers = new Checkers(simulation, new Guarantees(simulation, true));
            cluster =
                    new SimulatedCluster(
                            simulation,
                            new SimulatedCluster.Setup(
                                    3, 1, false, 1, Timing.DEFAULT, UsualConditions.DEFAULT, bug),
                            checkers);
            first = cluster.nodes().get(0);
            second = cluster.nodes().get(1);
            third = cluster.nodes().get(2);
        }

        static World withTable(PlantedBug bug) {
            World world = new World(1, bug);
            world.cluster.nodes().forEach(SimulatedNode::start);
            world.simulation.runFor(SECOND);
            Workload workload = new Workload(world.cluster, world.checkers);
            workload.createTable(FaultFreeCluster.TABLE, false);
            world.await("the table is created", workload::tablesReady);
            world.simulation.runFor(2 * SECOND);
            return world;
        }

        void await(String what, BooleanSupplier done) {
            simulation.runUntil(done, 30 * SECOND);
            assertThat(violations()).isEmpty();
            assertThat(done.getAsBoolean()).as(what).isTrue();
        }

        List<Violation> violations() {
            return checkers.violations().found();
        }

        void empty(SimulatedNode node) {
            node.crash(Crash.POWER);
            node.wipe();
        }

        SimulatedNetwork.Cut cutOff(SimulatedNode node) {
            SimulatedNetwork.Cut cut = cluster.network().cut();
            cluster.nodeIds().forEach(other -> cut.link(node.id(), other).link(other, node.id()));
            return cut;
        }

        void awaitFilled(SimulatedNode node) {
            await(
                    node.name() + " is filled",
                    () -> node.replica(GroupId.SYSTEM).filter(ReplicaStatus::hasItems).isPresent());
        }

        /** Starts a node with a crash within a write, and again. Returns whether the crash came. */
        boolean crashesInWrite(SimulatedNode node, SimulatedDisk.Fault fault, int passing) {
            node.start();
            node.launcher().crashInWrite(fault, passing);
            await("the start ends", () -> !node.isEntering());
            boolean hasCrashed = !node.isUp();
            node.start();
            await(fault + " after " + passing + ": the node runs", node::isRunning);
            return hasCrashed;
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void oneClusterFormsAmongFaults(long seed) {
        World world = new World(seed, PlantedBug.NONE);

        assertThat(new FormationFaults(world.cluster, List.of(Fault.values())).form()).isEmpty();
        assertThat(world.violations()).isEmpty();
    }

    @Test
    void anInitialNodeThatLosesItsDiskBeforeTheFormationEntersUnderItsNewIdentity() {
        World world = new World(1, PlantedBug.NONE);
        NodeId former = world.second.id();
        world.first.start();
        world.second.start();
        world.simulation.runFor(SECOND);
        world.empty(world.second);
        world.second.start();
        world.simulation.runFor(SECOND);
        world.third.start();

        world.awaitFilled(world.second);
        assertThat(world.second.id()).isNotEqualTo(former);
    }

    @Test
    void anEmptiedDirectoryIsRefusedAsSoonAsAMemberAnswers() {
        World world = World.withTable(PlantedBug.NONE);
        SimulatedNetwork.Cut cut = world.cutOff(world.first);
        world.empty(world.first);
        world.first.start();
        world.simulation.runFor(3 * SECOND);
        assertThat(world.first.isEntering()).isTrue();

        cut.repair();
        world.await("it is refused", world.first::lost);
    }

    @Test
    void aRestoredDirectoryIsRefusedBeforeItsRolesStart() {
        World world = World.withTable(PlantedBug.NONE);
        SimulatedNode node = world.second;
        node.copyDisk();
        node.crash(Crash.POWER);
        node.start();
        world.await("all have heard of the later run", node::mayRestoreCopy);
        node.crash(Crash.POWER);
        node.restoreCopy();
        node.start();

        for (int i = 0; i < 1_000 && !node.lost(); i++) {
            assertThat(node.isUp()).isFalse();
            world.simulation.runFor(FaultFreeCluster.MILLIS / 10);
        }
        assertThat(node.lost()).isTrue();
    }

    @Test
    void aDiskIsReplacedOnlyWhenAllOtherNodesHaveAnswered() {
        World world = World.withTable(PlantedBug.NONE);
        SimulatedNode joiningNode = world.cluster.nonMembers().getFirst();
        world.cluster.join(joiningNode);
        world.await("the fourth node runs", joiningNode::isRunning);
        NodeId former = world.first.id();
        SimulatedNetwork.Cut cut = world.cutOff(joiningNode);
        world.empty(world.first);
        world.first.replaceDisk();
        world.first.start();
        world.simulation.runFor(8 * SECOND);
        assertThat(world.first.isEntering()).isTrue();

        cut.repair();
        world.await("it runs", world.first::isRunning);
        assertThat(world.first.id()).isEqualTo(former);
    }

    @ParameterizedTest
    @EnumSource(SimulatedDisk.Fault.class)
    void aReplacementGoesOnAfterACrashInEachWrite(SimulatedDisk.Fault fault) {
        World world = World.withTable(PlantedBug.NONE);
        int passing = -1;
        do {
            world.awaitFilled(world.third);
            world.empty(world.third);
            world.third.replaceDisk();
            passing++;
        } while (world.crashesInWrite(world.third, fault, passing));

        assertThat(passing).isGreaterThanOrEqualTo(5);
    }

    static IntStream writesOfJoin() {
        return IntStream.range(0, 4);
    }

    @ParameterizedTest
    @MethodSource("writesOfJoin")
    void aJoinGoesOnAfterACrashInEachWrite(int passing) {
        World world = World.withTable(PlantedBug.NONE);
        SimulatedNode joiningNode = world.cluster.nonMembers().getFirst();
        world.cluster.join(joiningNode);

        assertThat(world.crashesInWrite(joiningNode, SimulatedDisk.Fault.DIRECTORY_SYNC, passing))
                .isTrue();
    }

    @Test
    void aSecondInitialClusterIsCaught() {
        World world = World.withTable(PlantedBug.HIDE_GENESIS_FROM_STRANGERS);
        world.empty(world.first);
        world.first.start();
        world.simulation.runFor(3 * SECOND);

        assertThat(world.violations()).singleElement().asString().contains("must form one cluster");
    }

    @Test
    void aNewDiskThatKnowsTooFewGroupsIsCaught() {
        World world = World.withTable(PlantedBug.TELL_NO_GROUPS);
        world.empty(world.third);
        world.third.replaceDisk();
        world.third.start();
        world.simulation.runFor(5 * SECOND);

        assertThat(world.violations()).singleElement().asString().contains("must not vote");
    }
}
