package dev.stator.storageengine.store;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Turns RocksDB's write stalls off while compactions lack disk space. RocksDB stalls the writes and
 * flushes of a column family until its level 0 is compacted. Without space that would never happen,
 * and deleting a table needs a flush. One thread owns it.
 */
final class WriteStalls {
    private static final int NEVER_FILES = 1 << 20;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final ColumnFamilyOptions usual;
    private boolean areOff;

    WriteStalls(RocksDB db, ColumnFamilyHandle family, ColumnFamilyOptions usual) {
        this.db = db;
        this.family = family;
        this.usual = usual;
    }

    void adjust(boolean compactionsLackSpace) throws RocksDBException {
        if (!compactionsLackSpace && !areOff) {
            return;
        }
        long files = Long.parseLong(db.getProperty(family, "rocksdb.num-files-at-level0"));
        boolean areMany = files >= BackgroundRate.LEVEL0_FILES_MAX;
        if (areMany != areOff) {
            areOff = areMany; // The options take effect even if their file cannot be written.
            db.setOptions(
                    family,
                    MutableColumnFamilyOptions.builder()
                            .setLevel0SlowdownWritesTrigger(
                                    areOff ? NEVER_FILES : usual.level0SlowdownWritesTrigger())
                            .setLevel0StopWritesTrigger(
                                    areOff ? NEVER_FILES : usual.level0StopWritesTrigger())
                            .build());
        }
    }
}
