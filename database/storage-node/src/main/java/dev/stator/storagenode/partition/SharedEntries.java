package dev.stator.storagenode.partition;

import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets the writes of one {@link #proposeTogether} share entries: one for plain changes, one for the
 * prepares of transactions, and one for their finishes, which a full disk still takes.
 *
 * <p>A write that shares an entry is the only one in flight for its key, and needs nothing in the
 * log for an index, a stream, expiry or the archive's time. So the order within an entry does not
 * matter. Nothing is left over when the call returns.
 */
final class SharedEntries {
    /**
     * Bounds the items of an entry that has several. Their encoding takes three times as much at
     * most.
     */
    static final int BYTES_MAX = 256 << 10;

    private final PartitionHost host;
    private final TableRules rules;
    private final KeyQueues queues;
    private final ProposedWrites proposed;
    private final Entry<byte[]> prepares = new Entry<>(SharedEntries::combined);
    private final Entry<byte[]> finishes = new Entry<>(SharedEntries::combined);
    private final Entry<Command.Change> changes =
            new Entry<>(all -> CommandCodec.encode(new Command.Changes(all)));
    private boolean isOpen;
    private @Nullable KeyQueue lastShared;

    /**
     * An evaluated write.
     *
     * @param onProposed records its effects, unless the log refuses the entry
     */
    record Write(KeyQueue queue, Caller caller, Served answer, Consumer<PendingWrite> onProposed) {}

    SharedEntries(PartitionHost host, TableRules rules, KeyQueues queues, ProposedWrites proposed) {
        this.host = host;
        this.rules = rules;
        this.queues = queues;
        this.proposed = proposed;
    }

    private static byte[] combined(List<byte[]> commands) {
        return commands.size() == 1
                ? commands.getFirst()
                : CommandCodec.encode(
                        new Command.Combined(commands.stream().map(EncodedCommand::of).toList()));
    }

    /** Runs steps that evaluate writes, and proposes these in as few entries as possible. */
    void proposeTogether(List<Runnable> steps) {
        isOpen = true;
        steps.forEach(Runnable::run);
        isOpen = false;
        prepares.propose();
        changes.propose();
        finishes.propose();
        lastShared = null;
    }

    /** Returns whether the write that is being evaluated may share, unless it has a time record. */
    boolean accepts(KeyQueue queue) {
        return isOpen && queue.newest() == null && queue.waitingCount() == 0 && rules.isPlain();
    }

    /** Returns whether the key's write, which was just evaluated, waits for its entry. */
    boolean holds(KeyQueue queue) {
        return queue.equals(lastShared);
    }

    /**
     * Precedes any other entry that may delete. The waiting puts have timestamps above the latest
     * delete, and a read transaction relies on that still being so at their place in the log.
     */
    void beforeDelete() {
        changes.propose();
    }

    int waitingPrepares() {
        return prepares.writes.size();
    }

    void addChange(Write write, Command.Change change, int sizeBytes) {
        changes.add(write, change, sizeBytes);
    }

    void addPrepare(Write write, byte[] command) {
        prepares.add(write, command, command.length);
    }

    void addFinish(Write write, byte[] command) {
        if (!finishes.fits(command.length)) {
            beforeDelete();
        }
        finishes.add(write, command, command.length);
    }

    private final class Entry<T> {
        private final Function<List<T>, byte[]> encoder;
        private List<Write> writes = List.of();
        private List<T> parts = List.of();
        private int bytes;

        Entry(Function<List<T>, byte[]> encoder) {
            this.encoder = encoder;
        }

        boolean fits(int sizeBytes) {
            return bytes + sizeBytes <= BYTES_MAX;
        }

        void add(Write write, T part, int sizeBytes) {
            if (!fits(sizeBytes)) {
                propose();
            }
            if (writes.isEmpty()) {
                writes = new ArrayList<>();
                parts = new ArrayList<>();
            }
            writes.add(write);
            parts.add(part);
            bytes += sizeBytes;
            lastShared = write.queue();
        }

        void propose() {
            if (writes.isEmpty()) {
                return;
            }
            List<Write> taken = writes;
            byte[] command = encoder.apply(parts);
            writes = List.of();
            parts = List.of();
            bytes = 0;
            PartitionResponse refusal = proposed.tryPropose(command, taken.getFirst().answer());
            for (Write write : taken) {
                if (refusal == null) {
                    write.onProposed()
                            .accept(
                                    proposed.add(
                                            write.queue(),
                                            command,
                                            write.caller(),
                                            write.answer()));
                } else {
                    queues.close(write.queue());
                    host.answer(write.caller(), refusal);
                }
            }
        }
    }
}
