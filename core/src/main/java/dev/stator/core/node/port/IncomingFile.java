package dev.stator.core.node.port;

import dev.stator.core.store.StoreWrite;
import java.util.List;

/**
 * A file of the store that is written beside it, by another thread, and then becomes a part of it
 * as it is. One call is under way at a time, but for {@link #discard}.
 */
public interface IncomingFile {

    /**
     * @param rows one or more puts in key order, above all that the file has
     */
    void append(List<StoreWrite> rows, Runnable then);

    /** Makes the file durable, and verifies it. */
    void finish(Runnable then);

    /**
     * Adds the finished file to the store, behind the batches given so far and before later ones.
     * It is durable at once: a crash may keep it, and lose batches that came before.
     */
    void ingest();

    /** Deletes a file that was not ingested. */
    void discard();
}
