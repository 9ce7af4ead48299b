package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.scheduling.TaskQueue;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Writes items of the system group on a condition, and finds out the outcome.
 *
 * <p>The condition is that the item is still as it was read, so the write of another auto-admin is
 * never overwritten. A write with an unknown outcome is retried, which is safe because its
 * condition holds at most once. If the retry fails its condition, the write id in the item shows
 * whether the first attempt took effect. The creation of a table is not retried, because its
 * condition holds again after the table is deleted.
 */
final class ConditionalWriter {
    /** How long the item of a creation with an unknown outcome is looked for. */
    private static final long RESOLVE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final String name;
    private final SystemPartition partition;
    private final TaskQueue taskQueue;
    private long writes;

    /**
     * @param name identifies this auto-admin and its term; every write id begins with it
     */
    ConditionalWriter(String name, SystemPartition partition, TaskQueue taskQueue) {
        this.name = name;
        this.partition = partition;
        this.taskQueue = taskQueue;
    }

    /**
     * Prepares a put; the caller sends it.
     *
     * @param item encodes the item with the given write id
     */
    Write put(
            PlacementKey key,
            Function<String, Item> item,
            Condition condition,
            Consumer<Commit> then) {
        String writeId = name + "." + ++writes;
        return new Write(key, new Change.Put(item.apply(writeId)), condition, writeId, then);
    }

    /** Prepares a delete; the caller sends it. */
    Write delete(PlacementKey key, Condition condition, Consumer<Commit> then) {
        return new Write(key, new Change.Delete(), condition, "", then);
    }

    /** One conditional write, from its first attempt until its outcome is known. */
    final class Write {
        private final PlacementKey key;
        private final PartitionRequest.Write request;
        private final String writeId;
        private final Consumer<Commit> then;
        private boolean once;
        private boolean isIndeterminate;
        private long resolveByNanos;

        private Write(
                PlacementKey key,
                Change change,
                Condition condition,
                String writeId,
                Consumer<Commit> then) {
            this.key = key;
            this.request =
                    new PartitionRequest.Write(
                            key, change, Optional.of(condition), false, false, false);
            this.writeId = writeId;
            this.then = then;
        }

        /** Forbids a retry unless the previous attempt certainly had no effect. */
        Write once() {
            once = true;
            return this;
        }

        void send() {
            partition.call(request, this::answered);
        }

        private void answered(PartitionResponse response) {
            switch (response) {
                case PartitionResponse.Written _ -> then.accept(Commit.DONE);
                case PartitionResponse.ConditionFailed _ -> {
                    if (isIndeterminate) {
                        partition.get(
                                key,
                                item ->
                                        then.accept(
                                                showsThisWrite(item)
                                                        ? Commit.DONE
                                                        : Commit.CONFLICT));
                    } else {
                        then.accept(Commit.CONFLICT);
                    }
                }
                case PartitionResponse.OverCap _ ->
                        throw new IllegalStateException("the system group has no cap");
                case PartitionResponse.Indeterminate _ -> {
                    isIndeterminate = true;
                    if (once) {
                        resolveByNanos = taskQueue.nowNanos() + RESOLVE_NANOS;
                        resolveOutcome();
                    } else {
                        taskQueue.after(SystemPartition.RETRY_NANOS, this::send);
                    }
                }
                case PartitionResponse.NotLeader _,
                        PartitionResponse.NotHere _,
                        PartitionResponse.Overloaded _,
                        PartitionResponse.Unavailable _ -> {
                    if (partition.isInDoubt() && !isIndeterminate) {
                        then.accept(Commit.REFUSED);
                    } else {
                        taskQueue.after(SystemPartition.RETRY_NANOS, this::send);
                    }
                }
                case PartitionResponse.Refused _,
                        PartitionResponse.Conflict _,
                        PartitionResponse.Finished _,
                        PartitionResponse.TimestampRejected _,
                        PartitionResponse.ChangesRead _,
                        PartitionResponse.KeptChanges _,
                        PartitionResponse.ItemsRead _,
                        PartitionResponse.StreamShardEnded _,
                        PartitionResponse.BatchAnswered _,
                        PartitionResponse.Moved _,
                        PartitionResponse.Got _,
                        PartitionResponse.GotVersion _,
                        PartitionResponse.Page _ ->
                        throw new IllegalStateException("to a write: " + response);
            }
        }

        /** Returns whether the item is as this write leaves it; a delete leaves none. */
        private boolean showsThisWrite(Optional<Item> item) {
            return item.isPresent()
                    ? SystemItems.writeId(item.get()).equals(writeId)
                    : request.change() instanceof Change.Delete;
        }

        private void resolveOutcome() {
            partition.get(
                    key,
                    item -> {
                        if (item.isPresent()) {
                            then.accept(showsThisWrite(item) ? Commit.DONE : Commit.CONFLICT);
                        } else if (resolveByNanos - taskQueue.nowNanos() <= 0) {
                            then.accept(Commit.UNKNOWN);
                        } else {
                            taskQueue.after(SystemPartition.RETRY_NANOS, this::resolveOutcome);
                        }
                    });
        }
    }
}
