package dev.stator.protocol.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexKeySchema;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

class ReplicaRecordCodecTest {
    private static final KeyRange RANGE = new KeyRange(PlacementKey.atHash(1L << 60), null);

    private static TableSchema schemaWithLocalIndexes() {
        KeyAttribute pk = new KeyAttribute("pk", ScalarType.S);
        SequencedMap<String, ScalarType> types = new LinkedHashMap<>();
        types.put("pk", ScalarType.S);
        types.put("sk", ScalarType.N);
        types.put("w", ScalarType.B);
        IndexKeySchema key =
                new IndexKeySchema(List.of(pk), List.of(new KeyAttribute("w", ScalarType.B)));
        return new TableSchema(
                new KeySchema(pk, new KeyAttribute("sk", ScalarType.N)),
                types,
                List.of(
                        new SecondaryIndex.Local(
                                "one",
                                key,
                                new IndexProjection(ProjectionType.INCLUDE, List.of("a", "b"))),
                        new SecondaryIndex.Local(
                                "two",
                                key,
                                new IndexProjection(ProjectionType.KEYS_ONLY, List.of()))),
                List.of());
    }

    private static ReplicaDescriptor replica(Optional<TableSchema> localSchema) {
        List<Member> members = List.of(new Member(new NodeId(1, 2), Member.Role.STORAGE));
        return new ReplicaDescriptor(new GroupId(3), 7, RANGE, members, localSchema);
    }

    @Test
    void aReplicaKeepsWhatLocalIndexesItsTableHas() {
        for (Optional<TableSchema> schema :
                List.of(Optional.<TableSchema>empty(), Optional.of(schemaWithLocalIndexes()))) {
            ReplicaRecord record = new ReplicaRecord.Dropped(replica(schema), Optional.empty());
            assertThat(ReplicaRecordCodec.decode(ReplicaRecordCodec.encode(record)))
                    .isEqualTo(record);
        }
    }

    /** The bytes are a stored format. */
    @Test
    void aCheckpointNamesTheEndOfTheChangeLogInAKindOfItsOwn() {
        var state = new GroupRecord.Checkpoint(Ballot.NONE, 12, Ballot.NONE, List.of());
        var record = new ReplicaRecord.Hosted(replica(Optional.empty()), state, 9);
        byte[] earlier =
                ReplicaRecordCodec.encode(new ReplicaRecord.Hosted(record.descriptor(), state));
        byte[] expected = Arrays.copyOf(earlier, earlier.length + 1);
        expected[1] = 8;
        expected[earlier.length] = 9;

        assertThat(ReplicaRecordCodec.encode(record)).isEqualTo(expected);
        assertThat(ReplicaRecordCodec.decode(expected)).isEqualTo(record);
    }

    @Test
    void allThatAReplicaKeepsIsInItsRanges() {
        List<StoreRange> plain = StoreKey.allOf(replica(Optional.empty()));
        List<StoreRange> indexed = StoreKey.allOf(replica(Optional.of(schemaWithLocalIndexes())));
        assertThat(plain).hasSize(3);
        assertThat(indexed).hasSize(6);
        PlacementKey inside = PlacementKey.atHash(1L << 61);
        for (long prefix :
                new long[] {
                    7,
                    StoreKey.localIndex(7, 0),
                    StoreKey.localIndex(7, 1),
                    StoreKey.tombstones(7),
                    StoreKey.collectionSizes(7)
                }) {
            byte[] key = StoreKey.of(prefix, inside);
            assertThat(indexed).filteredOn(range -> range.contains(key)).hasSize(1);
            byte[] outside = StoreKey.of(prefix, PlacementKey.atHash(0));
            assertThat(indexed).noneMatch(range -> range.contains(outside));
        }
        byte[] row = StoreKey.change(new GroupId(3), 9);
        assertThat(indexed).anyMatch(range -> range.contains(row));
        byte[] ofNextTable = StoreKey.of(8, inside);
        assertThat(indexed).noneMatch(range -> range.contains(ofNextTable));
    }
}
