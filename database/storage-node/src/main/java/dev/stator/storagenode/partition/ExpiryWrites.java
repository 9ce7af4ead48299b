package dev.stator.storagenode.partition;

import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest.Expire;
import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.List;
import java.util.Optional;

/**
 * Evaluates the deletes that {@link ExpiryWorker} submits. An item is deleted only if its newest
 * image has expired, so a write that has moved the time meanwhile wins. In that case only the
 * outdated expiry time is removed from the store.
 */
final class ExpiryWrites {
    private final PartitionHost host;
    private final TableRules rules;
    private final ItemVersions versions;
    private final PreparedItems prepared;
    private final KeyQueues queues;
    private final ProposedWrites proposed;
    private final ItemWrites itemWrites;

    ExpiryWrites(WriteContext context, ItemWrites itemWrites) {
        this.host = context.host();
        this.rules = context.rules();
        this.versions = context.versions();
        this.prepared = context.prepared();
        this.queues = context.queues();
        this.proposed = context.proposed();
        this.itemWrites = itemWrites;
    }

    void expire(KeyQueue queue, Caller caller, Expire expire) {
        Served conflict = prepared.conflictOfWrite(queue.key(), host.wallClockMillis());
        StoredItem before = queue.image();
        if (conflict != null) {
            queues.answerUnchanged(queue, caller, conflict);
        } else if (before != null
                && rules.isExpired(before.item(), host.expiryClock())
                && versions.mayExpire(before)) {
            Written answer = new Written(Optional.empty(), Optional.empty(), before.sizeBytes(), 0);
            itemWrites.propose(queue, caller, new WriteOutcome.Changed(null, 0, answer), expire);
        } else if (rules.expiresAt(before, expire.seconds())) {
            // The clock went back, or the item was kept. A later scan finds it again.
            queues.answerUnchanged(queue, caller, WriteOutcome.NO_ITEM.answer());
        } else {
            Command.Expiry outdated = new Command.Expiry(expire.seconds(), queue.key());
            byte[] command =
                    CommandCodec.encode(
                            new Command.ExpiriesChanged(
                                    List.of(), List.of(outdated), Optional.empty()));
            proposed.propose(
                    queue, caller, command, new Written(Optional.empty(), Optional.empty(), 0, 0));
        }
    }
}
