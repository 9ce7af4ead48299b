package dev.stator.storagenode.indexes;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Items of a partition of a table, in the order of their keys. */
final class ItemPage extends FeedPage {
    private final List<KeyedItem> items = new ArrayList<>();

    record KeyedItem(PlacementKey key, StoredItem item) {}

    /** Reads the first items of a range. */
    static void read(FeedHost host, KeyRange range, Consumer<ItemPage> then) {
        ItemPage page = new ItemPage();
        StoreRange items = StoreKey.itemsOf(host.partition().tableId(), range);
        page.read(host, items, () -> then.accept(page));
    }

    List<KeyedItem> items() {
        return items;
    }

    /** An undecodable item is reported and gets no entry. The other items get theirs. */
    @Override
    boolean skipsUndecodable() {
        return true;
    }

    @Override
    void add(byte[] key, byte[] value) {
        StoredItem item = StoredItem.parse(value);
        item.item();
        items.add(new KeyedItem(StoreKey.placementKey(key), item));
    }
}
