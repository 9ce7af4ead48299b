package dev.stator.protocol.messages;

import dev.stator.generator.Protocol;
import dev.stator.generator.Tag;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.encoding.Fields;
import dev.stator.protocol.globaltables.AdmittedTerms;
import dev.stator.protocol.globaltables.InboundLinks;
import dev.stator.protocol.globaltables.LinkState;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaState;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.items.CallTimes;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.nodes.NodeFields;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.scrub.ScrubMessage;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamFields;
import dev.stator.protocol.tables.TableContents;
import dev.stator.protocol.throttling.ThrottlingFields;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeMessage;
import java.util.List;

/**
 * A message between roles. A call identifier is chosen by the caller and comes back in the answer.
 *
 * <p>Each record states its tag, its feature level and its recipient, and the generator derives the
 * code for them. That code tests the kinds in the order in which they are permitted, so those of a
 * client's request come first.
 */
@Protocol(
        fields = Fields.class,
        handWritten = {
            Fields.class,
            IrregularCodec.class,
            MessageLevels.class,
            NodeFields.class,
            PartitionCodec.class,
            ReplicationCodec.class,
            SnapshotCodec.class,
            StreamFields.class,
            ThrottlingFields.class,
            FeedPosition.class,
            GroupRanges.class,
            InboundLinks.class,
            ScrubState.class,
            SnapshotCursor.class
        },
        parts = {
            StreamDescriptor.class,
            TableContents.class,
            ImportExportSpec.Compression.class,
            AdmittedTerms.class,
            LinkState.class,
            ReplicaState.class,
            RemoteCall.class,
            RemoteAnswer.class
        },
        recipients = To.class)
public sealed interface Message
        permits Message.Replication,
                Message.MessageBatch,
                Message.BetweenNodes,
                Message.PartitionCall,
                Message.PartitionAnswer,
                MetadataMessage,
                TokenMessage,
                IndexMessage,
                Message.DiskFull,
                Message.CallTimed,
                Message.NoSpareCapacity,
                SpeedMessage,
                WorkerMessage,
                Message.HostReplica,
                Message.ReplicaHosted,
                Message.DropReplica,
                Message.ReplicaDropped,
                Message.Scrub,
                Message.AboutSpool,
                SnapshotMessage,
                MembershipMessage,
                SplitMessage,
                ThrottlingMessage,
                CanaryMessage,
                StreamRepairMessage,
                RelayMessage,
                Message.CredentialsDigest,
                Message.AuditSettings,
                AdminMessage {

    /** Marks a message that a storage node gives to the shard of this group. */
    interface ToGroup {
        GroupId group();
    }

    /** Between the members of one group. */
    @Tag(value = 1, since = FeatureLevel.FIRST)
    @To(Address.Role.STORAGE)
    record Replication(GroupId group, GroupMessage message) implements Message, ToGroup {}

    /**
     * The replication messages from one shard to the same shard of another node, in their order. It
     * exists between the transports of two processes only: a shard is given the single messages.
     */
    @Tag(value = 16, since = FeatureLevel.MESSAGE_BATCHES)
    @To(Address.Role.STORAGE)
    record MessageBatch(List<Replication> messages) implements Message {
        public MessageBatch {
            messages = List.copyOf(messages);
        }
    }

    /** Marks a message by which routers compare their settings. The process takes it. */
    sealed interface OfRouterSettings {}

    /** Reports to another router which credentials the sender has in force. */
    @Tag(value = 97, since = 10)
    @To({})
    record CredentialsDigest(String digest) implements Message, OfRouterSettings {}

    /**
     * Reports to another router what the sender's audit log records.
     *
     * @param summary is equal where the settings are, and is shown to operators
     */
    @Tag(value = 98, since = FeatureLevel.AUDIT_SETTINGS)
    @To({})
    record AuditSettings(String summary) implements Message, OfRouterSettings {}

    /** Between a leader and the members whose copies it compares. */
    @Tag(value = 41, since = FeatureLevel.SCRUB)
    @To(Address.Role.STORAGE)
    record Scrub(ScrubMessage message) implements Message, ToGroup {
        @Override
        public GroupId group() {
            return message.group();
        }
    }

    /** Between the leading auto-admin and the auto-admins of the storage nodes. */
    @Tag(42)
    @To(Address.Role.ADMIN)
    sealed interface AboutSpool extends Message {}

    /**
     * Gives a node's spool its orders, and asks for its report.
     *
     * @param callId rises within a term, so that a node can ignore orders that come late
     */
    @Tag(
            value = {1, 3},
            since = FeatureLevel.ARCHIVE)
    record OrderSpool(long term, long callId, ArchiveOrders orders) implements AboutSpool {}

    /** Answers {@link OrderSpool}. */
    @Tag(
            value = {2, 4},
            since = FeatureLevel.ARCHIVE)
    record SpoolReported(long callId, ArchiveReport report) implements AboutSpool {}

    /** Asks a node where it archives, and with which key. */
    @Tag(value = 5, since = FeatureLevel.ARCHIVE_CHECKS)
    record AskArchiveSettings(long callId) implements AboutSpool {}

    /**
     * @param location empty if the node has no archive
     * @param keyId empty if it does not encrypt
     */
    @Tag(value = 6, since = FeatureLevel.ARCHIVE_CHECKS)
    record ArchiveSettingsReported(long callId, String location, String keyId)
            implements AboutSpool {}

    /** Between two storage nodes. */
    @Tag(value = 2, since = FeatureLevel.FIRST)
    @To(Address.Role.STORAGE)
    record BetweenNodes(NodeMessage message) implements Message {}

    /**
     * A shard notifies the same shard of another node that its disk is full, or has free space
     * again.
     */
    @Tag(value = 19, since = FeatureLevel.FULL_DISKS)
    @To(Address.Role.STORAGE)
    record DiskFull(boolean isFull) implements Message {}

    /**
     * A router, or auto-admin for the system group, calls a replica.
     *
     * @param tenant only a call with a deadline may be dropped or refused for overload
     */
    @Tag(
            value = {3, 40},
            since = FeatureLevel.FIRST)
    @To(Address.Role.STORAGE)
    record PartitionCall(long callId, GroupId group, PartitionRequest<?> request, Tenant tenant)
            implements Message, ToGroup {
        /** A call of the system, which is served however long it has waited. */
        public PartitionCall(long callId, GroupId group, PartitionRequest<?> request) {
            this(callId, group, request, Tenant.NONE);
        }

        public boolean hasDeadline() {
            return tenant.hasDeadline();
        }

        public int timeLeftMillis() {
            return tenant.timeLeftMillis();
        }

        public PartitionCall with(Tenant other) {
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

    @Tag(value = 4, since = FeatureLevel.FIRST)
    @To({Address.Role.ROUTER, Address.Role.ADMIN})
    record PartitionAnswer(long callId, PartitionResponse response) implements Message {}

    /** Precedes the answer to a call that has taken long. */
    @Tag(value = 64, since = FeatureLevel.SLOW_REQUESTS)
    @To(Address.Role.ROUTER)
    record CallTimed(long callId, CallTimes times) implements Message {}

    /**
     * A shard that serves more than its capacity tells each router that calls it, once a second.
     */
    @Tag(value = 65, since = FeatureLevel.NODE_CAPACITY)
    @To(Address.Role.ROUTER)
    record NoSpareCapacity() implements Message {}

    /** Auto-admin asks a node to host a replica. It is idempotent. */
    @Tag(value = 5, since = FeatureLevel.FIRST)
    @To(Address.Role.STORAGE)
    record HostReplica(long callId, ReplicaDescriptor descriptor) implements Message, ToGroup {
        @Override
        public GroupId group() {
            return descriptor.group();
        }
    }

    /** The replica exists on disk. */
    @Tag(value = 6, since = FeatureLevel.FIRST)
    @To(Address.Role.ADMIN)
    record ReplicaHosted(long callId, GroupId group) implements Message {}

    /** Auto-admin asks a node to drop its replica and its items. It is idempotent. */
    @Tag(value = 7, since = FeatureLevel.FIRST)
    @To(Address.Role.STORAGE)
    record DropReplica(long callId, GroupId group) implements Message, ToGroup {}

    /** The node has no such replica, and that is durable. */
    @Tag(value = 8, since = FeatureLevel.FIRST)
    @To(Address.Role.ADMIN)
    record ReplicaDropped(long callId, GroupId group) implements Message {}
}
