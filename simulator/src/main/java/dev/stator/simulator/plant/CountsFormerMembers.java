package dev.stator.simulator.plant;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import dev.stator.replication.NodeMessage.Heartbeat;
import dev.stator.replication.NodeMessage.HeartbeatAnswer;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A leader counts its lease in the previous configuration: a member that has left grants the lease
 * in its successor's name.
 */
final class CountsFormerMembers implements ShardInterceptor {
    /** The number of forged answers. Real ones are numbered from one. */
    private static final long FORGED_NUMBER = 0;

    private final ShardAccess shardAccess;

    /** For each new member, the member that it replaced. */
    private final TreeMap<NodeId, NodeId> formerBySuccessor = new TreeMap<>();

    /** The last heartbeat to each node, and the node's last known incarnation. */
    private final TreeMap<NodeId, Long> lastSequence = new TreeMap<>();

    private final TreeMap<NodeId, Long> lastIncarnation = new TreeMap<>();

    CountsFormerMembers(ShardAccess shardAccess) {
        this.shardAccess = shardAccess;
    }

    @Override
    public byte[] written(GroupId group, byte[] record) {
        if (ReplicaRecordCodec.decode(record)
                instanceof ReplicaRecord.Progress(GroupRecord.Appended(List<LogEntry> entries))) {
            for (LogEntry entry : entries) {
                if (entry.kind() == LogEntry.Kind.CONFIGURATION) {
                    note(Configuration.of(entry));
                }
            }
        }
        return record;
    }

    private void note(Configuration joint) {
        List<NodeId> leaving = without(joint.members(), joint.successors());
        List<NodeId> coming = without(joint.successors(), joint.members());
        for (int i = 0; i < Math.min(leaving.size(), coming.size()); i++) {
            formerBySuccessor.put(coming.get(i), leaving.get(i));
        }
    }

    private static List<NodeId> without(List<Member> members, List<Member> others) {
        return members.stream()
                .map(Member::node)
                .filter(node -> others.stream().noneMatch(other -> other.node().equals(node)))
                .toList();
    }

    @Override
    public Envelope leaving(Envelope envelope) {
        if (envelope.message() instanceof Message.BetweenNodes(Heartbeat heartbeat)) {
            lastSequence.put(envelope.to().node(), heartbeat.sequence());
        }
        return envelope;
    }

    @Override
    public Optional<Envelope> arriving(Envelope envelope) {
        if (envelope.message() instanceof Message.BetweenNodes(NodeMessage message)) {
            NodeId from = envelope.from().node();
            switch (message) {
                case Heartbeat heartbeat -> lastIncarnation.put(from, heartbeat.incarnation());
                case HeartbeatAnswer answer -> {
                    if (answer.number() != FORGED_NUMBER) {
                        countForSuccessors(from, answer, envelope);
                    }
                }
            }
        }
        return Optional.of(envelope);
    }

    private void countForSuccessors(NodeId from, HeartbeatAnswer answer, Envelope envelope) {
        formerBySuccessor.forEach((successor, former) -> {
            if (former.equals(from) && lastIncarnation.containsKey(successor)) {
                shardAccess.deliver(inTheNameOf(successor, answer, envelope));
            }
        });
    }

    private Envelope inTheNameOf(NodeId successor, HeartbeatAnswer answer, Envelope envelope) {
        return new Envelope(
                new Address(successor, envelope.from().role(), envelope.from().instance()),
                envelope.to(),
                new Message.BetweenNodes(
                        new HeartbeatAnswer(
                                lastIncarnation.getOrDefault(successor, 0L),
                                answer.leaderIncarnation(),
                                lastSequence.getOrDefault(successor, 0L),
                                FORGED_NUMBER,
                                true,
                                List.of())));
    }
}
