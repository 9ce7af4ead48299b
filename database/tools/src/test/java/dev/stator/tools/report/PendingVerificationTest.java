package dev.stator.tools.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.ReplicationCall.Copy;
import dev.stator.model.admin.ReplicationCall.Finding;
import dev.stator.model.admin.ReplicationCall.Lag;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.Replication;
import dev.stator.model.admin.ReplicationCall.State;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PendingVerificationTest {
    private static final PeerRegion PEER =
            PeerRegion.starting("west").withFindingCount(2).withPeerFindingCount(3);

    private final PendingVerification wanted =
            new PendingVerification(table(6, PEER).getFirst(), 7);

    private static List<ReplicatedTable> table(long verifiedRequest, PeerRegion peer) {
        return List.of(
                new ReplicatedTable(
                        "1",
                        "orders",
                        "east",
                        4,
                        Instant.EPOCH,
                        true,
                        verifiedRequest,
                        List.of(peer)));
    }

    @Test
    void anEarlierVerificationOrATableThatIsGoneIsNoResult() {
        assertThat(wanted.isDone(table(6, PEER))).isFalse();
        assertThat(wanted.isDone(table(7, PEER))).isTrue();
        assertThat(wanted.isDone(List.of())).isFalse();
        assertThat(wanted.isBlocked(List.of())).isTrue();
        assertThat(wanted.isBlocked(table(6, PEER))).isFalse();
        assertThat(wanted.isBlocked(table(6, PEER.withState(State.UNREACHABLE)))).isTrue();
    }

    @Test
    void theNewFindingsOfAllRegionsCount() {
        assertThat(wanted.findings(table(7, PEER))).isZero();
        assertThat(wanted.findings(table(7, PEER.withFindingCount(3).withPeerFindingCount(5))))
                .isEqualTo(3);
    }

    @Test
    void causesAndEvidenceFollowTheList() {
        Copy copy = new Copy("17", "east", false, "ab");
        PeerRegion peer =
                PEER.withCause(Optional.of("no\nway"))
                        .withFindings(
                                List.of(new Finding(Instant.EPOCH, "k", copy, Optional.empty())));

        Replication listed =
                new Replication(
                        table(7, peer.withLag(new Lag(Optional.of(1L), false, true))),
                        Optional.empty(),
                        List.of(),
                        List.of(),
                        List.of());
        assertThat(new ReplicationTable(listed).asText().lines().skip(2))
                .containsExactly(
                        "1/orders to west: no way",
                        "1/orders to west: found at 1970-01-01T00:00:00Z: key k: here version 17 in east with checksum ab; there nothing",
                        "1/orders: findings of region west: 3; run this command there for their evidence",
                        "1/orders: round 4 has not ended since 1970-01-01T00:00:00Z, so no tombstones are purged");
    }
}
