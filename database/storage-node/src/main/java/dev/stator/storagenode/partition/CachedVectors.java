package dev.stator.storagenode.partition;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.storagenode.vector.SearchPage;
import dev.stator.storagenode.vector.VectorCache;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replica's blocks in the {@link VectorCache} equal to what is committed.
 *
 * <p>A committed write drops the block of its key. A page that builds blocks reads the store, which
 * may lack any write that was not applied when the page began. These writes are remembered, and
 * drop the new blocks too. One page at a time builds blocks, and pages of the same keys wait for
 * them.
 */
final class CachedVectors {
    /** At the bound the writes are forgotten, and no block is kept that may lack them. */
    private static final int RECENT_KEY_BYTES_MAX = 256 << 10;

    private record WrittenKey(long lsn, byte[] key) {}

    private final VectorCache cache;
    private final CommittedItems items;
    private final StoreRange keys;
    private final Queue<WrittenKey> recentWrites = new ArrayDeque<>();
    private int recentKeyBytes;

    /** Blocks are kept only from a store that had applied this LSN. */
    private long trustedLsn;

    private @Nullable SearchPage building;

    /**
     * The store's applied LSN when {@link #building} began; negative if its blocks must be
     * discarded.
     */
    private long buildingLsn;

    /** Bounded by {@link PartitionLimits#SCANS_MAX}. */
    private final List<IntConsumer> waiting = new ArrayList<>();

    CachedVectors(VectorCache cache, CommittedItems items, StoreRange keys) {
        this.cache = cache;
        this.items = items;
        this.keys = keys;
        this.trustedLsn = items.trustedLsn();
    }

    /**
     * Runs a page now, or after the one that is building the same blocks. It then ends where that
     * one did, and so scans nothing.
     *
     * @param page is given the most entries that it may examine
     */
    void schedule(StoreRange range, int entriesMax, IntConsumer page) {
        if (building != null && Arrays.equals(building.range().from(), range.from())) {
            waiting.add(
                    built -> page.accept(built == 0 ? entriesMax : Math.min(built, entriesMax)));
        } else {
            page.accept(entriesMax);
        }
    }

    SearchPage begin(PartitionRequest.Range request, StoreRange range) {
        long availableBytes =
                building == null && items.appliedLsn() >= trustedLsn ? cache.availableBytes() : 0;
        SearchPage page =
                new SearchPage(
                        request, range, cache.find(this, range, request.bounds()), availableBytes);
        if (availableBytes > 0 && !page.isCached()) {
            building = page;
            buildingLsn = items.appliedLsn();
        }
        return page;
    }

    /**
     * @param isComplete whether the page has read all rows of its scans, and they are still the
     *     replica's
     */
    void end(SearchPage page, boolean isComplete) {
        if (!page.equals(building)) {
            return;
        }
        if (isComplete && buildingLsn >= trustedLsn && !page.builtBlocks().isEmpty()) {
            forgetApplied();
            page.builtBlocks().forEach(block -> cache.keep(this, block));
            recentWrites.forEach(write -> cache.drop(this, StoreRange.of(write.key())));
        }
        building = null;
        List<IntConsumer> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(each -> each.accept(page.entryCount()));
    }

    void committed(long lsn, List<StoreWrite> writes) {
        forgetApplied();
        for (StoreWrite write : writes) {
            cache.drop(this, StoreRange.of(write.key()));
            recentWrites.add(new WrittenKey(lsn, write.key()));
            recentKeyBytes += write.key().length;
        }
        if (recentKeyBytes > RECENT_KEY_BYTES_MAX) {
            trustedLsn = Math.max(trustedLsn, lsn);
            forgetUpTo(lsn);
        }
    }

    private void forgetApplied() {
        forgetUpTo(building == null ? items.appliedLsn() : buildingLsn);
    }

    private void forgetUpTo(long lsn) {
        while (!recentWrites.isEmpty() && recentWrites.element().lsn() <= lsn) {
            recentKeyBytes -= recentWrites.remove().key().length;
        }
    }

    /** Drops all blocks, also those that are being built. */
    void dropAll() {
        cache.drop(this, keys);
        buildingLsn = -1;
        trustedLsn = items.trustedLsn();
    }
}
