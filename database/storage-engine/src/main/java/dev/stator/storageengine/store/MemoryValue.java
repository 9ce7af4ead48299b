package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreValue;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A value in memory with its checksum, as {@link ChecksummedValue} has it. The value stays in the
 * array that it came in: that is the command of a log entry, which all nodes of one process share,
 * so that their stores hold an item once and not three times.
 *
 * @param checksum over the key and the value
 */
record MemoryValue(StoreValue value, int checksum) {
    /** The value is copied if its array is more than this multiple of its size. */
    private static final int ARRAY_FACTOR_MAX = 2;

    /** The additional bytes that an array may have, for the fields of an entry besides its item. */
    private static final int ARRAY_OVERHEAD_BYTES = 256;

    static MemoryValue of(byte[] key, StoreValue value) {
        int worthKeeping = ARRAY_FACTOR_MAX * value.length() + ARRAY_OVERHEAD_BYTES;
        StoreValue kept =
                value.array().length <= worthKeeping ? value : StoreValue.of(value.toArray());
        return new MemoryValue(kept, ChecksummedValue.checksum(key, kept));
    }

    /** Parses the format of {@link ChecksummedValue}, without verifying the checksum. */
    static MemoryValue parse(byte[] stored) {
        int length = stored.length - Integer.BYTES;
        return new MemoryValue(
                new StoreValue(stored, 0, length), ByteBuffer.wrap(stored).getInt(length));
    }

    /** Returns the value in the format of {@link ChecksummedValue}. */
    byte[] encode() {
        return ByteBuffer.allocate(value.length() + Integer.BYTES)
                .put(value.array(), value.from(), value.length())
                .putInt(checksum)
                .array();
    }

    /** Verifies the checksum, and returns a copy of the value. */
    byte[] read(byte[] key) throws CorruptItemException {
        if (checksum != ChecksummedValue.checksum(key, value)) {
            throw new CorruptItemException(key);
        }
        return Arrays.copyOfRange(value.array(), value.from(), value.to());
    }
}
