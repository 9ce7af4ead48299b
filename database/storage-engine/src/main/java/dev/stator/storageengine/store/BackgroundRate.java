package dev.stator.storageengine.store;

import java.util.concurrent.TimeUnit;

/**
 * How many bytes a second the flushes and compactions of a store may read and write, and how many
 * of old files it may delete. At full speed each of these takes a processor and the disk from the
 * clients for as long as it lasts. So they are spread over time while nothing is at stake, and
 * become faster with whatever is.
 */
final class BackgroundRate {
    static final long BYTES_PER_SECOND_MIN = 8L << 20;

    /** More than two threads can do. RocksDB keeps what a period has not used, so not far more. */
    static final long BYTES_PER_SECOND_MAX = 2L << 30;

    /** A flush is that much faster than the writes that fill the next memtable. */
    private static final int WRITE_RATE_FACTOR = 8;

    /** Writes of so long ago count for 1/e. A member that catches up writes in a burst. */
    private static final double RECENT_SECONDS = 2;

    /** A level that is too large slows no read down, so its compactions can take their time. */
    private static final int PENDING_SECONDS = 300;

    /** Deleted ranges are no pending bytes, and are read before their room is free. */
    private static final int WHOLE_STORE_SECONDS = 3_600;

    /**
     * RocksDB compacts level 0 from here on. While gets read files, each further one doubles the
     * rate.
     */
    static final int LEVEL0_FILES_DUE = 4;

    /** A get that has read a file counts for so long. */
    private static final long READ_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Each further one doubles the rate. */
    private static final int LEVEL0_FILES_NORMAL = 8;

    /** Copies wait from here on, and the rate is the highest. RocksDB slows writes from 20 on. */
    static final int LEVEL0_FILES_MAX = 12;

    /** With less room on the disk, what compactions free is needed at once. */
    static final long FREE_BYTES_MIN = 1L << 30;

    /**
     * While tombstones or level 0 slow reads down. The upper levels are compacted in seconds at
     * this rate.
     */
    static final long BYTES_PER_SECOND_URGENT = 64L << 20;

    /** Long enough for the next flush to come, and for the compactions that follow it. */
    private static final long URGENT_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** So many deletes within the time of a hurry begin one. */
    private static final long URGENT_DELETES = 10_000;

    /**
     * What a store has to do, and its room for that.
     *
     * @param level0Files of level 0, which every read asks
     * @param pendingBytes that compactions have to write until all levels have their size
     * @param storedBytes in all files
     * @param freeBytes of the disk
     */
    record Debt(long level0Files, long pendingBytes, long storedBytes, long freeBytes) {
        boolean lacksSpace() {
            return freeBytes < FREE_BYTES_MIN;
        }
    }

    private double recentBytes;
    private long writtenAtNanos;
    private long deletes;
    private long deletesSinceNanos;
    private long urgentUntilNanos;
    private long readUntilNanos;

    BackgroundRate(long nowNanos) {
        writtenAtNanos = nowNanos;
        deletesSinceNanos = nowNanos;
        urgentUntilNanos = nowNanos;
        readUntilNanos = nowNanos;
    }

    /** A get has read a file, after it has asked all those of level 0. */
    void onRead(long nowNanos) {
        readUntilNanos = nowNanos + READ_NANOS;
    }

    void onDeletes(int count, long nowNanos) {
        if (nowNanos - deletesSinceNanos > URGENT_NANOS) {
            deletes = 0;
            deletesSinceNanos = nowNanos;
        }
        deletes += count;
        if (count > 0 && deletes >= URGENT_DELETES) {
            makeUrgent(nowNanos);
        }
    }

    void makeUrgent(long nowNanos) {
        urgentUntilNanos = nowNanos + URGENT_NANOS;
    }

    void onWrite(long bytes, long nowNanos) {
        recentBytes = recentBytes(nowNanos) + bytes;
        writtenAtNanos = nowNanos;
    }

    private double recentBytes(long nowNanos) {
        return recentBytes * Math.exp((writtenAtNanos - nowNanos) / 1e9 / RECENT_SECONDS);
    }

    /**
     * @param flushBytes of a flush under way, which is to take a second, or two beside a compaction
     */
    long bytesPerSecond(Debt debt, long flushBytes, long nowNanos) {
        if (debt.lacksSpace() || debt.level0Files() >= LEVEL0_FILES_MAX) {
            return BYTES_PER_SECOND_MAX;
        }
        long written = (long) (recentBytes(nowNanos) / RECENT_SECONDS);
        long needed =
                written * WRITE_RATE_FACTOR
                        + debt.pendingBytes() / PENDING_SECONDS
                        + debt.storedBytes() / WHOLE_STORE_SECONDS;
        boolean slowsGets = nowNanos - readUntilNanos < 0 && debt.level0Files() >= LEVEL0_FILES_DUE;
        long urgent = slowsGets || nowNanos - urgentUntilNanos < 0 ? BYTES_PER_SECOND_URGENT : 0;
        long baseRate = bounded(Math.max(Math.max(needed, urgent), flushBytes));
        int normalFiles = slowsGets ? LEVEL0_FILES_DUE : LEVEL0_FILES_NORMAL;
        return bounded(baseRate << Math.max(0, debt.level0Files() - normalFiles));
    }

    private static long bounded(long bytesPerSecond) {
        return Math.clamp(bytesPerSecond, BYTES_PER_SECOND_MIN, BYTES_PER_SECOND_MAX);
    }
}
