package dev.stator.storageengine.store;

/**
 * The metrics of a store on disk. Counts begin when it is opened.
 *
 * @param fileBytes the size of its table files
 * @param cacheBytes the size of its block cache's content
 * @param level0Files the files in level 0, each of which a read may have to check
 * @param pendingCompactionBytes what compactions must write until all levels have their target size
 * @param stalledMicros how long writes have waited for flushes and compactions
 */
public record StoreStatus(
        Gets gets,
        long fileBytes,
        long cacheBytes,
        long level0Files,
        long pendingCompactionBytes,
        long stalledMicros) {

    /**
     * The reads of single keys.
     *
     * @param cacheHits the reads that memtables and the block cache have answered
     * @param readBytes what the other reads have read from files
     */
    public record Gets(long count, long cacheHits, long readBytes) {}
}
