package dev.stator.server.roles.runtime;

import dev.stator.storageengine.disk.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the disk of a data directory has space for more writes.
 *
 * <p>Accepted writes need more space later: the log and the memtables have yet to become files, and
 * compactions write before they delete. So the node keeps a margin free. Below the margin it
 * refuses writes, before any file operation fails. Below half of the margin it also postpones
 * flushes. Writes resume once somewhat more than the margin is free. {@link DiskFullRetry} handles
 * a disk that another program has filled.
 *
 * <p>Any thread may use this class. It asks the file system at most ten times a second.
 */
public final class FreeSpace {
    /** The margin covers the accepted writes of three nodes that share a disk. */
    static final long MARGIN_BYTES = 256L << 20;

    /**
     * With less than half of the margin free, the store is flushed only to delete tables. A store
     * that runs out of space accepts no writes until it has recovered.
     */
    private static final int FLUSH_DIVISOR = 2;

    /** The margin is at most a fifth of the disk. */
    private static final int MARGIN_DIVISOR = 5;

    /**
     * Writes resume when a further sixteenth of the margin is free, because the free space
     * fluctuates.
     */
    private static final int HYSTERESIS_DIVISOR = 16;

    /** Compactions may always use a quarter of the free space, so that small ones continue. */
    private static final int COMPACTION_DIVISOR = 4;

    private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Logger LOG = LoggerFactory.getLogger(FreeSpace.class);

    /** Reads the free space from the file system. */
    interface SpaceGauge {
        DiskSpace measure() throws IOException;
    }

    private final String name;
    private final SpaceGauge gauge;
    private volatile long measuredAtNanos;
    private volatile DiskSpace last = new DiskSpace(0, 0);
    private volatile long spareBytes = Long.MAX_VALUE;
    private volatile boolean isTooLowToFlush;
    private volatile long compactionBytes;
    private volatile long missingReserveBytes;

    FreeSpace(String name, SpaceGauge gauge) {
        this.name = name;
        this.gauge = gauge;
        this.measuredAtNanos = System.nanoTime() - REFRESH_NANOS;
    }

    public static FreeSpace of(Path directory) {
        return new FreeSpace(directory.toString(), () -> DiskSpace.of(directory));
    }

    /** Returns whether new writes should be refused. */
    public boolean isLow() {
        return spareBytes() < 0;
    }

    /**
     * Returns the free bytes beyond the margin. The result is negative while writes are refused.
     */
    public long spareBytes() {
        refreshIfDue();
        return spareBytes;
    }

    /** Returns whether the store has space to flush its memtables. */
    public boolean hasSpaceToFlush() {
        refreshIfDue();
        return !isTooLowToFlush;
    }

    /** Returns the bytes that compactions may write without using the space that flushes need. */
    long compactionBudgetBytes() {
        DiskSpace space = space();
        return Math.max(
                space.freeBytes() - marginBytes(space, 0) / FLUSH_DIVISOR,
                space.freeBytes() / COMPACTION_DIVISOR);
    }

    /**
     * Adds to the margin the size of one compaction, and the bytes that the {@code SpaceReserve}
     * lacks. So the space that is freed by releasing that reserve does not let writes resume.
     */
    void setExtraMargin(long compactionBytes, long missingReserveBytes) {
        this.compactionBytes = compactionBytes;
        this.missingReserveBytes = missingReserveBytes;
    }

    private static long marginBytes(DiskSpace space, long compactionBytes) {
        return Math.min(MARGIN_BYTES + compactionBytes, space.totalBytes() / MARGIN_DIVISOR);
    }

    /** Returns the last measurement, or zeros until one has succeeded. */
    DiskSpace space() {
        refreshIfDue();
        return last;
    }

    private void refreshIfDue() {
        long now = System.nanoTime();
        if (now - measuredAtNanos >= REFRESH_NANOS) {
            measuredAtNanos = now;
            refresh();
        }
    }

    private void refresh() {
        DiskSpace space;
        try {
            space = gauge.measure();
        } catch (IOException e) {
            LOG.warn("{}: the free space cannot be read: {}", name, e.toString());
            return;
        }
        last = space;
        long marginBytes = marginBytes(space, compactionBytes) + missingReserveBytes;
        isTooLowToFlush = space.freeBytes() < marginBytes(space, 0) / FLUSH_DIVISOR;
        boolean wasLow = spareBytes < 0;
        if (wasLow) {
            marginBytes += marginBytes(space, 0) / HYSTERESIS_DIVISOR;
        }
        boolean isLow = space.freeBytes() < marginBytes;
        spareBytes = space.freeBytes() - marginBytes;
        if (isLow != wasLow) {
            if (isLow) {
                LOG.error(
                        "the disk of {} is full ({} MiB are free, which are kept for what was"
                                + " written): writes are refused until there is room; reads continue",
                        name,
                        space.freeBytes() >> 20);
            } else {
                LOG.warn("the disk of {} has room again: writes are accepted", name);
            }
        }
    }
}
