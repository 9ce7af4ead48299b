package dev.stator.storageengine.store;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the flushes, compactions and deletions of a RocksDB at its {@link BackgroundRate}. It has
 * no thread: the rate is set by the writes, flushes and ingestions of the store, which are all that
 * adds to its debt, and by the reads, which a rate of past writes would slow. It also applies the
 * {@link Level0Trigger}.
 */
final class RocksThrottle {
    /**
     * The most bytes of files that wait for a paced deletion. Further files are deleted at once.
     */
    static final long TRASH_BYTES_MAX = 512L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(RocksThrottle.class);
    private static final long CHECK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RocksDB db;
    private final ColumnFamilyHandle items;
    private final ColumnFamilyHandle positions;
    private final RocksSettings settings;
    private final Path directory;
    private final boolean isReadOnly;
    private final BackgroundRate rate = new BackgroundRate(System.nanoTime());

    private final Level0Trigger trigger = new Level0Trigger();
    private int level0Trigger = Level0Trigger.FILES_WHILE_READ;
    private BackgroundRate.Debt debt = new BackgroundRate.Debt(0, level0Trigger, 0, 0, 0);
    private volatile long checkAtNanos = System.nanoTime();
    private volatile boolean hasRead;
    private int flushes;
    private boolean ended;

    /** The size of the largest running flush. */
    private long flushBytes;

    interface Work {
        void run() throws RocksDBException;
    }

    RocksThrottle(
            RocksDB db,
            ColumnFamilyHandle items,
            ColumnFamilyHandle positions,
            RocksSettings settings,
            Path directory,
            boolean isReadOnly) {
        this.isReadOnly = isReadOnly;
        this.db = db;
        this.items = items;
        this.positions = positions;
        this.settings = settings;
        this.directory = directory;
    }

    /** Adjusts the rate. It is called before the write, which may wait for a flush. */
    synchronized void onWrite(long bytes, int rows, int deletes) throws RocksDBException {
        trigger.onWrite(rows);
        long now = System.nanoTime();
        rate.onWrite(bytes, now);
        rate.onRows(rows - deletes, deletes, now);
        if (now - checkAtNanos >= 0) {
            measureDebt();
        }
        adjust();
    }

    void onGet(boolean hasReadFile) throws RocksDBException {
        trigger.onGet();
        if (hasReadFile) {
            hasRead = true;
            checkIfDue();
        }
    }

    void onScan() throws RocksDBException {
        trigger.onScan();
        checkIfDue();
    }

    private void checkIfDue() throws RocksDBException {
        if (System.nanoTime() - checkAtNanos >= 0) {
            synchronized (this) {
                measureDebt();
                adjust();
            }
        }
    }

    /** Runs an operation that may wait for a flush, and that adds a file. */
    void flushing(Work work) throws RocksDBException {
        long bytes = db.getLongProperty(items, "rocksdb.cur-size-all-mem-tables");
        try {
            onFlushBegun(bytes);
            work.run();
        } finally {
            onFlushEnded();
        }
    }

    private synchronized void onFlushBegun(long bytes) throws RocksDBException {
        flushes++;
        trigger.onFlush();
        flushBytes = Math.max(flushBytes, bytes);
        measureDebt();
        adjust();
    }

    private synchronized void onFlushEnded() throws RocksDBException {
        if (--flushes == 0) {
            flushBytes = 0;
        }
        measureDebt();
        adjust();
    }

    /**
     * Raises the rate for a compaction that is about to begin, since reads are slow until it ends.
     */
    synchronized void makeUrgent() {
        rate.makeUrgent(System.nanoTime());
        adjust();
    }

    /** Returns whether the disk has space for an optional compaction. */
    synchronized boolean hasSpace() throws RocksDBException {
        measureDebt();
        return !debt.lacksSpace();
    }

    /** Turns off automatic compactions. RocksDB then stalls no write for them either. */
    void stopCompacting() {
        for (ColumnFamilyHandle family : List.of(items, positions)) {
            try {
                db.setOptions(
                        family,
                        MutableColumnFamilyOptions.builder()
                                .setDisableAutoCompactions(true)
                                .build());
            } catch (RocksDBException e) {
                LOG.warn("{} may still be compacting: {}", directory, e.getMessage());
            }
        }
    }

    /** Lifts the limit, since the store has no clients any more. */
    synchronized void end() {
        ended = true;
        adjust();
    }

    /** Returns the number of the items' files in level 0. */
    long level0Files() throws RocksDBException {
        return level0Files(items);
    }

    private long level0Files(ColumnFamilyHandle family) throws RocksDBException {
        return Long.parseLong(db.getProperty(family, "rocksdb.num-files-at-level0"));
    }

    private void measureDebt() throws RocksDBException {
        checkAtNanos = System.nanoTime() + CHECK_EVERY_NANOS;
        if (hasRead) {
            hasRead = false;
            rate.onRead(System.nanoTime());
        }
        applyTrigger();
        debt =
                new BackgroundRate.Debt(
                        // Both column families wait for the same threads.
                        Math.max(level0Files(items), level0Files(positions)),
                        level0Trigger,
                        db.getLongProperty(items, "rocksdb.estimate-pending-compaction-bytes"),
                        db.getLongProperty(items, "rocksdb.live-sst-files-size"),
                        directory.toFile().getUsableSpace());
        // RocksDB can limit the trash only as a fraction of all its files, the trash included.
        double trashBytesMax = debt.lacksSpace() ? 0 : TRASH_BYTES_MAX;
        settings.deleter.setMaxTrashDBRatio(trashBytesMax / (settings.deleter.getTotalSize() + 1));
    }

    /** RocksDB writes its options to a file at each change, which may fail. */
    private void applyTrigger() {
        int wanted = trigger.files();
        // With fewer files both triggers have the same effect.
        if (wanted == level0Trigger
                || isReadOnly
                || debt.level0Files() < Level0Trigger.FILES_WHILE_READ - 1) {
            return;
        }
        level0Trigger = wanted;
        try {
            db.setOptions(
                    items,
                    MutableColumnFamilyOptions.builder()
                            .setLevel0FileNumCompactionTrigger(wanted)
                            .build());
        } catch (RocksDBException e) {
            LOG.warn(
                    "{} may compact more or less often than it should: {}",
                    directory,
                    e.getMessage());
        }
    }

    private void adjust() {
        long bytesPerSecond =
                ended
                        ? BackgroundRate.BYTES_PER_SECOND_MAX
                        : rate.bytesPerSecond(debt, flushBytes, System.nanoTime());
        settings.limiter.setBytesPerSecond(bytesPerSecond);
        settings.deleter.setDeleteRateBytesPerSecond(bytesPerSecond);
    }
}
