package dev.stator.storagenode.shard.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.scrub.ScrubMessage.Digest;
import dev.stator.protocol.scrub.ScrubMessage.RowDigest;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which replicas may be repaired. A letter is the value of one copy, and a dash a missing row. */
class RowDifferenceTest {
    private static final Bytes ITEM =
            Bytes.wrap(StoreKey.of(7, PlacementKey.of(new AttributeValue.S("a"))));

    private static Digest copy(Bytes key, char value) {
        List<RowDigest> rows =
                value == '-'
                        ? List.of()
                        : List.of(new RowDigest(key, Bytes.wrap(new byte[] {(byte) value})));
        return new Digest(Digester.END, 1, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, rows);
    }

    private static List<RowDifference> among(Bytes key, String replicas, String archive, Bytes to) {
        SortedMap<NodeId, Digest> copies = new TreeMap<>();
        for (int i = 0; i < replicas.length(); i++) {
            copies.put(new NodeId(0, i), copy(key, replicas.charAt(i)));
        }
        return RowDifference.among(
                copies,
                archive.isEmpty() ? Optional.empty() : Optional.of(copy(key, archive.charAt(0))),
                to);
    }

    @ParameterizedTest
    @CsvSource({
        "xxy, '', WRONG, 2",
        "-xx, '', WRONG, 0",
        "-x-, '', WRONG, 1",
        "xy, '', UNDECIDED, -1",
        "xyz, '', UNDECIDED, -1",
        "xxyy, '', UNDECIDED, -1",
        "xxy, x, WRONG, 2",
        "xxy, y, CONTRADICTED, -1",
        "--x, x, CONTRADICTED, -1",
        "xxy, z, UNDECIDED, -1",
        "xxy, -, UNDECIDED, -1",
        "xy, x, UNDECIDED, -1",
        "xyz, x, UNDECIDED, -1",
        "xxx, y, ARCHIVE, -1",
        "---, x, ARCHIVE, -1"
    })
    void onlyAMajorityOfReplicasThatTheArchiveDoesNotContradictRepairsAnother(
            String replicas, String archive, ScrubFinding.Kind kind, int repaired) {
        RowDifference difference = among(ITEM, replicas, archive, Digester.END).getFirst();

        assertThat(difference.kind()).isEqualTo(kind);
        assertThat(difference.wrong())
                .isEqualTo(repaired < 0 ? List.of() : List.of(new NodeId(0, repaired)));
        assertThat(difference.unconfirmed().wrong()).as("while the archive is away").isEmpty();
    }

    @Test
    void aRowBeyondTheShortestListIsNoDifference() {
        assertThat(among(ITEM, "--x", "", ITEM)).isEmpty();
    }

    @Test
    void theArchiveHasNoSayInRowsThatAreNoItems() {
        Bytes prepared = Bytes.wrap(StoreKey.prepared(new GroupId(3), PlacementKey.FIRST));

        assertThat(among(prepared, "xxx", "-", Digester.END)).isEmpty();
        assertThat(among(prepared, "xx-", "-", Digester.END).getFirst().unconfirmed().wrong())
                .containsExactly(new NodeId(0, 2));
    }
}
