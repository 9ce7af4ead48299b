package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreRange;
import java.util.concurrent.TimeUnit;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts ranges in which a scan had to pass many tombstones. A tombstone is what RocksDB keeps of
 * a deleted row until a compaction takes it to the lowest level.
 *
 * <p>RocksDB compacts the files with many tombstones by itself (see {@link RocksSettings}). That
 * leaves those in the memtable, and those in files that were written without that setting.
 *
 * <p>One range is compacted at a time, on a thread that lives for that long. A range that is
 * reported meanwhile, or during the pause that follows, is reported again by its next scan.
 */
final class TombstoneCompactor {
    /**
     * The fewest tombstones that cause a compaction. A scan takes about a millisecond to skip them.
     */
    static final long TOMBSTONES_MIN = 4_096;

    /** The tombstones for each returned row above which they dominate a scan's cost. */
    private static final int TOMBSTONES_OF_A_ROW = 4;

    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    /** The pause is this many times as long as the compaction before it. */
    private static final int PAUSE_TIMES = 4;

    private static final Logger LOG = LoggerFactory.getLogger(TombstoneCompactor.class);

    private final RocksDB db;
    private final ColumnFamilyHandle items;
    private final RocksThrottle throttle;
    private final UseGuard guard;

    /**
     * The Java binding creates the cancellation flag at the first setCanceled, and it must exist
     * before a compaction begins.
     */
    private final CompactRangeOptions options =
            new CompactRangeOptions()
                    .setCanceled(false)
                    .setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);

    private boolean compacting;
    private long pausedUntilNanos = System.nanoTime();

    TombstoneCompactor(
            RocksDB db, ColumnFamilyHandle items, RocksThrottle throttle, UseGuard guard) {
        this.db = db;
        this.items = items;
        this.throttle = throttle;
        this.guard = guard;
    }

    /** Returns whether a scan was slowed by the tombstones that it skipped for its rows. */
    static boolean areMany(long tombstones, long rows) {
        return tombstones >= TOMBSTONES_MIN && tombstones > rows * TOMBSTONES_OF_A_ROW;
    }

    /** Reports that a scan has skipped many tombstones in a range. It returns at once. */
    synchronized void report(StoreRange range) {
        if (!compacting && System.nanoTime() - pausedUntilNanos >= 0 && guard.tryEnter()) {
            compacting = true;
            Thread.ofPlatform().daemon().name("store-tombstones").start(() -> compact(range));
        }
    }

    private void compact(StoreRange range) {
        long beganNanos = System.nanoTime();
        try {
            if (throttle.hasSpace()) {
                throttle.makeUrgent();
                db.compactRange(items, range.from(), range.to(), options);
            }
        } catch (RocksDBException e) {
            // Damage and a failing disk also fail the store's next write, which deals with them.
            if (!options.canceled()) {
                LOG.warn("a range with many deleted items was not compacted: {}", e.getMessage());
            }
        } finally {
            pause(System.nanoTime() - beganNanos);
            guard.leave();
        }
    }

    private synchronized void pause(long tookNanos) {
        compacting = false;
        pausedUntilNanos = System.nanoTime() + Math.max(PAUSE_NANOS_MIN, PAUSE_TIMES * tookNanos);
    }

    /** Cancels the running compaction, before the store closes. */
    void cancel() {
        options.setCanceled(true);
    }

    /** Frees native memory, once the store is no longer in use. */
    void close() {
        options.close();
    }
}
