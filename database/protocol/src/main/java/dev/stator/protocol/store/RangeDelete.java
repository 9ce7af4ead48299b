package dev.stator.protocol.store;

/** Removes every item of a range. */
public record RangeDelete(StoreRange range) {

    /** Removes the keys from {@code from} (included) to {@code to} (excluded). */
    public RangeDelete(byte[] from, byte[] to) {
        this(new StoreRange(from, to));
    }
}
