package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreValue;
import java.nio.ByteBuffer;

/**
 * A position as it is stored: under the group's id (8 bytes, big-endian), the LSN (8 bytes) and the
 * state, checksummed as items are.
 */
final class StoredPosition {
    private StoredPosition() {}

    static byte[] key(long groupId) {
        return ByteBuffer.allocate(Long.BYTES).putLong(groupId).array();
    }

    static byte[] value(byte[] key, StoreBatch batch) {
        byte[] state = batch.state();
        ByteBuffer plain = ByteBuffer.allocate(Long.BYTES + state.length);
        return ChecksummedValue.encode(
                key, StoreValue.of(plain.putLong(batch.appliedLsn()).put(state).array()));
    }

    static long groupId(byte[] key) throws CorruptItemException {
        if (key.length != Long.BYTES) {
            throw new CorruptItemException(key);
        }
        return ByteBuffer.wrap(key).getLong();
    }

    static StorePosition read(byte[] key, byte[] stored) throws CorruptItemException {
        byte[] plain = ChecksummedValue.decode(key, stored);
        if (plain.length < Long.BYTES) {
            throw new CorruptItemException(key);
        }
        ByteBuffer bytes = ByteBuffer.wrap(plain);
        long lsn = bytes.getLong();
        byte[] state = new byte[bytes.remaining()];
        bytes.get(state);
        return new StorePosition(lsn, state);
    }
}
