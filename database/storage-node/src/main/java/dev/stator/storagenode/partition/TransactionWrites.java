package dev.stator.storagenode.partition;

import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.Command.CollectionEffect;
import dev.stator.protocol.format.Command.VersionStamp;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionResponse.Finished;
import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.replication.Invariants;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import dev.stator.storagenode.partition.TableRules.IndexEffects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Takes a partition's part in the two phases of a write transaction (ATC'23, section 3.3).
 *
 * <p>A partition that has accepted a prepare must be able to commit it, under any later leader. So
 * the prepare does all that can fail: it checks the timestamp, evaluates the request, and proposes
 * the result as an intent. The item's image stays as it is. A commit is then a write whose result
 * is known already, and a cancellation only removes the intent. A finish that finds no intent of
 * its transaction changes nothing, so a coordinator may retry it.
 *
 * <p>An item does not change between its prepare and its finish. {@link PreparedItems} has the
 * states of an intent, and says what each of them refuses.
 */
final class TransactionWrites {
    private static final Finished FINISHED = new Finished();

    private final PartitionHost host;
    private final TableRules rules;
    private final Timestamps timestamps;
    private final ItemVersions versions;
    private final CollectionSizes collections;
    private final PreparedItems prepared;
    private final KeyQueues queues;
    private final ProposedWrites proposed;

    TransactionWrites(WriteContext context) {
        this.host = context.host();
        this.rules = context.rules();
        this.timestamps = context.timestamps();
        this.versions = context.versions();
        this.collections = context.collections();
        this.prepared = context.prepared();
        this.queues = context.queues();
        this.proposed = context.proposed();
    }

    void prepare(KeyQueue queue, Caller caller, Prepare prepare) {
        StoredItem before = queue.image();
        if (before != null) {
            before.item(); // The commit may need the attributes, and must not fail.
        }
        Served refusal = prepared.conflictOfWrite(prepare.key(), host.wallClockMillis());
        if (refusal == null) {
            refusal = timestamps.refusal(prepare.intent().timestampMicros(), before);
        }
        if (refusal != null) {
            queues.answerUnchanged(queue, caller, refusal);
            return;
        }
        switch (WriteOutcome.guarded(host, caller, () -> versions.evaluate(queue, prepare))) {
            case WriteOutcome.Unchanged(Written answer) ->
                    proposePrepared(queue, caller, prepare, null, answer);
            case WriteOutcome.Unchanged(Served answer) ->
                    queues.answerUnchanged(queue, caller, answer);
            case WriteOutcome.Changed changed ->
                    proposePrepared(queue, caller, prepare, changed, changed.answer());
            case null -> {}
        }
    }

    /**
     * @param changed null if the item stays as it is
     */
    private void proposePrepared(
            KeyQueue queue,
            Caller caller,
            Prepare prepare,
            WriteOutcome.@Nullable Changed changed,
            Written answer) {
        if (prepared.full()) {
            host.answer(caller, Refusals.TOO_MANY_PREPARED);
            return;
        }
        Optional<Change> change = Optional.empty();
        Written response = answer;
        if (changed != null) {
            StoredItem image = changed.image(prepare.intent().timestampMicros());
            Optional<CollectionEffect> effect = collections.effect(queue, image);
            if (effect.isPresent()) {
                if (collections.isTooLarge(queue, effect.get())) {
                    queues.answerUnchanged(
                            queue, caller, WriteOutcome.collectionTooLarge(queue.image()));
                    return;
                }
                response = answer.inCollectionOf(effect.get().collectionBytes());
            }
            response = response.withIndexes(rules.indexUnits(queue.image(), image));
            change = Optional.of(queue.changeTo(image, prepare.intent().timestampMicros()));
        }
        byte[] command =
                CommandCodec.encode(new Command.Prepared(queue.key(), prepare.intent(), change));
        if (command.length > PartitionLimits.PREPARE_BYTES_MAX) {
            queues.answerUnchanged(queue, caller, WriteOutcome.tooLargeToStore(queue.image()));
            return;
        }
        command = timestamps.withTimeRecord(command, prepare.intent().timestampMicros());
        if (proposed.propose(queue, caller, command, response) != null) {
            prepared.proposed(prepare, change, host.wallClockMillis());
        }
    }

    void finish(KeyQueue queue, Caller caller, Finish finish) {
        PreparedItems.PreparedItem item = prepared.unfinished(queue.key());
        if (item == null || !item.intent().id().equals(finish.transaction())) {
            queues.answerUnchanged(queue, caller, FINISHED);
        } else if (finish.commit()) {
            commit(queue, caller, item);
        } else {
            byte[] command =
                    CommandCodec.encode(
                            new Command.TransactionFinished(
                                    queue.key(), finish.transaction(), Optional.empty(), 0));
            PendingWrite write = proposed.propose(queue, caller, command, FINISHED);
            if (write != null) {
                prepared.finishProposed(item, write.lsn());
            }
        }
    }

    /** Proposes the prepared change. An item that was only checked gets the timestamp as well. */
    private void commit(KeyQueue queue, Caller caller, PreparedItems.PreparedItem item) {
        StoredItem before = queue.image();
        long timestamp = item.intent().timestampMicros();
        Invariants.check(
                before == null || before.timestampMicros() < timestamp,
                "an item changed while a transaction had prepared it",
                queue.key(),
                item.intent());
        VersionStamp stamp = versions.stampOfCommit(queue, item);
        StoredItem image = versions.stamped(item.imageAfter(before), stamp);
        boolean isAbsent = before == null && image == null && stamp == null;
        Optional<CollectionEffect> effect =
                isAbsent ? Optional.empty() : collections.effect(queue, image);
        Optional<EncodedCommand> change = Optional.empty();
        if (!isAbsent) {
            Change itemChange = queue.changeTo(image, timestamp);
            IndexEffects effects = new IndexEffects(rules.indexUnits(before, image), effect);
            change =
                    Optional.of(
                            EncodedCommand.of(
                                    rules.command(itemChange, before, effects, false, stamp)));
        }
        byte[] command =
                CommandCodec.encode(
                        new Command.TransactionFinished(
                                queue.key(), item.intent().id(), change, isAbsent ? timestamp : 0));
        command = timestamps.withTimeRecord(command, timestamp);
        PendingWrite write = proposed.propose(queue, caller, command, FINISHED);
        if (write != null) {
            prepared.finishProposed(item, write.lsn());
            write.changesAt(timestamp);
            proposed.changed(write, image, timestamp, effect, stamp);
        }
    }
}
