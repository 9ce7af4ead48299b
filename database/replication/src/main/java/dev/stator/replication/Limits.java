package dev.stator.replication;

/**
 * Bounds what replication sends and retains. Correctness depends on none of the values, so the
 * simulator shrinks them to reach the bounds often.
 *
 * @param messagesInFlight the most messages in flight to one follower; further entries wait and are
 *     batched
 * @param messageBytes the size of the entries in one message; a larger entry is sent alone
 * @param uncommittedEntries the number of uncommitted entries at which proposals are refused
 * @param uncommittedBytes the same bound in bytes
 * @param retainedBytes the log size that is retained for lagging members; beyond it they need a
 *     snapshot
 * @param catchUpBytes the log size that is retained for a member that catches up from a snapshot;
 *     beyond half of it writers are slowed down
 * @param allLogsBytes the size of all logs of a shard; beyond it the longest are truncated, even if
 *     members lag
 * @param snapshotChunkBytes the size of the items in one snapshot message; the last item may exceed
 *     it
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

    /** Returns the bound on the entries of all groups that are in flight to one node. */
    long windowBytes() {
        return 2 * uncommittedBytes;
    }

    /** Returns the size of a message to a node whose window is full. */
    int shortMessageBytes() {
        return Math.max(1, messageBytes / SHORT_PART);
    }

    /**
     * Returns the bound on a shard's records that wait for the WAL. Beyond it the shard accepts no
     * entries.
     */
    public long unsyncedBytes() {
        return UNSYNCED_TIMES * uncommittedBytes;
    }

    /**
     * Returns these limits, reduced to fit a heap. One log, and all logs together, get at most an
     * eighth. Records that wait for the WAL get a 32nd, and the uncommitted entries and the windows
     * shrink with them.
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
