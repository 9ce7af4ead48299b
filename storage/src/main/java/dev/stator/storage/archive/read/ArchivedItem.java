package dev.stator.storage.archive.read;

import dev.stator.core.format.StoredItem;
import dev.stator.model.Bytes;
import dev.stator.model.key.PlacementKey;

/**
 * An item that the archive has.
 *
 * @param item the bytes of a {@link StoredItem}
 */
public record ArchivedItem(PlacementKey key, Bytes item) {}
