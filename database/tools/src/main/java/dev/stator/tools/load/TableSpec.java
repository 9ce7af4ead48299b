package dev.stator.tools.load;

import java.util.Locale;

/**
 * The name prefix and the item format of a benchmark's tables.
 *
 * @param itemBytes the size of each item, as the API counts it
 */
public record TableSpec(String prefix, int itemBytes, ValueText values) {
    /** What a table is for. */
    public enum Form {
        /** Items by a partition key alone. */
        ITEMS,
        /** Items in collections of ten, for queries. */
        COLLECTIONS,
        /** Items by a partition key, with a global index of the first field and a stream. */
        INDEXED
    }

    /** Both keys and one short field fit. */
    public static final int ITEM_BYTES_MIN = 32;

    /** A collection fits into one page of a Query. */
    public static final int ITEM_BYTES_MAX = 100_000;

    public TableSpec {
        if (itemBytes < ITEM_BYTES_MIN || itemBytes > ITEM_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "an item has "
                            + ITEM_BYTES_MIN
                            + " to "
                            + ITEM_BYTES_MAX
                            + " bytes, not "
                            + itemBytes);
        }
    }

    public String name(Form form) {
        return prefix + "-" + form.name().toLowerCase(Locale.ROOT);
    }
}
