package dev.stator.storagenode.partition;

import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The writes that a leader has proposed and that are not committed, in the order of the log. */
final class ProposedWrites {
    private final PartitionHost host;
    private final Serving serving;
    private final ArrayDeque<PendingWrite> writes = new ArrayDeque<>();
    private long lastLsn;
    private long bytes;

    ProposedWrites(PartitionHost host, Serving serving) {
        this.host = host;
        this.serving = serving;
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    boolean isFull() {
        return writes.size() >= Bounds.PENDING_WRITES_MAX || bytes >= Bounds.PENDING_BYTES_MAX;
    }

    /** Returns the last entry of this ballot that has a write, or zero. */
    long lastLsn() {
        return lastLsn;
    }

    /** Returns the earliest time of a change, or {@code Long.MAX_VALUE}. */
    long oldestMicros() {
        return writes.stream()
                .mapToLong(PendingWrite::timestampMicros)
                .reduce(Long.MAX_VALUE, Math::min);
    }

    /**
     * Returns whether the log takes the command. The caller then {@linkplain #add adds} its writes.
     */
    boolean propose(byte[] command) {
        OptionalLong lsn = host.propose(command);
        if (lsn.isEmpty()) {
            return false;
        }
        Invariants.check(
                lsn.getAsLong() > lastLsn && lsn.getAsLong() > serving.ballotStartLsn(),
                "the log does not go forward",
                lsn.getAsLong(),
                lastLsn);
        lastLsn = lsn.getAsLong();
        bytes += command.length;
        return true;
    }

    /** Adds a write of the command that was proposed last. The item's image is not changed. */
    PendingWrite add(KeyQueue queue, byte[] command, Caller caller, Served answer) {
        PendingWrite write = new PendingWrite(lastLsn, queue, command, caller, answer);
        writes.add(write);
        queue.proposed(write, queue.image());
        CollectionSizes.Collection collection = queue.collection();
        if (collection != null) {
            collection.proposed(write, collection.bytes());
        }
        return write;
    }

    /** Removes the writes of a committed entry, and passes each on. */
    void committed(LogEntry entry, Consumer<PendingWrite> then) {
        PendingWrite next = writes.peek();
        if (next == null || entry.lsn() < next.lsn()) {
            Invariants.check(
                    entry.kind() != LogEntry.Kind.COMMAND
                            || entry.lsn() <= serving.ballotStartLsn(),
                    "a command in the leader's ballot that it did not propose",
                    entry,
                    serving.ballotStartLsn());
            return;
        }
        Invariants.check(
                entry.lsn() == next.lsn() && Arrays.equals(entry.payload(), next.command()),
                "another command is committed than was proposed",
                entry,
                next.lsn());
        bytes -= next.command().length;
        for (; next != null && next.lsn() == entry.lsn(); next = writes.peek()) {
            then.accept(writes.remove());
        }
    }

    /** Removes all writes, whose outcome is not known, and returns them. */
    List<PendingWrite> abandon() {
        List<PendingWrite> lost = List.copyOf(writes);
        writes.clear();
        bytes = 0;
        lastLsn = 0; // The next leader may give these LSNs away once more.
        return lost;
    }
}
