package dev.stator.spec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.Timing;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The system group of four simulated nodes, whose members auto-admin changes as a test crashes and
 * drains nodes. The present members receive each joint configuration later than a new one does.
 */
final class ChangingGroup implements ClusterObserver {
    private static final int NODES = 4;
    private static final long MILLIS = 1_000_000;
    private static final long SECOND = 1_000 * MILLIS;
    private static final long TIMEOUT_NANOS = 120 * SECOND;

    private final RoleRecorder recorder = new RoleRecorder(GroupId.SYSTEM);
    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private long heldUpLsn;

    ChangingGroup(long seed, PlantedBug bug) {
        simulation = new Simulation(seed, new Trace(0, _ -> {}));
        cluster =
                new SimulatedCluster(
                        simulation,
                        new SimulatedCluster.Setup(
                                NODES, 0, false, 1, Timing.DEFAULT, UsualConditions.DEFAULT, bug),
                        this);
        cluster.setLowUsage();
        cluster.nodes().forEach(SimulatedNode::start);
        simulation.runFor(5 * SECOND);
    }

    List<RoleStep> steps() {
        return recorder.steps();
    }

    RoleModule module(List<RoleStep> steps) {
        return new RoleModule(steps, cluster.nodeIds(), cluster.systemReplica().members());
    }

    private Optional<ReplicaStatus> serving() {
        return cluster.nodes().stream()
                .flatMap(node -> node.replica(GroupId.SYSTEM).stream())
                .filter(ReplicaStatus::serves)
                .findFirst();
    }

    SimulatedNode leader() {
        await("a member serves", () -> serving().isPresent());
        return cluster.node(serving().orElseThrow().leaderBallot().owner());
    }

    SimulatedNode follower() {
        SimulatedNode leader = leader();
        return cluster.nodes().stream()
                .filter(node -> node != leader && is(node, Member.Role.STORAGE))
                .findFirst()
                .orElseThrow();
    }

    /** The node that is no member. */
    SimulatedNode spare() {
        return cluster.nodes().stream()
                .filter(node -> node.replica(GroupId.SYSTEM).isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private boolean is(SimulatedNode node, Member.Role role) {
        return serving()
                .filter(leader -> leader.committedLsn() >= leader.configuration().lsn())
                .map(ReplicaStatus::configuration)
                .filter(present -> present.successors().isEmpty())
                .filter(present -> present.members().contains(new Member(node.id(), role)))
                .isPresent();
    }

    void awaitRole(SimulatedNode node, Member.Role role) {
        await(node.name() + " has the role " + role, () -> is(node, role));
    }

    void awaitRemoval(SimulatedNode node) {
        await(node.name() + " has no replica", () -> node.replica(GroupId.SYSTEM).isEmpty());
    }

    /** Asks until the control plane has taken it. */
    void drain(SimulatedNode node, boolean drains) {
        List<AdminResponse> answers = new ArrayList<>();
        await(
                "the drain of " + node.name() + " is set",
                () -> {
                    leader().administer(
                                    new ForwardedWrite(new DrainNode(node.name(), drains)),
                                    answers::add);
                    simulation.runFor(SECOND);
                    return answers.stream().anyMatch(AdminResponse.Nodes.class::isInstance);
                });
    }

    private void await(String what, BooleanSupplier done) {
        long endNanos = simulation.nowNanos() + TIMEOUT_NANOS;
        while (!done.getAsBoolean()) {
            assertThat(simulation.nowNanos()).as(what).isLessThan(endNanos);
            simulation.runFor(100 * MILLIS);
        }
    }

    @Override
    public List<ShardMonitor> monitorsOf(SimulatedNode node, int shard) {
        return List.of(recorder.monitorOf(node.id()));
    }

    @Override
    public void sent(Envelope envelope) {
        if (envelope.message() instanceof Message.Replication(var _, GroupMessage.Accept accept)) {
            for (LogEntry entry : accept.entries()) {
                if (entry.kind() == LogEntry.Kind.CONFIGURATION && entry.lsn() > heldUpLsn) {
                    heldUpLsn = entry.lsn();
                    holdUp(Configuration.of(entry));
                }
            }
        }
    }

    private void holdUp(Configuration proposed) {
        if (!proposed.successors().isEmpty()) {
            SimulatedNetwork.Cut cut = cluster.network().cut();
            proposed.members().forEach(to -> cut.link(proposed.ballot().owner(), to.node()));
            simulation.after(50 * MILLIS, cut::repair);
        }
    }

    @Override
    public void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas) {}

    @Override
    public void applied(SimulatedNode node, StoreBatch batch) {}

    @Override
    public void crashed(SimulatedNode node) {}

    @Override
    public void replicaStopped(SimulatedNode node, GroupId group, String reason) {
        throw new AssertionError("the replica on " + node.name() + " has stopped: " + reason);
    }

    @Override
    public void failed(SimulatedNode node, Throwable cause) {
        throw new AssertionError(node.name() + " has failed", cause);
    }

    @Override
    public void cannotStart(SimulatedNode node, Throwable cause) {
        throw new AssertionError(node.name() + " cannot start", cause);
    }
}
