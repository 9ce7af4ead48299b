package dev.stator.model.admin;

import dev.stator.generator.Default;
import dev.stator.generator.Inline;
import dev.stator.generator.Tag;
import java.util.List;
import java.util.Optional;

/** The calls that list and change the nodes of a cluster. */
public sealed interface NodeCall<A> extends OperatorCall<A> {
    /**
     * @param withoutControlPlane asks only which nodes this node reaches, which needs no quorum
     */
    record ListNodes(@Default("false") boolean withoutControlPlane) implements NodeCall<Nodes> {}

    /** Starts or stops moving a node's replicas to other nodes. */
    @Tag(value = 12, since = 3)
    record DrainNode(String nodeName, @Default("true") boolean drain)
            implements NodeCall<Nodes>, ForwardedCall.AboutNodes {}

    /** Takes a drained node out of the cluster. */
    @Tag(value = 14, since = 4)
    record RemoveNode(String nodeName) implements NodeCall<Nodes>, ForwardedCall.AboutNodes {}

    /** Gives the replicas of a dead node to others at once. */
    @Tag(value = 17, since = 5)
    record ReplaceNode(String nodeName) implements NodeCall<Nodes>, ForwardedCall.AboutNodes {}

    /**
     * @param heardBy the node whose view this is, where the control plane was not asked
     */
    record Nodes(List<ListedNode> nodes, Optional<String> heardBy) {}

    /**
     * @param replicas how many replicas it has, or is to have
     * @param leads how many groups it leads
     * @param answers whether it has answered during this call; empty from the first releases
     */
    record ListedNode(
            String name,
            String zone,
            NodeState state,
            long replicas,
            long leads,
            @Default("[]") List<String> roles,
            Optional<String> rack,
            Optional<String> clientUrl,
            @Inline Optional<Disk> disk,
            Optional<Long> loadPercent,
            Optional<Boolean> answers,
            @Inline Optional<CountedReplicas> counted) {
        public boolean isAnswering() {
            return answers.orElse(state != NodeState.AWAY);
        }
    }

    enum NodeState {
        ACTIVE,
        /** The node is down. */
        AWAY,
        /** The node's replicas are moving to other nodes. */
        DRAINING,
        /** The node has no replica left, and can be shut down. */
        DRAINED
    }

    record Disk(long freeBytes, long diskBytes) {}

    /** The counts of intact and damaged replicas that a node has reported. */
    record CountedReplicas(long wholeReplicas, long damagedReplicas) {}
}
