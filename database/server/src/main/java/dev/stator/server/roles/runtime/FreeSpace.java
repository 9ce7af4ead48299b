package dev.stator.server.roles.runtime;

import dev.stator.storageengine.disk.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the disk of a data directory has room for more writes. Some room is kept, for what was
 * taken already: log and memory are still to become files, and compactions write before they
 * delete. So a disk that fills up ends writes before anything fails, and they go on when there is
 * room again. {@link DiskFullRetry} deals with a disk that another program has filled.
 *
 * <p>Used by any thread. The system is asked ten times a second at most.
 */
public final class FreeSpace {
    /** What three nodes on one disk may write of what they have taken. */
    static final long MARGIN_BYTES = 256L << 20;

    /**
     * Where less than this part of that is left, the store is flushed only to delete tables: one
     * that finds no room takes no writes until it has recovered.
     */
    private static final int FLUSH_DIVISOR = 2;

    /** Of a small disk a part is kept: a fifth. */
    private static final int MARGIN_DIVISOR = 5;

    /** Writes go on when this part more is free: files come and go all the time. */
    private static final int HYSTERESIS_DIVISOR = 16;

    /** Compactions may always take this part of what is free, so that small ones go on. */
    private static final int COMPACTION_DIVISOR = 4;

    private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Logger LOG = LoggerFactory.getLogger(FreeSpace.class);

    /** Asks the system. */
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

    /** Whether no more writes should be taken. */
    public boolean isLow() {
        return spareBytes() < 0;
    }

    /** What is free beyond the room that is kept; below zero where writes are refused. */
    public long spareBytes() {
        refreshIfDue();
        return spareBytes;
    }

    /** Whether a store can write what it has in memory. */
    public boolean hasSpaceToFlush() {
        refreshIfDue();
        return !isTooLowToFlush;
    }

    /** What compactions may write without taking the room that flushes need. */
    long compactionBudgetBytes() {
        DiskSpace space = space();
        return Math.max(
                space.freeBytes() - marginBytes(space, 0) / FLUSH_DIVISOR,
                space.freeBytes() / COMPACTION_DIVISOR);
    }

    /**
     * Keeps room for one compaction and for what the reserve lacks. So writes do not go on because
     * the reserve was released.
     */
    void setExtraMargin(long compactionBytes, long missingReserveBytes) {
        this.compactionBytes = compactionBytes;
        this.missingReserveBytes = missingReserveBytes;
    }

    private static long marginBytes(DiskSpace space, long compactionBytes) {
        return Math.min(MARGIN_BYTES + compactionBytes, space.totalBytes() / MARGIN_DIVISOR);
    }

    /** All zero as long as the system has not told it. */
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
