package dev.stator.archive.read;

import dev.stator.model.Bytes;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoredItem;

/**
 * An item that the archive has.
 *
 * @param item the bytes of a {@link StoredItem}
 */
public record ArchivedItem(PlacementKey key, Bytes item) {}
