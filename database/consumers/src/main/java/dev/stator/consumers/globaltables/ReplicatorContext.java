package dev.stator.consumers.globaltables;

import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.operations.context.RemoteRegions;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** What all global tables of a process share. */
final class ReplicatorContext {
    private static final long DAILY_PAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int PAGES_PER_ROUND_MIN = 100;

    static final long IDLE_WATERMARK_MILLIS_MAX = 60_000;
    private static final long IDLE_WATERMARK_MILLIS_MIN = 3_000;
    private static final long IDLE_WATERMARK_MILLIS_PER_TABLE = 450;

    final ConsumerPort port;
    final ConsumerTable table;
    final RemoteRegions remoteRegions;
    final SendMemory streamMemory;

    /** A pass holds its page while it waits for the stream, so the two cannot share memory. */
    final SendMemory passMemory;

    final long roundMillis;

    /** The period of polls while nothing happens. */
    long idlePollMillis;

    /**
     * How many tables this region shares with each other one. Both regions have the same number.
     */
    Map<String, Integer> sharedTables = Map.of();

    private long nextDailyPageNanos;

    ReplicatorContext(
            ConsumerPort port,
            ConsumerTable table,
            RemoteRegions remoteRegions,
            long memoryBytes,
            long roundMillis) {
        this.port = port;
        this.table = table;
        this.remoteRegions = remoteRegions;
        streamMemory = new SendMemory(memoryBytes / 2);
        passMemory = new SendMemory(memoryBytes / 2);
        this.roundMillis = roundMillis;
        nextDailyPageNanos = port.nowNanos();
    }

    /** Runs the task at its turn. The daily passes of all tables read one page after the other. */
    void paceDaily(Runnable page) {
        long waitNanos = Math.max(0, nextDailyPageNanos - port.nowNanos());
        long shortNanos = TimeUnit.MILLISECONDS.toNanos(roundMillis) / PAGES_PER_ROUND_MIN;
        nextDailyPageNanos = port.nowNanos() + waitNanos + Math.min(DAILY_PAGE_NANOS, shortNanos);
        port.after(waitNanos, page);
    }

    /**
     * Returns the period of an idle table's watermarks, which show the remote region that it lacks
     * no write. The period grows with the number of shared tables.
     */
    long idleWatermarkMillis(String region) {
        return Math.clamp(
                sharedTables.getOrDefault(region, 0) * IDLE_WATERMARK_MILLIS_PER_TABLE,
                IDLE_WATERMARK_MILLIS_MIN,
                IDLE_WATERMARK_MILLIS_MAX);
    }

    long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(port.nowNanos() - nanos);
    }

    /** Returns a time that is longer ago than any period. */
    long longAgoNanos() {
        return port.nowNanos() - TimeUnit.DAYS.toNanos(1);
    }
}
