package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The stored form of a value: its bytes, then a CRC32C (4 bytes, big-endian) of key and value. So a
 * value under the wrong key is detected too.
 */
final class ChecksummedValue {
    private static final int CHECKSUM_BYTES = 4;

    private ChecksummedValue() {}

    static byte[] encode(byte[] key, StoreValue value) {
        byte[] stored = new byte[sizeOf(value)];
        write(ByteBuffer.wrap(stored), key, value);
        return stored;
    }

    /** Returns the bytes that a value takes with its checksum. */
    static int sizeOf(StoreValue value) {
        return value.length() + CHECKSUM_BYTES;
    }

    /** Writes a value and its checksum, big-endian. */
    static void write(ByteBuffer target, byte[] key, StoreValue value) {
        target.put(value.array(), value.from(), value.length()).putInt(checksum(key, value));
    }

    static byte[] decode(byte[] key, byte[] stored) throws CorruptItemException {
        return decode(key, stored, stored.length);
    }

    /** Verifies the first bytes of an array, and returns a copy of the value. */
    static byte[] decode(byte[] key, byte[] stored, int storedBytes) throws CorruptItemException {
        int length = storedBytes - CHECKSUM_BYTES;
        if (length < 0) {
            throw new CorruptItemException(key);
        }
        int checksum = 0;
        for (int i = 0; i < CHECKSUM_BYTES; i++) {
            checksum = (checksum << 8) | (stored[length + i] & 0xff);
        }
        if (checksum != checksum(key, new StoreValue(stored, 0, length))) {
            throw new CorruptItemException(key);
        }
        return Arrays.copyOf(stored, length);
    }

    static int checksum(byte[] key, StoreValue value) {
        CRC32C crc = new CRC32C();
        crc.update(key);
        crc.update(value.array(), value.from(), value.length());
        return (int) crc.getValue();
    }
}
