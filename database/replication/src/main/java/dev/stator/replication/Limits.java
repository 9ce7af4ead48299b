package dev.stator.replication;

/**
 * How much replication sends and keeps at a time. None of it decides what is right, so that the
 * simulator can make it small: what a message or a log holds no more then happens all the time.
 *
 * @param messagesInFlight on their way to one follower at most; further entries wait and go
 *     together
 * @param messageBytes of entries in one message; a single larger entry goes alone
 * @param uncommittedEntries that are proposed and not committed; beyond it a proposal is turned
 *     away
 * @param uncommittedBytes of such entries, likewise
 * @param retainedBytes up to which a log is kept for members that lag; then they need a snapshot
 * @param catchUpBytes up to which a log is kept for a member that gets a snapshot, until it has
 *     caught up; beyond half of it writers are slowed down
 * @param allLogsBytes of the logs of all groups of a shard together; beyond it the longest are cut,
 *     whoever lags
 * @param snapshotChunkBytes of items in one message of a snapshot; the last one may exceed it
 */
public record Limits(
        int messagesInFlight,
        int messageBytes,
        int uncommittedEntries,
        long uncommittedBytes,
        long retainedBytes,
        long catchUpBytes,
        long allLogsBytes,
        int snapshotChunkBytes) {
    private static final int HEAP_PART = 8;
    private static final int UNSYNCED_HEAP_PART = 32;
    private static final int SHORT_PART = 16;
    private static final int UNSYNCED_TIMES = 8;

    public static final Limits DEFAULT =
            new Limits(16, 1 << 20, 16_384, 8L << 20, 16L << 20, 64L << 20, 256L << 20, 512 << 10);

    public Limits {
        if (messagesInFlight < 1
                || messageBytes < 1
                || uncommittedEntries < 1
                || uncommittedBytes < 1
                || retainedBytes < 0
                || catchUpBytes < 1
                || allLogsBytes < 0
                || snapshotChunkBytes < 1) {
            throw new IllegalArgumentException("nothing could be sent");
        }
    }

    /** Of the entries of all groups that are on their way to one node. */
    long windowBytes() {
        return 2 * uncommittedBytes;
    }

    /** Of a message to a node whose window is full. */
    int shortMessageBytes() {
        return Math.max(1, messageBytes / SHORT_PART);
    }

    /** Of a shard's records that wait for the WAL; beyond it the shard takes no entries. */
    public long unsyncedBytes() {
        return UNSYNCED_TIMES * uncommittedBytes;
    }

    /**
     * The same, with an eighth of a heap at most for one log, and for all together; and with a 32nd
     * for what waits for the WAL, which the uncommitted entries and the windows follow.
     */
    public Limits within(long heapBytes) {
        return new Limits(
                messagesInFlight,
                messageBytes,
                uncommittedEntries,
                Math.min(uncommittedBytes, heapBytes / UNSYNCED_HEAP_PART / UNSYNCED_TIMES),
                retainedBytes,
                Math.min(catchUpBytes, heapBytes / HEAP_PART),
                Math.min(allLogsBytes, heapBytes / HEAP_PART),
                snapshotChunkBytes);
    }
}
