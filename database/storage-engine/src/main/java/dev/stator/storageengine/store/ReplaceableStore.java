package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.replication.Invariants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store on disk that survives damaged files. RocksDB alone does not: once a compaction reads a
 * damaged block, all writes fail, even after a restart. The store has three states:
 *
 * <ul>
 *   <li><i>Normal</i>: calls go to RocksDB. Any call that finds a damaged file starts a {@link
 *       Salvage}.
 *   <li><i>Salvaging</i>: the readable rows are copied into a new store, which then replaces this
 *       one. Reads continue. So do writes, unless RocksDB has stopped them; then they wait.
 *   <li><i>Read-only</i>: the disk had no space to open the store, or to salvage it at a start.
 *       Until there is space, writes behave as on any full disk, or as during any salvage.
 * </ul>
 *
 * <p>A salvage never changes the positions. Only a store whose positions or list of files cannot be
 * read begins empty. The damaged files are kept beside the new store until {@link
 * #onAllReplicasIntact} is called.
 */
public final class ReplaceableStore implements PartitionStore {
    private static final Logger LOG = LoggerFactory.getLogger(ReplaceableStore.class);

    /** A write that meets damage in this many stores in a row fails: the device is of no use. */
    private static final int ATTEMPTS_MAX = 3;

    /**
     * The pause after a failed attempt to open the store for writes, since each attempt closes all
     * views.
     */
    private static final long REOPEN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final StoreOpener opener;
    private final StoreDirectories directories;
    private final RocksStoreOptions options;

    /** Held for reading by every use of the store, but not for as long as a view is open. */
    private final ReadWriteLock use = new ReentrantReadWriteLock();

    /**
     * Held for each change of the store, and each step of a salvage. It is taken before {@link
     * #use}.
     */
    private final Lock writing = new ReentrantLock(true);

    private final Set<View> views = ConcurrentHashMap.newKeySet();
    private volatile RocksPartitionStore store;
    private volatile boolean replaced;

    /**
     * The running salvage of the current store, or null. It is changed under this object's lock.
     */
    private volatile @Nullable Salvager salvager;

    private boolean isStopping;

    /** Guarded by {@link #writing}. */
    private long reopenAtNanos = System.nanoTime();

    private interface StoreCall<T extends @Nullable Object> {
        T of(RocksPartitionStore present) throws IOException;
    }

    private interface Action {
        void on(RocksPartitionStore present) throws IOException;
    }

    private ReplaceableStore(StoreOpener opener, RocksPartitionStore store) throws IOException {
        this.opener = opener;
        this.directories = opener.directories();
        this.options = opener.options();
        this.store = store;
        this.replaced = directories.keepsDamaged();
    }

    /**
     * Fails if {@link #open} could not read or write the files, and changes nothing. Damage is no
     * failure.
     */
    public static void check(Path directory, RocksStoreOptions options) throws IOException {
        new StoreOpener(new StoreDirectories(directory), options).check();
    }

    /**
     * Opens an existing store. One that does not open is salvaged first; where that leaves nothing
     * it begins empty. The caller must know which groups it should contain.
     *
     * @throws StoreFullException if it has to begin empty, and has no space for that
     */
    public static ReplaceableStore open(Path directory, RocksStoreOptions options)
            throws IOException {
        StoreOpener opener = new StoreOpener(new StoreDirectories(directory), options);
        StoreOpener.Opened opened = opener.openAtStart();
        ReplaceableStore store = new ReplaceableStore(opener, opened.store());
        opened.damage().ifPresent(damage -> store.salvage(opened.store(), damage));
        return store;
    }

    /** Opens the store of a node that is started for the first time, creating what is missing. */
    public static ReplaceableStore create(Path directory, RocksStoreOptions options)
            throws IOException {
        return new ReplaceableStore(
                new StoreOpener(new StoreDirectories(directory), options),
                RocksPartitionStore.create(directory, options));
    }

    /**
     * Returns the salvage of a store, begun if need be; null if the store is replaced or closes.
     */
    private synchronized @Nullable Salvager salvage(
            RocksPartitionStore damaged, IOException damage) {
        if (isStopping || damaged != store) {
            return null;
        }
        if (salvager == null) {
            opener.logSalvage(damage);
            Salvager begun = new Salvager(damaged, directories, options, writing);
            salvager = begun;
            begun.start(this::exchange);
        }
        return salvager;
    }

    /** Replaces the store by its complete copy. Views of the old store fail from now on. */
    private void exchange() throws IOException {
        use.writeLock().lock();
        try {
            completeSalvage();
            Path aside = directories.nextAsideOfSalvage();
            RocksPartitionStore salvaged = reopened();
            synchronized (this) {
                store = salvaged;
                salvager = null;
                replaced = true;
            }
            opener.logSalvaged(salvaged, aside);
        } finally {
            use.writeLock().unlock();
        }
    }

    /**
     * Gives the copy its final name. Every start then uses the copy, so the old store must not
     * continue.
     */
    private void completeSalvage() throws IOException {
        boolean wasCopyInUse = !directories.present().equals(directories.store());
        try {
            directories.completeSalvage();
        } catch (IOException e) {
            if (wasCopyInUse || directories.present().equals(directories.store())) {
                throw e;
            }
            LOG.warn("the exchange continues with the complete copy: {}", e.getMessage());
        }
    }

    /** Closes the current store, and returns its successor. The caller holds both locks. */
    private RocksPartitionStore reopened() throws IOException {
        views.forEach(View::close);
        store.closeWithoutFlush();
        try {
            return opener.openIntact();
        } catch (CorruptStoreException e) {
            // Only a start salvages a closed store.
            throw new StoreException("the store does not open again: " + e.getMessage(), e);
        }
    }

    /** Opens a read-only store for writes. The caller holds {@link #writing}. */
    private void makeWritable() throws IOException {
        checkNoSalvage();
        opener.checkSpace();
        if (System.nanoTime() - reopenAtNanos >= 0) {
            use.writeLock().lock();
            try {
                checkNoSalvage(); // A read may have begun one meanwhile.
                store = reopened();
            } finally {
                use.writeLock().unlock();
            }
            reopenAtNanos = System.nanoTime() + (store.isReadOnly() ? REOPEN_PAUSE_NANOS : 0);
        }
        if (store.isReadOnly()) {
            throw new StoreFullException("the store has found no room to open for writes");
        }
        LOG.warn("the store {} takes writes again", directories.store());
    }

    private void checkNoSalvage() throws CorruptStoreException {
        if (salvager != null) {
            throw new CorruptStoreException("the store is read-only until it is salvaged");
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
        // A copy that is in progress keeps these unreadable ranges, which are then forgotten once
        // more.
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
    public void onAllReplicasIntact() throws IOException {
        List<Path> aside;
        synchronized (this) {
            if (salvager != null || store.isReadOnly() || !store.damage().isEmpty()) {
                return;
            }
            aside = directories.aside();
            Invariants.check(
                    directories.present().equals(directories.store()),
                    "damaged stores are deleted only once their copy is in place",
                    directories.present(),
                    aside);
            replaced = false;
        }
        try {
            directories.deleteAside(aside);
        } catch (IOException e) {
            if (!opener.lacksSpace(e)) {
                throw e;
            }
            LOG.warn("the damaged files stay until the next flush: {}", e.getMessage());
            replaced = true;
            return;
        }
        LOG.info("the store {} is intact again", directories.store());
    }

    /**
     * Runs a read, and starts a salvage if it finds a damaged file. A value that fails only its own
     * checksum needs no salvage.
     */
    private <T extends @Nullable Object> T read(StoreCall<T> read) throws IOException {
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
     * Runs a call. If RocksDB has stopped all writes, it waits for the salvage and retries in the
     * new store.
     */
    private <T> T retryAfterSalvage(StoreCall<T> work) throws IOException {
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
        retryAfterSalvage(tried -> {
            writing.lock();
            try {
                if (store.isReadOnly()) {
                    makeWritable();
                }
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
        return retryAfterSalvage(_ -> read(RocksPartitionStore::flush));
    }

    /**
     * Never waits. While the store is being exchanged, it leaves the read to a thread that may
     * block.
     */
    @Override
    public MemoryRead getFromMemory(byte[] key) throws IOException {
        if (!use.readLock().tryLock()) {
            return new MemoryRead.OnDisk();
        }
        try {
            return store.getFromMemory(key);
        } catch (CorruptStoreException e) {
            return new MemoryRead.OnDisk(); // The read from disk records the damage.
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
    public void checkFiles(StoreRange range) throws IOException {
        visit(present -> present.checkFiles(range));
    }

    @Override
    public void checkFilesOfPositions() throws IOException {
        visit(RocksPartitionStore::checkFilesOfPositions);
    }

    @Override
    public StoreSpace fitInto(long compactionBytesMax) throws IOException {
        try {
            return read(present -> present.fitInto(compactionBytesMax));
        } catch (CorruptStoreException e) {
            return StoreSpace.NONE; // The salvage has begun, and checks the free space itself.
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
            return store.newFile(directories.store());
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
     * A view that has no positions and no rows once its store is exchanged, or a position was
     * unreadable.
     */
    private final class View implements StoreView {
        private final StoreView view;
        private volatile boolean isLost;

        View(StoreView view) {
            this.view = view;
        }

        private StoreView checkedView() throws CorruptStoreException {
            if (isLost) {
                throw new CorruptStoreException("the view is of a store that was damaged");
            }
            return view;
        }

        @Override
        public @Nullable StorePosition position(long groupId) throws IOException {
            try {
                return ReplaceableStore.this.<@Nullable StorePosition>read(
                        _ -> checkedView().position(groupId));
            } catch (CorruptStoreException e) {
                isLost = true;
                return null;
            }
        }

        @Override
        public byte @Nullable [] get(byte[] key) throws IOException {
            return ReplaceableStore.this.<byte @Nullable []>read(_ -> checkedView().get(key));
        }

        @Override
        public void scan(StoreRange range, ItemVisitor visitor) throws IOException {
            visit(_ -> checkedView().scan(range, visitor));
        }

        @Override
        public void scanReverse(StoreRange range, ItemVisitor visitor) throws IOException {
            visit(_ -> checkedView().scanReverse(range, visitor));
        }

        @Override
        public void close() {
            isLost = true;
            view.close();
            views.remove(this);
        }
    }
}
