package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.stator.tools.load.BenchItems;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** An item as one value, for a peer without attributes: its key, and then its fields. */
final class ItemValues {
    private final PeersPlan.Size size;
    private final int[] fieldBytes;

    ItemValues(PeersPlan.Size size) {
        this.size = size;
        this.fieldBytes = BenchItems.fieldSizesBytes(size.itemBytes());
    }

    static byte[] key(long index) {
        return BenchItems.key(index).getBytes(US_ASCII);
    }

    byte[] item(long index, RandomGenerator random) {
        byte[] key = key(index);
        byte[] value = Arrays.copyOf(key, key.length + Arrays.stream(fieldBytes).sum());
        int at = key.length;
        for (int length : fieldBytes) {
            size.values().copy(random, value, at, length);
            at += length;
        }
        return value;
    }

    /** Returns a new value of the first field, which begins after the key. */
    byte[] firstField(RandomGenerator random) {
        byte[] field = new byte[fieldBytes[0]];
        size.values().copy(random, field, 0, field.length);
        return field;
    }

    /** Returns null if a value that was read is that of the item. */
    @Nullable String errorOf(long index, byte @Nullable [] value) {
        if (value == null) {
            return "ItemMissing";
        }
        byte[] key = key(index);
        boolean isCorrect =
                value.length == key.length + Arrays.stream(fieldBytes).sum()
                        && Arrays.equals(value, 0, key.length, key, 0, key.length);
        return isCorrect ? null : "WrongItem";
    }
}
