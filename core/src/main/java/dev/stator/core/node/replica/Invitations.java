package dev.stator.core.node.replica;

import dev.stator.core.wire.MembershipMessage;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.ReplicaDescriptor;
import dev.stator.core.wire.SplitMessage;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.NodeId;
import java.util.function.LongSupplier;

/** How a node is asked to host its replica of a group. */
final class Invitations {
    private Invitations() {}

    /** A first member may have come into being without its replica; others join. */
    static Message of(HostedReplica asking, NodeId member, LongSupplier callIds) {
        Configuration present = asking.group().configuration();
        boolean isMember = present.members().stream().anyMatch(m -> m.node().equals(member));
        if (isMember && present.lsn() == 0) {
            return new Message.HostReplica(callIds.getAsLong(), asking.descriptor());
        }
        ReplicaDescriptor told = asking.descriptor().withMembers(present.members());
        return isMember && isOfChild(present)
                ? new SplitMessage.HostChild(told, present.lsn())
                : new MembershipMessage.JoinGroup(told);
    }

    /** Whether these are the first members of a group that was split off. */
    static boolean isOfChild(Configuration members) {
        return members.lsn() > 0 && members.ballot().equals(Ballot.NONE);
    }
}
