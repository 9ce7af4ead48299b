package dev.stator.simulator.plant;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A leader that exchanges members needs a majority of the new ones alone: what one of them confirms
 * counts for those that leave, too.
 */
final class SwapsInOneStep implements ShardInterceptor {
    private final ShardAccess shardAccess;

    /** The last configuration that this node has written. */
    private final Map<GroupId, Configuration> configurations = new HashMap<>();

    SwapsInOneStep(ShardAccess shardAccess) {
        this.shardAccess = shardAccess;
    }

    @Override
    public byte[] written(GroupId group, byte[] record) {
        if (ReplicaRecordCodec.decode(record)
                instanceof ReplicaRecord.Progress(GroupRecord.Appended(List<LogEntry> entries))) {
            for (LogEntry entry : entries) {
                if (entry.kind() == LogEntry.Kind.CONFIGURATION) {
                    configurations.put(group, Configuration.of(entry));
                }
            }
        }
        return record;
    }

    @Override
    public Optional<Envelope> arriving(Envelope envelope) {
        if (envelope.message()
                instanceof Message.Replication(GroupId group, GroupMessage.Accepted accepted)) {
            Configuration present = configurations.get(group);
            if (present != null && isNew(envelope.from().node(), present)) {
                for (Member member : present.members()) {
                    if (!isAmong(present.successors(), member.node())) {
                        shardAccess.deliver(confirmation(envelope, member.node(), group, accepted));
                    }
                }
            }
        }
        return Optional.of(envelope);
    }

    private static boolean isNew(NodeId node, Configuration present) {
        return isAmong(present.successors(), node) && !isAmong(present.members(), node);
    }

    private static boolean isAmong(List<Member> members, NodeId node) {
        return members.stream().anyMatch(member -> member.node().equals(node));
    }

    private static Envelope confirmation(
            Envelope envelope, NodeId leaving, GroupId group, GroupMessage.Accepted accepted) {
        return new Envelope(
                new Address(leaving, envelope.from().role(), envelope.from().instance()),
                envelope.to(),
                new Message.Replication(
                        group,
                        new GroupMessage.Accepted(
                                accepted.ballot(), accepted.lsn(), accepted.committedLsn(), 0, 0)));
    }
}
