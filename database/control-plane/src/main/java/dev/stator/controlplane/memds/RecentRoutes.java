package dev.stator.controlplane.memds;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The last answers of a {@link PartitionTree}. Every request of a client asks, and most of them for
 * a few partitions, which need not be searched and unpacked each time.
 */
final class RecentRoutes {
    private static final int SLOT_BITS = 8;

    private final long[] owners = new long[1 << SLOT_BITS];
    private final @Nullable PartitionRoute[] routes = new PartitionRoute[1 << SLOT_BITS];

    /** What the answers were found in. */
    private @Nullable PerkleTree<PartitionBlock> source;

    /** Null where it is not remembered of exactly these blocks. */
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

    /** Remembers a route of the blocks that {@link #find} has been given. */
    void put(TableId owner, PlacementKey key, PartitionRoute route) {
        int slot = slot(owner, key);
        owners[slot] = owner.value();
        routes[slot] = route;
    }

    /** An owner takes a sixteenth of the slots at most. */
    private static int slot(TableId owner, PlacementKey key) {
        return (int) (GroupIndex.spread(owner.value()) + (key.hash() >>> 60))
                & ((1 << SLOT_BITS) - 1);
    }
}
