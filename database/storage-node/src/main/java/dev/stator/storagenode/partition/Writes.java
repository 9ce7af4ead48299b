package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest.Expire;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.OnItem;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreValue;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Orders the writes at the leader of a partition, and finds the image on which each is evaluated.
 * {@link ItemWrites}, {@link TransactionWrites} and {@link ExpiryWrites} then evaluate and propose
 * them. {@link KeyQueue} has the states of a key.
 *
 * <p>A write is evaluated on the newest image of its item: that of the newest write to the key
 * which is proposed and not yet committed, else the committed one. While an item is read from the
 * store, later writes to its key wait; so no two of them are ever evaluated on the same image and
 * both proposed. The log keeps the order of proposals, and a leader's entry is taken only on top of
 * the leader's own prefix; so every entry was evaluated on exactly the log below it.
 *
 * <p>A blind write does not read an item that is not cached, while the clock is above the {@link
 * TimestampBound}. It thus gets the timestamp that it would get after a read.
 *
 * <p>The writes of batches are evaluated at the next {@link #flush}, and share an entry there.
 * Their keys count as being read until then.
 */
final class Writes {
    private final PartitionHost host;
    private final ServingState serving;
    private final CommittedItems items;
    private final TableRules rules;
    private final LocalIndexes local;
    private final CollectionSizes collections;
    private final PreparedItems prepared = new PreparedItems();
    private final Timestamps timestamps;
    private final ItemVersions versions;
    private final long tableId;
    private final TimestampBound bound;

    private final KeyQueues queues;
    private final ProposedWrites proposed;
    private final ItemWrites itemWrites;
    private final TransactionWrites transactionWrites;
    private final ExpiryWrites expiryWrites;

    /** The next steps of batches' writes, for the next flush. */
    private List<Runnable> batchedSteps = List.of();

    /** The state of the partition that writes are evaluated on. */
    record Parts(
            ServingState serving, CommittedItems items, TableRules rules, TimestampBound bound) {}

    Writes(PartitionHost host, Parts parts, ReplicaDescriptor partition) {
        this.host = host;
        this.serving = parts.serving();
        this.items = parts.items();
        this.rules = parts.rules();
        this.bound = parts.bound();
        this.local = rules.local();
        this.collections = new CollectionSizes(local, items, host);
        this.timestamps = new Timestamps(host, partition.group());
        this.tableId = partition.tableId();
        this.versions = new ItemVersions(host, items, rules, timestamps, tableId);
        this.queues = new KeyQueues(host, collections);
        this.proposed = new ProposedWrites(host, serving, timestamps, bound);
        WriteContext context =
                new WriteContext(
                        host, rules, timestamps, versions, collections, prepared, queues, proposed);
        this.itemWrites = new ItemWrites(context);
        this.transactionWrites = new TransactionWrites(context);
        this.expiryWrites = new ExpiryWrites(context, itemWrites);
    }

    /** Takes the intents that a new leader has read from the store. */
    void beginLeadership(List<Command.Prepared> found) {
        prepared.load(found, host.wallClockMillis());
        timestamps.beginLeadership();
    }

    /**
     * Closes the latest timestamp up to the wanted one that lies below every uncommitted change. A
     * transaction from a clock that was ahead must end first, since other partitions may count its
     * writes already.
     */
    OptionalLong closeTimestamp(long wantedMicros) {
        if (timestamps.isAhead(prepared.newestMicros())) {
            return OptionalLong.empty();
        }
        long oldestMicros = Math.min(prepared.oldestMicros(), proposed.oldestMicros());
        long closedMicros = Math.min(wantedMicros, oldestMicros - 1);
        timestamps.closeTimestamp(closedMicros);
        return OptionalLong.of(closedMicros);
    }

    /**
     * Returns the conflict that refuses a transactional read of the key, or null if there is none.
     */
    @Nullable PartitionResponse conflictOfRead(PlacementKey key) {
        return prepared.conflictOfRead(key, host.wallClockMillis());
    }

    /** Takes a write to a key of this partition. This replica must be serving. */
    void submit(Caller caller, OnItem<?> request) {
        KeyQueue queue = queues.find(request.key());
        if (queue != null && !queue.reading()) {
            evaluate(queue, caller, request);
            return;
        }
        if (queues.isFull(queue)) {
            host.answer(caller, Refusals.TOO_MANY_WAITING);
            return;
        }
        if (queue != null) {
            queues.await(queue, caller, request);
            host.onLockWait(caller);
            return;
        }
        KeyQueue opened = queues.open(request.key());
        queues.await(opened, caller, request);
        if (local.exist()) {
            collections.join(opened, this::readItem, queues::refuse);
        } else {
            runOrBatch(opened, () -> readItem(opened));
        }
    }

    /** Runs the next step of a key at once, or with the other writes of its batch. */
    private void runOrBatch(KeyQueue queue, Runnable step) {
        if (queue.abandoned()) {
            return;
        }
        if (!queue.firstWaiting().caller().isOfBatch() || !rules.isPlain()) {
            step.run();
            return;
        }
        if (batchedSteps.isEmpty()) {
            batchedSteps = new ArrayList<>();
            host.flushLater();
        }
        batchedSteps.add(step);
    }

    /** Evaluates the writes of batches that have come or were read, and proposes them together. */
    void flush() {
        List<Runnable> steps = batchedSteps;
        batchedSteps = List.of();
        itemWrites.proposeTogether(steps);
    }

    private void readItem(KeyQueue queue) {
        byte[] key = StoreKey.of(tableId, queue.key());
        ItemCache.Image known = items.cached(key);
        if (known != null) {
            itemRead(queue, known.value());
        } else if (!tryBlindWrite(queue)) {
            items.readStore(
                    key,
                    value -> runOrBatch(queue, () -> itemRead(queue, value)),
                    () -> queues.refuse(queue, Refusals.DAMAGED));
        }
    }

    /**
     * Evaluates a blind write without a read, if possible. It must be the key's only waiting write,
     * since later ones need the item if it is refused.
     */
    private boolean tryBlindWrite(KeyQueue queue) {
        if (queue.waitingCount() != 1
                || !(queue.firstWaiting().request() instanceof Write write && write.blind())
                || !rules.isPlain()) {
            return false;
        }
        if (!timestamps.hasPassed(bound.ofStoredItems())) {
            if (serving.servesAll()) {
                bound.onForcedRead();
            }
            return false;
        }
        queue.skipRead(bound.ofStoredItems());
        evaluateWaiting(queue);
        return true;
    }

    private void itemRead(KeyQueue queue, @Nullable StoreValue value) {
        if (value == null && versions.isGlobal() && !queue.abandoned()) {
            versions.readTombstone(
                    queue, () -> evaluateOn(queue, null), refusal -> queues.refuse(queue, refusal));
        } else {
            evaluateOn(queue, value);
        }
    }

    private void evaluateOn(KeyQueue queue, @Nullable StoreValue value) {
        try {
            queue.read(value == null ? null : StoredItem.parse(value));
        } catch (MalformedEncodingException e) {
            // A write that does not look into the item can replace it.
            queue.read(StoredItem.unparsed(Objects.requireNonNull(value)));
        }
        evaluateWaiting(queue);
    }

    private void evaluateWaiting(KeyQueue queue) {
        KeyQueue.WaitingWrite next = queues.nextWaiting(queue);
        while (next != null) {
            evaluate(queue, next.caller(), next.request());
            next = queues.nextWaiting(queue);
        }
        if (queue.newest() == null && !itemWrites.isShared(queue)) {
            queues.close(queue);
        }
    }

    private void evaluate(KeyQueue queue, Caller caller, OnItem<?> request) {
        PartitionResponse refusal =
                host.hasTimedOut(caller) ? Refusals.TOO_LATE : serving.refusal();
        if (refusal != null) {
            host.answer(caller, refusal);
            return;
        }
        try {
            switch (request) {
                case Write write -> itemWrites.write(queue, caller, write);
                case Expire expire -> expiryWrites.expire(queue, caller, expire);
                case Prepare prepare -> transactionWrites.prepare(queue, caller, prepare);
                case Finish finish -> transactionWrites.finish(queue, caller, finish);
            }
        } catch (MalformedEncodingException e) {
            reportCorrupt(queue, e); // An index may have needed the attributes of the old image.
            host.answer(caller, Refusals.UNDECODABLE);
        }
    }

    private void reportCorrupt(KeyQueue queue, MalformedEncodingException problem) {
        host.corrupt(StoreKey.of(tableId, queue.key()), String.valueOf(problem.getMessage()));
    }

    /** Returns whether no write is proposed, or waits for its item. */
    boolean isIdle() {
        return queues.isEmpty() && proposed.isEmpty();
    }

    PreparedItems prepared() {
        return prepared;
    }

    /** Returns the LSN of the last write proposed in this ballot, or zero. */
    long lastProposedLsn() {
        return proposed.lastLsn();
    }

    Timestamps timestamps() {
        return timestamps;
    }

    /** Answers the writes of a committed entry. */
    void committed(LogEntry entry) {
        proposed.committed(entry, this::committed);
    }

    private void committed(PendingWrite write) {
        prepared.committed(write.queue().key(), write.lsn());
        queues.committed(write);
    }

    /**
     * Answers all callers, because the leadership is lost. Proposed writes have an unknown outcome,
     * and the others have had no effect. The latest delete is reset to the committed one.
     */
    void abandon(long committedMaxDeleteMicros) {
        batchedSteps = List.of();
        prepared.abandon();
        queues.abandon(proposed.abandon());
        timestamps.abandon(committedMaxDeleteMicros);
    }
}
