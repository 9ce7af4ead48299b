package dev.stator.protocol.store;

import java.util.Arrays;
import java.util.Optional;

/**
 * The keys from {@code from} (included) to {@code to} (excluded), ordered as unsigned bytes with
 * the shorter prefix first. The arrays belong to the range, and must not be modified.
 */
public record StoreRange(byte[] from, byte[] to) {

    public StoreRange {
        if (Arrays.compareUnsigned(from, to) > 0) {
            throw new IllegalArgumentException("a range must not end before it starts");
        }
    }

    /**
     * The smallest key after the given one: the start of a page that excludes the last key read.
     */
    public static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /** Returns the range that has this key alone. */
    public static StoreRange of(byte[] key) {
        return new StoreRange(key, after(key));
    }

    public boolean isEmpty() {
        return Arrays.equals(from, to);
    }

    public boolean contains(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
    }

    /** Whether the other one lies within this one, also where it is empty. */
    public boolean contains(StoreRange other) {
        return Arrays.compareUnsigned(from, other.from) <= 0
                && Arrays.compareUnsigned(other.to, to) <= 0;
    }

    /** Whether the two have a key in common. */
    public boolean intersects(StoreRange other) {
        return Arrays.compareUnsigned(from, other.to) < 0
                && Arrays.compareUnsigned(other.from, to) < 0
                && !isEmpty()
                && !other.isEmpty();
    }

    /** Returns the part below the key, if there is one. */
    public Optional<StoreRange> below(byte[] key) {
        return Arrays.compareUnsigned(key, from) <= 0
                ? Optional.empty()
                : Optional.of(
                        Arrays.compareUnsigned(key, to) < 0 ? new StoreRange(from, key) : this);
    }

    /** Returns the part from the key on, if there is one. */
    public Optional<StoreRange> notBelow(byte[] key) {
        return Arrays.compareUnsigned(key, to) >= 0
                ? Optional.empty()
                : Optional.of(
                        Arrays.compareUnsigned(key, from) > 0 ? new StoreRange(key, to) : this);
    }
}
