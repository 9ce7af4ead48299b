package dev.stator.protocol.store;

import java.util.Arrays;

/**
 * A value of the store, as a range of a possibly larger array. So an item's image can stay in its
 * log entry, and no replica copies it. A reference to the value keeps the whole array in memory.
 * The array must not be modified.
 */
public record StoreValue(byte[] array, int from, int length) {

    public StoreValue {
        if (from < 0 || length < 0 || length > array.length - from) {
            throw new IndexOutOfBoundsException(
                    length + " bytes from " + from + " of " + array.length);
        }
    }

    /** Wraps a whole array. */
    public static StoreValue of(byte[] array) {
        return new StoreValue(array, 0, array.length);
    }

    /** The index behind the last byte. */
    public int to() {
        return from + length;
    }

    /**
     * Returns the bytes, which are copied only if the array is larger. They must not be modified.
     */
    public byte[] toArray() {
        return length == array.length ? array : Arrays.copyOfRange(array, from, to());
    }
}
