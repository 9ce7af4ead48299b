package dev.stator.storageengine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.VectorSchema;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.VectorSearch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.storagenode.vector.SearchPage;
import dev.stator.storagenode.vector.VectorBlock;
import dev.stator.storagenode.vector.VectorCache;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SharedVectorCacheTest {
    private static final PageBounds PAGE = new PageBounds(100, 100);

    private long nanos;
    private final VectorCache cache =
            SharedVectorCache.deterministic(3 * block(0, 1).memoryBytes(), () -> nanos);

    private static StoreRange range(int from, int to) {
        return new StoreRange(new byte[] {(byte) from}, new byte[] {(byte) to});
    }

    private static PartitionRequest.Range request() {
        Bytes vector = Bytes.wrap(new byte[4]);
        var search =
                new VectorSearch(
                        new VectorSchema("v", 1, DistanceFunction.COSINE, List.of()),
                        vector,
                        1,
                        2,
                        false);
        return new PartitionRequest.Range(
                KeyRange.ALL,
                true,
                false,
                Optional.empty(),
                Optional.empty(),
                PAGE,
                false,
                List.of(),
                Optional.empty(),
                Optional.of(search));
    }

    /** Returns a block of one entry, as a search builds it. */
    private static VectorBlock block(int from, int to) {
        Bytes vector = Bytes.wrap(new byte[4]);
        SearchPage page = new SearchPage(request(), range(from, to), List.of(), 1);
        page.nextScan();
        page.scanned(
                page.range().from(),
                StoredItem.of(Item.of(Map.of("v", new AttributeValue.B(vector))), 1, 1).bytes());
        page.nextScan();
        return page.builtBlocks().getFirst();
    }

    private List<Integer> starts(String owner, int from, int to) {
        return cache.find(owner, range(from, to), PAGE).stream()
                .map(block -> (int) block.range().from()[0])
                .toList();
    }

    @BeforeEach
    void fill() {
        for (int from = 0; from < 30; from += 10) {
            cache.keep("a", block(from, from + 10));
        }
    }

    @Test
    void findsAnOwnersWholeBlocksForOnePage() {
        assertThat(starts("a", 0, 30)).containsExactly(0, 10, 20);
        assertThat(starts("a", 1, 29)).containsExactly(10);
        assertThat(starts("b", 0, 30)).isEmpty();
        assertThat(cache.find("a", range(0, 30), new PageBounds(2, 100))).hasSize(2);
    }

    private static boolean hasEntries(VectorBlock block) {
        SearchPage page = new SearchPage(request(), block.range(), List.of(block), 0);
        page.nextScan();
        return page.nextGet() == null;
    }

    @Test
    void entriesStayOnlyWhileNoBlockNeedsTheirMemory() {
        cache.drop("a", range(0, 30));
        List<VectorBlock> blocks = List.of(block(0, 10), block(10, 20), block(20, 30));
        cache.keep("a", blocks.get(0));
        cache.keep("a", blocks.get(1));
        assertThat(blocks).allMatch(SharedVectorCacheTest::hasEntries);
        cache.keep("a", blocks.get(2));
        assertThat(blocks).noneMatch(SharedVectorCacheTest::hasEntries);
        assertThat(starts("a", 0, 30)).containsExactly(0, 10, 20);
    }

    @Test
    void dropsAndReplacesWhatOverlaps() {
        cache.drop("a", range(10, 11));
        assertThat(starts("a", 0, 30)).containsExactly(0, 20);

        cache.keep("a", block(9, 21));
        assertThat(starts("a", 0, 30)).containsExactly(9);
    }

    @Test
    void aFullCacheEvictsOnlyIdleBlocks() {
        cache.keep("b", block(0, 10));
        assertThat(cache.availableBytes()).isZero();
        assertThat(starts("b", 0, 30)).isEmpty();

        nanos += SharedVectorCache.IDLE_NANOS;
        assertThat(starts("a", 0, 10)).containsExactly(0);
        assertThat(cache.availableBytes()).isPositive();
        cache.keep("b", block(0, 10));
        assertThat(starts("a", 0, 30)).containsExactly(0, 20);
        assertThat(starts("b", 0, 30)).containsExactly(0);
    }
}
