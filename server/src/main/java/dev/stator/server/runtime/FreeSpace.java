package dev.stator.server.runtime;

import dev.stator.storage.disk.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the disk of a data directory has room for more writes. Some room is kept, for what was
 * taken already: log and memory are still to become files, and compactions write before they
 * delete. So a disk that fills up ends writes before anything fails, and they go on when there is
 * room again.
 *
 * <p>Used by any thread. The system is asked ten times a second at most.
 */
public final class FreeSpace {
    /** What three nodes on one disk may write of what they have taken. */
    static final long RESERVE_BYTES = 256L << 20;

    /**
     * Where less than this part of what is kept is left, stores flush nothing: a store that finds
     * no room is of no use until its node starts again.
     */
    private static final int FLUSHING_PART = 2;

    /** Of a small disk a part is kept: a fifth. */
    private static final int RESERVED_PART = 5;

    private static final long LOOK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Logger LOG = LoggerFactory.getLogger(FreeSpace.class);

    /** Asks the system. */
    interface Gauge {
        DiskSpace look() throws IOException;
    }

    private final String name;
    private final Gauge gauge;
    private volatile long lookedAtNanos;
    private volatile DiskSpace last = new DiskSpace(0, 0);
    private volatile long spareBytes = Long.MAX_VALUE;
    private volatile boolean lowToFlush;

    FreeSpace(String name, Gauge gauge) {
        this.name = name;
        this.gauge = gauge;
        this.lookedAtNanos = System.nanoTime() - LOOK_EVERY_NANOS;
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
        lookNowAndThen();
        return spareBytes;
    }

    /** Whether a store can write what it has in memory. */
    public boolean hasRoomToFlush() {
        lookNowAndThen();
        return !lowToFlush;
    }

    /** All zero as long as the system has not told it. */
    DiskSpace space() {
        lookNowAndThen();
        return last;
    }

    private void lookNowAndThen() {
        long now = System.nanoTime();
        if (now - lookedAtNanos >= LOOK_EVERY_NANOS) {
            lookedAtNanos = now;
            look();
        }
    }

    private void look() {
        DiskSpace space;
        try {
            space = gauge.look();
        } catch (IOException e) {
            LOG.warn("{}: how much room there is cannot be told: {}", name, e.toString());
            return;
        }
        last = space;
        long reserveBytes = Math.min(RESERVE_BYTES, space.totalBytes() / RESERVED_PART);
        lowToFlush = space.freeBytes() < reserveBytes / FLUSHING_PART;
        boolean wasLow = spareBytes < 0;
        boolean isLow = space.freeBytes() < reserveBytes;
        spareBytes = space.freeBytes() - reserveBytes;
        if (isLow != wasLow) {
            if (isLow) {
                LOG.error(
                        "the disk of {} is full ({} MiB are free, which are kept for what was"
                                + " written): writes are refused until there is room; reads go on",
                        name,
                        space.freeBytes() >> 20);
            } else {
                LOG.warn("the disk of {} has room again: writes go on", name);
            }
        }
    }
}
