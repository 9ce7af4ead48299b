package dev.stator.replication;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * The pages into which the logs of a shard copy their committed entries. A page is reused after a
 * truncation, so it stays in the old generation, and young collections do not copy what it holds.
 * Single owner.
 */
public final class LogPages {
    /** Pages that no log has needed for this long are given back to the heap. */
    static final long UNUSED_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** A page has 8 KiB with the default limits. It shrinks with them, for the simulator. */
    private static final int PAGES_OF_A_MESSAGE = 128;

    private static final int PAGE_BYTES_MIN = 16;

    private final int pageBytes;
    private final long freePagesMax;
    private final ArrayDeque<byte[]> freePages = new ArrayDeque<>();

    /** The lowest number of free pages since pages were last returned to the heap. */
    private int unused;

    private long releasedAtNanos;

    public LogPages(Limits limits, long nowNanos) {
        this.pageBytes = Math.max(PAGE_BYTES_MIN, limits.messageBytes() / PAGES_OF_A_MESSAGE);
        this.freePagesMax = limits.allLogsBytes() / pageBytes;
        this.releasedAtNanos = nowNanos;
    }

    int pageBytes() {
        return pageBytes;
    }

    /** Returns a page with arbitrary content. */
    byte[] acquire() {
        byte[] free = freePages.pollLast();
        unused = Math.min(unused, freePages.size());
        return free == null ? new byte[pageBytes] : free;
    }

    void release(byte[] page) {
        if (freePages.size() < freePagesMax) {
            freePages.addLast(page);
        }
    }

    public void onTick(long nowNanos) {
        if (nowNanos - releasedAtNanos >= UNUSED_NANOS_MAX) {
            releasedAtNanos = nowNanos;
            for (int i = 0; i < unused; i++) {
                freePages.removeFirst();
            }
            unused = freePages.size();
        }
    }
}
