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
final class ElectionBugs {
    private ElectionBugs() {}

    /** Each heartbeat seems to have seen the latest answer. */
    static final class GrantsOverOneWayLink implements ShardInterceptor {
        /** The number of the last answer to each node. The map is never iterated. */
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
            NodeMessage forged =
                    new NodeMessage.Heartbeat(
                            beat.incarnation(), beat.sequence(), seen, beat.steppedDown());
            return Optional.of(
                    new Envelope(envelope.from(), envelope.to(), new Message.BetweenNodes(forged)));
        }
    }

    /**
     * Every pre-vote answer denies that the leader is reachable. So a member that alone cannot
     * reach the leader promises a higher ballot.
     */
    static final class DeniesReachableLeader implements ShardInterceptor {
        @Override
        public Envelope leaving(Envelope envelope) {
            if (envelope.message()
                    instanceof
                    Message.Replication(GroupId group, GroupMessage.PreVoteAnswer answer)) {
                GroupMessage denial = new GroupMessage.PreVoteAnswer(answer.ballot(), false);
                return new Envelope(
                        envelope.from(), envelope.to(), new Message.Replication(group, denial));
            }
            return envelope;
        }
    }
}
