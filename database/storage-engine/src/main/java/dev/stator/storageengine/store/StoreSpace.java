package dev.stator.storageengine.store;

/**
 * What a store takes and needs of its disk.
 *
 * @param fileBytes of its table files
 * @param unflushedBytes that its next flush writes at most
 * @param wantedBytes that have to be free for it to give back the space of removed groups; zero
 *     where there is none to give back
 */
public record StoreSpace(long fileBytes, long unflushedBytes, long wantedBytes) {
    public static final StoreSpace NONE = new StoreSpace(0, 0, 0);

    /** RocksDB bounds a compaction by 25 files of 64 MiB, and exceeds that by some files. */
    private static final long COMPACTION_BYTES_MAX = 2L << 30;

    /** What one compaction may write before it deletes anything. */
    public long compactionBytes() {
        return Math.min(fileBytes, COMPACTION_BYTES_MAX);
    }
}
