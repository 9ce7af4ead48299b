package dev.stator.storagenode.shard.replica;

import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.NodeId;
import java.util.function.LongSupplier;

/** Builds the message that asks a node to create its replica of a group. */
final class CreateReplicaRequests {
    private CreateReplicaRequests() {}

    /**
     * Returns the request for a member. An initial member creates its replica as the others did; a
     * later member joins.
     */
    static Message of(HostedReplica sender, NodeId member, LongSupplier callIds) {
        Configuration present = sender.group().configuration();
        boolean isMember = present.members().stream().anyMatch(m -> m.node().equals(member));
        if (isMember && present.lsn() == 0) {
            return new Message.HostReplica(callIds.getAsLong(), sender.descriptor());
        }
        ReplicaDescriptor descriptor = sender.descriptor().withMembers(present.members());
        return isMember && isOfChild(present)
                ? new SplitMessage.HostChild(descriptor, present.lsn())
                : new MembershipMessage.JoinGroup(descriptor);
    }

    /** Returns whether these are the initial members of a group that was split off. */
    static boolean isOfChild(Configuration members) {
        return members.lsn() > 0 && members.ballot().equals(Ballot.NONE);
    }
}
