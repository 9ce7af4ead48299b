package dev.stator.server.monitoring;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.Ballot;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A live view of the cluster's nodes, and of which ones this process reaches. It is thread-safe.
 *
 * @param isReachable is also true for the running nodes of this process
 * @param isRelayed whether a node answers through another one, while the link to it is broken
 */
public record Reachability(
        Supplier<NodeList> nodes, Predicate<NodeId> isReachable, Predicate<NodeId> isRelayed) {
    String name(NodeId node) {
        return nodes.get().find(node).map(ClusterNode::name).orElse(node.toString());
    }

    /** Returns the names of the reachable nodes, or of the unreachable ones. */
    List<String> names(boolean reachable) {
        return nodes.get().nodes().stream()
                .filter(node -> isReachable.test(node.node()) == reachable)
                .map(ClusterNode::name)
                .toList();
    }

    /** Returns whether a member's group has marked it as down, or its node is unreachable. */
    boolean isDown(Member member) {
        return member.role() == Member.Role.ABSENT || !isReachable.test(member.node());
    }

    /** Returns whether more than half of the voters of a replica's group are reachable. */
    boolean reachesQuorumOf(ReplicaStatus replica) {
        int margin = 0;
        for (Member member : replica.configuration().members()) {
            if (member.votes()) {
                margin += isReachable.test(member.node()) ? 1 : -1;
            }
        }
        return margin > 0;
    }

    /** Returns whether a replica holds its group's lease, or follows a leader that can hold it. */
    boolean hasLeader(ReplicaStatus replica) {
        if (replica.leads()) {
            return replica.serves();
        }
        Ballot ballot = replica.leaderBallot();
        return !ballot.equals(Ballot.NONE)
                && (isReachable.test(ballot.owner()) || isRelayed.test(ballot.owner()))
                && reachesQuorumOf(replica);
    }
}
