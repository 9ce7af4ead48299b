package dev.stator.storagenode.vector;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.Utf8;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.expression.Projection;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.VectorSchema;
import dev.stator.model.table.Vectors;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.NearestNeighbors;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Page;
import dev.stator.protocol.items.VectorSearch;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.protocol.store.StoreRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nearest entries of one page of a vector index. It scans the store where no block is
 * cached. Then it gets the blocks' entries in the order of their least distances, until none can be
 * nearer than those that it has. So each result and each score comes from a stored entry, which the
 * block may still have.
 *
 * <p>Used by a reader's thread, and after {@link #finish} by the partition's owner.
 */
public final class SearchPage implements ChainedReads {
    /** A page ends early once its results may be this large. */
    private static final int RESULT_BYTES_MAX = 2 << 20;

    /** It also ends once it has scanned this much, long before its router asks another replica. */
    private static final int SCANNED_BYTES_MAX = 2 << 20;

    /** The entries of a block that were not read yet. */
    private static final class Candidates {
        private final VectorBlock block;
        private final double[] leastDistances;
        private int best;

        Candidates(VectorBlock block, double[] leastDistances) {
            this.block = block;
            this.leastDistances = leastDistances;
            findBest();
        }

        double leastDistance() {
            return leastDistances[best];
        }

        int takeBest() {
            int row = best;
            leastDistances[best] = Double.POSITIVE_INFINITY;
            findBest();
            return row;
        }

        private void findBest() {
            for (int i = 0; i < leastDistances.length; i++) {
                if (leastDistances[i] < leastDistances[best]) {
                    best = i;
                }
            }
        }
    }

    /** Why the row with this key could not be examined. */
    public record Failure(byte[] key, RuntimeException cause) {}

    private final PartitionRequest.Range request;
    private final VectorSearch search;
    private final StoreRange range;
    private final SearchVector searched;
    private final SearchFilter filter;
    private final Queue<VectorBlock> cached;
    private final BlockBuilder builder;
    private final NearestNeighbors<StoreRow> nearest;
    private final Queue<Candidates> candidates =
            new PriorityQueue<>(Comparator.comparingDouble(Candidates::leastDistance));
    private final List<Item> items = new ArrayList<>();
    private final List<VectorSearch.Rank> ranks = new ArrayList<>();

    /** The keys below it are examined, or will be when the present scan has ended. */
    private byte[] position;

    private int entryCount;
    private long entryBytes;
    private long scannedBytes;
    private long largestEntryBytes;
    private @Nullable Failure failure;
    private boolean isFinished;

    private record StoreRow(byte[] key, byte[] value) {}

    /**
     * @param cached the cached blocks within the range, in order
     * @param availableBytes the memory that new blocks may take
     */
    public SearchPage(
            PartitionRequest.Range request,
            StoreRange range,
            List<VectorBlock> cached,
            long availableBytes) {
        this.request = request;
        this.range = range;
        this.cached = new ArrayDeque<>(cached);
        search = request.search().orElseThrow();
        VectorSchema index = search.index();
        searched = new SearchVector(index.distance(), Vectors.decode(search.vector()));
        filter =
                request.filter()
                        .map(condition -> SearchFilter.of(condition, index))
                        .orElse(SearchFilter.ALL);
        builder = new BlockBuilder(availableBytes);
        nearest = new NearestNeighbors<>(search.topK(), search.distanceLimit());
        position = range.from();
    }

    @Override
    public StoreRange range() {
        return range;
    }

    /** Returns whether cached blocks fill the page. It is asked before the reads begin. */
    public boolean isCached() {
        byte[] end = position;
        long entries = 0;
        long bytes = 0;
        for (VectorBlock block : cached) {
            if (!Arrays.equals(block.range().from(), end)) {
                return false;
            }
            end = block.range().to();
            entries += block.entryCount();
            bytes += block.entryBytes();
        }
        return !range.contains(end) || request.bounds().areReachedBy(entries, bytes);
    }

    @Override
    public @Nullable StoreRange nextScan() {
        try {
            return nextGap();
        } catch (RuntimeException e) {
            failure = new Failure(position, e);
            return null;
        }
    }

    /** Passes the cached blocks up to the next keys that have none. */
    private @Nullable StoreRange nextGap() {
        builder.endScan(position);
        while (wantsMore() && range.contains(position)) {
            VectorBlock block = cached.peek();
            if (block == null || !Arrays.equals(block.range().from(), position)) {
                StoreRange gap =
                        new StoreRange(position, block == null ? range.to() : block.range().from());
                builder.beginScan(position);
                position = gap.to();
                return gap;
            }
            candidates.add(new Candidates(cached.remove(), block.leastDistances(searched, filter)));
            count(block.entryCount(), block.entryBytes(), block.largestEntryBytes());
            position = block.range().to();
        }
        return null;
    }

    @Override
    public boolean scanned(byte[] key, byte[] value) {
        try {
            VectorRow row = examine(key, value);
            builder.add(row);
            scannedBytes += value.length;
            count(1, row.sizeBytes(), row.sizeBytes());
        } catch (RuntimeException e) {
            failure = new Failure(key, e);
        }
        if (wantsMore()) {
            return true;
        }
        position = StoreRange.after(key);
        return false;
    }

    private void count(int entries, long bytes, int largestBytes) {
        entryCount += entries;
        entryBytes += bytes;
        largestEntryBytes = Math.max(largestEntryBytes, largestBytes);
    }

    private boolean wantsMore() {
        return failure == null
                && scannedBytes < SCANNED_BYTES_MAX
                && !request.bounds().areReachedBy(entryCount, entryBytes)
                && Math.min(entryBytes, search.topK() * largestEntryBytes) < RESULT_BYTES_MAX;
    }

    @Override
    public byte @Nullable [] nextGet() {
        while (failure == null
                && !candidates.isEmpty()
                && candidates.element().leastDistance() < nearest.limit()) {
            Candidates best = candidates.remove();
            int row = best.takeBest();
            candidates.add(best);
            byte[] stored = best.block.stored(row);
            if (stored == null) {
                return best.block.key(row);
            }
            got(best.block.key(row), stored);
        }
        return null;
    }

    @Override
    public void got(byte[] key, byte[] value) {
        try {
            examine(key, value);
        } catch (RuntimeException e) {
            failure = new Failure(key, e);
        }
    }

    private VectorRow examine(byte[] key, byte[] value) {
        VectorRow row = VectorRow.of(key, value, search.index());
        if (filter.matches(row.filters(), 0)) {
            nearest.offer(new StoreRow(key, value), searched.distanceTo(row.vector()));
        }
        return row;
    }

    @Override
    public long finish() {
        isFinished = true;
        candidates.clear();
        long heldBytes =
                builder.memoryBytes()
                        + builder.blocks().stream().mapToLong(VectorBlock::storedBytes).sum();
        for (NearestNeighbors.Neighbor<StoreRow> neighbor : nearest.inOrder()) {
            StoreRow row = neighbor.value();
            heldBytes += 2L * row.value().length;
            try {
                addResult(StoredItem.parse(row.value()), neighbor.distance());
            } catch (RuntimeException e) {
                failure = new Failure(row.key(), e);
            }
        }
        // Otherwise the garbage collector would copy the rows while the page waits.
        nearest.clear();
        return heldBytes;
    }

    /** The vector is returned only if the projection names it. */
    private void addResult(StoredItem entry, double distance) {
        Projection projection = request.projection().orElse(null);
        if (projection == null) {
            String vector = search.index().attribute();
            items.add(entry.attributes(name -> !name.equals(vector)));
            ranks.add(
                    new VectorSearch.Rank(
                            distance,
                            entry.sizeBytes() - Utf8.length(vector) - search.vector().size()));
        } else {
            Item item =
                    projection.apply(entry.attributes(projection.topLevelAttributes()::contains));
            items.add(ItemCodec.encoded(item));
            ranks.add(new VectorSearch.Rank(distance, ItemSize.of(item)));
        }
    }

    /** Returns null if every row could be examined. */
    public @Nullable Failure failure() {
        return failure;
    }

    /** Returns false if the reads were not made. */
    public boolean isFinished() {
        return isFinished;
    }

    public int entryCount() {
        return entryCount;
    }

    public List<VectorBlock> builtBlocks() {
        return builder.blocks();
    }

    public Page page() {
        Optional<PlacementKey> next =
                Optional.of(position).filter(range::contains).map(StoreKey::placementKey);
        return new Page(
                items,
                items.size(),
                entryCount,
                entryBytes,
                PartitionResponse.Fetched.NONE,
                Optional.empty(),
                Optional.of(new VectorSearch.Ranking(ranks, next)));
    }
}
