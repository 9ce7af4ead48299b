package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import dev.stator.replication.NodeMessage.GroupBallot;
import dev.stator.replication.Timing;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** What a shard hands on to its replicas, and when. */
class ShardEventsTest extends ShardFixture {
    private static final Ballot LED_BY_B = new Ballot(1, B);

    private static Message said(GroupMessage message) {
        return new Message.Replication(GROUP, message);
    }

    private void deliver(NodeId from, NodeMessage message, long now) {
        shard.onMessage(
                new Envelope(
                        Address.storage(from),
                        Address.storage(A),
                        new Message.BetweenNodes(message)),
                now);
    }

    /** By it a leader knows whether it holds its lease. */
    @Test
    void everyEventBringsTheTime() {
        shard.start(Map.of(), 1);
        assertThat(context().nowNanos()).isEqualTo(1);
        shard.host(replica(A, B, C));
        List<LongConsumer> events =
                List.of(
                        now -> deliver(B, new NodeMessage.Heartbeat(1, 1, 0, List.of()), now),
                        now -> shard.onLogSynced(0, now),
                        now -> shard.resume(() -> {}, now),
                        now -> shard.onStoreApplied(OTHER_GROUP, 1, now),
                        now -> shard.onStoreFlushed(Map.of(), now),
                        now -> shard.checkpoint(OTHER_GROUP, now),
                        shard::onTick,
                        shard::flush,
                        shard::resignAll,
                        shard::transferLeaderships);
        for (int event = 0; event < events.size(); event++) {
            long now = 10L + event;
            events.get(event).accept(now);
            assertThat(context().nowNanos()).as("event %d", event).isEqualTo(now);
        }
    }

    private void followB() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, new NodeMessage.Heartbeat(1, 1, 0, List.of()), 0);
        deliver(B, said(new GroupMessage.Accept(LED_BY_B, 0, Ballot.NONE, List.of(), 0, 0, 1)));
        shard.onLogSynced(effects.records, 0);
        effects.sent.clear();
    }

    /** The logs of all are cut by that. */
    @Test
    void theLeaderIsNotifiedOfWhatAStoreHasFlushed() {
        followB();
        shard.onStoreFlushed(Map.of(GROUP.value(), 1L), 0);
        assertThat(takeSentTo(B))
                .singleElement()
                .isInstanceOfSatisfying(
                        GroupMessage.Accepted.class,
                        accepted -> assertThat(accepted.flushedLsn()).isEqualTo(1));
    }

    /** The word to the group itself may be lost. */
    @Test
    void aHeartbeatTellsOfGroupsWhoseLeaderHasResigned() {
        followB();
        assertThat(shard.status(0).getFirst().leaderBallot()).isEqualTo(LED_BY_B);
        List<GroupBallot> steppedDown = List.of(new GroupBallot(GROUP, LED_BY_B));
        deliver(B, new NodeMessage.Heartbeat(1, 2, 0, steppedDown), 0);
        assertThat(shard.status(0).getFirst().leaderBallot()).isEqualTo(Ballot.NONE);
    }

    private void renewedByB(long now, GroupBallot... withdrawn) {
        effects.sent.clear();
        shard.onTick(now);
        long sequence =
                effects.sent.stream()
                        .filter(envelope -> envelope.to().node().equals(B))
                        .map(Envelope::message)
                        .filter(Message.BetweenNodes.class::isInstance)
                        .map(message -> ((Message.BetweenNodes) message).message())
                        .map(heartbeat -> ((NodeMessage.Heartbeat) heartbeat).sequence())
                        .toList()
                        .getLast();
        deliver(
                B,
                new NodeMessage.HeartbeatAnswer(1, 1, sequence, sequence, true, List.of(withdrawn)),
                now);
    }

    /** Another leader may have been elected by them. */
    @Test
    void aLeaderServesNoMoreOnceItsGroupWasWithdrawn() {
        sendSnapshot();
        Ballot led = shard.status(0).getFirst().leaderBallot();
        long now = 100 * Timing.DEFAULT.heartbeatNanos();
        renewedByB(now);
        answer(new GroupMessage.Accepted(led, 1, 1, 1, 1), now);
        shard.onStoreApplied(GROUP, 1, now);
        assertThat(shard.status(now).getFirst().serves()).isTrue();

        now += Timing.DEFAULT.heartbeatNanos();
        renewedByB(now, new GroupBallot(GROUP, led));
        assertThat(shard.status(now).getFirst().serves()).isFalse();
    }

    /** The first answer may be lost. */
    @Test
    void whoAsksOnceMoreForAReplicaIsAnsweredAtOnce() {
        shard.start(Map.of(), 0);
        var request =
                new Envelope(
                        Address.admin(B),
                        Address.storage(A),
                        new Message.HostReplica(1, replica(A, B, C)));
        shard.onMessage(request, 0);
        shard.onLogSynced(effects.records, 0);
        effects.sent.clear();
        shard.onMessage(request, 0);
        assertThat(effects.sent)
                .extracting(Envelope::message)
                .containsExactly(new Message.ReplicaHosted(1, GROUP));
    }

    @Test
    void aNodeThatHasComeIsSentHeartbeatsAndUpdates() {
        shard.start(Map.of(), 0);
        NodeId added = new NodeId(0xD, 4);
        shard.onNodes(List.of(new ClusterNode(A, ""), new ClusterNode(added, "")));
        shard.onTick(Timing.DEFAULT.stallNanos());
        assertThat(effects.sent)
                .extracting(Envelope::to)
                .contains(Address.storage(added), Address.memDs(added), Address.admin(added));
    }

    /** An idle group costs nothing. */
    @Test
    void aReplicaWithNothingInFlightIsNotWokenByOthers() {
        shard.start(Map.of(), 0);
        shard.host(replica(A));
        while (shard.status(0).getFirst().committedLsn() == 0) { // It is its only member.
            shard.onTick(0);
            shard.flush(0);
            shard.onLogSynced(effects.records, 0);
        }
        shard.onStoreApplied(GROUP, 1, 0);
        shard.onStoreFlushed(Map.of(GROUP.value(), 1L), 0);
        for (int i = 0; i < 5; i++) {
            shard.flush(0);
            shard.onTick(0);
        }
        long idleNanos = shard.idleNanos(0);
        shard.flush(0);
        assertThat(shard.idleNanos(0)).isEqualTo(idleNanos).isGreaterThan(50_000_000);
    }

    /** Else a member that has a late message of it would wait for it as long as it hears A. */
    @Test
    void aSenderThatTakesANodeWithoutAReplicaForTheLeaderIsCorrected() {
        shard.start(Map.of(), 0);
        Ballot ledByA = new Ballot(1, A);
        deliver(B, said(new GroupMessage.Accepted(ledByA, 1, 1, 1, 0)));
        assertThat(takeSentTo(B)).containsExactly(new GroupMessage.Resigned(ledByA));
    }
}
