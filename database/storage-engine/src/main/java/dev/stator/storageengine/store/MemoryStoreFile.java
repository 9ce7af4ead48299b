package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The rows of a file for a store in memory. It refuses what a file on disk refuses. */
final class MemoryStoreFile implements StoreFile {
    private final List<StoreWrite> rows = new ArrayList<>();
    private boolean finished;
    private boolean discarded;

    @Override
    public synchronized void append(List<StoreWrite> more) throws IOException {
        checkOpen();
        for (StoreWrite row : more) {
            if (!rows.isEmpty() && Arrays.compareUnsigned(rows.getLast().key(), row.key()) >= 0) {
                throw new StoreException("the rows of a file must be in the order of their keys");
            }
            rows.add(row);
        }
    }

    @Override
    public synchronized void finish() throws IOException {
        checkOpen();
        if (rows.isEmpty()) {
            throw new StoreException("a file must have a row");
        }
        finished = true;
    }

    private void checkOpen() throws StoreException {
        if (finished || discarded) {
            throw new StoreException("the file is finished or discarded");
        }
    }

    synchronized List<StoreWrite> rows() throws StoreException {
        if (!finished || discarded) {
            throw new StoreException("the file is not finished, or discarded");
        }
        return List.copyOf(rows);
    }

    @Override
    public synchronized void discard() {
        discarded = true;
        rows.clear();
    }
}
