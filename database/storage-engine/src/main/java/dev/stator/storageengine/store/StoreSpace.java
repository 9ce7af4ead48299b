package dev.stator.storageengine.store;

/**
 * The disk space that a store uses and needs.
 *
 * @param fileBytes the size of its table files
 * @param unflushedBytes the most that its next flush writes
 * @param wantedBytes the free space that it needs to reclaim the space of removed groups; zero if
 *     there is nothing to reclaim
 */
public record StoreSpace(long fileBytes, long unflushedBytes, long wantedBytes) {
    public static final StoreSpace NONE = new StoreSpace(0, 0, 0);

    /** RocksDB bounds a compaction by 25 files of 64 MiB, and exceeds that by some files. */
    private static final long COMPACTION_BYTES_MAX = 2L << 30;

    /** Returns what one compaction may write before it deletes anything. */
    public long compactionBytes() {
        return Math.min(fileBytes, COMPACTION_BYTES_MAX);
    }
}
