package dev.stator.router.operations.globaltables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.admin.ReplicationCall.Copy;
import dev.stator.model.admin.ReplicationCall.Finding;
import dev.stator.model.admin.ReplicationCall.Lag;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.State;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.globaltables.InboundLinks;
import dev.stator.protocol.globaltables.LinkState;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.globaltables.ReplicaState;
import dev.stator.protocol.messages.DerivedCodec;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The replicator's states are stored, so a change of their records needs a new format. */
class ReplicaStateTest {
    private static final Instant TIME = Instant.ofEpochMilli(1_000);
    private static final Optional<ReplicaProgress.Round> ROUND =
            Optional.of(new ReplicaProgress.Round(2, 3, List.of("a", "b")));
    private static final ReplicaProgress.ToRemote TO_PEER =
            new ReplicaProgress.ToRemote("b", true, 4, 5, 6, 7, new TreeMap<>(Map.of("a", 8L)), 9);
    private static final List<Finding> FINDINGS =
            List.of(
                    new Finding(
                            TIME,
                            "k",
                            new Copy("1", "a", false, "f"),
                            Optional.of(new Copy("0", "b", true, "0"))));

    private static String hex(AttributeValue stored) {
        return HexFormat.of().formatHex(((AttributeValue.B) stored).value().unsafeArray());
    }

    @Test
    void aReplicasStateKeepsItsBytes() {
        ReplicaProgress progress =
                new ReplicaProgress(
                        List.of(TO_PEER), List.of(new ReplicaProgress.Term(10, 11)), 12, ROUND, 13);
        PeerRegion peer =
                new PeerRegion(
                        "b",
                        State.FAILING,
                        Optional.of("c"),
                        14,
                        15,
                        Optional.of(TIME),
                        Optional.empty(),
                        Optional.of(16L),
                        Optional.of(TIME),
                        17,
                        18,
                        FINDINGS,
                        Lag.NONE);
        ReplicaState state =
                new ReplicaState(
                        progress,
                        new TreeMap<>(Map.of("b", ReplicaProgress.NONE)),
                        List.of("c"),
                        new ReplicatedTable("1", "t", "a", 19, TIME, true, 20, List.of(peer)),
                        InboundLinks.NONE);
        AttributeValue stored =
                ProgressStore.encode(writer -> DerivedCodec.writeReplicaState(writer, state));
        Item item = Item.of(Map.of(ProgressStore.STATE, stored));

        assertThat(hex(stored))
                .isEqualTo(
                        "01010162010805060000000000000007010161080901000000000000000a0b0c01020302016101620d010162000000000001016301310174016113d00f0114010162080101630e0f01d00f00011001d00f111201d00f016b013101610001660101300162010130");
        assertThat(ProgressStore.decode(item, DerivedCodec::readReplicaState)).contains(state);

        ReplicaState later =
                new ReplicaState(
                        progress,
                        state.remoteProgress(),
                        state.formerIds(),
                        state.status(),
                        new InboundLinks(List.of(new InboundLinks.InboundLink("b", true, 21))));
        AttributeValue longer =
                ProgressStore.encode(writer -> DerivedCodec.writeReplicaState(writer, later));
        assertThat(hex(longer)).isEqualTo(hex(stored) + "01620115");
        assertThat(
                        ProgressStore.decode(
                                Item.of(Map.of(ProgressStore.STATE, longer)),
                                DerivedCodec::readReplicaState))
                .contains(later);
    }

    @Test
    void aLinksStateKeepsItsBytes() {
        LinkState.Pass pass =
                new LinkState.Pass(
                        LinkState.Kind.CATCH_UP,
                        ROUND,
                        TO_PEER.verified(),
                        KeyRange.splitEvenly(2));
        LinkState state =
                new LinkState(
                        Bytes.wrap(new byte[] {10}),
                        11,
                        12,
                        TO_PEER,
                        Optional.of(pass),
                        ROUND,
                        Optional.of(TIME),
                        FINDINGS);
        AttributeValue stored =
                ProgressStore.encode(writer -> DerivedCodec.writeLinkState(writer, state));
        Item item = Item.of(Map.of(ProgressStore.STATE, stored));

        assertThat(hex(stored))
                .isEqualTo(
                        "01010a0b0c01620108050600000000000000070101610809010201020302016101620101610802000108800000000000000008800000000000000000010203020161016201d00f01d00f016b013101610001660101300162010130");
        assertThat(ProgressStore.decode(item, DerivedCodec::readLinkState)).contains(state);
    }
}
