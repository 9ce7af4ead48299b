package dev.stator.storageengine.store;

import static dev.stator.storageengine.store.RocksFailures.failure;

import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.storageengine.background.BackgroundWork;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/** A view of a {@link RocksPartitionStore}: it reads at one snapshot of the database. */
final class RocksView implements StoreView {
    private final UseGuard guard = new UseGuard("the view");
    private final RocksDB db;
    private final ColumnFamilyHandle positions;
    private final Store store;
    private final Snapshot snapshot;
    private final ReadOptions reads;

    /**
     * The store's reads of rows, which check values and unreadable ranges. The store stays open
     * until {@link #leave}.
     */
    interface Store {
        byte @Nullable [] get(byte[] key, ReadOptions options) throws IOException;

        void scan(StoreRange range, boolean forward, ReadOptions options, ItemVisitor visitor)
                throws IOException;

        void leave();
    }

    RocksView(RocksDB db, ColumnFamilyHandle positions, Store store) {
        this.db = db;
        this.positions = positions;
        this.store = store;
        this.snapshot = db.getSnapshot();
        this.reads = new ReadOptions().setSnapshot(snapshot);
    }

    @Override
    public @Nullable StorePosition position(long groupId) throws IOException {
        guard.enter();
        try {
            byte[] key = StoredPosition.key(groupId);
            byte[] stored = db.get(positions, reads, key);
            return stored == null ? null : StoredPosition.read(key, stored);
        } catch (RocksDBException e) {
            throw failure("reading a position", e);
        } finally {
            guard.leave();
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) throws IOException {
        guard.enter();
        try {
            return store.get(key, reads);
        } finally {
            guard.leave();
        }
    }

    @Override
    public void scan(StoreRange range, ItemVisitor visitor) throws IOException {
        guard.enter();
        try (ReadOptions options = scanOptions()) {
            store.scan(
                    range,
                    true,
                    options,
                    (key, value) -> {
                        BackgroundWork.yieldIfDue();
                        return visitor.visit(key, value);
                    });
        } finally {
            guard.leave();
        }
    }

    @Override
    public void scanReverse(StoreRange range, ItemVisitor visitor) throws IOException {
        guard.enter();
        try (ReadOptions options = scanOptions()) {
            store.scan(range, false, options, visitor);
        } finally {
            guard.leave();
        }
    }

    /**
     * Returns options that do not fill the cache. A copy of a replica reads each block once, and
     * must not evict the clients' blocks.
     */
    private ReadOptions scanOptions() {
        return new ReadOptions().setSnapshot(snapshot).setFillCache(false);
    }

    @Override
    public void close() {
        if (!guard.close()) {
            return;
        }
        if (!guard.awaitUnused(PartitionStore.CLOSE_MILLIS_MAX)) {
            throw new IllegalStateException("the view is still in use");
        }
        reads.close();
        db.releaseSnapshot(snapshot);
        snapshot.close();
        store.leave();
    }
}
