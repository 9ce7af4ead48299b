package dev.stator.protocol.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.Bytes;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.RelayMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Four nodes in three zones, whose messages take no time. The tests look at the paths of A. */
class RelayTest {
    private static final NodeId A = new NodeId(0, 1);
    private static final NodeId BESIDE_A = new NodeId(0, 2);
    private static final NodeId B = new NodeId(0, 3);
    private static final NodeId C = new NodeId(0, 4);
    private static final List<ClusterNode> NODES =
            List.of(
                    new ClusterNode(A, "a"),
                    new ClusterNode(BESIDE_A, "a"),
                    new ClusterNode(B, "b"),
                    new ClusterNode(C, "c"));

    private static final Envelope CALL =
            new Envelope(
                    new Address(A, Address.Role.ROUTER, 0),
                    Address.memDs(C),
                    new MetadataMessage.FindTable(1, "account", "table"));
    private static final Envelope VOTE =
            new Envelope(
                    Address.storage(A),
                    Address.storage(C),
                    new Message.Replication(GroupId.SYSTEM, new GroupMessage.PreVote(Ballot.NONE)));
    private static final Message HEARTBEAT_ANSWER =
            new Message.BetweenNodes(new NodeMessage.HeartbeatAnswer(1, 1, 1, 1, true, List.of()));

    private final Map<NodeId, Relay> relays = new TreeMap<>();
    private final Set<List<NodeId>> cut = new HashSet<>();
    private final Deque<Envelope> inFlight = new ArrayDeque<>();
    private final List<Envelope> delivered = new ArrayList<>();
    private final List<NodeId> lost = new ArrayList<>();
    private final List<Long> lostAgesMillis = new ArrayList<>();
    private final List<Envelope> undelivered = new ArrayList<>();
    private int level = FeatureLevel.RELAYS;
    private boolean shardsRun = true;
    private int probes;

    RelayTest() {
        for (ClusterNode node : NODES) {
            Relay relay = new Relay(node.node(), inFlight::add, callersAt(node.node()));
            relay.setNodes(NODES);
            relays.put(node.node(), relay);
        }
        run(2);
        probes = 0;
    }

    private Relay.Callers callersAt(NodeId node) {
        return new Relay.Callers(
                undelivered::add,
                (other, ageNanos) -> {
                    if (node.equals(A)) {
                        lost.add(other);
                        lostAgesMillis.add(ageNanos / 1_000_000);
                    }
                });
    }

    private Relay at(NodeId node) {
        return Objects.requireNonNull(relays.get(node));
    }

    private Paths paths() {
        return at(A).paths();
    }

    private void run(int ticks) {
        for (int i = 0; i < ticks; i++) {
            relays.values().forEach(relay -> relay.tick(level));
            relays.keySet().forEach(this::answerHeartbeatsOf);
            carry();
        }
    }

    private void answerHeartbeatsOf(NodeId node) {
        for (NodeId other : relays.keySet()) {
            if (shardsRun && !other.equals(node) && !cut.contains(List.of(node, other))) {
                inFlight.add(
                        new Envelope(
                                Address.storage(other), Address.storage(node), HEARTBEAT_ANSWER));
            }
        }
    }

    private void carry() {
        for (Envelope next = inFlight.poll(); next != null; next = inFlight.poll()) {
            probes += next.message() instanceof RelayMessage.Probe ? 1 : 0;
            if (!cut.contains(List.of(next.from().node(), next.to().node()))) {
                Envelope forRole =
                        Relay.reads(next.message()) ? at(next.to().node()).receive(next) : next;
                if (forRole != null && !forRole.message().equals(HEARTBEAT_ANSWER)) {
                    delivered.add(forRole);
                }
            }
        }
    }

    private void cutFor(int ticks, NodeId from, NodeId to) {
        cut.add(List.of(from, to));
        run(ticks);
    }

    private void reconnectAll() {
        cut.clear();
        run(2);
    }

    @Test
    void linksThatWorkCostNoMessage() {
        run(50);

        assertThat(probes).isZero();
        assertThat(paths().route(CALL)).isSameAs(CALL);
        assertThat(paths().refuses(CALL)).isFalse();
    }

    @Test
    void bothEndsOfALinkThatIsCutInOneDirectionSendThroughAThirdZone() {
        cutFor(PeerPath.FAILED_TICKS, A, C);

        assertThat(paths().relays()).isEqualTo(Map.of(C, B));
        assertThat(at(C).paths().relays()).isEqualTo(Map.of(A, B));
        assertThat(Paths.original(paths().route(CALL))).isEqualTo(CALL);
        inFlight.add(paths().route(CALL));
        carry();
        assertThat(delivered).containsExactly(CALL);

        reconnectAll();
        assertThat(paths().hasRelays()).isFalse();
    }

    @Test
    void anotherRelayIsFoundWhenTheFirstFails() {
        cutFor(20, A, C);
        cutFor(20, C, B);

        assertThat(paths().relays()).isEqualTo(Map.of(C, BESIDE_A));
        assertThat(lost).as("once for each path").containsExactly(C, C);
        assertThat(lostAgesMillis)
                .as("younger calls took the next path")
                .containsExactly(600L, 600L);
    }

    @Test
    void theReplyToARelayedCallAvoidsALinkThatIsOverdue() {
        cutFor(PeerPath.PROBE_TICKS, A, C);
        assertThat(paths().isRelayed(C)).isFalse();
        Envelope call =
                new Envelope(
                        new Address(C, Address.Role.ROUTER, 0), Address.memDs(A), CALL.message());

        inFlight.add(Paths.through(B, call));
        carry();

        assertThat(delivered).containsExactly(call);
        assertThat(paths().isRelayed(C)).isTrue();
        run(PeerPath.LOST_TICKS);
        assertThat(lostAgesMillis).as("calls left directly during that tick").containsExactly(500L);
    }

    @Test
    void aSenderWhoseLinkWorksIsNotTakenFromARelay() {
        cutFor(20, A, C);
        reconnectAll();
        run(PeerPath.STEADY_TICKS + 2);
        Envelope probe = Paths.between(A, C, new RelayMessage.Probe(0));

        assertThat(at(C).receive(relayedFrom(A, probe))).isNull();
        assertThat(inFlight).as("answers to the probe").isEmpty();
        assertThat(at(C).receive(relayedFrom(A, CALL)))
                .as("sent after the last answer")
                .isEqualTo(CALL);

        run(PeerPath.LOST_TICKS);
        assertThat(at(C).receive(relayedFrom(A, CALL))).isNull();
    }

    @Test
    void senderAndRelayMustBeTwoOtherNodesOfTheCluster() {
        cutFor(20, A, C);
        for (NodeId sender : List.of(C, B, new NodeId(0, 9))) {
            Envelope call =
                    new Envelope(
                            new Address(sender, Address.Role.ROUTER, 0), CALL.to(), CALL.message());
            assertThat(at(C).receive(relayedFrom(sender, call))).as("from %s", sender).isNull();
        }

        at(C).setNodes(NODES.stream().filter(node -> !node.node().equals(B)).toList());
        assertThat(at(C).receive(relayedFrom(A, CALL))).as("through a removed node").isNull();
    }

    @Test
    void aRefusedRunFindsNoRelay() {
        at(C).onHandshake(A, false);
        cutFor(20, A, C);

        assertThat(paths().refuses(CALL)).isTrue();
        assertThat(at(C).receive(relayedFrom(A, CALL))).isNull();

        at(C).onHandshake(A, true);
        run(PeerPath.FAILED_TICKS);
        assertThat(paths().isRelayed(C)).isTrue();
    }

    @Test
    void aCallThatCannotLeaveTheRelayReturnsToItsRouter() {
        cutFor(PeerPath.FAILED_TICKS, A, C);
        assertThat(at(B).receive(paths().route(CALL))).isNull();

        inFlight.add(Objects.requireNonNull(Paths.returned(inFlight.remove())));
        carry();

        assertThat(undelivered).containsExactly(CALL);
        assertThat(delivered).isEmpty();
    }

    @Test
    void aCallForANodeThatTheRelayDoesNotKnowReturnsUnlessItsLinkWorks() {
        at(B).setNodes(NODES.subList(0, 3));
        inFlight.add(Paths.through(B, CALL));
        carry();
        assertThat(undelivered).containsExactly(CALL);

        run(PeerPath.STEADY_TICKS + PeerPath.LOST_TICKS);
        inFlight.add(Paths.through(B, CALL));
        carry();
        assertThat(undelivered).hasSize(1);
    }

    @Test
    void callsToANodeThatReceivesNothingAreRefusedAndThenGivenUp() {
        List.of(A, BESIDE_A, B).forEach(node -> cut.add(List.of(node, C)));
        run(PeerPath.FAILED_TICKS - 1);
        assertThat(paths().refuses(CALL)).isFalse();
        run(1);
        assertThat(paths().refuses(CALL)).isTrue();
        assertThat(paths().refuses(VOTE)).isFalse();

        run(PeerPath.LOST_TICKS - PeerPath.FAILED_TICKS - 1);
        assertThat(lost).isEmpty();
        run(50);
        assertThat(lost).containsExactly(C);

        reconnectAll();
        assertThat(paths().refuses(CALL)).isFalse();
    }

    @Test
    void aNodeThatStartsBesideABrokenLinkSendsNoCallOverIt() {
        cut.add(List.of(C, A));
        relays.put(A, new Relay(A, inFlight::add, callersAt(A)));
        at(A).setNodes(NODES);
        at(A).tick(level);
        assertThat(paths().refuses(CALL)).isTrue();

        run(2);

        assertThat(paths().isRelayed(C)).isTrue();
        assertThat(lost).isEmpty();
    }

    @Test
    void aLinkThatFlapsIsAvoidedUntilItIsSteady() {
        cutFor(PeerPath.FAILED_TICKS, A, C);
        reconnectAll();
        cutFor(PeerPath.FAILED_TICKS, A, C);
        reconnectAll();
        run(PeerPath.STEADY_TICKS - 2);
        assertThat(paths().isRelayed(C)).isTrue();

        run(2);
        assertThat(paths().isRelayed(C)).isFalse();
        assertThat(lost).isEmpty();
    }

    @Test
    void shardsThatSendNoHeartbeatsFailNoPath() {
        shardsRun = false;
        for (int i = 0; i < 50; i++) {
            run(1);
            assertThat(paths().hasRelays() || paths().refuses(CALL)).isFalse();
        }
    }

    @Test
    void nothingIsProbedOrRefusedBelowTheLevel() {
        level = FeatureLevel.RELAYS - 1;
        cutFor(50, A, C);

        assertThat(probes).isZero();
        assertThat(paths().hasRelays() || paths().refuses(CALL)).isFalse();
    }

    @Test
    void aMessageAboveTheLevelInForceIsNotRelayed() {
        Envelope later =
                new Envelope(Address.admin(A), Address.admin(C), new Message.AskArchiveSettings(1));
        Paths earlier = new Paths(Map.of(C, B), Set.of(), FeatureLevel.ARCHIVE_CHECKS - 1);

        assertThat(earlier.route(later)).isSameAs(later);
    }

    @Test
    void votesAreNeitherRelayedNorTakenFromARelay() {
        cutFor(PeerPath.FAILED_TICKS, A, C);

        assertThat(paths().route(VOTE)).isSameAs(VOTE);
        assertThatThrownBy(() -> at(C).receive(relayedFrom(A, VOTE)))
                .isInstanceOf(MalformedEncodingException.class);
    }

    @Test
    void aRelayedMessageMustBeOfItsSenderAndForItsReceiver() {
        assertThat(at(C).receive(relayedFrom(A, CALL))).isEqualTo(CALL);
        assertThatThrownBy(() -> at(C).receive(relayedFrom(BESIDE_A, CALL)))
                .isInstanceOf(MalformedEncodingException.class);
        assertThatThrownBy(() -> at(BESIDE_A).receive(relayedFrom(A, CALL)))
                .isInstanceOf(MalformedEncodingException.class);
    }

    @Test
    void aRelayPassesOnNothingThatItsReceiverWouldRefuse() {
        assertThat(at(B).receive(relayTo(A, CALL))).isNull();
        assertThat(inFlight).containsExactly(relayedFrom(A, CALL));

        for (Envelope bad : List.of(relayTo(A, VOTE), relayTo(BESIDE_A, CALL))) {
            assertThatThrownBy(() -> at(B).receive(bad))
                    .isInstanceOf(MalformedEncodingException.class);
        }
        assertThat(inFlight).hasSize(1);
    }

    @Test
    void nothingRelayedIsTakenOrPassedOnBelowTheLevel() {
        for (NodeId node : List.of(B, C)) {
            Relay relay = new Relay(node, inFlight::add, callersAt(node));
            relay.setNodes(NODES);
            relay.tick(FeatureLevel.RELAYS - 1);
            assertThat(relay.receive(node.equals(B) ? relayTo(A, CALL) : relayedFrom(A, CALL)))
                    .isNull();
        }
        assertThat(inFlight).isEmpty();
    }

    private static Envelope relayTo(NodeId sender, Envelope envelope) {
        Bytes encoded = Bytes.wrap(MessageCodec.encode(envelope));
        return Paths.between(sender, B, new RelayMessage.RelayTo(C, encoded));
    }

    private static Envelope relayedFrom(NodeId sender, Envelope envelope) {
        Bytes encoded = Bytes.wrap(MessageCodec.encode(envelope));
        return Paths.between(B, C, new RelayMessage.RelayedFrom(sender, encoded));
    }
}
