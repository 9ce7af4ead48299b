package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreRange;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Reads ranges of the items of a RocksDB. Any thread may call, while the store is open. */
final class RocksScans {
    /** The most deleted rows that are skipped to find out whether a range is empty. */
    private static final int SKIPPED_KEYS_MAX = 1_000;

    private final RocksDB db;
    private final ColumnFamilyHandle items;
    private final TombstoneCompactor tombstones;

    RocksScans(RocksDB db, ColumnFamilyHandle items, TombstoneCompactor tombstones) {
        this.db = db;
        this.items = items;
        this.tombstones = tombstones;
    }

    /** Visits the rows of a range from its start on, or from its end back. */
    void scan(StoreRange range, boolean forward, ReadOptions options, ItemVisitor visitor)
            throws RocksDBException, CorruptItemException {
        if (range.isEmpty()) {
            return;
        }
        db.setPerfLevel(PerfLevel.ENABLE_COUNT);
        PerfContext counts = db.getPerfContext();
        long tombstonesBefore = counts.getInternalDeleteSkippedCount();
        Visit visit = new Visit(visitor);
        try (Slice lower = new Slice(range.from());
                Slice upper = new Slice(range.to());
                RocksIterator iterator = iterator(options, lower, upper)) {
            if (forward) {
                visit.ascend(iterator);
            } else {
                visit.descend(iterator);
            }
            iterator.status();
        }
        long passed = counts.getInternalDeleteSkippedCount() - tombstonesBefore;
        if (TombstoneCompactor.areMany(passed, visit.rows)) {
            tombstones.report(visit.passed(range, forward));
        }
    }

    /** Returns false only if the range is known to have no row. */
    boolean mayHaveRows(StoreRange range) {
        try (ReadOptions options = new ReadOptions().setMaxSkippableInternalKeys(SKIPPED_KEYS_MAX);
                Slice lower = new Slice(range.from());
                Slice upper = new Slice(range.to());
                RocksIterator iterator = iterator(options, lower, upper)) {
            iterator.seekToFirst();
            iterator.status();
            return iterator.isValid();
            // The range has too many deleted rows, or damaged ones.
        } catch (RocksDBException unknown) {
            return true;
        }
    }

    private RocksIterator iterator(ReadOptions options, Slice lower, Slice upper) {
        return db.newIterator(
                items, options.setIterateLowerBound(lower).setIterateUpperBound(upper));
    }

    /**
     * The state of one scan. It verifies all values in one array, which grows, so a row leaves no
     * garbage.
     */
    private static final class Visit {
        private final ItemVisitor visitor;
        private byte[] stored = {};
        private long rows;

        /** The key after which the visitor wanted no more; null if the range has ended. */
        private byte @Nullable [] stoppedAt;

        Visit(ItemVisitor visitor) {
            this.visitor = visitor;
        }

        void ascend(RocksIterator iterator) throws CorruptItemException {
            iterator.seekToFirst();
            while (iterator.isValid() && row(iterator)) {
                iterator.next();
            }
        }

        void descend(RocksIterator iterator) throws CorruptItemException {
            iterator.seekToLast();
            while (iterator.isValid() && row(iterator)) {
                iterator.prev();
            }
        }

        /** Returns whether the visitor wants more. */
        private boolean row(RocksIterator iterator) throws CorruptItemException {
            int storedBytes = iterator.value(stored);
            if (storedBytes > stored.length) {
                stored = iterator.value();
                storedBytes = stored.length;
            }
            byte[] key = iterator.key();
            rows++;
            if (visitor.visit(key, ChecksummedValue.decode(key, stored, storedBytes))) {
                return true;
            }
            stoppedAt = key;
            return false;
        }

        /** Returns the part of the range that the scan has gone through. */
        StoreRange passed(StoreRange range, boolean forward) {
            if (stoppedAt == null) {
                return range;
            }
            return forward
                    ? new StoreRange(range.from(), stoppedAt)
                    : new StoreRange(stoppedAt, range.to());
        }
    }
}
