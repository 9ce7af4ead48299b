package dev.stator.protocol.store;

import java.util.Arrays;

/**
 * The bytes that a key has in a store: a stretch of an array that may hold more. So the image of an
 * item can stay where it came, in the command of a log entry, rather than be copied by each
 * replica. Whoever keeps it keeps the whole array; nobody changes that.
 */
public record StoreValue(byte[] array, int from, int length) {

    public StoreValue {
        if (from < 0 || length < 0 || length > array.length - from) {
            throw new IndexOutOfBoundsException(
                    length + " bytes from " + from + " of " + array.length);
        }
    }

    /** The whole of an array. */
    public static StoreValue of(byte[] array) {
        return new StoreValue(array, 0, array.length);
    }

    /** The index behind the last byte. */
    public int to() {
        return from + length;
    }

    /** The bytes by themselves; copied where the array holds more. Never to be changed. */
    public byte[] toArray() {
        return length == array.length ? array : Arrays.copyOfRange(array, from, to());
    }
}
