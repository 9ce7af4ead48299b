package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.scheduling.TaskQueue;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Writes and deletes the {@linkplain TableParts parts} of records. Neither changes a record, this
 * many run in parallel, and each is retried until it succeeds.
 */
final class PartWriter {
    /** How many writes of one change are in flight at a time. */
    private static final int WRITES_MAX = 128;

    /** How many deletes are in flight at a time, in the background. */
    private static final int DELETES_MAX = 32;

    /** How many parts may wait to be deleted. The next term finds any others. */
    private static final int UNUSED_MAX = 1_000_000;

    private final SystemPartition partition;
    private final TaskQueue taskQueue;

    private final SequencedSet<PartName> unused = new LinkedHashSet<>();
    private int deleting;

    PartWriter(SystemPartition partition, TaskQueue taskQueue) {
        this.partition = partition;
        this.taskQueue = taskQueue;
    }

    /**
     * @param refused runs if the leadership is in doubt and some parts may not be written
     */
    void write(List<Item> parts, Runnable written, Runnable refused) {
        new Writing(parts.iterator(), written, refused).proceed();
    }

    /** Deletes the parts in the background. */
    void delete(List<PartName> parts) {
        parts.stream().limit((long) UNUSED_MAX - unused.size()).forEach(unused::add);
        while (deleting < DELETES_MAX && !unused.isEmpty()) {
            deleting++;
            send(
                    PartItems.key(unused.removeFirst()),
                    new PartitionRequest.Change.Delete(),
                    PartItems.PRESENT,
                    _ -> {
                        deleting--;
                        delete(List.of());
                    });
        }
    }

    /**
     * @param then receives whether the item is in the wanted state
     */
    private void send(
            PlacementKey key,
            PartitionRequest.Change change,
            Condition isNotDone,
            Consumer<Boolean> then) {
        partition.call(
                new PartitionRequest.Write(
                        key, change, Optional.of(isNotDone), false, false, false),
                response -> {
                    switch (response) {
                        case PartitionResponse.Written _, PartitionResponse.ConditionFailed _ ->
                                then.accept(true);
                        case PartitionResponse.Served _ ->
                                throw new IllegalStateException("to a write: " + response);
                        default -> {
                            if (partition.isInDoubt()) {
                                then.accept(false);
                            } else {
                                taskQueue.after(
                                        SystemPartition.RETRY_NANOS,
                                        () -> send(key, change, isNotDone, then));
                            }
                        }
                    }
                });
    }

    /** The parts of one change. */
    private final class Writing {
        private final Iterator<Item> parts;
        private final Runnable written;
        private final Runnable refused;
        private int inFlight;
        private boolean areAllWritten = true;

        Writing(Iterator<Item> parts, Runnable written, Runnable refused) {
            this.parts = parts;
            this.written = written;
            this.refused = refused;
        }

        void proceed() {
            while (areAllWritten && inFlight < WRITES_MAX && parts.hasNext()) {
                Item part = parts.next();
                inFlight++;
                send(
                        SystemItems.keyOf(part),
                        new PartitionRequest.Change.Put(part),
                        SystemItems.ABSENT,
                        this::ended);
            }
            if (inFlight == 0) {
                (areAllWritten ? written : refused).run();
            }
        }

        private void ended(boolean isWritten) {
            inFlight--;
            areAllWritten &= isWritten;
            proceed();
        }
    }
}
