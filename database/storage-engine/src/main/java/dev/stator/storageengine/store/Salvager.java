package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.storageengine.disk.DiskSpace;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Salvage} of a store on a thread of its own, beside the store's writes. A salvage
 * that fails begins again after a pause, or as soon as a full disk has enough space.
 */
final class Salvager {
    private static final Logger LOG = LoggerFactory.getLogger(Salvager.class);
    private static final long PAUSE_MILLIS = TimeUnit.SECONDS.toMillis(30);
    private static final long SPACE_CHECK_MILLIS = 250;

    /** The copy leaves this much of the disk free, or as much as it takes if that is less. */
    private static final long FREE_BYTES = 1L << 30;

    /** Puts the complete copy in the place of the damaged store. */
    interface Exchange {
        void run() throws IOException;
    }

    private final RocksPartitionStore damaged;
    private final StoreDirectories directories;
    private final RocksStoreOptions options;
    private final Lock writing;

    /** Guarded by {@link #writing}; null between two attempts. */
    private @Nullable Salvage salvage;

    private @Nullable IOException failure;
    private volatile boolean stopped;
    private boolean ended;

    /**
     * Prepares a salvage.
     *
     * @param writing the lock that is held for each change of the damaged store
     */
    Salvager(
            RocksPartitionStore damaged,
            StoreDirectories directories,
            RocksStoreOptions options,
            Lock writing) {
        this.damaged = damaged;
        this.directories = directories;
        this.options = options;
        this.writing = writing;
    }

    void start(Exchange exchange) {
        Thread.ofPlatform().daemon().name("store-salvage").start(() -> run(exchange));
    }

    private void run(Exchange exchange) {
        try {
            damaged.stopCompacting();
            while (!stopped) {
                boolean hadSpace = hasSpace();
                if (attempt(exchange)) {
                    return;
                }
                pause(!hadSpace || !hasSpace());
            }
        } finally {
            synchronized (this) {
                ended = true;
                notifyAll();
            }
        }
    }

    /** Returns whether there is nothing more to try. */
    private boolean attempt(Exchange exchange) {
        try {
            copy(exchange);
            return true;
        } catch (IOException e) {
            if (!stopped) {
                LOG.error(
                        "the store {} is not salvaged yet: {}",
                        directories.store(),
                        e.getMessage());
            }
            return !damaged.isOpen();
        }
    }

    /** Makes the copy, and runs the exchange before the damaged store can change again. */
    void copy(Exchange exchange) throws IOException {
        if (!hasSpace()) {
            throw new StoreFullException(
                    "a copy needs %d MiB free on its disk"
                            .formatted(Math.ceilDiv(neededBytes(), 1 << 20)));
        }
        try (Salvage copy = new Salvage(damaged, directories.salvaging(), options)) {
            writing.lock();
            try {
                failure = null;
                copy.begin();
                salvage = copy;
                while (copy.step()) {
                    writing.unlock(); // The lock is fair: a write that waits comes first.
                    writing.lock();
                    checkRunning();
                }
                copy.finish();
                exchange.run();
            } finally {
                salvage = null;
                writing.unlock();
            }
        } finally {
            directories.deleteSalvaging();
        }
    }

    boolean hasSpace() {
        return DiskSpace.mayTake(directories.store(), neededBytes());
    }

    private long neededBytes() {
        File directory = directories.store().toFile();
        File[] files = Objects.requireNonNullElse(directory.listFiles(), new File[0]);
        long bytes = Arrays.stream(files).mapToLong(File::length).sum();
        return bytes + Math.min(bytes, FREE_BYTES);
    }

    private void checkRunning() throws IOException {
        if (failure != null) {
            throw failure;
        }
        if (stopped || Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the salvage was stopped");
        }
    }

    /** Passes on batches that the damaged store has written. The caller holds the lock. */
    void follow(List<StoreBatch> batches) {
        try {
            if (salvage != null && failure == null) {
                salvage.follow(batches);
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    /**
     * Notes that the damaged store has ingested rows from this key on. The caller holds the lock.
     */
    void ingested(byte[] firstKey) {
        if (salvage != null) {
            salvage.rewindTo(firstKey);
        }
    }

    private synchronized void pause(boolean waitsForSpace) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
        try {
            while (!stopped && endNanos - System.nanoTime() > 0 && !(waitsForSpace && hasSpace())) {
                wait(SPACE_CHECK_MILLIS);
            }
        } catch (InterruptedException e) {
            stopped = true;
        }
    }

    /** Waits until the store is exchanged, or this was stopped. */
    synchronized void awaitEnd() throws InterruptedIOException {
        try {
            while (!ended) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("while the store was being salvaged");
        }
    }

    synchronized void stop() {
        stopped = true;
        notifyAll();
    }
}
