package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreRange;
import java.io.IOException;
import java.util.Arrays;

/**
 * Finds where a damaged range of a store begins and ends, by trial reads.
 *
 * <p>The ends are those that the file's index has for the damaged block, which lie between rows. If
 * they were the neighbouring rows, two replicas that have lost adjacent blocks would both lack the
 * keys between the two, and neither could tell the other that there is no row.
 */
final class DamageSearch {
    /** A key above every key of a store. */
    static final byte[] END = {
        (byte) 0xFF,
        (byte) 0xFF,
        (byte) 0xFF,
        (byte) 0xFF,
        (byte) 0xFF,
        (byte) 0xFF,
        (byte) 0xFF,
        (byte) 0xFF,
        (byte) 0xFF
    };

    /** A length above that of any key of a store. */
    private static final int KEY_BYTES_MAX = 8_192;

    /** A bound that ends in this many bytes 0xFF is treated as if they continued for ever. */
    private static final int TOP_BYTES_MAX = 16;

    private static final int TOP = 0xFF;

    private final UnreadableRanges.Rows rows;

    /** A condition that is true for all keys up to some key, and false above it. */
    private interface Condition {
        boolean holds(byte[] key) throws IOException;
    }

    DamageSearch(UnreadableRanges.Rows rows) {
        this.rows = rows;
    }

    /**
     * Returns the first unreadable range after a scan has failed.
     *
     * @param from the key after the last row that the scan has returned
     */
    StoreRange firstFrom(byte[] from) throws IOException {
        byte[] begin =
                highest(key ->
                        !isAbove(key, from)
                                || (isAbove(END, key) && reads(new StoreRange(from, key))));
        if (isAbove(from, begin)) {
            begin = from;
        }
        return new StoreRange(begin, endOfDamageAt(begin));
    }

    /**
     * Returns where the damage ends. The search stays below a readable key nearby, since it might
     * otherwise end in other damage.
     */
    private byte[] endOfDamageAt(byte[] begin) throws IOException {
        byte[] readable = END;
        for (int length = begin.length; length > 0; length--) {
            byte[] next = aboveAllWith(Arrays.copyOf(begin, length));
            if (reads(StoreRange.of(next))) {
                readable = next;
                break;
            }
        }
        byte[] limit = readable;
        byte[] last =
                highest(key ->
                        !isAbove(key, begin)
                                || (isAbove(limit, key) && !reads(StoreRange.of(key))));
        byte[] end = isEndless(last) ? aboveAllWith(last) : StoreRange.after(last);
        return isAbove(end, begin) ? end : StoreRange.after(begin);
    }

    /** Returns whether a scan gets to the first row of the range, or to its end. */
    private boolean reads(StoreRange range) throws IOException {
        try {
            rows.scan(range, (_, _) -> false);
            return true;
        } catch (CorruptStoreException e) {
            return false;
        }
    }

    /** Returns the highest key of which the condition holds, one byte after the other. */
    private static byte[] highest(Condition condition) throws IOException {
        byte[] key = {};
        while (!isEndless(key) && condition.holds(with(key, 0))) {
            int low = 0;
            int high = TOP;
            while (low < high) {
                int middle = (low + high + 1) / 2;
                if (condition.holds(with(key, middle))) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            key = with(key, low);
        }
        return key;
    }

    private static boolean isEndless(byte[] key) {
        return key.length >= KEY_BYTES_MAX || key.length - lengthBelowTop(key) >= TOP_BYTES_MAX;
    }

    /** Returns a key's length without its trailing bytes 0xFF. */
    private static int lengthBelowTop(byte[] key) {
        int length = key.length;
        while (length > 0 && key[length - 1] == (byte) TOP) {
            length--;
        }
        return length;
    }

    /** Returns the first key above all that begin with these bytes. */
    private static byte[] aboveAllWith(byte[] prefix) {
        byte[] above = Arrays.copyOf(prefix, lengthBelowTop(prefix));
        if (above.length == 0) {
            return END;
        }
        above[above.length - 1]++;
        return above;
    }

    private static byte[] with(byte[] key, int last) {
        byte[] longer = StoreRange.after(key);
        longer[key.length] = (byte) last;
        return longer;
    }

    private static boolean isAbove(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) > 0;
    }
}
