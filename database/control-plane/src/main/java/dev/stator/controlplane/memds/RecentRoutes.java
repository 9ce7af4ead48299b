package dev.stator.controlplane.memds;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Caches the latest results of a {@link PartitionTree}. Every client request causes a lookup,
 * mostly for a few partitions, which then need not be searched and decoded each time.
 */
final class RecentRoutes {
    private static final int SLOT_BITS = 8;

    private final long[] owners = new long[1 << SLOT_BITS];
    private final @Nullable PartitionRoute[] routes = new PartitionRoute[1 << SLOT_BITS];

    /** The version of the tree from which the cached routes come. */
    private @Nullable PerkleTree<PartitionBlock> source;

    /** Returns the cached route, or null. Another version of the tree clears the cache. */
    @Nullable PartitionRoute find(
            PerkleTree<PartitionBlock> blocks, TableId owner, PlacementKey key) {
        if (source != blocks) {
            source = blocks;
            Arrays.fill(routes, null);
        }
        int slot = slot(owner, key);
        PartitionRoute route = routes[slot];
        return route != null && owners[slot] == owner.value() && route.range().contains(key)
                ? route
                : null;
    }

    /** Caches a route from the tree that was last passed to {@link #find}. */
    void put(TableId owner, PlacementKey key, PartitionRoute route) {
        int slot = slot(owner, key);
        owners[slot] = owner.value();
        routes[slot] = route;
    }

    /** Returns the slot of a key. One owner uses at most a sixteenth of the slots. */
    private static int slot(TableId owner, PlacementKey key) {
        return (int) (GroupIndex.spread(owner.value()) + (key.hash() >>> 60))
                & ((1 << SLOT_BITS) - 1);
    }
}
