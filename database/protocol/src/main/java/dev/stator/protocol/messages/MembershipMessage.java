package dev.stator.protocol.messages;

import dev.stator.generator.Tag;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;

/** A message that changes the members of an existing group. */
@Tag(14)
@To(Address.Role.STORAGE)
public sealed interface MembershipMessage extends Message, Message.ToGroup {

    /**
     * Auto-admin asks a leader to exchange members. It is resent until the leader reports the new
     * ones with its group.
     *
     * @param members in the order that all members are to share
     */
    @Tag(value = 1, since = FeatureLevel.MEMBERS_CHANGE)
    record ChangeMembers(GroupId group, List<Member> members) implements MembershipMessage {}

    /** Auto-admin asks a leader to notify a node that has a replica, but seems to be no member. */
    @Tag(value = 3, since = FeatureLevel.MEMBERS_CHANGE)
    record NotifyRemoved(GroupId group, NodeId node) implements MembershipMessage {}

    /**
     * A leader asks a node to create a replica, which takes part once it has a snapshot. It is
     * idempotent.
     *
     * @param descriptor with the present members
     */
    @Tag(value = 2, since = FeatureLevel.MEMBERS_CHANGE)
    record JoinGroup(ReplicaDescriptor descriptor) implements MembershipMessage {
        @Override
        public GroupId group() {
            return descriptor.group();
        }
    }
}
