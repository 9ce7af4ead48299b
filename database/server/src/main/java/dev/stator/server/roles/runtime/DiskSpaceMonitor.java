package dev.stator.server.roles.runtime;

import dev.stator.storageengine.disk.DiskSpace;
import dev.stator.storageengine.disk.SpaceReserve;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storageengine.store.StoreSpace;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares out the free space of a node's disk. It limits what the store's compactions may write,
 * builds the {@link SpaceReserve} and releases it for the store, and has the WAL shrink while the
 * disk is full. It has a thread of its own, since the threads of WAL and store may wait for space.
 */
public final class DiskSpaceMonitor implements AutoCloseable {
    private static final long CHECK_EVERY_MILLIS = 250;

    /**
     * The reserve covers the two memtables, and this much for the logs and for RocksDB's own files.
     */
    private static final long RESERVE_EXTRA_BYTES = 32L << 20;

    /** A small store has a reserve of this many times its size. */
    private static final int STORE_SIZE_FACTOR = 4;

    /**
     * A reserve takes at most a sixteenth of the disk. So those of three nodes that share a disk
     * stay below the fifth that is kept free.
     */
    private static final int DISK_SIZE_DIVISOR = 16;

    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceMonitor.class);

    private final FreeSpace free;
    private final DiskFullRetry diskFullRetry;
    private final PartitionStore store;
    private final RecordLog log;
    private final long memtableBytes;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);
    private boolean hasWarned;

    public DiskSpaceMonitor(
            FreeSpace free,
            DiskFullRetry diskFullRetry,
            PartitionStore store,
            RecordLog log,
            long memtableBytes) {
        this.free = free;
        this.diskFullRetry = diskFullRetry;
        this.store = store;
        this.log = log;
        this.memtableBytes = memtableBytes;
    }

    public void start(String threadName) {
        thread.setName(threadName);
        thread.start();
    }

    private void run() {
        try {
            do {
                checkOrWarn();
            } while (!closing.await(CHECK_EVERY_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void checkOrWarn() {
        try {
            check();
            hasWarned = false;
        } catch (IOException e) {
            if (!hasWarned) {
                LOG.warn(
                        "{} cannot manage the space of its disk: {}",
                        thread.getName(),
                        e.toString());
            }
            hasWarned = true;
        }
    }

    void check() throws IOException {
        DiskSpace disk = free.space();
        if (disk.totalBytes() == 0) {
            store.fitInto(Long.MAX_VALUE / 2); // The free space is unknown.
            return;
        }
        StoreSpace stored = store.fitInto(free.compactionBudgetBytes());
        long missingBytes = 0;
        if (diskFullRetry.reserve().isPresent()) {
            missingBytes = adjustReserve(diskFullRetry.reserve().get(), stored, disk);
        }
        free.setExtraMargin(stored.compactionBytes(), missingBytes);
        if (free.isLow()) {
            log.shrink(disk.freeBytes());
        } else {
            diskFullRetry
                    .withoutWaiting()
                    .prepareWrites(); // An idle node has no write that would do so.
        }
    }

    /**
     * Grows or releases the reserve, and returns the bytes by which it is below its target size.
     */
    private long adjustReserve(SpaceReserve reserve, StoreSpace stored, DiskSpace disk)
            throws IOException {
        long wantedFreeBytes = stored.wantedBytes();
        if (diskFullRetry.storeWaits()) {
            // RocksDB tries to recover once a whole memtable fits.
            long flushBytes = Math.max(memtableBytes, stored.unflushedBytes());
            wantedFreeBytes = Math.max(wantedFreeBytes, flushBytes + SpaceReserve.FILE_BYTES);
        }
        long wantedBytes = reserveBytes(stored, disk);
        long freeBytes = disk.freeBytes();
        if (freeBytes < wantedFreeBytes) {
            while (freeBytes < wantedFreeBytes && reserve.release()) {
                freeBytes += SpaceReserve.FILE_BYTES;
            }
        } else if (reserve.sizeBytes() < wantedBytes
                && free.hasSpaceToFlush()
                && freeBytes >= wantedFreeBytes + 2 * SpaceReserve.FILE_BYTES) {
            reserve.grow();
        }
        return Math.max(0, wantedBytes - reserve.sizeBytes());
    }

    /** Returns the size that the reserve is to have, in whole files and one at least. */
    private long reserveBytes(StoreSpace stored, DiskSpace disk) {
        long bytes =
                Math.min(
                        STORE_SIZE_FACTOR * (stored.fileBytes() + stored.unflushedBytes()),
                        Math.min(
                                2 * memtableBytes + RESERVE_EXTRA_BYTES,
                                disk.totalBytes() / DISK_SIZE_DIVISOR));
        return Math.max(1, bytes / SpaceReserve.FILE_BYTES) * SpaceReserve.FILE_BYTES;
    }

    @Override
    public void close() {
        closing.countDown();
        try {
            if (thread.isAlive()) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
