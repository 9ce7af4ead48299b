package dev.stator.storage.store;

import dev.stator.core.store.StoreBatch;
import dev.stator.core.store.StorePosition;
import dev.stator.core.store.StoreRange;
import dev.stator.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store on disk whose files may be damaged: an empty one takes its place then, and the other
 * members of the groups fill it again. RocksDB itself cannot go on: what a compaction cannot read
 * ends all writes, at every start anew.
 *
 * <p>The damaged files are set aside, for the case that no other member has what they hold, until
 * {@link #whole} says that everything is there again.
 */
public final class ReplaceableStore implements PartitionStore {
    private static final Logger LOG = LoggerFactory.getLogger(ReplaceableStore.class);
    private static final String ASIDE_SUFFIX = ".damaged";

    /** Of what was set aside and is being deleted: it is not whole, and stands for nothing. */
    private static final String GONE_SUFFIX = ".gone";

    private final Path directory;
    private final RocksStoreOptions options;

    /** Held for reading by every use of the store, but not for as long as a view is open. */
    private final ReadWriteLock use = new ReentrantReadWriteLock();

    private RocksPartitionStore store;
    private volatile boolean replaced;

    private ReplaceableStore(Path directory, RocksStoreOptions options, RocksPartitionStore store) {
        this.directory = directory;
        this.options = options;
        this.store = store;
        this.replaced = Files.exists(aside(directory)) || Files.exists(gone(directory));
    }

    /**
     * Opens an existing store; where it is damaged or missing, an empty one. It is for the caller
     * to know what has to be there.
     */
    public static ReplaceableStore open(Path directory, RocksStoreOptions options)
            throws IOException {
        RocksPartitionStore store;
        try {
            store = RocksPartitionStore.open(directory, options);
        } catch (CorruptStoreException e) {
            store = startAnew(directory, options, e);
        }
        return new ReplaceableStore(directory, options, store);
    }

    /** Opens the store of a node that is started for the first time, creating what is missing. */
    public static ReplaceableStore create(Path directory, RocksStoreOptions options)
            throws IOException {
        return new ReplaceableStore(
                directory, options, RocksPartitionStore.create(directory, options));
    }

    private static RocksPartitionStore startAnew(
            Path directory, RocksStoreOptions options, IOException damage) throws IOException {
        Path aside = aside(directory);
        LOG.error(
                "the store {} is damaged and begins anew; the other members of its groups fill it"
                        + " again. Until then its files are kept as {}. {}",
                directory,
                aside,
                damage.getMessage());
        if (Files.exists(directory)) {
            if (Files.exists(aside)) {
                delete(directory); // What was set aside first holds more.
            } else {
                Files.move(directory, aside, StandardCopyOption.ATOMIC_MOVE);
            }
            FileDisk.syncDirectory(directory.resolveSibling("."));
        }
        return RocksPartitionStore.create(directory, options);
    }

    private static Path aside(Path directory) {
        return directory.resolveSibling(directory.getFileName() + ASIDE_SUFFIX);
    }

    private static Path gone(Path directory) {
        return directory.resolveSibling(directory.getFileName() + GONE_SUFFIX);
    }

    private static void delete(Path directory) throws IOException {
        List<Path> entries;
        try (Stream<Path> all = Files.list(directory)) {
            entries = all.toList();
        }
        for (Path entry : entries) {
            Files.deleteIfExists(entry); // A store has no directories in its own.
        }
        Files.delete(directory);
    }

    @Override
    public void replace(IOException damage) throws IOException {
        use.writeLock().lock();
        try {
            store.closeWithoutFlush();
            store = startAnew(directory, options, damage);
            replaced = true;
        } finally {
            use.writeLock().unlock();
        }
    }

    @Override
    public boolean wasReplaced() {
        return replaced;
    }

    @Override
    public void whole() throws IOException {
        Path aside = aside(directory);
        Path gone = gone(directory);
        if (Files.exists(gone)) {
            delete(gone);
        }
        if (Files.exists(aside)) {
            Files.move(aside, gone, StandardCopyOption.ATOMIC_MOVE);
            FileDisk.syncDirectory(directory.resolveSibling("."));
            delete(gone);
        }
        replaced = false;
        LOG.info("the store {} is whole again", directory);
    }

    /** To be followed by {@link #leave}. */
    private RocksPartitionStore enter() {
        use.readLock().lock();
        return store;
    }

    private void leave() {
        use.readLock().unlock();
    }

    @Override
    public void write(List<StoreBatch> batches) throws IOException {
        try {
            enter().write(batches);
        } finally {
            leave();
        }
    }

    /** Never waits: while the store is being replaced, it is for another thread to do so. */
    @Override
    public MemoryRead getFromMemory(byte[] key) throws IOException {
        if (!use.readLock().tryLock()) {
            return new MemoryRead.OnDisk();
        }
        try {
            return store.getFromMemory(key);
        } finally {
            leave();
        }
    }

    @Override
    public Optional<StoreStatus> status() {
        if (!use.readLock().tryLock()) {
            return Optional.empty();
        }
        try {
            return store.status();
        } finally {
            leave();
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) throws IOException {
        try {
            return enter().get(key);
        } finally {
            leave();
        }
    }

    @Override
    public void scan(StoreRange range, ItemVisitor visitor) throws IOException {
        try {
            enter().scan(range, visitor);
        } finally {
            leave();
        }
    }

    @Override
    public void scanReverse(StoreRange range, ItemVisitor visitor) throws IOException {
        try {
            enter().scanReverse(range, visitor);
        } finally {
            leave();
        }
    }

    @Override
    public StoreSpace fitInto(long compactionRoomBytes) throws IOException {
        try {
            return enter().fitInto(compactionRoomBytes);
        } finally {
            leave();
        }
    }

    @Override
    public StoreView view() {
        try {
            return enter().view();
        } finally {
            leave();
        }
    }

    @Override
    public SortedMap<Long, StorePosition> appliedPositions() {
        try {
            return enter().appliedPositions();
        } finally {
            leave();
        }
    }

    @Override
    public SortedMap<Long, StorePosition> flush() throws IOException {
        try {
            return enter().flush();
        } finally {
            leave();
        }
    }

    @Override
    public StoreFile newFile() {
        try {
            return enter().newFile();
        } finally {
            leave();
        }
    }

    @Override
    public void ingest(StoreFile file) throws IOException {
        try {
            enter().ingest(file);
        } finally {
            leave();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            enter().close();
        } finally {
            leave();
        }
    }
}
