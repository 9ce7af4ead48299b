package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreValue;
import java.nio.ByteBuffer;

/**
 * Direct buffers from which RocksDB reads a key and a value. Arrays would be copied twice more on
 * the way to native code. They grow to the largest row so far, which the size of a log entry
 * bounds. One thread owns them at a time.
 */
final class ScratchBuffers {
    private static final int KEY_BYTES = 2 << 10;
    private static final int VALUE_BYTES = 64 << 10;

    private ByteBuffer key = ByteBuffer.allocateDirect(KEY_BYTES);
    private ByteBuffer value = ByteBuffer.allocateDirect(VALUE_BYTES);

    /** Holds the key until the next call. */
    ByteBuffer key(byte[] bytes) {
        key = cleared(key, bytes.length);
        return key.put(bytes).flip();
    }

    /** Holds the value with its checksum until the next call. */
    ByteBuffer checksummed(byte[] keyOfIt, StoreValue bytes) {
        value = cleared(value, ChecksummedValue.sizeOf(bytes));
        ChecksummedValue.write(value, keyOfIt, bytes);
        return value.flip();
    }

    private static ByteBuffer cleared(ByteBuffer buffer, int bytes) {
        return bytes <= buffer.capacity()
                ? buffer.clear()
                : ByteBuffer.allocateDirect(Integer.highestOneBit(bytes) << 1);
    }
}
