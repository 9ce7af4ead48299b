package dev.stator.storagenode.partition;

import dev.stator.protocol.format.Command.CollectionEffect;
import dev.stator.protocol.format.Command.VersionStamp;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionResponse.Finished;
import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The writes that a leader has proposed and that are not committed, in the order of the log. */
final class ProposedWrites {
    private final PartitionHost host;
    private final ServingState serving;
    private final Timestamps timestamps;
    private final TimestampBound bound;
    private final ArrayDeque<PendingWrite> writes = new ArrayDeque<>();
    private long lastLsn;
    private long bytes;

    ProposedWrites(
            PartitionHost host, ServingState serving, Timestamps timestamps, TimestampBound bound) {
        this.host = host;
        this.serving = serving;
        this.timestamps = timestamps;
        this.bound = bound;
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    boolean isFull() {
        return writes.size() >= PartitionLimits.PENDING_WRITES_MAX
                || bytes >= PartitionLimits.PENDING_BYTES_MAX;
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

    /**
     * Proposes a command for one key, whose answer is sent once it is committed. The image is not
     * changed.
     *
     * @return null if the command is refused, in which case the caller has been answered
     */
    @Nullable PendingWrite propose(KeyQueue queue, Caller caller, byte[] command, Served answer) {
        if (isFull()) {
            host.answer(caller, Refusals.TOO_MANY_PENDING);
            return null;
        }
        if (!propose(command)) {
            // A coordinator would take the refusal for a full disk to mean that the intent is gone.
            host.answer(
                    caller,
                    answer instanceof Finished ? Refusals.NOT_PROPOSED : host.notProposed());
            return null;
        }
        return add(queue, command, caller, answer);
    }

    /** Adds a write of the command that was proposed last. The item's image is not changed. */
    PendingWrite add(KeyQueue queue, byte[] command, Caller caller, Served answer) {
        PendingWrite write = new PendingWrite(lastLsn, queue, command, caller, answer);
        writes.add(write);
        host.onProposed(caller);
        queue.proposed(write, queue.image());
        CollectionSizes.ItemCollection collection = queue.collection();
        if (collection != null) {
            collection.proposed(write, collection.bytes());
        }
        return write;
    }

    /** Records the new image and collection size of a write that was just proposed. */
    void changed(
            PendingWrite write,
            @Nullable StoredItem image,
            long timestampMicros,
            Optional<CollectionEffect> effect,
            @Nullable VersionStamp stamp) {
        if (image == null) {
            timestamps.deleted(timestampMicros);
        } else {
            bound.proposed(timestampMicros);
        }
        KeyQueue queue = write.queue();
        queue.changed(image);
        if (stamp != null || image != null) { // The check of a missing item keeps its tombstone.
            queue.tombstone(stamp == null ? null : stamp.tombstone());
        }
        CollectionSizes.ItemCollection collection = queue.collection();
        if (collection != null && effect.isPresent()) {
            collection.proposed(write, effect.get().collectionBytes());
        }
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
        lastLsn = 0; // The next leader may assign these LSNs again.
        return lost;
    }
}
