package dev.stator.storageengine.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RateLimiterMode;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteOptions;

/**
 * How RocksDB is set up, and the native objects this takes, which live as long as the database.
 *
 * <ul>
 *   <li>RocksDB's WAL is off, since the groups' logs replace it; so column families must flush
 *       together (atomic_flush), or items and positions could diverge in a crash.
 *   <li>paranoid_checks: damage met anywhere is an error, and the database goes read-only on it.
 *   <li>No flush at shutdown: {@link RocksPartitionStore#close} flushes and reports a failure.
 *   <li>One flush at a time, and as many compactions as the options say.
 *   <li>bytes_per_sync of 1 MiB: files reach the device as they are written; otherwise the file
 *       system writes them all at once, and the WAL's sync has to wait for them.
 *   <li>A {@linkplain RocksThrottle rate limiter} for what flushes and compactions write and read.
 *       It grants every 5 ms, and files are written by 64 KiB: between two waits lies less than a
 *       millisecond of work.
 *   <li>Old files get the suffix .trash and are truncated by 1 MiB at a time, at the same rate: the
 *       deletion of a whole one holds the WAL's syncs up for 30 ms or more. The next start resumes
 *       an unfinished deletion.
 *   <li>Two memtables, so that writes continue while one becomes a file; when both are full they
 *       wait. Larger ones make each insertion slower (three times with 64 MiB instead of 16), as
 *       its skip list outgrows the caches of the processor.
 *   <li>No concurrent writes to a memtable: a store has one writer, which needs no atomic steps.
 *   <li>Items: blocks of 4 KiB (a get reads, checks and decompresses a whole one) with a hash index
 *       for single gets, a Bloom filter of 10 bits a key (1 % false positives: conditions like
 *       attribute_not_exists ask for absent keys), LZ4, which costs about a microsecond a block and
 *       about halves items with attribute names.
 *   <li>Indexes and filters are partitioned into blocks, and lie in the block cache, where they may
 *       take most of the space from the items. So their memory is bounded, and a get reads a few
 *       blocks at most, however large the store is. Those of level 0, which every get checks, stay
 *       in the cache, and in a large one so does each file's list of these blocks.
 *   <li>A file in which many tombstones lie close together is compacted at once, level by level,
 *       until they are gone: a scan has to pass each of them.
 *   <li>Level 0 is not compressed. Its files are soon written again; and RocksDB would otherwise
 *       move one that overlaps nothing to the lowest level as it is, where its tombstones stay.
 *   <li>Positions: a few thousand rewritten entries; a small memtable, nothing else.
 * </ul>
 */
final class RocksSettings implements AutoCloseable {
    private static final long BYTES_PER_SYNC = 1 << 20;
    private static final long DELETED_AT_ONCE_BYTES = 1 << 20;
    private static final long LIMITER_PERIOD_MICROS = 5_000;
    private static final long FILE_BUFFER_BYTES = 64 << 10;
    private static final long LOG_FILE_BYTES = 1 << 20;
    private static final int LOG_FILES = 2;
    private static final int MEMTABLES_MAX = 2;
    private static final int LEVEL0_FILES_SLOWING = 26;
    private static final int LEVEL0_FILES_STOPPING = 42;

    /**
     * The size of the level below level 0. RocksDB compacts level 0 when it has that size too,
     * whatever its {@link Level0Trigger}. Both together must fit into the space for a compaction.
     */
    private static final int BASE_LEVEL_MEMTABLES = 8;

    private static final int BASE_LEVEL_DISK_DIVISOR = 16;
    private static final long BASE_LEVEL_BYTES_MIN = 256L << 20;
    private static final long BASE_LEVEL_BYTES_MAX = 512L << 20;

    private static final int BLOCK_BYTES = 4 << 10;
    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final int FORMAT_VERSION = 6;

    /**
     * An index stores one complete key in this many. The others omit the prefix that they share
     * with the previous key.
     */
    private static final int INDEX_RESTART_INTERVAL = 16;

    private static final long POSITIONS_MEMTABLE_BYTES = 4 << 20;

    /** The compression of each level. The last entry applies to all further levels. */
    private static final List<CompressionType> COMPRESSION_OF_LEVELS =
            List.of(CompressionType.NO_COMPRESSION, CompressionType.LZ4_COMPRESSION);

    /** RocksDB gives LZ4 the negated level as its acceleration. */
    private static final int LZ4_LEVEL = -4;

    /**
     * The fraction of a memtable for its Bloom filter, which saves most gets the search of the skip
     * list.
     */
    private static final double MEMTABLE_FILTER_RATIO = 0.01;

    /** The fraction of the block cache that indexes and filters may take. */
    private static final double HIGH_PRIORITY_RATIO = 0.8;

    /**
     * The block cache is divided into shards with a lock each, and keeps no block that is larger
     * than a shard. Files with one filter for all their keys have blocks of a few MiB.
     */
    private static final long CACHE_SHARD_BYTES_MIN = 8L << 20;

    private static final int CACHE_SHARDS_MAX = 64;

    /**
     * A smaller cache pins no lists of blocks: pinned blocks stay even if they exceed the cache,
     * and the lists grow with the store.
     */
    private static final long PINNING_CACHE_BYTES_MIN = 128L << 20;

    /**
     * A file is compacted if this many consecutive rows contain {@link #TOMBSTONES_OF_A_WINDOW}
     * tombstones.
     */
    private static final int TOMBSTONE_WINDOW_ROWS = 1_024;

    private static final int TOMBSTONES_OF_A_WINDOW = 768;

    private final List<AbstractNativeReference> natives = new ArrayList<>();
    final DBOptions database;
    final ColumnFamilyOptions items;
    final ColumnFamilyOptions positions;
    final WriteOptions write;
    final RateLimiter limiter;
    final SstFileManager deleter;
    final CompactionLimit compactionLimit;

    RocksSettings(RocksStoreOptions options, Path directory, boolean create) throws StoreException {
        deleter = own(deleter());
        compactionLimit = new CompactionLimit(deleter, directory);
        limiter =
                own(
                        new RateLimiter(
                                BackgroundRate.BYTES_PER_SECOND_MAX,
                                LIMITER_PERIOD_MICROS,
                                RateLimiter.DEFAULT_FAIRNESS,
                                RateLimiterMode.ALL_IO));
        database =
                database(own(new DBOptions()), create)
                        .setMaxOpenFiles(options.openFiles())
                        .setMaxBackgroundJobs(backgroundJobs(options.compactions()))
                        .setMaxSubcompactions(options.compactions())
                        .setRateLimiter(limiter)
                        .setSstFileManager(deleter);
        BlockBasedTableConfig table = table(options);
        items =
                compactingTombstones()
                        .setTableFormatConfig(table)
                        .setWriteBufferSize(options.memtableBytes())
                        .setMaxWriteBufferNumber(MEMTABLES_MAX)
                        .setLevel0FileNumCompactionTrigger(Level0Trigger.FILES_WHILE_READ)
                        .setLevel0SlowdownWritesTrigger(LEVEL0_FILES_SLOWING)
                        .setLevel0StopWritesTrigger(LEVEL0_FILES_STOPPING)
                        .setMaxBytesForLevelBase(
                                Math.clamp(
                                        Math.min(
                                                options.memtableBytes() * BASE_LEVEL_MEMTABLES,
                                                directory.toFile().getTotalSpace()
                                                        / BASE_LEVEL_DISK_DIVISOR),
                                        BASE_LEVEL_BYTES_MIN,
                                        BASE_LEVEL_BYTES_MAX))
                        .setMemtableWholeKeyFiltering(true)
                        .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_RATIO)
                        .setCompressionOptions(own(new CompressionOptions()).setLevel(LZ4_LEVEL))
                        .setCompressionPerLevel(COMPRESSION_OF_LEVELS);
        positions =
                own(new ColumnFamilyOptions())
                        .setTableFormatConfig(table)
                        .setWriteBufferSize(
                                Math.min(POSITIONS_MEMTABLE_BYTES, options.memtableBytes()))
                        .setMaxWriteBufferNumber(MEMTABLES_MAX)
                        .setLevel0SlowdownWritesTrigger(LEVEL0_FILES_SLOWING)
                        .setLevel0StopWritesTrigger(LEVEL0_FILES_STOPPING)
                        .setCompressionType(CompressionType.NO_COMPRESSION);
        write = own(new WriteOptions()).setDisableWAL(true);
    }

    /** RocksDB keeps a quarter of the jobs, and one at least, for flushes. */
    private static int backgroundJobs(int compactions) {
        return compactions + Math.max(1, compactions / 3);
    }

    /**
     * Returns options that compact files with many tombstones. The Java binding can set the
     * collector only on the options of a whole database.
     */
    private ColumnFamilyOptions compactingTombstones() {
        try (Options all = new Options()) {
            all.setTablePropertiesCollectorFactory(
                    List.of(
                            own(
                                    TablePropertiesCollectorFactory
                                            .NewCompactOnDeletionCollectorFactory(
                                                    TOMBSTONE_WINDOW_ROWS,
                                                    TOMBSTONES_OF_A_WINDOW,
                                                    0))));
            return own(new ColumnFamilyOptions(all));
        }
    }

    /** Registers a listener that records the files' syncs. */
    void listen(SyncedLengths lengths) {
        database.setListeners(List.of(own(lengths)));
    }

    private static SstFileManager deleter() throws StoreException {
        try {
            return new SstFileManager(
                    Env.getDefault(),
                    null,
                    BackgroundRate.BYTES_PER_SECOND_MAX,
                    SstFileManager.MAX_TRASH_DB_RATION_DEFAULT,
                    DELETED_AT_ONCE_BYTES);
        } catch (RocksDBException e) {
            throw new StoreException("the store cannot be set up: " + e.getMessage(), e);
        }
    }

    private static DBOptions database(DBOptions options, boolean create) {
        return options.setCreateIfMissing(create)
                .setCreateMissingColumnFamilies(create)
                .setAtomicFlush(true)
                .setAllowConcurrentMemtableWrite(false)
                .setParanoidChecks(true)
                .setAvoidFlushDuringShutdown(true)
                .setManifestPreallocationSize(FILE_BUFFER_BYTES)
                .setBytesPerSync(BYTES_PER_SYNC)
                .setWritableFileMaxBufferSize(FILE_BUFFER_BYTES)
                .setSkipStatsUpdateOnDbOpen(true)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(LOG_FILE_BYTES)
                .setKeepLogFileNum(LOG_FILES);
    }

    private BlockBasedTableConfig table(RocksStoreOptions options) {
        return new BlockBasedTableConfig()
                .setFormatVersion(FORMAT_VERSION)
                .setBlockSize(BLOCK_BYTES)
                .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash)
                .setFilterPolicy(own(new BloomFilter(BLOOM_BITS_PER_KEY)))
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setIndexBlockRestartInterval(INDEX_RESTART_INTERVAL)
                .setPartitionFilters(true)
                .setPinTopLevelIndexAndFilter(options.blockCacheBytes() >= PINNING_CACHE_BYTES_MIN)
                .setBlockCache(own(cache(options.blockCacheBytes())))
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    private static LRUCache cache(long bytes) {
        int shards = Math.clamp(bytes / CACHE_SHARD_BYTES_MIN, 1, CACHE_SHARDS_MAX);
        int shardBits = Integer.numberOfTrailingZeros(Integer.highestOneBit(shards));
        return new LRUCache(bytes, shardBits, false, HIGH_PRIORITY_RATIO);
    }

    private <T extends AbstractNativeReference> T own(T object) {
        natives.add(object);
        return object;
    }

    @Override
    public void close() {
        for (AbstractNativeReference object : natives.reversed()) {
            object.close();
        }
    }
}
