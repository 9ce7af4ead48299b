package dev.stator.simulator.workload;

import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.format.StoreKey;

/** A table of the workload, whose key is {@code pk} or {@code pk} and {@code sk}. */
public record SimulatedTable(TableDescriptor descriptor) {
    public String name() {
        return descriptor.name();
    }

    public boolean sorted() {
        return descriptor.key().sortKey() != null;
    }

    /** Returns an item's key in the stores. */
    public byte[] storeKey(ItemKey key) {
        return StoreKey.of(descriptor.id().value(), placementKey(key));
    }

    PlacementKey placementKey(ItemKey key) {
        return descriptor.key().placementKey(WorkloadItems.keyItem(key));
    }
}
