package dev.stator.replication;

/**
 * Tracks a member that catches up from the backlog: entries that the leader has truncated from its
 * log, and keeps in files. The next message is read when the member has acknowledged the previous
 * one.
 */
final class BacklogCursor {
    private boolean isUsed;
    private boolean awaitsRead;

    /** The LSN at which the backlog began when it last lacked the requested entry. */
    private long triedLsn = -1;

    private boolean wasChecked;
    private long checkedAtNanos;
    private long missingEntries;

    /** Whether the member's next entries come from files. */
    boolean isUsed() {
        return isUsed;
    }

    boolean awaitsRead() {
        return awaitsRead;
    }

    void begin() {
        isUsed = true;
    }

    void end() {
        isUsed = false;
        awaitsRead = false;
    }

    /** Resets the measured lag, because the member has all truncated entries. */
    void caughtUp() {
        wasChecked = false;
    }

    void readBegins() {
        awaitsRead = true;
    }

    void readEnds() {
        awaitsRead = false;
    }

    /**
     * Returns true once for each backlog that begins later than requested. It may suffice: a member
     * whose last entries were never committed asks for all entries of their ballot, though it may
     * have most of them.
     */
    boolean tryOnce(long firstLsn) {
        boolean isNew = firstLsn != triedLsn;
        triedLsn = firstLsn;
        return isNew;
    }

    /**
     * Returns whether the member's lag has not shrunk within a period, so that it would never catch
     * up.
     */
    boolean fallsBehind(long missing, long periodNanos, long nowNanos) {
        long elapsedNanos = nowNanos - checkedAtNanos;
        if (wasChecked && elapsedNanos < periodNanos) {
            return false;
        }
        boolean falls = wasChecked && elapsedNanos < 2 * periodNanos && missing >= missingEntries;
        wasChecked = true;
        checkedAtNanos = nowNanos;
        missingEntries = missing;
        return falls;
    }
}
