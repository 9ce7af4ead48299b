package dev.stator.replication;

/**
 * How a member catches up with entries that its leader's log has cut, and the leader's node has
 * kept in files: one message at a time, each read when the one before is confirmed.
 */
final class BacklogCursor {
    private boolean isUsed;
    private boolean awaitsRead;

    /** Where files began that did not reach back as far as was wanted. */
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

    /** The member has all that was cut: what it lacks next is not compared with what it lacked. */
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
     * Whether files that begin later than wanted are worth one try. A member whose last entries
     * were never committed asks for all of their ballot, though it may have most of it.
     */
    boolean tryOnce(long firstLsn) {
        boolean isNew = firstLsn != triedLsn;
        triedLsn = firstLsn;
        return isNew;
    }

    /** Whether the member lacks as much as a period ago: the log grows faster than it is sent. */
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
