package dev.stator.storageengine.store;

import java.util.concurrent.atomic.LongAdder;

/**
 * Decides from how many files on level 0 is compacted. Each of its compactions rewrites the level
 * below, so fewer of them save writes. But each file slows every read down. A row saves about as
 * much as a get loses, so a store lets more files gather while it has fewer reads than written
 * rows.
 */
final class Level0Trigger {
    static final int FILES_WHILE_READ = 4;
    static final int FILES_WHILE_UNREAD = 10;

    /** A scan seeks in every file, where a get asks only its filter. */
    private static final int READS_OF_A_SCAN = 8;

    private final LongAdder reads = new LongAdder();
    private long rows;

    /** The counts between the last two flushes. */
    private long earlierRows;

    private long earlierReads;

    /** Any thread may call it. */
    void onGet() {
        reads.increment();
    }

    /** Any thread may call it. */
    void onScan() {
        reads.add(READS_OF_A_SCAN);
    }

    void onWrite(int count) {
        rows += count;
    }

    void onFlush() {
        earlierRows = rows;
        earlierReads = reads.sumThenReset();
        rows = 0;
    }

    /** Returns the number of files, by what was read and written since the last flush but one. */
    int files() {
        boolean isRead = earlierReads + reads.sum() >= earlierRows + rows;
        return isRead ? FILES_WHILE_READ : FILES_WHILE_UNREAD;
    }
}
