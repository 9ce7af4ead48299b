package dev.stator.storageengine.store;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the table files grow with the store, so that all of them can stay open. A get that has to
 * open a file reads several times as much as one that has not.
 *
 * <p>Compactions aim at a quarter of the open files. The rest is for files that were written while
 * the store was smaller, and for those that end early at the border of a file below them.
 */
final class RocksFileSize {
    static final long FILE_BYTES_MIN = 64L << 20;

    private static final int OPEN_FILES_DIVISOR = 4;

    private static final Logger LOG = LoggerFactory.getLogger(RocksFileSize.class);

    private final RocksDB db;
    private final ColumnFamilyHandle items;
    private final int openFiles;
    private long fileBytes = FILE_BYTES_MIN;

    RocksFileSize(RocksDB db, ColumnFamilyHandle items, int openFiles) {
        this.db = db;
        this.items = items;
        this.openFiles = openFiles;
    }

    /** Returns the target size of a file. It is a power of two, so that it seldom changes. */
    static long fileBytes(long storedBytes, int openFiles) {
        long needed = storedBytes * OPEN_FILES_DIVISOR / openFiles;
        return needed <= FILE_BYTES_MIN ? FILE_BYTES_MIN : Long.highestOneBit(needed - 1) << 1;
    }

    /**
     * Raises the target size if needed, after each flush. RocksDB then writes its options to a
     * file, which may fail.
     */
    synchronized void adjust() {
        try {
            long storedBytes = db.getLongProperty(items, "rocksdb.live-sst-files-size");
            long wanted = fileBytes(storedBytes, openFiles);
            if (wanted > fileBytes) {
                db.setOptions(
                        items,
                        MutableColumnFamilyOptions.builder().setTargetFileSizeBase(wanted).build());
                fileBytes = wanted;
            }
        } catch (RocksDBException e) {
            LOG.warn("the store's files keep their size until the next flush: {}", e.getMessage());
        }
    }
}
