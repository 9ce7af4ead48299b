package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreRange;
import dev.stator.storageengine.background.BackgroundWork;
import dev.stator.storageengine.disk.FileDisk;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * Reads the table files of a RocksDB for their checksums. A scan takes a block from the cache
 * without reading its file, so each file is opened apart from the database, with no cache. Where
 * the file system allows it, the reads also go past the page cache.
 */
final class TableFileCheck {
    private static final StoreRange ALL = new StoreRange(new byte[0], DamageSearch.END);

    private TableFileCheck() {}

    /** Reads the blocks of every file of items that has keys in the range. */
    static void items(RocksDB db, StoreRange range) throws RocksDBException {
        check(db, true, range);
    }

    /** Reads every file of positions. */
    static void positions(RocksDB db) throws RocksDBException {
        check(db, false, ALL);
    }

    private static void check(RocksDB db, boolean ofItems, StoreRange range)
            throws RocksDBException {
        for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
            StoreRange keys =
                    new StoreRange(file.smallestKey(), StoreRange.after(file.largestKey()));
            if (Arrays.equals(file.columnFamilyName(), RocksDB.DEFAULT_COLUMN_FAMILY) == ofItems
                    && keys.intersects(range)) {
                try {
                    read(file.path() + file.fileName(), range);
                } catch (RocksDBException e) {
                    // A compaction may have deleted the file meanwhile.
                    if (db.getLiveFilesMetaData().stream()
                            .anyMatch(live -> live.fileName().equals(file.fileName()))) {
                        throw e;
                    }
                }
            }
        }
    }

    private static void read(String path, StoreRange range) throws RocksDBException {
        try (Options options =
                        new Options()
                                .setUseDirectReads(FileDisk.readsUncached(Path.of(path)))
                                .setTableFormatConfig(
                                        new BlockBasedTableConfig().setNoBlockCache(true));
                SstFileReader reader = new SstFileReader(options);
                Slice upper = new Slice(range.to());
                ReadOptions reads = new ReadOptions().setIterateUpperBound(upper)) {
            reader.open(path);
            try (SstFileReaderIterator iterator = reader.newIterator(reads)) {
                iterator.seek(range.from());
                while (iterator.isValid()) {
                    iterator.next();
                    BackgroundWork.yieldIfDue();
                }
                iterator.status();
            }
        }
    }
}
