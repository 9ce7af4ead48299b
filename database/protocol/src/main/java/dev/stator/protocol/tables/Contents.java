package dev.stator.protocol.tables;

/**
 * The number and size of items, or of the entries of an index.
 *
 * @param sizeBytes as the size of an item counts (API reference, TableDescription)
 */
public record Contents(long itemCount, long sizeBytes) {
    public static final Contents NONE = new Contents(0, 0);

    public Contents plus(Contents other) {
        return new Contents(itemCount + other.itemCount, sizeBytes + other.sizeBytes);
    }

    /** Returns the totals with one more item. */
    public Contents plusOne(long itemSizeBytes) {
        return new Contents(itemCount + 1, sizeBytes + itemSizeBytes);
    }
}
