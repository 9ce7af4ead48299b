package dev.stator.storagenode.partition;

import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.Command.CollectionEffect;
import dev.stator.protocol.format.Command.VersionStamp;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Expire;
import dev.stator.protocol.items.PartitionRequest.OnItem;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.Version;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import dev.stator.storagenode.partition.TableRules.IndexEffects;
import java.util.List;
import java.util.Optional;

/**
 * Evaluates the puts, updates and deletes outside transactions, and the purges of tombstones. It
 * proposes the result of each, with its timestamp and its effects on indexes.
 *
 * <p>Where the table has local secondary indexes, a write is evaluated on the size of its item
 * collection as well, see {@link CollectionSizes}. In a global table it is evaluated on the key's
 * version, see {@link ItemVersions}.
 *
 * <p>A write has an entry of its own, except within {@link #proposeTogether}. There, writes that
 * need nothing but their change in the log join a {@link SharedEntry}. That entry is empty again
 * when the call returns.
 */
final class ItemWrites {
    private final PartitionHost host;
    private final TableRules rules;
    private final Timestamps timestamps;
    private final ItemVersions versions;
    private final CollectionSizes collections;
    private final PreparedItems prepared;
    private final KeyQueues queues;
    private final ProposedWrites proposed;

    private final SharedEntry shared = new SharedEntry();
    private boolean isFlushing;

    ItemWrites(WriteContext context) {
        this.host = context.host();
        this.rules = context.rules();
        this.timestamps = context.timestamps();
        this.versions = context.versions();
        this.collections = context.collections();
        this.prepared = context.prepared();
        this.queues = context.queues();
        this.proposed = context.proposed();
    }

    void write(KeyQueue queue, Caller caller, Write write) {
        Served conflict = prepared.conflictOfWrite(queue.key(), host.wallClockMillis());
        if (conflict != null) {
            queues.answerUnchanged(queue, caller, conflict);
            return;
        }
        if (write.change() instanceof PartitionRequest.Change.Load && timestamps.hasDeleted()) {
            queues.answerUnchanged(queue, caller, WriteOutcome.LATE_LOAD);
            return;
        }
        if (queue.isUnread() && write.change() instanceof PartitionRequest.Change.Delete) {
            propose(queue, caller, WriteOutcome.BLIND_DELETE, write);
            return;
        }
        if (write.change() instanceof PartitionRequest.Change.Purge(Version version)) {
            purge(queue, caller, version);
            return;
        }
        switch (WriteOutcome.guarded(host, caller, () -> versions.evaluate(queue, write))) {
            case WriteOutcome.Unchanged(Served answer) ->
                    queues.answerUnchanged(queue, caller, answer);
            case WriteOutcome.Changed changed -> propose(queue, caller, changed, write);
            case null -> {}
        }
    }

    private void purge(KeyQueue queue, Caller caller, Version version) {
        if (!versions.isPurgeable(queue, version)) {
            queues.answerUnchanged(queue, caller, ItemVersions.OUTDATED);
            return;
        }
        byte[] command =
                CommandCodec.encode(new Command.TombstonePurged(queue.key(), version.micros()));
        if (proposed.propose(queue, caller, command, WriteOutcome.NO_ITEM.answer()) != null) {
            queue.tombstone(null);
            timestamps.deleted(version.micros());
        }
    }

    /** Gives an evaluated change its timestamp and proposes it, unless it is too large. */
    void propose(KeyQueue queue, Caller caller, WriteOutcome.Changed changed, OnItem<?> cause) {
        long timestamp = timestamps.next(queue.timestampBoundMicros());
        VersionStamp stamp = versions.stampOf(queue, cause, timestamp, changed.after() == null);
        StoredItem image = versions.stamped(changed.image(timestamp), stamp);
        TimeRecord timeRecord = timestamps.timeRecordOfWrite(timestamp);
        boolean isAlone = queue.newest() == null && queue.waitingCount() == 0;
        if (isFlushing && isAlone && rules.isPlain() && !timeRecord.isPresent()) {
            share(
                    new SharedEntry.BatchedWrite(
                            queue,
                            caller,
                            queue.changeTo(image, timestamp),
                            timestamp,
                            changed.answer()));
            return;
        }
        Optional<CollectionEffect> effect = collections.effect(queue, image);
        if (effect.isPresent()
                && !cause.isOfReplication()
                && collections.isTooLarge(queue, effect.get())) {
            queues.answerUnchanged(queue, caller, WriteOutcome.collectionTooLarge(queue.image()));
            return;
        }
        IndexEffects effects = new IndexEffects(rules.indexUnits(queue.image(), image), effect);
        Change change = queue.changeTo(image, timestamp);
        byte[] command =
                rules.command(change, queue.image(), effects, cause instanceof Expire, stamp);
        command = CommandCodec.withTimeRecord(command, timeRecord);
        if (command.length > PartitionLimits.commandBytesMax(cause.isOfReplication())) {
            queues.answerUnchanged(queue, caller, WriteOutcome.tooLargeToStore(queue.image()));
            return;
        }
        Written answer = changed.answer().withIndexes(effects.units());
        PendingWrite write =
                proposed.propose(
                        queue,
                        caller,
                        command,
                        effect.map(then -> answer.inCollectionOf(then.collectionBytes()))
                                .orElse(answer));
        if (write != null) {
            write.changesAt(timestamps.archivedMicros(timestamp));
            proposed.changed(write, image, timestamp, effect, stamp);
        }
    }

    /** Runs steps that evaluate writes, and proposes these in as few entries as possible. */
    void proposeTogether(List<Runnable> steps) {
        isFlushing = true;
        steps.forEach(Runnable::run);
        isFlushing = false;
        proposeShared();
    }

    /** Returns whether the key's write, which was just evaluated, waits in the shared entry. */
    boolean isShared(KeyQueue queue) {
        return shared.endsWith(queue);
    }

    private void share(SharedEntry.BatchedWrite batched) {
        if (!shared.fits(batched)) {
            proposeShared();
        }
        shared.add(batched);
    }

    private void proposeShared() {
        List<SharedEntry.BatchedWrite> batch = shared.take();
        if (batch.isEmpty()) {
            return;
        }
        byte[] command = SharedEntry.commandOf(batch);
        boolean isFull = proposed.isFull();
        boolean isProposed = !isFull && proposed.propose(command);
        for (SharedEntry.BatchedWrite batched : batch) {
            if (!isProposed) {
                queues.close(batched.queue());
                host.answer(
                        batched.caller(), isFull ? Refusals.TOO_MANY_PENDING : host.notProposed());
            } else {
                PendingWrite write =
                        proposed.add(batched.queue(), command, batched.caller(), batched.answer());
                write.changesAt(batched.timestampMicros());
                StoredItem image = batched.change() instanceof Change.Put put ? put.item() : null;
                proposed.changed(write, image, batched.timestampMicros(), Optional.empty(), null);
            }
        }
    }
}
