package dev.stator.router.operations;

import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A table and its items. */
public final class FakeTable {
    private static final long GROUPS_PER_TABLE = 1_000;

    TableDescriptor descriptor;
    final List<LonePartition> partitions = new ArrayList<>();

    FakeTable(TableDescriptor descriptor, List<KeyRange> ranges) {
        List<PartitionDescriptor> described = new ArrayList<>();
        for (KeyRange range : ranges) {
            long group = descriptor.id().value() * GROUPS_PER_TABLE + described.size();
            described.add(new PartitionDescriptor(group, range, group, List.of()));
            partitions.add(new LonePartition(descriptor, range));
        }
        this.descriptor = descriptor.withPartitions(described);
    }

    LonePartition partitionOf(PlacementKey key) {
        for (LonePartition partition : partitions) {
            if (partition.range.contains(key)) {
                return partition;
            }
        }
        throw new AssertionError("no partition of " + key);
    }

    /** All items in the order of their placement. */
    public List<Item> items() {
        List<Item> items = new ArrayList<>();
        for (LonePartition partition : partitions) {
            KeyRange rest = partition.range;
            Optional<Item> last;
            do {
                PartitionRequest.Range all =
                        new PartitionRequest.Range(
                                rest,
                                true,
                                true,
                                Optional.empty(),
                                Optional.empty(),
                                new PartitionRequest.PageBounds(1_000, 1 << 20),
                                false,
                                descriptor.key().names());
                PartitionResponse.Page page = (PartitionResponse.Page) partition.call(all);
                items.addAll(page.items());
                last = page.lastKey();
                if (last.isPresent()) {
                    PlacementKey next = descriptor.key().placementKey(last.get()).next();
                    rest = new KeyRange(next, rest.to());
                }
            } while (last.isPresent());
        }
        return items;
    }
}
