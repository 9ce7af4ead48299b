package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.replication.Invariants;
import dev.stator.storageengine.store.RemovedRanges.Removed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a RocksDB within the space of its disk, and gives back the space of removed groups. A range
 * deletion frees nothing by itself, and a full disk has no writes that would cause a compaction.
 *
 * <p>Files that lie wholly within removed ranges are deleted, which needs no space. The files at
 * the borders are compacted. RocksDB's deletion of files ignores views, and may take a tombstone
 * away from rows that stay in another file. So it is done in this order:
 *
 * <ol>
 *   <li>No view is older than the removal.
 *   <li>Compactions are paused. A range that is still empty gets a new tombstone, and the store is
 *       flushed. That tombstone and all later rows are in level 0, whose files are not deleted.
 *   <li>The files are deleted unless a view is older than that tombstone, and compactions continue.
 * </ol>
 */
final class RocksSpace {
    /**
     * The least size that is worth reclaiming, since the files at the borders are written again.
     * Less is left to ordinary compactions.
     */
    private static final long RECLAIMED_BYTES_MIN = 64L << 20;

    /** The least size that is reclaimed if the disk is short of space. */
    private static final long RECLAIMED_BYTES_MIN_SHORT = 1L << 20;

    /** What a flush writes besides the rows. */
    private static final long FLUSH_OVERHEAD_BYTES = 2L << 20;

    /** The first pause after a check that reclaimed nothing. It doubles up to the maximum. */
    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final Logger LOG = LoggerFactory.getLogger(RocksSpace.class);

    private final RocksDB db;
    private final ColumnFamilyHandle items;
    private final CompactionLimit limit;
    private final Path directory;
    private final Store store;
    private final List<WriteStalls> stalls;
    private final RemovedRanges removed = new RemovedRanges();
    private final CompactRangeOptions options =
            new CompactRangeOptions()
                    .setCanceled(false)
                    .setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);

    private volatile boolean isReclaiming;
    private volatile boolean hasWarned;
    private volatile boolean hasNewRanges;
    private long pauseNanos = PAUSE_NANOS_MIN;
    private long checkAtNanos = System.nanoTime();
    private long wantedBytes;
    private boolean hasSearched;

    /** What is needed of the store. */
    interface Store {
        UseGuard guard();

        boolean mayHaveRows(StoreRange range);

        /** Writes a tombstone over a range that has no rows, and returns whether it had none. */
        boolean deleteIfEmpty(StoreRange range) throws RocksDBException;

        void flush() throws RocksDBException;
    }

    RocksSpace(
            RocksDB db,
            List<ColumnFamilyHandle> families,
            RocksSettings settings,
            Path directory,
            Store store) {
        this.db = db;
        this.items = families.get(0);
        this.limit = settings.compactionLimit;
        this.directory = directory;
        this.store = store;
        this.stalls =
                List.of(
                        new WriteStalls(db, items, settings.items),
                        new WriteStalls(db, families.get(1), settings.positions));
    }

    /** Notes the groups that these batches have removed. */
    void written(List<StoreBatch> batches) {
        for (StoreBatch batch : batches) {
            if (batch.removesPosition()) {
                long sequence = db.getLatestSequenceNumber();
                batch.rangeDeletes().forEach(delete -> removed.add(delete.range(), sequence));
                hasNewRanges = true;
            }
        }
    }

    /** See {@link PartitionStore#fitInto}. */
    synchronized StoreSpace fitInto(long availableBytes) throws RocksDBException {
        limit.setAvailable(availableBytes);
        long fileBytes = db.getLongProperty(items, "rocksdb.live-sst-files-size");
        long unflushedBytes = db.getLongProperty(items, "rocksdb.cur-size-all-mem-tables");
        StoreSpace space = new StoreSpace(fileBytes, unflushedBytes, 0);
        if (!isReclaiming && (hasNewRanges || System.nanoTime() - checkAtNanos >= 0)) {
            if (hasNewRanges) {
                hasNewRanges = false;
                pauseNanos = PAUSE_NANOS_MIN;
                checkAtNanos = System.nanoTime();
            }
            reclaimIfDue(space, availableBytes);
        }
        for (WriteStalls family : stalls) {
            family.adjust(availableBytes < space.compactionBytes());
        }
        return new StoreSpace(fileBytes, unflushedBytes, wantedBytes);
    }

    private void reclaimIfDue(StoreSpace space, long availableBytes) throws RocksDBException {
        long freeBytes = directory.toFile().getUsableSpace();
        boolean isShort = availableBytes < BackgroundRate.FREE_BYTES_MIN + space.compactionBytes();
        if (isShort && !hasSearched) {
            hasSearched = true;
            findFilesWithoutRows();
        }
        List<Removed> due = removed.unseenFrom(oldestView());
        long bytes = sizeBytes(RemovedRanges.joined(due));
        if (bytes < (isShort ? RECLAIMED_BYTES_MIN_SHORT : RECLAIMED_BYTES_MIN)) {
            wantedBytes = 0;
            if (bytes < RECLAIMED_BYTES_MIN_SHORT) {
                removed.forget(due);
            } else {
                retryLater();
            }
            return;
        }
        long flushBytes = space.unflushedBytes() + FLUSH_OVERHEAD_BYTES;
        wantedBytes =
                flushBytes + Math.clamp(space.fileBytes() - bytes, 0, RocksFileSize.FILE_BYTES_MIN);
        if (freeBytes >= flushBytes && store.guard().tryEnter()) {
            isReclaiming = true;
            Thread.ofPlatform().daemon().name("store-reclaim").start(() -> reclaim(due));
        }
    }

    /** Returns the sequence number of the oldest view, or of one that is taken now. */
    private long oldestView() throws RocksDBException {
        long latest = db.getLatestSequenceNumber();
        long oldest = db.getLongProperty(items, "rocksdb.oldest-snapshot-sequence");
        return oldest == 0 ? latest : oldest;
    }

    /** Finds what was removed before the store was opened. */
    private void findFilesWithoutRows() {
        for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
            StoreRange range =
                    new StoreRange(file.smallestKey(), StoreRange.after(file.largestKey()));
            if (Arrays.equals(file.columnFamilyName(), RocksDB.DEFAULT_COLUMN_FAMILY)
                    && !store.mayHaveRows(range)) {
                removed.add(range, db.getLatestSequenceNumber());
            }
        }
    }

    private long sizeBytes(List<StoreRange> ranges) {
        long bytes = 0;
        for (StoreRange range : ranges) {
            try (Slice from = new Slice(range.from());
                    Slice to = new Slice(range.to())) {
                List<Range> one = List.of(new Range(from, to));
                bytes +=
                        db.getApproximateSizes(
                                        items,
                                        one,
                                        SizeApproximationFlag.INCLUDE_FILES,
                                        SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
            }
        }
        return bytes;
    }

    private void reclaim(List<Removed> due) {
        try {
            List<StoreRange> empty = deleteFiles(due);
            limit.setDropped(sizeBytes(empty));
            for (StoreRange range : empty) {
                if (sizeBytes(List.of(range)) >= RECLAIMED_BYTES_MIN_SHORT / 4) {
                    db.compactRange(items, range.from(), range.to(), options);
                }
            }
            removed.forget(due);
            hasWarned = false;
        } catch (RocksDBException e) {
            if (!options.canceled() && !hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "{}: some space of deleted partitions is not free yet: {}",
                        directory,
                        e.getMessage());
            }
            retryLater();
        } finally {
            limit.setDropped(0);
            isReclaiming = false;
            store.guard().leave();
        }
    }

    private synchronized void retryLater() {
        checkAtNanos = System.nanoTime() + pauseNanos;
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
    }

    /** Returns the ranges that were still empty. */
    private List<StoreRange> deleteFiles(List<Removed> due) throws RocksDBException {
        limit.setPaused(true);
        try {
            List<Removed> empty = new ArrayList<>();
            for (Removed each : due) {
                if (store.deleteIfEmpty(each.range())) {
                    empty.add(each);
                }
            }
            long emptyFrom = db.getLatestSequenceNumber();
            List<StoreRange> ranges = RemovedRanges.joined(empty);
            store.flush();
            List<byte[]> bounds =
                    ranges.stream().flatMap(range -> Stream.of(range.from(), range.to())).toList();
            // A range may have had rows again in between, which an older view would see.
            if (!bounds.isEmpty() && oldestView() >= emptyFrom) {
                StoreRanges found = StoreRanges.of(empty.stream().map(Removed::range).toList());
                StoreRanges deleted = StoreRanges.of(ranges);
                Invariants.check(
                        deleted.equals(found),
                        "files are deleted only in ranges that were found empty",
                        deleted,
                        found);
                db.deleteFilesInRanges(items, bounds, false);
            }
            return ranges;
        } finally {
            limit.setPaused(false);
        }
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
