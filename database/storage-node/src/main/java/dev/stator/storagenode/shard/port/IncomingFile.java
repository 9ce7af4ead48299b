package dev.stator.storagenode.shard.port;

import dev.stator.protocol.store.StoreWrite;
import java.util.List;

/**
 * A file that another thread writes beside the store, and that the store then ingests unchanged.
 * Only one call may be in flight at a time, except for {@link #discard}.
 */
public interface IncomingFile {

    /**
     * Appends rows.
     *
     * @param rows one or more puts in key order, above all keys in the file
     */
    void append(List<StoreWrite> rows, Runnable then);

    /** Makes the file durable, and verifies it. */
    void finish(Runnable then);

    /**
     * Adds the finished file to the store, after the batches given so far and before later ones.
     * The file is durable at once, so a crash may keep it and lose earlier batches.
     */
    void ingest();

    /** Deletes a file that was not ingested. */
    void discard();
}
