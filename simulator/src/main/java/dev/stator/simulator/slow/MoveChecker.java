package dev.stator.simulator.slow;

import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Requires that no leadership and no replica leaves a node without need, and that no node fails.
 */
final class MoveChecker implements ClusterObserver {
    private final Consumer<String> onViolation;
    private Predicate<NodeId> mayTransfer = _ -> true;
    private boolean mayChangeMembers = true;

    MoveChecker(Consumer<String> onViolation) {
        this.onViolation = onViolation;
    }

    /** From now on only these nodes may give leaderships away. */
    void allowTransfers(Predicate<NodeId> from) {
        mayTransfer = from;
    }

    void allowMemberChanges(boolean allowed) {
        mayChangeMembers = allowed;
    }

    @Override
    public void sent(Envelope envelope) {
        if (envelope.message()
                        instanceof
                        Message.Replication(GroupId group, GroupMessage.LeadershipTransfer transfer)
                && !mayTransfer.test(transfer.ballot().owner())) {
            onViolation.accept(
                    "the leadership of group %s is transferred without need".formatted(group));
        } else if (envelope.message() instanceof MembershipMessage.ChangeMembers
                && !mayChangeMembers) {
            onViolation.accept("a replica is moved without need");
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
        onViolation.accept("a replica of %s stops: %s".formatted(node.name(), reason));
    }

    @Override
    public void failed(SimulatedNode node, Throwable cause) {
        onViolation.accept("%s fails: %s".formatted(node.name(), cause));
    }

    @Override
    public void cannotStart(SimulatedNode node, Throwable cause) {
        failed(node, cause);
    }
}
