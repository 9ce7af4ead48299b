package dev.stator.storagenode.shard.log;

import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.Limits;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.List;

/**
 * Decides whether a shard accepts more entries, from its own leaders or from others. It accepts
 * none while too much waits for the WAL, and few while the store is far behind. A refused writer
 * learns that its write had no effect. A refused leader gets no answer, as if its message were
 * lost, and so its window closes.
 */
public final class BackPressure {
    /** The memory that a record needs besides its entries. */
    private static final int RECORD_BYTES = 128;

    /**
     * The bytes that followers still take once the disk is exhausted. They cover the entries that
     * leaders proposed before they learned of it. More would use up the reserve that deleting a
     * table needs.
     */
    static final long EXHAUSTED_BYTES_MAX = 4L << 20;

    private final Limits limits;
    private final ShardPort port;
    private final LogBudget logs;
    private long unsyncedBytes;
    private long acceptedWhileExhaustedBytes;

    /** Whether the WAL has reached its bound, and has not been below half of it since. */
    private boolean wasFull;

    private long fullSinceNanos;

    public BackPressure(Limits limits, ShardPort port, LogBudget logs) {
        this.limits = limits;
        this.port = port;
        this.logs = logs;
    }

    /**
     * Counts a record that is given to the WAL.
     *
     * @return the bytes to pass to {@link #synced} once the record is durable
     */
    long appended(ReplicaRecord record, long nowNanos) {
        long bytes = RECORD_BYTES + LogEntry.sizeBytes(entriesOf(record));
        unsyncedBytes += bytes;
        if (!wasFull && !walHasCapacity()) {
            wasFull = true;
            fullSinceNanos = nowNanos;
        }
        return bytes;
    }

    private static List<LogEntry> entriesOf(ReplicaRecord record) {
        return switch (record) {
            case ReplicaRecord.Progress(GroupRecord.Appended(var entries)) -> entries;
            case ReplicaRecord.Hosted hosted -> hosted.state().entries();
            case ReplicaRecord.Progress _,
                    ReplicaRecord.Dropped _,
                    ReplicaRecord.Ended _,
                    ReplicaRecord.Forgotten _ ->
                    List.of();
        };
    }

    void synced(long bytes) {
        unsyncedBytes -= bytes;
        wasFull &= !walHasSpareCapacity();
    }

    public boolean walHasCapacity() {
        return unsyncedBytes < limits.unsyncedBytes();
    }

    /** Returns whether the WAL has capacity for records that can wait, such as checkpoints. */
    public boolean walHasSpareCapacity() {
        return unsyncedBytes < limits.unsyncedBytes() / 2;
    }

    /** Returns how long the WAL has been at or near its bound. */
    public long walFullNanos(long nowNanos) {
        return wasFull ? nowNanos - fullSinceNanos : 0;
    }

    public boolean acceptsProposals() {
        return walHasCapacity() && port.storeKeepsUp();
    }

    /**
     * Returns whether a follower takes the entries of a message. While the store is behind, it
     * takes a few as long as the shard's logs are within their budget: a new leader may need them
     * to begin.
     *
     * @param logBytes the size of the follower's log
     */
    public boolean accepts(GroupId group, GroupMessage.Accept accept, long logBytes) {
        return hasMemoryFor(accept, logBytes)
                && (group.equals(GroupId.SYSTEM) || hasDiskFor(accept));
    }

    private boolean hasDiskFor(GroupMessage.Accept accept) {
        if (!port.diskIsExhausted()) {
            acceptedWhileExhaustedBytes = 0;
            return true;
        }
        if (acceptedWhileExhaustedBytes < EXHAUSTED_BYTES_MAX) {
            acceptedWhileExhaustedBytes += LogEntry.sizeBytes(accept.entries());
            return true;
        }
        return accept.entries().stream()
                .noneMatch(entry ->
                        entry.kind() == LogEntry.Kind.COMMAND
                                && CommandCodec.needsFreeSpace(entry.payload()));
    }

    private boolean hasMemoryFor(GroupMessage.Accept accept, long logBytes) {
        boolean hasCapacity =
                walHasCapacity()
                        && (port.storeKeepsUp()
                                || (logBytes < limits.uncommittedBytes()
                                        && logs.bytes() <= limits.allLogsBytes()));
        return hasCapacity
                || accept.entries().stream()
                        .noneMatch(entry -> entry.kind() == LogEntry.Kind.COMMAND);
    }
}
