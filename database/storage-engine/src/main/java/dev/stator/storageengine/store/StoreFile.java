package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.util.List;

/**
 * Rows that a store is to {@linkplain PartitionStore#ingest ingest} at once, without their way
 * through its memory. A failure here says nothing of the store. May be called from any thread.
 */
public interface StoreFile {

    /**
     * @param rows puts in key order, above all that the file has
     */
    void append(List<StoreWrite> rows) throws IOException;

    /** Makes the file durable and verifies it; it must have a row. */
    void finish() throws IOException;

    /** Frees what is left of it; later calls fail. */
    void discard();
}
