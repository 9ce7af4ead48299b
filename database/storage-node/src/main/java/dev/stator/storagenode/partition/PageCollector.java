package dev.stator.storagenode.partition;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest.Range;
import dev.stator.protocol.items.PartitionResponse.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a range read. A reader thread of the store fills it, and the shard's thread
 * uses it afterwards.
 */
final class PageCollector implements PartitionHost.Collector {
    private final Range request;
    private final int maxBytes;
    private final List<Item> items = new ArrayList<>();
    private int count;
    private int evaluatedCount;
    private long evaluatedBytes;
    private @Nullable Item lastKey;
    private @Nullable CorruptRow corrupt;
    private @Nullable Throwable failure;

    /** A row that cannot be decoded: its store key, and the reason. */
    record CorruptRow(byte[] key, String detail) {}

    PageCollector(Range request) {
        this.request = request;
        this.maxBytes = Math.min(request.bounds().maxBytes(), PartitionLimits.PAGE_BYTES_MAX);
    }

    @Override
    public boolean collect(byte[] key, byte[] value) {
        try {
            return take(StoredItem.parse(value));
        } catch (MalformedEncodingException e) {
            corrupt = new CorruptRow(key, String.valueOf(e.getMessage()));
            return false;
        } catch (RuntimeException | StackOverflowError e) {
            failure = e;
            return false;
        }
    }

    private boolean take(StoredItem stored) {
        evaluatedCount++;
        evaluatedBytes += stored.sizeBytes();
        if (request.filter().isEmpty() || request.filter().get().matches(stored.item())) {
            count++;
            if (!request.countOnly()) {
                items.add(projected(stored.item()));
            }
        }
        if (evaluatedCount < request.bounds().maxItems() && evaluatedBytes < maxBytes) {
            return true;
        }
        lastKey = keyOf(stored.item(), request.keyNames());
        return false;
    }

    private Item projected(Item item) {
        return request.projection().isPresent() ? request.projection().get().apply(item) : item;
    }

    /** Returns the key attributes of an item or entry. */
    static Item keyOf(Item item, List<String> names) {
        AttributesBuilder key = new AttributesBuilder(names.size());
        for (int i = 0; i < names.size(); i++) {
            AttributeValue value = item.get(names.get(i));
            if (value != null) {
                key.put(names.get(i), value);
            }
        }
        return key.toItem();
    }

    /** Returns null if all rows could be decoded. */
    @Nullable CorruptRow corrupt() {
        return corrupt;
    }

    /** Returns the exception that the filter or the projection has thrown, or null. */
    @Nullable Throwable failure() {
        return failure;
    }

    Page page() {
        return new Page(items, count, evaluatedCount, evaluatedBytes, Optional.ofNullable(lastKey));
    }
}
