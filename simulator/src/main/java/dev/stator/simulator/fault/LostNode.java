package dev.stator.simulator.fault;

import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Destroys a node with its disk, and tracks the rebuild of its replicas. */
public final class LostNode {
    private static final int MEMBERS = 3;

    private final SimulatedCluster cluster;
    private final SimulatedNode node;
    private final int replicas;

    /** Its groups that were not yet seen with three other members. */
    private final Deque<GroupId> degraded = new ArrayDeque<>();

    /** Destroys a random node at once. */
    public LostNode(SimulatedCluster cluster) {
        this.cluster = cluster;
        List<SimulatedNode> nodes = cluster.nodes();
        this.node = nodes.get(cluster.simulation().split().nextInt(nodes.size()));
        node.replicas().forEach(replica -> degraded.add(replica.group()));
        this.replicas = degraded.size();
        cluster.simulation()
                .note("%s is lost for good, with %d replicas".formatted(node.name(), replicas));
        node.crash(SimulatedNode.Crash.POWER);
        node.wipe();
        node.start(); // The cluster refuses the emptied node.
    }

    /** Returns the number of replicas that the node had. */
    public int replicas() {
        return replicas;
    }

    /** One of its groups that does not have its items on three other nodes; empty if all have. */
    public Optional<GroupId> firstDegraded() {
        while (!degraded.isEmpty() && isRebuilt(degraded.getFirst())) {
            degraded.removeFirst();
        }
        return Optional.ofNullable(degraded.peekFirst());
    }

    private boolean isRebuilt(GroupId group) {
        List<ReplicaStatus> found =
                cluster.nodes().stream().flatMap(other -> other.replica(group).stream()).toList();
        return found.isEmpty() // Its table was deleted.
                || found.stream().anyMatch(replica -> replica.serves() && isRebuilt(replica));
    }

    private boolean isRebuilt(ReplicaStatus leader) {
        List<Member> members = leader.configuration().members();
        return members.size() == MEMBERS
                && members.stream().allMatch(member -> hasItems(member, leader.group()));
    }

    private boolean hasItems(Member member, GroupId group) {
        return member.role() == Member.Role.STORAGE
                && cluster.node(member.node())
                        .replica(group)
                        .filter(ReplicaStatus::hasItems)
                        .isPresent();
    }
}
