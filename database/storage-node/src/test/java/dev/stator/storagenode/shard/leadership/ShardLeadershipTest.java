package dev.stator.storagenode.shard.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.Message;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeMessage;
import dev.stator.storagenode.shard.ShardFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that is about to stop. */
class ShardLeadershipTest extends ShardFixture {
    @Test
    void itIsDoneWhenAnotherNodeLeads() {
        sendSnapshot();
        Ballot own = shard.status(0).getFirst().leaderBallot();
        assertThat(shard.transferLeaderships(0)).isFalse();
        assertThat(shard.status(0).getFirst().leads()).as("an entry is under way").isTrue();

        deliver(B, new Message.Replication(GROUP, new GroupMessage.Accepted(own, 1, 1, 0, 0)));
        assertThat(shard.status(0).getFirst().leads()).isFalse();
        assertThat(shard.transferLeaderships(0)).as("nobody leads").isFalse();

        deliver(B, new Message.BetweenNodes(new NodeMessage.Heartbeat(1, 1, 0, List.of())));
        deliver(
                B,
                new Message.Replication(
                        GROUP,
                        new GroupMessage.Accept(
                                new Ballot(own.round() + 1, B), 1, own, List.of(), 1, 0, 1)));
        assertThat(shard.transferLeaderships(0)).isTrue();
    }
}
