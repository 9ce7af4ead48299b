package dev.stator.controlplane.memds;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.active;
import static dev.stator.protocol.tables.SampleTables.route;
import static dev.stator.protocol.tables.SampleTables.split;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Bytes;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionTreeTest {
    private static final TableId TABLE = new TableId(2);

    /** Of 500 partitions, many of whose first keys begin with the same eight bytes. */
    private static TableDescriptor grown(Random random) {
        TableDescriptor table = active("orders", TABLE.value(), 4);
        while (table.partitions().size() < 500) {
            PlacementKey key = key(random);
            PartitionDescriptor parent = holder(table, key);
            if (!parent.range().from().equals(key)) {
                table =
                        split(
                                table,
                                table.partitions().indexOf(parent),
                                key,
                                1_000L + table.partitions().size());
            }
        }
        return table;
    }

    private static PlacementKey key(Random random) {
        byte[] bytes = new byte[1 + random.nextInt(random.nextInt(20) == 0 ? 512 : 12)];
        random.nextBytes(bytes);
        if (random.nextBoolean()) {
            Arrays.fill(bytes, 0, Math.min(bytes.length, Long.BYTES), (byte) 0);
        }
        return new PlacementKey(Bytes.wrap(bytes));
    }

    private static PartitionDescriptor holder(TableDescriptor table, PlacementKey key) {
        return table.partitions().stream()
                .filter(each -> each.range().contains(key))
                .findFirst()
                .orElseThrow();
    }

    private static PartitionTree builtInAnyOrder(TableDescriptor table, Random random) {
        List<PartitionDescriptor> shuffled = new ArrayList<>(table.partitions());
        Collections.shuffle(shuffled, random);
        PartitionTree tree = new PartitionTree();
        active("before", 1, 3).partitions().forEach(each -> tree.put(new TableId(1), each));
        active("behind", 3, 3).partitions().forEach(each -> tree.put(new TableId(3), each));
        for (PartitionDescriptor partition : shuffled) {
            tree.put(TABLE, partition);
            tree.put(route(partition.groupId(), NODE_B, partition.groupId()), true);
        }
        return tree;
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void findsWhatAListWould(long seed) {
        Random random = new Random(seed);
        TableDescriptor table = grown(random);
        PartitionTree tree = builtInAnyOrder(table, random);

        for (int i = 0; i < 1_000; i++) {
            PlacementKey key = key(random);
            PartitionRoute found = tree.find(TABLE, new PartitionSelector.At(key)).orElseThrow();
            assertThat(found.range()).isEqualTo(holder(table, key).range());
            assertThat(found.ballotRound()).isEqualTo(holder(table, key).groupId());
        }
        for (PartitionDescriptor partition : table.partitions()) {
            PartitionSelector end =
                    new PartitionSelector.Below(Optional.ofNullable(partition.range().to()));
            assertThat(tree.find(TABLE, end).map(PartitionRoute::range))
                    .contains(partition.range());
            assertThat(tree.find(TABLE, new GroupId(partition.groupId()))).contains(partition);
            assertThat(tree.find(new TableId(1), new GroupId(partition.groupId()))).isEmpty();
        }
        assertThat(tree.all(TABLE))
                .extracting(KnownPartition::partition)
                .isEqualTo(table.partitions());
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void theDigestFollowsFromWhatIsKnownAndNotFromTheOrder(long seed) {
        Random random = new Random(seed);
        TableDescriptor table = grown(random);
        PartitionTree one = builtInAnyOrder(table, random);
        PartitionTree other = builtInAnyOrder(table, random);
        assertThat(one.digest(Bytes.EMPTY)).isEqualTo(other.digest(Bytes.EMPTY));

        one.put(route(1_100, NODE_A, 5_000), true);
        assertThat(one.digest(Bytes.EMPTY)).isNotEqualTo(other.digest(Bytes.EMPTY));

        one.remove(TABLE);
        PartitionTree never = builtInAnyOrder(table.header(), random);
        assertThat(one.digest(Bytes.EMPTY)).isEqualTo(never.digest(Bytes.EMPTY));
        assertThat(one.find(TABLE, new GroupId(1_100))).isEmpty();
        for (long group : List.of(300L, 301L, 302L)) {
            assertThat(one.find(new TableId(3), new GroupId(group))).isPresent();
        }
    }

    @Test
    void aPartitionThatIsYetToComeIsNotTakenForItsNeighbour() {
        List<PartitionDescriptor> all = active("orders", TABLE.value(), 4).partitions();
        PartitionTree tree = new PartitionTree();
        tree.put(TABLE, all.get(1));

        assertThat(tree.find(TABLE, new PartitionSelector.At(all.get(0).range().from()))).isEmpty();
        assertThat(tree.find(TABLE, new PartitionSelector.At(all.get(2).range().from()))).isEmpty();
        assertThat(
                        tree.find(
                                TABLE,
                                new PartitionSelector.Below(
                                        Optional.of(all.get(3).range().from()))))
                .isEmpty();
        assertThat(tree.find(TABLE, new PartitionSelector.Below(Optional.empty()))).isEmpty();
    }
}
