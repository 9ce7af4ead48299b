package dev.stator.simulator.plant;

import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Planted bugs that keep the wrong leader, or depose the right one. They lose no data. */
final class WrongElections {
    private WrongElections() {}

    /** Each heartbeat seems to have seen the latest answer. */
    static final class GrantsToDeafLeader implements ShardPlant {
        /** Never iterated. */
        private final Map<NodeId, Long> lastAnswers = new HashMap<>();

        @Override
        public Envelope leaving(Envelope envelope) {
            if (envelope.message()
                    instanceof Message.BetweenNodes(NodeMessage.HeartbeatAnswer answer)) {
                lastAnswers.put(envelope.to().node(), answer.number());
            }
            return envelope;
        }

        @Override
        public Optional<Envelope> arriving(Envelope envelope) {
            if (!(envelope.message() instanceof Message.BetweenNodes(NodeMessage.Heartbeat beat))) {
                return Optional.of(envelope);
            }
            long seen = lastAnswers.getOrDefault(envelope.from().node(), 0L);
            NodeMessage hearing =
                    new NodeMessage.Heartbeat(
                            beat.incarnation(), beat.sequence(), seen, beat.steppedDown());
            return Optional.of(
                    new Envelope(
                            envelope.from(), envelope.to(), new Message.BetweenNodes(hearing)));
        }
    }

    /** So a member that alone cannot hear the leader promises a higher ballot. */
    static final class DeniesHeardLeader implements ShardPlant {
        @Override
        public Envelope leaving(Envelope envelope) {
            if (envelope.message()
                    instanceof
                    Message.Replication(GroupId group, GroupMessage.PreVoteAnswer told)) {
                GroupMessage denial = new GroupMessage.PreVoteAnswer(told.ballot(), false);
                return new Envelope(
                        envelope.from(), envelope.to(), new Message.Replication(group, denial));
            }
            return envelope;
        }
    }
}
