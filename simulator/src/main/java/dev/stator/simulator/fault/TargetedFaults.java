package dev.stator.simulator.fault;

import dev.stator.replication.GroupId;
import dev.stator.simulator.cluster.NodeConditions;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Injects faults at the times that matter to the replication protocol ({@link Fault#HUNT}). Random
 * faults seldom hit the few milliseconds between two steps of an election. These poll the replicas'
 * state, and hit such times on purpose. They do nothing that random faults could not do.
 */
final class TargetedFaults {
    private static final long MILLIS = 1_000_000;
    private static final long POLL_NANOS = 2 * MILLIS;

    /** The number of members of a group. */
    private static final int MEMBERS = 3;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final NetworkPartitions partitions;
    private final MachineFaults machines;
    private final Swarm swarm;
    private final BooleanSupplier active;

    /** Groups whose items are large. */
    private List<GroupId> bulkGroups = List.of();

    /** A member of a group that leads it. */
    private record Leadership(SimulatedNode leader, GroupId group) {}

    TargetedFaults(
            SimulatedCluster cluster,
            Swarm swarm,
            MachineFaults machines,
            NetworkPartitions partitions,
            BooleanSupplier active) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.random = simulation.split();
        this.swarm = swarm;
        this.machines = machines;
        this.partitions = partitions;
        this.active = active;
    }

    void bulkGroups(List<GroupId> groups) {
        bulkGroups = List.copyOf(groups);
    }

    void inject() {
        List<Leadership> leaderships = new ArrayList<>();
        for (SimulatedNode node : cluster.nodes()) {
            for (ReplicaStatus replica : node.replicas()) {
                if (replica.serves()) {
                    leaderships.add(new Leadership(node, replica.group()));
                }
            }
        }
        if (leaderships.isEmpty()) {
            return;
        }
        Leadership leadership = leaderships.get(random.nextInt(leaderships.size()));
        Optional<Leadership> bulk =
                leaderships.stream()
                        .filter(held -> bulkGroups.contains(held.group()))
                        .max(Comparator.comparingLong(held -> lastLsn(held.leader(), held)));
        int choice = random.nextInt(10);
        if (bulk.isPresent() && choice < 5) {
            makeFollowerLag(bulk.get(), choice < 2);
        } else if (choice < 7) {
            deposeLeaders(leadership, 2 + random.nextInt(4));
        } else if (choice < 9 || !swarm.includes(Fault.CLOCK)) {
            restartSupporter(leadership);
        } else {
            raceAtTheBound(leadership);
        }
    }

    // ---- Polling

    private boolean matches(SimulatedNode node, GroupId group, Predicate<ReplicaStatus> condition) {
        return node.replica(group).filter(condition).isPresent();
    }

    /** Runs one action as soon as the condition holds, or the other after the timeout. */
    private void await(long nanosMax, BooleanSupplier condition, Runnable then, Runnable orElse) {
        if (!active.getAsBoolean()) {
            return;
        }
        if (condition.getAsBoolean()) {
            then.run();
        } else if (nanosMax <= 0) {
            orElse.run();
        } else {
            simulation.after(
                    POLL_NANOS, () -> await(nanosMax - POLL_NANOS, condition, then, orElse));
        }
    }

    private void later(long millisMax, Runnable then) {
        simulation.after(
                random.nextLong(millisMax * MILLIS),
                () -> {
                    if (active.getAsBoolean()) {
                        then.run();
                    }
                });
    }

    private SimulatedNode nextNode(SimulatedNode node) {
        List<SimulatedNode> nodes = cluster.nodes();
        return nodes.get((nodes.indexOf(node) + 1) % nodes.size());
    }

    // ---- Leader after leader

    /**
     * Cuts off the leader while writes are in flight, and then each successor as soon as it leads,
     * while its predecessor returns. So each log ends with entries that no other has, each in
     * another ballot, and the next leader has to choose.
     */
    private void deposeLeaders(Leadership leadership, int turns) {
        simulation.note("the leaders of " + leadership.group() + " are hunted");
        await(
                500 * MILLIS,
                () ->
                        matches(
                                leadership.leader(),
                                leadership.group(),
                                TargetedFaults::hasWritesInFlight),
                () -> depose(leadership, turns),
                () -> depose(leadership, turns));
    }

    private static boolean hasWritesInFlight(ReplicaStatus replica) {
        return replica.lastLsn() - replica.committedLsn() >= 3;
    }

    private void depose(Leadership leadership, int turnsLeft) {
        simulation.happened(RareEvent.LEADER_HUNTED);
        SimulatedNetwork.Cut cut = cutOff(leadership);
        if (random.nextInt(4) == 0) {
            machines.kill(leadership.leader(), 300);
        }
        List<SimulatedNode> others = new ArrayList<>(cluster.nodes());
        others.remove(leadership.leader());
        SimulatedNode[] successor = new SimulatedNode[1];
        await(
                4_000 * MILLIS,
                () -> {
                    for (SimulatedNode other : others) {
                        if (matches(other, leadership.group(), ReplicaStatus::leads)) {
                            successor[0] = other;
                        }
                    }
                    return successor[0] != null;
                },
                () ->
                        later(
                                random.nextBoolean() ? 10 : 200,
                                () -> {
                                    cut.repair();
                                    if (turnsLeft > 1) {
                                        depose(
                                                new Leadership(successor[0], leadership.group()),
                                                turnsLeft - 1);
                                    }
                                }),
                cut::repair);
    }

    /**
     * Cuts the leader off from all machines, or in a larger cluster often only from its group's
     * members. It then still reaches former and future members.
     */
    private SimulatedNetwork.Cut cutOff(Leadership leadership) {
        Optional<ReplicaStatus> replica = leadership.leader().replica(leadership.group());
        if (replica.isEmpty() || cluster.nodes().size() <= MEMBERS || random.nextInt(3) == 0) {
            return partitions.cutOff(leadership.leader());
        }
        simulation.happened(RareEvent.CUT_FROM_MEMBERS);
        return partitions.cutOff(
                leadership.leader(),
                replica.get().configuration().members().stream()
                        .map(member -> cluster.node(member.node()))
                        .toList());
    }

    // ---- Leases

    /**
     * Cuts a leader off from one follower for longer than a lease, so that its lease depends on the
     * other follower alone. Then cuts it off from that one too, which restarts at once and forgets
     * the lease that it granted.
     */
    private void restartSupporter(Leadership leadership) {
        List<SimulatedNode> followers = new ArrayList<>(cluster.nodes());
        followers.remove(leadership.leader());
        SimulatedNode isolated = followers.remove(random.nextInt(followers.size()));
        SimulatedNode supporter = followers.getFirst();
        SimulatedNetwork.Cut cut = cluster.network().cut();
        cut.link(leadership.leader().id(), isolated.id())
                .link(isolated.id(), leadership.leader().id());
        simulation.note(
                "%s is cut off from %s, and then from %s, which restarts"
                        .formatted(leadership.leader().name(), isolated.name(), supporter.name()));
        long leaseMillis = cluster.setup().timing().leaseNanos() / MILLIS;
        simulation.after(
                (leaseMillis * 11 / 10 + random.nextLong(600)) * MILLIS,
                () -> {
                    if (active.getAsBoolean()) {
                        simulation.happened(RareEvent.SUPPORTER_RESTARTED);
                        cut.link(leadership.leader().id(), supporter.id())
                                .link(supporter.id(), leadership.leader().id());
                        machines.kill(supporter, random.nextInt(3) == 0 ? 600 : 60);
                        later(3_000, cut::repair);
                    } else {
                        cut.repair();
                    }
                });
    }

    /**
     * Makes the leader's lease and those of its followers end as close together as possible. The
     * leader's clock is as slow as leases tolerate, and the others are as fast. All disks are fast,
     * and the leader is cut off.
     */
    private void raceAtTheBound(Leadership leadership) {
        double bound = cluster.setup().timing().driftPpm() / 1e6;
        NodeConditions fast =
                swarm.usual()
                        .machines()
                        .withSync(Latency.micros(1, 20))
                        .withApply(Latency.micros(5, 50));
        for (SimulatedNode node : cluster.nodes()) {
            node.clock().setRate(node == leadership.leader() ? 1 - bound : 1 + bound);
            node.setConditions(fast);
        }
        simulation.happened(RareEvent.CLOCK_AT_THE_BOUND);
        simulation.note(leadership.leader().name() + " is slow by the bound, and will be cut off");
        later(
                700,
                () -> {
                    SimulatedNetwork.Cut cut = partitions.cutOff(leadership.leader());
                    simulation.after(
                            2_000 * MILLIS,
                            () -> {
                                cut.repair();
                                cluster.nodes()
                                        .forEach(node ->
                                                node.setConditions(swarm.usual().machines()));
                            });
                });
    }

    /** The clock of a leader that is cut off runs so slowly that it trusts its lease for long. */
    void slowLeader() {
        for (SimulatedNode node : cluster.nodes()) {
            if (node.replicas().stream().anyMatch(ReplicaStatus::serves)) {
                double rate = 0.2 + random.nextDouble() * 0.3;
                simulation.note("the clock of %s runs at %.2f".formatted(node.name(), rate));
                simulation.happened(RareEvent.CLOCK_BEYOND_THE_BOUND);
                node.clock().setRate(rate);
                SimulatedNetwork.Cut cut = partitions.cutOff(node);
                simulation.after(
                        (2_000 + random.nextLong(2_000)) * MILLIS,
                        () -> {
                            cut.repair();
                            if (active.getAsBoolean()) {
                                node.clock().setRate(1);
                            }
                        });
                return;
            }
        }
    }

    // ---- Members that lag

    /**
     * A follower of a group with large items is cut off until it lags by more than fits into one
     * message, or by more than the log keeps for it. In the first case the leader is cut off when
     * the follower returns; in the second the follower needs a snapshot, and crashes in the midst
     * of it.
     */
    private void makeFollowerLag(Leadership leadership, boolean beyondLog) {
        SimulatedNode straggler = nextNode(leadership.leader());
        SimulatedNetwork.Cut cut = partitions.cutOff(straggler);
        simulation.note(straggler.name() + " is cut off until it lags in " + leadership.group());
        int behind = beyondLog ? 100 : 8;
        await(
                (beyondLog ? 12_000 : 5_000) * MILLIS,
                () -> lag(leadership, straggler) >= behind,
                () -> {
                    if (beyondLog) {
                        cut.repair();
                        crashInSnapshot(leadership, straggler);
                    } else {
                        simulation.happened(RareEvent.LEADER_HUNTED);
                        SimulatedNetwork.Cut next = partitions.cutOff(leadership.leader());
                        cut.repair();
                        later(4_000, next::repair);
                    }
                },
                cut::repair);
    }

    private long lag(Leadership leadership, SimulatedNode straggler) {
        return lastLsn(leadership.leader(), leadership) - lastLsn(straggler, leadership);
    }

    private long lastLsn(SimulatedNode node, Leadership leadership) {
        return node.replica(leadership.group()).map(ReplicaStatus::lastLsn).orElse(0L);
    }

    private void crashInSnapshot(Leadership leadership, SimulatedNode straggler) {
        await(
                4_000 * MILLIS,
                () -> straggler.lacksItems(leadership.group()),
                () -> later(20, () -> machines.kill(straggler, 500)),
                () -> {});
    }
}
