package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.Tombstone;
import dev.stator.protocol.globaltables.RemoteCall.ApplyWrites;
import dev.stator.protocol.items.PartitionResponse.ItemsRead;
import dev.stator.protocol.items.VersionedItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a global table's items and tombstones, from a scan of the items and then one
 * of the tombstones. A put does not remove its key's tombstone, so no key falls between the two
 * scans. One thread at a time uses it.
 */
final class VersionedPage implements PartitionHost.Collector {
    /**
     * @param sizeBytes as it is encoded, which may be several times the size of the item
     */
    private record Row(VersionedItem item, int sizeBytes) {}

    private final String region;
    private final SortedMap<PlacementKey, Row> rows = new TreeMap<>();
    private KeyRange range;
    private int scannedRows;
    private int scannedBytes;
    private PageCollector.@Nullable CorruptRow corrupt;

    VersionedPage(String region, KeyRange range) {
        this.region = region;
        this.range = range;
    }

    /** Returns the keys for the next scan. They end where a scan before has filled a page. */
    KeyRange beginScan() {
        scannedRows = 0;
        scannedBytes = 0;
        return range;
    }

    @Override
    public boolean collect(byte[] storeKey, byte[] value) {
        try {
            PlacementKey key = StoreKey.placementKey(storeKey);
            if (isFull(scannedRows, scannedBytes)) {
                range = new KeyRange(range.from(), key);
                return false;
            }
            Row row =
                    StoreKey.isItem(storeKey)
                            ? of(key, StoredItem.parse(value))
                            : of(key, Tombstone.parse(value));
            rows.putIfAbsent(key, row);
            scannedRows++;
            scannedBytes += row.sizeBytes();
            return true;
        } catch (MalformedEncodingException e) {
            corrupt = new PageCollector.CorruptRow(storeKey, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private Row of(PlacementKey key, StoredItem item) {
        return new Row(
                new VersionedItem(key, item.version(region), Optional.of(item.itemAsStored()), 0),
                key.bytes().size() + item.value().length());
    }

    private static Row of(PlacementKey key, Tombstone tombstone) {
        return new Row(
                new VersionedItem(key, tombstone.version(), Optional.empty(), tombstone.round()),
                key.bytes().size());
    }

    private static boolean isFull(int count, int bytes) {
        return count >= ApplyWrites.ITEMS_MAX || bytes >= ApplyWrites.BYTES_MAX;
    }

    /** Returns null if all rows could be decoded. */
    PageCollector.@Nullable CorruptRow corrupt() {
        return corrupt;
    }

    /** Returns the page, which begins the range that was asked for. */
    ItemsRead of(KeyRange requested) {
        List<VersionedItem> page = new ArrayList<>();
        int bytes = 0;
        PlacementKey next = range.to();
        for (Row row : (next == null ? rows : rows.headMap(next)).values()) {
            if (isFull(page.size(), bytes)) {
                next = row.item().key();
                break;
            }
            page.add(row.item());
            bytes += row.sizeBytes();
        }
        return new ItemsRead(page, bytes, Optional.ofNullable(next).filter(requested::contains));
    }
}
