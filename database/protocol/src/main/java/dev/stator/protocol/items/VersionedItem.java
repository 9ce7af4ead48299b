package dev.stator.protocol.items;

import dev.stator.model.Item;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.key.XxHash64;
import java.util.Optional;

/**
 * An item or a tombstone, as it goes from one region to another.
 *
 * @param item empty if the version is that of a delete
 * @param round the table's round in the deleting region, at the time of the delete; zero for an
 *     item
 */
public record VersionedItem(PlacementKey key, Version version, Optional<Item> item, long round) {
    /** Returns its encoded bytes, which count for {@code RemoteCall.ApplyWrites.BYTES_MAX}. */
    public int sizeBytes() {
        return key.bytes().size() + item.map(ItemCodec::encodedBytes).orElse(0);
    }

    public KeyVersion keyVersion() {
        if (item.isEmpty()) {
            return new KeyVersion(key, version, 0);
        }
        BinaryWriter bytes = new BinaryWriter();
        ItemCodec.write(bytes, item.get());
        return new KeyVersion(key, version, XxHash64.hash(bytes.unsafeArray(), 0, bytes.size()));
    }
}
