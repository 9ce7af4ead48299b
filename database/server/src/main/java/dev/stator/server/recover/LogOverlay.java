package dev.stator.server.recover;

import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import java.util.Arrays;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The latest change of each key in the log entries that a store copy has not applied. If the
 * changes exceed the memory bound, the overlay shrinks its key range. The higher keys then need
 * another pass over the entries.
 */
final class LogOverlay {
    /** What a change takes on the heap besides its key and value. */
    private static final int CHANGE_BYTES = 128;

    private final NavigableMap<byte[], StoreWrite> changes = new TreeMap<>(Arrays::compareUnsigned);
    private final long bytesMax;
    private StoreRange keys;
    private long bytes;

    LogOverlay(StoreRange keys, long bytesMax) {
        this.keys = keys;
        this.bytesMax = bytesMax;
    }

    /** Returns the keys whose changes it has. */
    StoreRange keys() {
        return keys;
    }

    void add(StoreWrite write) {
        if (!keys.contains(write.key())) {
            return;
        }
        StoreWrite replaced = changes.put(write.key(), write);
        bytes += sizeOf(write) - (replaced == null ? 0 : sizeOf(replaced));
        while (bytes > bytesMax && changes.size() > 1) {
            StoreWrite last = changes.pollLastEntry().getValue();
            bytes -= sizeOf(last);
            keys = new StoreRange(keys.from(), last.key());
        }
    }

    /** Estimates a change's heap size. A value retains the whole array of its log entry. */
    private static long sizeOf(StoreWrite write) {
        int valueBytes = write instanceof StoreWrite.Put put ? put.value().array().length : 0;
        return (long) CHANGE_BYTES + write.key().length + valueBytes;
    }

    Collection<StoreWrite> changesOf(StoreRange range) {
        return changes.subMap(range.from(), range.to()).values();
    }
}
