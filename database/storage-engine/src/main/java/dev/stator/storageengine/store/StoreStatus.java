package dev.stator.storageengine.store;

/**
 * What a store on disk tells of itself, for metrics. Counts begin when it is opened.
 *
 * @param fileBytes of its table files
 * @param cacheBytes that its block cache holds
 * @param level0Files of level 0, each of which a read may have to ask
 * @param pendingCompactionBytes that compactions have to write until all levels have their size
 * @param stalledMicros for which writes have waited for flushes and compactions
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
     * @param cacheHits of these, the ones that memtables and the block cache have answered
     * @param readBytes that the others have read from files
     */
    public record Gets(long count, long cacheHits, long readBytes) {}
}
