package dev.stator.storageengine.store;

import dev.stator.protocol.store.ChainedReads;
import dev.stator.protocol.store.StoreRange;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads items. Keys are ordered as unsigned bytes. Every value is checked against the checksum
 * stored with it before it is returned. May be called from any thread, several at a time.
 *
 * <p>Every method throws {@link CorruptItemException} where a stored value is not what was written,
 * and {@link StoreException} where the storage engine fails.
 */
public interface StoreReader {

    /** Returns the value of a key, or null if it has none. */
    byte @Nullable [] get(byte[] key) throws IOException;

    /** Visits the items of a range from its start on. */
    void scan(StoreRange range, ItemVisitor visitor) throws IOException;

    /** Visits the items of a range from its end back. */
    void scanReverse(StoreRange range, ItemVisitor visitor) throws IOException;

    /** Runs the reads, and returns the bytes of heap that their result holds. */
    default long read(ChainedReads reads) throws IOException {
        for (StoreRange range = reads.nextScan(); range != null; range = reads.nextScan()) {
            scan(range, reads::scanned);
        }
        for (byte[] key = reads.nextGet(); key != null; key = reads.nextGet()) {
            byte[] value = get(key);
            if (value != null) {
                reads.got(key, value);
            }
        }
        return reads.finish();
    }
}
