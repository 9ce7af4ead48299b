package dev.stator.simulator.plant;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A node whose replica was removed from its group, and has forgotten its log, goes on answering
 * candidates: it reports no leader, and promises.
 */
final class VotesThoughRemoved implements ShardInterceptor {
    private final ShardAccess shardAccess;

    /** Groups that had a replica here. Never iterated. */
    private final Set<GroupId> removed = new HashSet<>();

    VotesThoughRemoved(ShardAccess shardAccess) {
        this.shardAccess = shardAccess;
    }

    @Override
    public void recovered(GroupId group, byte[] record) {
        take(group, record);
    }

    @Override
    public byte[] written(GroupId group, byte[] record) {
        take(group, record);
        return record;
    }

    private void take(GroupId group, byte[] record) {
        switch (ReplicaRecordCodec.decode(record)) {
            case ReplicaRecord.Dropped(var _, var left) -> {
                if (left.filter(before -> !before.promised().equals(Ballot.NONE)).isPresent()) {
                    removed.add(group);
                }
            }
            case ReplicaRecord.Hosted _ -> removed.remove(group);
            case ReplicaRecord.Progress _, ReplicaRecord.Ended _, ReplicaRecord.Forgotten _ -> {}
        }
    }

    @Override
    public Optional<Envelope> arriving(Envelope envelope) {
        if (envelope.message() instanceof Message.Replication(GroupId group, var message)
                && removed.contains(group)) {
            switch (message) {
                case GroupMessage.PreVote(Ballot ballot) ->
                        answer(envelope, group, new GroupMessage.PreVoteAnswer(ballot, false));
                case GroupMessage.Prepare(Ballot ballot, var _) ->
                        answer(
                                envelope,
                                group,
                                new GroupMessage.Promise(ballot, 0, Ballot.NONE, 0));
                default -> {}
            }
        }
        return Optional.of(envelope);
    }

    private void answer(Envelope request, GroupId group, GroupMessage vote) {
        shardAccess.send(
                new Envelope(request.to(), request.from(), new Message.Replication(group, vote)));
    }
}
