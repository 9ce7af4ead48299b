package dev.stator.core.wire;

import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeMessage;
import java.util.List;

/**
 * Everything that roles say to each other. A call identifier is chosen by the caller and comes back
 * in the answer.
 */
public sealed interface Message
        permits Message.Replication,
                Message.Bundle,
                Message.BetweenNodes,
                Message.DiskFull,
                Message.PartitionCall,
                Message.PartitionAnswer,
                Message.HostReplica,
                Message.ReplicaHosted,
                Message.DropReplica,
                Message.ReplicaDropped,
                Message.Scrub,
                Message.AboutSpool,
                SnapshotMessage,
                IndexMessage,
                MembershipMessage,
                SplitMessage,
                ThrottlingMessage,
                TokenMessage,
                CanaryMessage,
                MetadataMessage,
                AdminMessage {

    /** Between the members of one group. */
    record Replication(GroupId group, GroupMessage message) implements Message {}

    /**
     * What groups of one shard say to the same shard of another node, in their order. It exists
     * between the transports of two processes only: a shard is given the single messages.
     */
    record Bundle(List<Replication> messages) implements Message {
        public Bundle {
            messages = List.copyOf(messages);
        }
    }

    /** Between a leader and the members whose copies it compares. */
    record Scrub(ScrubMessage message) implements Message {}

    /** Between the leading auto-admin and the auto-admins of the storage nodes. */
    sealed interface AboutSpool extends Message {}

    /**
     * Gives a node's spool its orders, and asks for its report.
     *
     * @param callId rises within a term, so that a node can ignore orders that come late
     */
    record OrderSpool(long term, long callId, ArchiveOrders orders) implements AboutSpool {}

    /** Answers {@link OrderSpool}. */
    record SpoolReported(long callId, ArchiveReport report) implements AboutSpool {}

    /** Between two storage nodes. */
    record BetweenNodes(NodeMessage message) implements Message {}

    /** A shard tells the same shard of another node that its disk is full, or has room again. */
    record DiskFull(boolean isFull) implements Message {}

    /**
     * A router, or auto-admin for the system group, calls a replica.
     *
     * @param waiter only a call with a deadline may be dropped or refused for overload
     */
    record PartitionCall(long callId, GroupId group, PartitionRequest<?> request, Waiter waiter)
            implements Message {
        /** A call of the system, which is served however long it has waited. */
        public PartitionCall(long callId, GroupId group, PartitionRequest<?> request) {
            this(callId, group, request, Waiter.NONE);
        }

        public boolean hasDeadline() {
            return waiter.hasDeadline();
        }

        public int timeLeftMillis() {
            return waiter.timeLeftMillis();
        }

        public PartitionCall with(Waiter other) {
            return new PartitionCall(callId, group, request, other);
        }

        /** The identifier of a call of auto-admin, whose upper half names its term. */
        public static long idInTerm(long term, long number) {
            return term << Integer.SIZE | Integer.toUnsignedLong((int) number);
        }

        public boolean isOfTerm(long term) {
            return callId == idInTerm(term, callId);
        }
    }

    record PartitionAnswer(long callId, PartitionResponse response) implements Message {}

    /** Auto-admin asks a node to host a replica. Repeating it changes nothing. */
    record HostReplica(long callId, ReplicaDescriptor descriptor) implements Message {}

    /** The replica exists on disk. */
    record ReplicaHosted(long callId, GroupId group) implements Message {}

    /** Auto-admin asks a node to drop its replica and its items. Repeating it changes nothing. */
    record DropReplica(long callId, GroupId group) implements Message {}

    /** The replica does not exist (any more), on disk too. */
    record ReplicaDropped(long callId, GroupId group) implements Message {}
}
