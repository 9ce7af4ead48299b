package dev.stator.storageengine.store;

import java.util.concurrent.atomic.LongAdder;

/** Counts the reads of single keys of a store. Any thread may call. */
final class GetMeter {
    private final LongAdder cacheHits = new LongAdder();
    private final LongAdder cacheMisses = new LongAdder();
    private final LongAdder readBytes = new LongAdder();

    /** Counts a get that has read the given bytes from files. */
    void count(long bytes) {
        if (bytes == 0) {
            cacheHits.increment();
        } else {
            cacheMisses.increment();
            readBytes.add(bytes);
        }
    }

    StoreStatus.Gets status() {
        long hits = cacheHits.sum();
        return new StoreStatus.Gets(hits + cacheMisses.sum(), hits, readBytes.sum());
    }
}
