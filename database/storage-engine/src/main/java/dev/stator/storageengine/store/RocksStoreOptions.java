package dev.stator.storageengine.store;

/**
 * The resources that a store may use.
 *
 * @param blockCacheBytes the cache for the files' blocks, indexes and filters
 * @param memtableBytes the size of a memtable; two are held during a flush. It should exceed what
 *     is written between two flushes, or RocksDB also flushes by itself
 * @param openFiles the most files that are kept open
 * @param compactions how many run at a time, on threads that all stores of the process share
 * @param losesUnsynced whether files lose unsynced data as in a power failure, for tests
 */
public record RocksStoreOptions(
        long blockCacheBytes,
        long memtableBytes,
        int openFiles,
        int compactions,
        boolean losesUnsynced) {

    /** Uses 256 open files and one compaction at a time. */
    public RocksStoreOptions(long blockCacheBytes, long memtableBytes) {
        this(blockCacheBytes, memtableBytes, 256, 1, false);
    }

    public RocksStoreOptions {
        if (blockCacheBytes <= 0 || memtableBytes <= 0 || openFiles <= 0 || compactions <= 0) {
            throw new IllegalArgumentException("sizes and counts must be positive");
        }
    }

    /** Returns these options for a process whose end simulates a power failure. */
    public RocksStoreOptions losingUnsynced() {
        return new RocksStoreOptions(blockCacheBytes, memtableBytes, openFiles, compactions, true);
    }
}
