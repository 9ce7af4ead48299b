package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.util.List;

/**
 * Rows that a store will {@linkplain PartitionStore#ingest ingest} at once, bypassing its memtable.
 * A failure here does not affect the store. Any thread may call.
 */
public interface StoreFile {

    /**
     * Appends rows.
     *
     * @param rows puts in key order, above all keys in the file
     */
    void append(List<StoreWrite> rows) throws IOException;

    /** Makes the file durable and verifies it; it must have a row. */
    void finish() throws IOException;

    /** Frees what is left of it; later calls fail. */
    void discard();
}
