package dev.stator.server.faults;

import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.key.PlacementKey;
import java.util.Optional;

/**
 * What an item was before a write.
 *
 * @param image the encoded item; empty if there was none
 */
record OldVersion(PlacementKey key, Optional<Bytes> image) {
    /** The memory of this record, and of the entries that refer to it. */
    private static final int OWN_BYTES = 256;

    static OldVersion of(PlacementKey key, Optional<Item> before) {
        return new OldVersion(key, before.map(ItemCodec::encode).map(Bytes::copyOf));
    }

    Optional<Item> item() {
        return image.map(bytes -> ItemCodec.decode(bytes.unsafeArray()));
    }

    long memoryBytes() {
        return (long) OWN_BYTES + key.bytes().size() + image.map(Bytes::size).orElse(0);
    }
}
