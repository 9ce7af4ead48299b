package dev.stator.server.startup.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.model.Bytes;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.RelayMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.relay.Relay;
import dev.stator.replication.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The transport of node A, which has just started, and whose outbox for B is full. */
class RelayingTransportTest {
    private static final NodeId A = new NodeId(0, 1);
    private static final NodeId B = new NodeId(0, 2);
    private static final NodeId C = new NodeId(0, 3);

    private final List<Envelope> sent = new ArrayList<>();
    private final List<Envelope> undelivered = new ArrayList<>();
    private final FailureDetector failureDetector = new FailureDetector(_ -> {}, () -> {});
    private final RelayingTransport transport =
            new RelayingTransport(
                    A,
                    this::sendDirectly,
                    () -> FeatureLevel.RELAYS,
                    failureDetector,
                    new Relay.Callers(undelivered::add, (_, _) -> {}));

    RelayingTransportTest() {
        transport.setNodes(
                List.of(new ClusterNode(A, "a"), new ClusterNode(B, "b"), new ClusterNode(C, "c")));
        transport.tick(); // It learns the feature level, and probes.
        sent.clear();
        undelivered.clear();
    }

    private void sendDirectly(Envelope envelope) {
        if (envelope.to().node().equals(B)) {
            transport.undelivered(envelope);
        } else {
            sent.add(envelope);
        }
    }

    private static Envelope call(NodeId from, NodeId to) {
        return new Envelope(
                new Address(from, Address.Role.ROUTER, 0),
                Address.memDs(to),
                new MetadataMessage.FindTable(1, "account", "table"));
    }

    private static Bytes encoded(Envelope envelope) {
        return Bytes.wrap(MessageCodec.encode(envelope));
    }

    private static Envelope between(NodeId from, NodeId to, RelayMessage message) {
        return new Envelope(Address.storage(from), Address.storage(to), message);
    }

    @Test
    void whatCannotBeRelayedReturnsToItsSender() {
        Bytes call = encoded(call(C, B));

        transport.receive(between(C, A, new RelayMessage.RelayTo(B, call)));

        assertThat(sent).containsExactly(between(A, C, new RelayMessage.NotRelayed(call)));
        assertThat(undelivered).isEmpty();
    }

    @Test
    void theRoutersHearOfACallThatHasReturned() {
        transport.receive(between(C, A, new RelayMessage.NotRelayed(encoded(call(A, B)))));

        assertThat(undelivered).containsExactly(call(A, B));
    }

    @Test
    void aNodeThatSendsAndNeverAnswersIsNotHeard() {
        transport.receive(call(C, A));
        assertThat(failureDetector.isReachable(C)).isFalse();

        transport.receive(between(C, A, new RelayMessage.ProbeAnswer(1)));
        transport.receive(call(C, A));
        assertThat(failureDetector.isReachable(C)).isTrue();
    }

    @Test
    void aRefusedNodeIsNotHeardThroughARelay() throws IOException {
        Envelope relayed = between(C, A, new RelayMessage.RelayedFrom(B, encoded(call(B, A))));
        assertThat(transport.receive(relayed)).isEqualTo(call(B, A));

        assertThat(
                        transport
                                .wrapAdmission((_, _) -> false)
                                .admit(B, new IncarnationHistory(1, List.of(7L))))
                .isFalse();

        assertThat(transport.receive(relayed)).isNull();
    }
}
