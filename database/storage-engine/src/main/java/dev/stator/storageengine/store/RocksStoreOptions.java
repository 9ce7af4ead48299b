package dev.stator.storageengine.store;

/**
 * What a store may take of its machine, and what the end of its process means.
 *
 * @param blockCacheBytes what is kept of the files' blocks, indexes and filters
 * @param memtableBytes how much is written before it becomes a file; up to twice this is held while
 *     a file is being written. More than is written between two flushes, or memtables become files
 *     by themselves besides
 * @param openFiles that are kept open at most
 * @param compactions that run at a time, on threads that all stores of the process share
 * @param losesUnsynced whether files lose what was not synced, as by a power failure: for tests
 */
public record RocksStoreOptions(
        long blockCacheBytes,
        long memtableBytes,
        int openFiles,
        int compactions,
        boolean losesUnsynced) {

    /** With 256 open files and one compaction at a time. */
    public RocksStoreOptions(long blockCacheBytes, long memtableBytes) {
        this(blockCacheBytes, memtableBytes, 256, 1, false);
    }

    public RocksStoreOptions {
        if (blockCacheBytes <= 0 || memtableBytes <= 0 || openFiles <= 0 || compactions <= 0) {
            throw new IllegalArgumentException("sizes and counts must be positive");
        }
    }

    /** The same for a process whose end is a power failure. */
    public RocksStoreOptions losingUnsynced() {
        return new RocksStoreOptions(blockCacheBytes, memtableBytes, openFiles, compactions, true);
    }
}
