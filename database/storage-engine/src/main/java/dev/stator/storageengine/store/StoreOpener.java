package dev.stator.storageengine.store;

import dev.stator.storageengine.disk.DiskSpace;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the directory of a {@link ReplaceableStore}, whatever damage and a full disk have left of
 * it. RocksDB writes files when it opens for writes, and none when it opens read-only.
 */
record StoreOpener(StoreDirectories directories, RocksStoreOptions options) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreOpener.class);

    /**
     * With less free space the store is not opened for writes, because a failed attempt leaves
     * files behind.
     */
    private static final long OPENING_BYTES_MIN = 512 << 10;

    /**
     * A store that a start has opened.
     *
     * @param damage is present if the store is read-only, and its salvage has found no space
     */
    record Opened(RocksPartitionStore store, Optional<IOException> damage) {}

    /** See {@link ReplaceableStore#check}. */
    void check() throws IOException {
        Path directory = directories.present();
        if (!Files.exists(directory)) {
            return;
        }
        if (!Files.isWritable(directory)) {
            throw new AccessDeniedException(directory.toString());
        }
        try {
            RocksPartitionStore.openReadOnly(directory, options).closeWithoutFlush();
        } catch (CorruptStoreException e) {
            LOG.debug("the store {} is to be salvaged: {}", directory, e.getMessage());
        }
    }

    /** See {@link ReplaceableStore#open}. */
    Opened openAtStart() throws IOException {
        directories.deleteSalvaging();
        RocksStoreFile.deleteAllIn(directories.store());
        try {
            return new Opened(openIntact(), Optional.empty());
        } catch (CorruptStoreException e) {
            return salvageOrStartEmpty(e);
        }
    }

    /**
     * Opens the store, or the complete copy that takes its place. On a full disk the result is
     * read-only.
     */
    RocksPartitionStore openIntact() throws IOException {
        try {
            directories.finishExchange();
            checkSpace();
            return RocksPartitionStore.open(directories.store(), options);
        } catch (IOException e) {
            if (!lacksSpace(e)) {
                throw e;
            }
            RocksPartitionStore readOnly =
                    RocksPartitionStore.openReadOnly(directories.present(), options);
            LOG.error(
                    "the store {} is read-only until there is room: {}",
                    directories.store(),
                    e.getMessage());
            return readOnly;
        }
    }

    void checkSpace() throws IOException {
        if (!DiskSpace.mayTake(directories.store(), OPENING_BYTES_MIN)) {
            throw new StoreFullException(
                    "the store needs %d KiB free to open".formatted(OPENING_BYTES_MIN >> 10));
        }
    }

    boolean lacksSpace(IOException failure) {
        return failure instanceof StoreFullException
                || (!(failure instanceof CorruptStoreException)
                        && DiskSpace.isExhaustedBy(failure, directories.store()));
    }

    private Opened salvageOrStartEmpty(IOException damage) throws IOException {
        RocksPartitionStore damaged;
        try {
            damaged = RocksPartitionStore.openDamaged(directories.present(), options);
        } catch (CorruptStoreException e) {
            return startEmpty(damage);
        }
        Salvager salvager = new Salvager(damaged, directories, options, new ReentrantLock());
        if (!salvager.hasSpace()) {
            return new Opened(damaged, Optional.of(damage));
        }
        logSalvage(damage);
        try {
            salvager.copy(directories::completeSalvage);
        } catch (IOException e) {
            if (lacksSpace(e)) {
                return new Opened(damaged, Optional.of(damage));
            }
            damaged.closeWithoutFlush();
            throw e;
        }
        damaged.closeWithoutFlush();
        Path aside = directories.nextAsideOfSalvage();
        RocksPartitionStore salvaged = openIntact();
        if (salvaged.hasLostAllRows() && !salvaged.isReadOnly()) {
            salvaged.closeWithoutFlush(); // Snapshots fill a store faster than repairs do.
            return startEmpty(damage);
        }
        logSalvaged(salvaged, aside);
        return new Opened(salvaged, Optional.empty());
    }

    /**
     * Sets the store aside, and creates an empty one. Space is checked first, or each attempt would
     * set the remains of the last one aside.
     */
    private Opened startEmpty(IOException damage) throws IOException {
        checkSpace();
        LOG.error(
                "the store {} is damaged and starts empty; the other replicas of its partitions rebuild it. Until then its files are kept as {}. {}",
                directories.store(),
                directories.setAside(),
                damage.getMessage());
        return new Opened(
                RocksPartitionStore.create(directories.store(), options), Optional.empty());
    }

    void logSalvage(IOException damage) {
        LOG.error(
                "the store {} has a damaged file; what is intact is copied into a new store. {}",
                directories.store(),
                damage.getMessage());
    }

    void logSalvaged(RocksPartitionStore salvaged, Path aside) {
        LOG.warn(
                "the store {} is salvaged, and lacks {} ranges of keys. Its old files are kept as {}"
                        + " until other replicas have supplied these",
                directories.store(),
                salvaged.unreadable().keys().ranges().size(),
                aside);
    }
}
