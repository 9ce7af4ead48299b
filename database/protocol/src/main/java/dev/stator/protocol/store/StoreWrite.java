package dev.stator.protocol.store;

import java.util.List;

/** One change of one item. The arrays belong to the write, and must not be modified. */
public sealed interface StoreWrite {

    byte[] key();

    /** Returns the size of key and value. */
    default int sizeBytes() {
        return key().length + (this instanceof Put put ? put.value().length() : 0);
    }

    static long sizeBytes(List<StoreWrite> writes) {
        long bytes = 0;
        for (StoreWrite write : writes) {
            bytes += write.sizeBytes();
        }
        return bytes;
    }

    /** Sets the value of a key, whatever it was. */
    record Put(byte[] key, StoreValue value) implements StoreWrite {
        public Put(byte[] key, byte[] value) {
            this(key, StoreValue.of(value));
        }
    }

    /** Removes a key; removing an absent one is no error. */
    record Delete(byte[] key) implements StoreWrite {}
}
