package dev.stator.simulator.check;

import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.format.SealedRow;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreRange;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks the local secondary indexes in the stores of an idle cluster. Each replica's entries must
 * match its items. The size of each item collection must be the sum of its items and entries.
 */
public final class LocalIndexChecker {

    private final Violations violations;

    public LocalIndexChecker(Violations violations) {
        this.violations = violations;
    }

    /** Checks the groups of all tables. Damaged stores that cannot be read are skipped. */
    public void check(SimulatedCluster cluster, List<ReplicaDescriptor> groups) {
        for (ReplicaDescriptor group : groups) {
            if (group.localSchema().isPresent()) {
                for (SimulatedNode node : ReplicasEqualChecker.holders(cluster, group)) {
                    check(node, group, group.localSchema().get());
                }
            }
        }
    }

    private void check(SimulatedNode node, ReplicaDescriptor group, TableSchema schema) {
        List<Item> items = new ArrayList<>();
        SequencedMap<PlacementKey, Long> sums = new TreeMap<>();
        try {
            scan(
                    node,
                    group,
                    group.tableId(),
                    (key, value) -> {
                        StoredItem stored = StoredItem.parse(value);
                        items.add(stored.item());
                        sums.merge(key.collection(), (long) stored.sizeBytes(), Long::sum);
                    });
            for (int ordinal = 0; ordinal < schema.localIndexes().size(); ordinal++) {
                SecondaryIndex.Local index = schema.localIndexes().get(ordinal);
                SequencedMap<PlacementKey, Item> found = new TreeMap<>();
                scan(
                        node,
                        group,
                        StoreKey.localIndex(group.tableId(), ordinal),
                        (key, value) -> {
                            StoredItem stored = StoredItem.parse(value);
                            found.put(key, stored.item());
                            sums.merge(key.collection(), (long) stored.sizeBytes(), Long::sum);
                        });
                compare(
                        node,
                        group,
                        index.name(),
                        expected(schema, index, items),
                        found,
                        Descriptions::of);
            }
            SequencedMap<PlacementKey, Long> sizes = new TreeMap<>();
            scan(
                    node,
                    group,
                    StoreKey.collectionSizes(group.tableId()),
                    (key, value) -> sizes.put(key, SealedRow.size(value)));
            compare(node, group, "the sizes of collections", sums, sizes, size -> size + " bytes");
        } catch (IOException e) {
            if (!node.damaged()) {
                violations.add(
                        Property.LOCAL_INDEXES,
                        "the store of " + node.name() + " cannot be read: " + e);
            }
        }
    }

    private static SequencedMap<PlacementKey, Item> expected(
            TableSchema schema, SecondaryIndex.Local index, List<Item> items) {
        IndexEntries entries = new IndexEntries(schema.key(), index);
        SequencedMap<PlacementKey, Item> expected = new TreeMap<>();
        for (Item item : items) {
            entries.of(item).ifPresent(entry -> expected.put(entry.key(), entry.projected()));
        }
        return expected;
    }

    private <T> void compare(
            SimulatedNode node,
            ReplicaDescriptor group,
            String what,
            SequencedMap<PlacementKey, T> expected,
            SequencedMap<PlacementKey, T> found,
            Function<T, String> describe) {
        if (found.equals(expected)) {
            return;
        }
        PlacementKey key =
                Stream.concat(expected.keySet().stream(), found.keySet().stream())
                        .filter(it -> !Objects.equals(found.get(it), expected.get(it)))
                        .findFirst()
                        .orElseThrow();
        violations.add(
                Property.LOCAL_INDEXES,
                "%s at %s in group %s: key %s has %s in place of %s"
                        .formatted(
                                what,
                                node.name(),
                                group.group(),
                                key,
                                Optional.ofNullable(found.get(key)).map(describe).orElse("nothing"),
                                Optional.ofNullable(expected.get(key))
                                        .map(describe)
                                        .orElse("nothing")));
    }

    private static void scan(
            SimulatedNode node,
            ReplicaDescriptor group,
            long prefix,
            BiConsumer<PlacementKey, byte[]> each)
            throws IOException {
        StoreRange range = StoreKey.itemsOf(prefix, group.range());
        node.store()
                .scan(
                        range,
                        (key, value) -> {
                            each.accept(StoreKey.placementKey(key), value);
                            return true;
                        });
    }
}
