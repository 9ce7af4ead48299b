package dev.stator.storagenode.partition;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest.LocalIndexRead;
import dev.stator.protocol.items.PartitionRequest.Range;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Fetched;
import dev.stator.protocol.items.PartitionResponse.Page;
import dev.stator.protocol.store.StoreValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a page of a local index from the table's items, for a request that needs attributes which
 * the index does not project. The items are in the same partition, and each is charged separately.
 *
 * <p>An item is read after its entry, and may have changed. If it has left the index or moved
 * within it, it is omitted, as if the entry had been read at that later time. The page ends when
 * the items reach its size limit.
 *
 * <p>Only the shard's thread uses this class.
 */
final class ItemFetch {
    /** The most item reads in flight. */
    private static final int FETCHES_MAX = 32;

    private final PartitionHost host;
    private final CommittedItems items;
    private final LocalIndexes indexes;
    private final Range request;
    private final LocalIndexRead index;
    private final Page entries;
    private final List<@Nullable StoreValue> values = new ArrayList<>();
    private final List<byte[]> keys = new ArrayList<>();
    private Consumer<PartitionResponse> then = answer -> {};
    private int next;
    private int outstanding;
    private boolean advancing;
    private @Nullable PartitionResponse failed;

    private final List<Item> found = new ArrayList<>();
    private int count;
    private int evaluatedCount;
    private long evaluatedBytes;
    private Fetched fetched = Fetched.NONE;

    /**
     * @param entries the page of entries, see {@link #entriesOf}
     */
    ItemFetch(
            PartitionHost host,
            CommittedItems items,
            LocalIndexes indexes,
            Range request,
            Page entries) {
        this.host = host;
        this.items = items;
        this.indexes = indexes;
        this.request = request;
        this.index = request.index().orElseThrow();
        this.entries = entries;
    }

    /** Returns the request that reads the index's entries, without filter or projection. */
    static Range entriesOf(Range request) {
        return new Range(
                request.range(),
                request.forward(),
                request.consistent(),
                Optional.empty(),
                Optional.empty(),
                request.bounds(),
                false,
                request.keyNames(),
                request.index(),
                Optional.empty());
    }

    void start(Consumer<PartitionResponse> answer) {
        then = answer;
        advance();
    }

    /** Fetches in a loop, because a read may complete within its call and must not recurse. */
    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        while (outstanding == 0) {
            Optional<Page> page = takeFetched();
            if (failed != null) {
                then.accept(failed);
                return;
            }
            if (page.isPresent()) {
                then.accept(page.get());
                return;
            }
            fetchNext();
        }
        advancing = false;
    }

    private void fetchNext() {
        int size = Math.min(FETCHES_MAX, entries.items().size() - next);
        outstanding = size;
        for (int i = 0; i < size; i++) {
            int at = i;
            byte[] key = indexes.storeKeyOf(entries.items().get(next + i));
            keys.add(key);
            values.add(null);
            items.read(
                    key,
                    value -> {
                        values.set(at, value);
                        arrived();
                    },
                    () -> {
                        failed = Refusals.DAMAGED;
                        arrived();
                    });
        }
    }

    private void arrived() {
        outstanding--;
        if (outstanding == 0) {
            advance();
        }
    }

    /** Adds the fetched items, and returns the page if it is complete. */
    private Optional<Page> takeFetched() {
        for (int i = 0; i < values.size() && failed == null; i++) {
            Item entry = entries.items().get(next);
            next++;
            take(entry, keys.get(i), values.get(i));
            if (fetched.bytes() >= request.bounds().maxBytes() && next < entries.items().size()) {
                return Optional.of(
                        page(Optional.of(PageCollector.keyOf(entry, request.keyNames()))));
            }
        }
        values.clear();
        keys.clear();
        return next == entries.items().size()
                ? Optional.of(page(entries.lastKey()))
                : Optional.empty();
    }

    private void take(Item entry, byte[] key, @Nullable StoreValue value) {
        if (value == null) {
            return;
        }
        try {
            StoredItem stored = StoredItem.parse(value);
            Item item = stored.item();
            if (!indexes.placementOf(index.name(), item)
                    .equals(indexes.placementOf(index.name(), entry))) {
                return;
            }
            evaluatedCount++;
            evaluatedBytes += ItemSize.of(entry);
            long blocks = CapacityUnits.readBlocks(stored.sizeBytes());
            fetched = fetched.plus(new Fetched(stored.sizeBytes(), blocks));
            if (request.filter().isEmpty() || request.filter().get().matches(item)) {
                count++;
                if (!request.countOnly()) {
                    found.add(request.projection().map(kept -> kept.apply(item)).orElse(item));
                }
            }
        } catch (MalformedEncodingException e) {
            host.corrupt(key, String.valueOf(e.getMessage()));
            failed = Refusals.UNDECODABLE;
        } catch (RuntimeException | StackOverflowError e) {
            host.evaluationFailed(e);
            failed = Refusals.EVALUATION_FAILED;
        }
    }

    private Page page(Optional<Item> lastKey) {
        return new Page(found, count, evaluatedCount, evaluatedBytes, fetched, lastKey);
    }
}
