package dev.stator.storage.store;

import dev.stator.core.store.StoreBatch;
import dev.stator.core.store.StorePosition;
import dev.stator.core.store.StoreRange;
import dev.stator.core.store.StoreRanges;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store on disk whose files may be damaged. RocksDB cannot go on with a damaged block: once a
 * compaction meets it all writes end, at every start anew. So whatever meets one starts a {@link
 * Salvage}, whose copy then takes the place of the store. Reads go on meanwhile, and so do writes
 * unless RocksDB has ended them: then they wait. The positions stay as they are.
 *
 * <p>Only a store whose positions or list of files cannot be read begins empty. The files of a
 * damaged store are kept beside the new one until {@link #whole} says that everything is there.
 */
public final class ReplaceableStore implements PartitionStore {
    private static final Logger LOG = LoggerFactory.getLogger(ReplaceableStore.class);

    /** A write that meets damage in so many stores in a row fails: the device is of no use. */
    private static final int ATTEMPTS_MAX = 3;

    private final StoreDirectories directories;
    private final RocksStoreOptions options;

    /** Held for reading by every use of the store, but not for as long as a view is open. */
    private final ReadWriteLock use = new ReentrantReadWriteLock();

    /** Held by whoever changes the store, and by each step of a salvage. Taken before the other. */
    private final Lock writing = new ReentrantLock(true);

    private final Set<View> views = ConcurrentHashMap.newKeySet();
    private volatile RocksPartitionStore store;
    private volatile boolean replaced;

    /** Of the present store; changed while this object is locked. */
    private volatile @Nullable Salvager salvager;

    private boolean isStopping;

    private interface Use<T extends @Nullable Object> {
        T of(RocksPartitionStore present) throws IOException;
    }

    private interface Action {
        void on(RocksPartitionStore present) throws IOException;
    }

    private ReplaceableStore(
            StoreDirectories directories, RocksStoreOptions options, RocksPartitionStore store)
            throws IOException {
        this.directories = directories;
        this.options = options;
        this.store = store;
        this.replaced = directories.keepsDamaged();
    }

    /**
     * Opens an existing store. One that does not open is salvaged first; where that leaves nothing
     * it begins empty. It is for the caller to know what has to be there.
     */
    public static ReplaceableStore open(Path directory, RocksStoreOptions options)
            throws IOException {
        StoreDirectories directories = new StoreDirectories(directory);
        directories.recover();
        RocksPartitionStore store;
        try {
            store = RocksPartitionStore.open(directory, options);
        } catch (CorruptStoreException e) {
            store = salvageOrBeginAnew(directories, options, e);
        }
        return new ReplaceableStore(directories, options, store);
    }

    /** Opens the store of a node that is started for the first time, creating what is missing. */
    public static ReplaceableStore create(Path directory, RocksStoreOptions options)
            throws IOException {
        return new ReplaceableStore(
                new StoreDirectories(directory),
                options,
                RocksPartitionStore.create(directory, options));
    }

    private static RocksPartitionStore salvageOrBeginAnew(
            StoreDirectories directories, RocksStoreOptions options, IOException damage)
            throws IOException {
        Path directory = directories.store();
        RocksPartitionStore damaged;
        try {
            damaged = RocksPartitionStore.openDamaged(directory, options);
        } catch (CorruptStoreException e) {
            return beginAnew(directories, options, damage);
        }
        logSalvage(directory, damage);
        try {
            new Salvager(damaged, directories, options, new ReentrantLock())
                    .copy(directories::completeSalvage);
        } finally {
            damaged.closeWithoutFlush();
        }
        Path aside = directories.replaceStore();
        RocksPartitionStore salvaged = RocksPartitionStore.open(directory, options);
        if (salvaged.hasOnlyHoles()) {
            salvaged.closeWithoutFlush(); // Snapshots fill a store faster than repairs do.
            return beginAnew(directories, options, damage);
        }
        logSalvaged(directory, salvaged, aside);
        return salvaged;
    }

    private static RocksPartitionStore beginAnew(
            StoreDirectories directories, RocksStoreOptions options, IOException damage)
            throws IOException {
        LOG.error(
                "the store {} is damaged and begins anew; the other members of its groups fill it"
                        + " again. Until then its files are kept as {}. {}",
                directories.store(),
                directories.setAside(),
                damage.getMessage());
        return RocksPartitionStore.create(directories.store(), options);
    }

    private static void logSalvage(Path directory, IOException damage) {
        LOG.error(
                "the store {} has a damaged file; what is sound is copied into a new store. {}",
                directory,
                damage.getMessage());
    }

    private static void logSalvaged(Path directory, RocksPartitionStore salvaged, Path aside) {
        LOG.warn(
                "the store {} is salvaged, and lacks {} ranges of keys. Its old files are kept as {}"
                        + " until other members have supplied these",
                directory,
                salvaged.holes().keys().ranges().size(),
                aside);
    }

    /**
     * Returns the salvage of a store, begun if need be; null where the store is replaced or closes.
     */
    private synchronized @Nullable Salvager salvage(
            RocksPartitionStore damaged, IOException damage) {
        if (isStopping || damaged != store) {
            return null;
        }
        if (salvager == null) {
            logSalvage(directories.store(), damage);
            Salvager begun = new Salvager(damaged, directories, options, writing);
            salvager = begun;
            begun.start(this::exchange);
        }
        return salvager;
    }

    /** The copy has all that the store has. Views of the old one fail from now on. */
    private void exchange() throws IOException {
        use.writeLock().lock();
        try {
            directories.completeSalvage();
            views.forEach(View::close);
            store.closeWithoutFlush();
            Path aside = directories.replaceStore();
            RocksPartitionStore salvaged = RocksPartitionStore.open(directories.store(), options);
            synchronized (this) {
                store = salvaged;
                salvager = null;
                replaced = true;
            }
            RocksStoreFile.moveAll(aside, directories.store());
            logSalvaged(directories.store(), salvaged, aside);
        } finally {
            use.writeLock().unlock();
        }
    }

    @Override
    public StoreRanges damage() {
        return store.damage();
    }

    @Override
    public boolean isBeingSalvaged() {
        return salvager != null;
    }

    @Override
    public void forget(StoreRanges damage) throws IOException {
        // A copy that is under way keeps these holes, which are then forgotten once more.
        change(present -> present.forget(damage));
    }

    @Override
    public synchronized void stopSalvage() {
        isStopping = true;
        Salvager running = salvager;
        if (running != null) {
            running.stop();
        }
    }

    @Override
    public boolean wasReplaced() {
        return replaced;
    }

    @Override
    public void whole() throws IOException {
        List<Path> aside;
        synchronized (this) {
            if (salvager != null || !store.damage().isEmpty()) {
                return;
            }
            aside = directories.aside();
            replaced = false;
        }
        directories.deleteAside(aside);
        LOG.info("the store {} is whole again", directories.store());
    }

    /** A value that fails its own checksum leaves the files sound, and needs no salvage. */
    private <T extends @Nullable Object> T read(Use<T> read) throws IOException {
        use.readLock().lock();
        try {
            return read.of(store);
        } catch (CorruptStoreException e) {
            if (e.getCause() instanceof RocksDBException) {
                salvage(store, e);
            }
            throw e;
        } finally {
            use.readLock().unlock();
        }
    }

    private void visit(Action scan) throws IOException {
        read(present -> {
            scan.on(present);
            return present;
        });
    }

    /**
     * Where RocksDB has ended all writes, it is done in the store that takes the place of this one.
     */
    private <T> T afterSalvageIfNeedBe(Use<T> work) throws IOException {
        for (int attempt = 1; ; attempt++) {
            RocksPartitionStore present = store;
            try {
                return work.of(present);
            } catch (CorruptStoreException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                Salvager running = salvage(present, e);
                if (running != null) {
                    running.awaitEnd();
                }
            }
        }
    }

    private void change(Action change) throws IOException {
        afterSalvageIfNeedBe(tried -> {
            writing.lock();
            try {
                change.on(store);
                return tried;
            } finally {
                writing.unlock();
            }
        });
    }

    @Override
    public void write(List<StoreBatch> batches) throws IOException {
        change(present -> {
            present.write(batches);
            Salvager running = salvager;
            if (running != null) {
                running.follow(batches);
            }
        });
    }

    @Override
    public void ingest(StoreFile file) throws IOException {
        change(present -> {
            present.ingest(file);
            Salvager running = salvager;
            if (running != null) {
                running.ingested(((RocksStoreFile) file).firstKey());
            }
        });
    }

    @Override
    public SortedMap<Long, StorePosition> flush() throws IOException {
        return afterSalvageIfNeedBe(_ -> read(RocksPartitionStore::flush));
    }

    /** Never waits: while the store is being exchanged, it is for another thread to do so. */
    @Override
    public MemoryRead getFromMemory(byte[] key) throws IOException {
        if (!use.readLock().tryLock()) {
            return new MemoryRead.OnDisk();
        }
        try {
            return store.getFromMemory(key);
        } catch (CorruptStoreException e) {
            return new MemoryRead.OnDisk(); // That read notes the damage.
        } finally {
            use.readLock().unlock();
        }
    }

    @Override
    public Optional<StoreStatus> status() {
        return store.status();
    }

    @Override
    public byte @Nullable [] get(byte[] key) throws IOException {
        return this.<byte @Nullable []>read(present -> present.get(key));
    }

    @Override
    public void scan(StoreRange range, ItemVisitor visitor) throws IOException {
        visit(present -> present.scan(range, visitor));
    }

    @Override
    public void scanReverse(StoreRange range, ItemVisitor visitor) throws IOException {
        visit(present -> present.scanReverse(range, visitor));
    }

    @Override
    public StoreSpace fitInto(long compactionRoomBytes) throws IOException {
        try {
            return read(present -> present.fitInto(compactionRoomBytes));
        } catch (CorruptStoreException e) {
            return StoreSpace.NONE; // The salvage has begun, and looks at the room itself.
        }
    }

    @Override
    public StoreView view() {
        use.readLock().lock();
        try {
            View view = new View(store.view());
            views.add(view);
            return view;
        } finally {
            use.readLock().unlock();
        }
    }

    @Override
    public SortedMap<Long, StorePosition> appliedPositions() {
        return store.appliedPositions();
    }

    @Override
    public StoreFile newFile() {
        use.readLock().lock();
        try {
            return store.newFile();
        } finally {
            use.readLock().unlock();
        }
    }

    @Override
    public void close() throws IOException {
        stopSalvage();
        Salvager running = salvager;
        if (running != null) {
            running.awaitEnd();
        }
        try {
            store.close();
        } catch (CorruptStoreException e) {
            LOG.warn(
                    "the damaged store {} was not flushed; the log has the rest",
                    directories.store());
        }
    }

    /**
     * Once its store is exchanged, or a position was unreadable, it has no positions and no rows.
     */
    private final class View implements StoreView {
        private final StoreView view;
        private volatile boolean isLost;

        View(StoreView view) {
            this.view = view;
        }

        private StoreView sound() throws CorruptStoreException {
            if (isLost) {
                throw new CorruptStoreException("the view is of a store that was damaged");
            }
            return view;
        }

        @Override
        public @Nullable StorePosition position(long groupId) throws IOException {
            try {
                return ReplaceableStore.this.<@Nullable StorePosition>read(
                        _ -> sound().position(groupId));
            } catch (CorruptStoreException e) {
                isLost = true;
                return null;
            }
        }

        @Override
        public byte @Nullable [] get(byte[] key) throws IOException {
            return ReplaceableStore.this.<byte @Nullable []>read(_ -> sound().get(key));
        }

        @Override
        public void scan(StoreRange range, ItemVisitor visitor) throws IOException {
            visit(_ -> sound().scan(range, visitor));
        }

        @Override
        public void scanReverse(StoreRange range, ItemVisitor visitor) throws IOException {
            visit(_ -> sound().scanReverse(range, visitor));
        }

        @Override
        public void close() {
            isLost = true;
            view.close();
            views.remove(this);
        }
    }
}
