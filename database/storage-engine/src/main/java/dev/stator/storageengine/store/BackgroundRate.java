package dev.stator.storageengine.store;

import java.util.concurrent.TimeUnit;

/**
 * Computes the rate limit for a store's flushes, compactions and file deletions. At full speed each
 * of them takes a processor and the disk from the clients. So the rate is low by default, and rises
 * with the write rate, the compaction debt, slowed reads, and a lack of disk space.
 */
final class BackgroundRate {
    static final long BYTES_PER_SECOND_MIN = 8L << 20;

    /**
     * The highest rate, which is more than two threads reach. It is not far more, since RocksDB
     * carries unused tokens over.
     */
    static final long BYTES_PER_SECOND_MAX = 2L << 30;

    /** A flush runs at this multiple of the rate of the writes that fill the next memtable. */
    private static final int WRITE_RATE_FACTOR = 8;

    /**
     * The time constant of the average write rate: writes of this age count 1/e. A member that
     * catches up writes in a burst.
     */
    private static final double RECENT_SECONDS = 2;

    /**
     * The time allowed for the pending compactions. A level that is too large slows no read down.
     */
    private static final int PENDING_SECONDS = 300;

    /**
     * The time allowed for reading the whole store. Deleted ranges do not count as pending bytes,
     * but must be read before their space is free.
     */
    private static final int WHOLE_STORE_SECONDS = 3_600;

    /** For how long gets count as reading files after one has done so. */
    private static final long READ_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Each file in level 0 beyond this number doubles the rate. */
    private static final int LEVEL0_FILES_NORMAL = Level0Trigger.FILES_WHILE_UNREAD + 2;

    /** From this many files in level 0 on, ingestion waits and the rate is the highest. */
    static final int LEVEL0_FILES_MAX = LEVEL0_FILES_NORMAL + 6;

    /**
     * With less free space the rate is the highest, since the space that compactions free is needed
     * at once.
     */
    static final long FREE_BYTES_MIN = 1L << 30;

    /**
     * The rate while tombstones or many files in level 0 slow reads down. The upper levels are
     * compacted in seconds at this rate.
     */
    static final long BYTES_PER_SECOND_URGENT = 64L << 20;

    /**
     * How long compaction stays urgent: enough for the next flush and the compactions that follow
     * it.
     */
    private static final long URGENT_NANOS = TimeUnit.SECONDS.toNanos(60);

    /**
     * Compaction becomes urgent with this many more deletes than puts within {@link #URGENT_NANOS}.
     * Transactions delete as many rows as they put, and would keep it urgent for good.
     */
    private static final long URGENT_DELETES = 10_000;

    /**
     * A store's outstanding work, and the space for it.
     *
     * @param level0Files the files in level 0, which every read checks
     * @param level0Trigger from how many files on RocksDB compacts level 0
     * @param pendingBytes what compactions must write until all levels have their target size
     * @param storedBytes the size of all files
     * @param freeBytes the disk's free space
     */
    record Debt(
            long level0Files,
            int level0Trigger,
            long pendingBytes,
            long storedBytes,
            long freeBytes) {
        boolean lacksSpace() {
            return freeBytes < FREE_BYTES_MIN;
        }
    }

    private double recentBytes;
    private long writtenAtNanos;
    private long netDeletes;
    private long deletesSinceNanos;
    private long urgentUntilNanos;
    private long readUntilNanos;

    BackgroundRate(long nowNanos) {
        writtenAtNanos = nowNanos;
        deletesSinceNanos = nowNanos;
        urgentUntilNanos = nowNanos;
        readUntilNanos = nowNanos;
    }

    /** Notes that a get has read a file, after checking all files in level 0. */
    void onRead(long nowNanos) {
        readUntilNanos = nowNanos + READ_NANOS;
    }

    void onRows(int puts, int deletes, long nowNanos) {
        if (nowNanos - deletesSinceNanos > URGENT_NANOS) {
            netDeletes = 0;
            deletesSinceNanos = nowNanos;
        }
        netDeletes = Math.max(0, netDeletes + deletes - puts);
        if (deletes > puts && netDeletes >= URGENT_DELETES) {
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
     * Returns the current rate.
     *
     * @param flushBytes the size of a running flush, which should take a second, or two beside a
     *     compaction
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
        boolean slowsGets =
                nowNanos - readUntilNanos < 0 && debt.level0Files() >= debt.level0Trigger();
        long urgent =
                nowNanos - urgentUntilNanos < 0
                        ? BYTES_PER_SECOND_URGENT
                        : slowsGets ? forGets(debt) : 0;
        long baseRate = bounded(Math.max(Math.max(needed, urgent), flushBytes));
        return bounded(baseRate << Math.max(0, debt.level0Files() - LEVEL0_FILES_NORMAL));
    }

    /** One more file slows gets less than a fast compaction does, so the rate rises with each. */
    private static long forGets(Debt debt) {
        long beyondTrigger = debt.level0Files() - debt.level0Trigger();
        return Math.min(BYTES_PER_SECOND_URGENT, BYTES_PER_SECOND_MIN << beyondTrigger);
    }

    private static long bounded(long bytesPerSecond) {
        return Math.clamp(bytesPerSecond, BYTES_PER_SECOND_MIN, BYTES_PER_SECOND_MAX);
    }
}
