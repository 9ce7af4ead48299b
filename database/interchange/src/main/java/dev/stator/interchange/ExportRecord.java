package dev.stator.interchange;

import dev.stator.model.Item;
import java.util.Optional;

/** One line of an export's data file. */
public sealed interface ExportRecord {
    /** An item of a full export. */
    record Full(Item item) implements ExportRecord {}

    /**
     * An item of an incremental export.
     *
     * @param newImage empty if the item was deleted
     */
    record Incremental(
            long timestampMicros, Item keys, Optional<Item> newImage, Optional<Item> oldImage)
            implements ExportRecord {}
}
