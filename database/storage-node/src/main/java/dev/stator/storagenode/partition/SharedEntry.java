package dev.stator.storagenode.partition;

import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.ArrayList;
import java.util.List;

/** Evaluated writes of different items that are about to be proposed as one entry. */
final class SharedEntry {
    /**
     * Bounds the items of an entry that has several. Their encoding takes three times as much at
     * most.
     */
    static final int BYTES_MAX = 256 << 10;

    /** What a change takes beside its key and its item. */
    private static final int CHANGE_BYTES = 64;

    record BatchedWrite(
            KeyQueue queue,
            Caller caller,
            Command.Change change,
            long timestampMicros,
            Written answer) {
        private int sizeBytes() {
            return CHANGE_BYTES + change.key().bytes().size() + answer.afterSizeBytes();
        }
    }

    private List<BatchedWrite> writes = List.of();
    private int bytes;

    boolean fits(BatchedWrite write) {
        return writes.isEmpty() || bytes + write.sizeBytes() <= BYTES_MAX;
    }

    void add(BatchedWrite write) {
        if (writes.isEmpty()) {
            writes = new ArrayList<>();
        }
        writes.add(write);
        bytes += write.sizeBytes();
    }

    boolean endsWith(KeyQueue queue) {
        return !writes.isEmpty() && writes.getLast().queue().equals(queue);
    }

    /** Returns the writes, and begins an empty entry. */
    List<BatchedWrite> take() {
        List<BatchedWrite> taken = writes;
        writes = List.of();
        bytes = 0;
        return taken;
    }

    static byte[] commandOf(List<BatchedWrite> writes) {
        return CommandCodec.encode(
                new Command.Changes(writes.stream().map(BatchedWrite::change).toList()));
    }
}
