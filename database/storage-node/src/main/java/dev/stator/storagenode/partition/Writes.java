package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.Command.CollectionEffect;
import dev.stator.protocol.format.Command.Stamp;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.Dating;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Expire;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.OnItem;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Finished;
import dev.stator.protocol.items.PartitionResponse.Indeterminate;
import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreValue;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import dev.stator.storagenode.partition.TableRules.IndexEffects;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes under way at the leader of a partition.
 *
 * <p>A write is evaluated on the newest image of its item: that of the newest write to the key
 * which is proposed and not yet committed, else the committed one. While an item is read from the
 * store, later writes to its key wait; so no two of them are ever evaluated on the same image and
 * both proposed. The log keeps the order of proposals, and a leader's entry is taken only on top of
 * the leader's own prefix; so every entry was evaluated on exactly the log below it.
 *
 * <p>A blind write does not read an item that only the store knows, while the clock is above the
 * {@link TimestampBound}. It so gets the timestamp that it would get after a read.
 *
 * <p>The writes of batches are evaluated at the next {@link #flush}, and share an entry there.
 * Their keys count as being read until then.
 *
 * <p>Where the table has local secondary indexes, a write is evaluated on the size of its item
 * collection as well, see {@link CollectionSizes}. In a global table it is evaluated on the key's
 * version, see {@link Versions}.
 *
 * <p>What transactions prepare and finish is evaluated in the same order, see {@link
 * PreparedItems}. To prepare a change leaves the image as it is; to finish it is a write like
 * others, whose result is known already.
 *
 * <p>Answers leave in the order of the log: that of a change when it is committed; that of a write
 * which changes nothing (a failed condition, a refusal, a delete of what is not there) when the
 * change is committed that made the image it was evaluated on.
 */
final class Writes {
    private static final Indeterminate INDETERMINATE = new Indeterminate();
    private static final Finished FINISHED = new Finished();

    private final PartitionHost host;
    private final Serving serving;
    private final CommittedItems items;
    private final TableRules rules;
    private final LocalIndexes local;
    private final CollectionSizes collections;
    private final PreparedItems prepared = new PreparedItems();
    private final Timestamps timestamps;
    private final Versions versions;
    private final long tableId;
    private final TimestampBound bound;

    private final SequencedMap<PlacementKey, KeyQueue> keys = new LinkedHashMap<>();
    private final ProposedWrites proposed;

    /** The next steps of batches' writes, for the next flush. */
    private List<Runnable> gathered = List.of();

    private final SharedEntry shared = new SharedEntry();
    private boolean isFlushing;

    /** Writes that wait for an item, and answers that depend on a pending write. */
    private int waitingCount;

    /** The state of the partition that writes are evaluated on. */
    record Parts(Serving serving, CommittedItems items, TableRules rules, TimestampBound bound) {}

    Writes(PartitionHost host, Parts parts, ReplicaDescriptor partition) {
        this.host = host;
        this.serving = parts.serving();
        this.items = parts.items();
        this.rules = parts.rules();
        this.bound = parts.bound();
        this.proposed = new ProposedWrites(host, serving);
        this.local = rules.local();
        this.collections = new CollectionSizes(local, items, host);
        this.timestamps = new Timestamps(host, partition.group());
        this.tableId = partition.tableId();
        this.versions = new Versions(host, items, rules, timestamps, tableId);
    }

    /** This replica has read its group's rows. */
    void beginLeadership(List<Command.Prepared> found) {
        prepared.load(found, host.wallClockMillis());
        timestamps.beginLeadership();
    }

    /**
     * Settles the latest time up to the wanted one that lies below every uncommitted change. A
     * transaction from a clock that was ahead must end first, since other partitions may count its
     * writes already.
     */
    OptionalLong settle(long wantedMicros) {
        if (timestamps.isAhead(prepared.newestMicros())) {
            return OptionalLong.empty();
        }
        long oldestMicros = Math.min(prepared.oldestMicros(), proposed.oldestMicros());
        long settledMicros = Math.min(wantedMicros, oldestMicros - 1);
        timestamps.settle(settledMicros);
        return OptionalLong.of(settledMicros);
    }

    /** What is said to a read of a transaction; null where nothing stands against it. */
    @Nullable PartitionResponse conflictOfRead(PlacementKey key) {
        return prepared.conflictOfRead(key, host.wallClockMillis());
    }

    /** Takes a request for a key of this partition, where this replica serves. */
    void submit(Caller caller, OnItem<?> request) {
        KeyQueue queue = keys.get(request.key());
        if (queue != null && !queue.reading()) {
            evaluate(queue, caller, request);
            return;
        }
        boolean full =
                waitingCount >= Bounds.WAITING_WRITES_MAX
                        || (queue != null
                                && queue.waitingCount() >= Bounds.WAITING_WRITES_PER_KEY_MAX);
        if (full) {
            host.answer(caller, Refusals.TOO_MANY_WAITING);
            return;
        }
        waitingCount++;
        if (queue != null) {
            queue.await(caller, request);
            return;
        }
        KeyQueue opened = new KeyQueue(request.key());
        keys.put(request.key(), opened);
        opened.await(caller, request);
        if (local.exist()) {
            collections.join(opened, this::readItem, this::refuse);
        } else {
            inTurn(opened, () -> readItem(opened));
        }
    }

    /** Runs the next step of a key at once, or with the other writes of its batch. */
    private void inTurn(KeyQueue queue, Runnable step) {
        if (queue.abandoned()) {
            return;
        }
        if (!queue.firstWaiting().caller().isOfBatch() || !rules.isPlain()) {
            step.run();
            return;
        }
        if (gathered.isEmpty()) {
            gathered = new ArrayList<>();
            host.flushLater();
        }
        gathered.add(step);
    }

    /** Evaluates the writes of batches that have come or were read, and proposes them together. */
    void flush() {
        List<Runnable> steps = gathered;
        gathered = List.of();
        isFlushing = true;
        steps.forEach(Runnable::run);
        isFlushing = false;
        proposeShared();
    }

    private void readItem(KeyQueue queue) {
        byte[] key = StoreKey.of(tableId, queue.key());
        ItemCache.Image known = items.remembered(key);
        if (known != null) {
            itemRead(queue, known.value());
        } else if (!wroteBlindly(queue)) {
            items.readStore(
                    key,
                    value -> inTurn(queue, () -> itemRead(queue, value)),
                    () -> refuse(queue, Refusals.DAMAGED));
        }
    }

    /** Later writes of the key need the item if this one is refused, so it must be the only one. */
    private boolean wroteBlindly(KeyQueue queue) {
        if (queue.waitingCount() != 1
                || !(queue.firstWaiting().request() instanceof Write write && write.blind())
                || !rules.isPlain()) {
            return false;
        }
        if (!timestamps.hasPassed(bound.ofStoredItems())) {
            if (serving.servesAll()) {
                bound.missed();
            }
            return false;
        }
        queue.skipRead(bound.ofStoredItems());
        evaluateWaiting(queue);
        return true;
    }

    /** Nothing is under way for the key any more. */
    private void close(KeyQueue queue) {
        keys.remove(queue.key());
        CollectionSizes.Collection collection = queue.collection();
        if (collection != null) {
            collections.leave(collection);
        }
    }

    private void itemRead(KeyQueue queue, @Nullable StoreValue value) {
        if (value == null && versions.areKept() && !queue.abandoned()) {
            versions.readTombstone(
                    queue, () -> evaluateOn(queue, null), refusal -> refuse(queue, refusal));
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
        KeyQueue.Waiting next = queue.nextWaiting();
        while (next != null) {
            waitingCount--;
            evaluate(queue, next.caller(), next.request());
            next = queue.nextWaiting();
        }
        if (queue.newest() == null && !shared.endsWith(queue)) {
            close(queue);
        }
    }

    private void refuse(KeyQueue queue, PartitionResponse refusal) {
        if (!queue.abandoned()) {
            answerWaiting(queue, refusal);
            close(queue);
        }
    }

    private void evaluate(KeyQueue queue, Caller caller, OnItem<?> request) {
        PartitionResponse refusal = host.hasGivenUp(caller) ? Refusals.TOO_LATE : serving.refusal();
        if (refusal != null) {
            host.answer(caller, refusal);
            return;
        }
        try {
            switch (request) {
                case Write write -> write(queue, caller, write);
                case Expire expire -> expire(queue, caller, expire);
                case Prepare prepare -> prepare(queue, caller, prepare);
                case Finish finish -> finish(queue, caller, finish);
            }
        } catch (MalformedEncodingException e) {
            reportCorrupt(queue, e); // What was before may be looked into on account of an index.
            host.answer(caller, Refusals.UNDECODABLE);
        }
    }

    private void write(KeyQueue queue, Caller caller, Write write) {
        Served conflict = prepared.conflictOfWrite(queue.key(), host.wallClockMillis());
        if (conflict != null) {
            answerUnchanged(queue, caller, conflict);
            return;
        }
        if (write.change() instanceof PartitionRequest.Change.Load && timestamps.hasDeleted()) {
            answerUnchanged(queue, caller, Evaluated.LATE_LOAD);
            return;
        }
        if (queue.isUnread() && write.change() instanceof PartitionRequest.Change.Delete) {
            propose(queue, caller, Evaluated.BLIND_DELETE, write);
            return;
        }
        if (write.change() instanceof PartitionRequest.Change.Purge(Version version)) {
            purge(queue, caller, version);
            return;
        }
        switch (evaluated(caller, () -> versions.evaluate(queue, write))) {
            case Evaluated.Unchanged(Served answer) -> answerUnchanged(queue, caller, answer);
            case Evaluated.Changed changed -> propose(queue, caller, changed, write);
            case null -> {}
        }
    }

    private void purge(KeyQueue queue, Caller caller, Version version) {
        if (!versions.isPurgeable(queue, version)) {
            answerUnchanged(queue, caller, Versions.OUTDATED);
            return;
        }
        byte[] command =
                CommandCodec.encode(new Command.TombstonePurged(queue.key(), version.micros()));
        if (propose(queue, caller, command, Evaluated.NOTHING_THERE.answer()) != null) {
            queue.tombstone(null);
            timestamps.deleted(version.micros());
        }
    }

    /** A write that came meanwhile and moved the time wins. */
    private void expire(KeyQueue queue, Caller caller, Expire expire) {
        Served conflict = prepared.conflictOfWrite(queue.key(), host.wallClockMillis());
        StoredItem before = queue.image();
        if (conflict != null) {
            answerUnchanged(queue, caller, conflict);
        } else if (before != null
                && rules.isExpired(before.item(), host.wallClockMillis())
                && versions.mayExpire(before)) {
            Written answer = new Written(Optional.empty(), Optional.empty(), before.sizeBytes(), 0);
            propose(queue, caller, new Evaluated.Changed(null, 0, answer), expire);
        } else if (rules.expiresAt(before, expire.seconds())) {
            // The clock went back, or the item was kept. A later look finds it again.
            answerUnchanged(queue, caller, Evaluated.NOTHING_THERE.answer());
        } else {
            Command.Expiry outdated = new Command.Expiry(expire.seconds(), queue.key());
            byte[] command =
                    CommandCodec.encode(
                            new Command.ExpiriesChanged(
                                    List.of(), List.of(outdated), Optional.empty()));
            propose(queue, caller, command, new Written(Optional.empty(), Optional.empty(), 0, 0));
        }
    }

    /** Null where the caller was told already that it cannot be evaluated. */
    private @Nullable Evaluated evaluated(Caller caller, Supplier<Evaluated> evaluation) {
        try {
            return evaluation.get();
        } catch (MalformedEncodingException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            host.evaluationFailed(e); // It has touched nothing: one request fails, not the replica.
            host.answer(caller, Refusals.EVALUATION_FAILED);
            return null;
        }
    }

    private void prepare(KeyQueue queue, Caller caller, Prepare prepare) {
        StoredItem before = queue.image();
        if (before != null) {
            before.item(); // The commit may need the attributes, and must not fail.
        }
        Served refusal = prepared.conflictOfWrite(prepare.key(), host.wallClockMillis());
        if (refusal == null) {
            refusal = timestamps.refusal(prepare.mark().timestampMicros(), before);
        }
        if (refusal != null) {
            answerUnchanged(queue, caller, refusal);
            return;
        }
        switch (evaluated(caller, () -> versions.evaluate(queue, prepare))) {
            case Evaluated.Unchanged(Written answer) ->
                    proposePrepared(queue, caller, prepare, null, answer);
            case Evaluated.Unchanged(Served answer) -> answerUnchanged(queue, caller, answer);
            case Evaluated.Changed changed ->
                    proposePrepared(queue, caller, prepare, changed, changed.answer());
            case null -> {}
        }
    }

    /**
     * @param changed null where the item stays as it is
     */
    private void proposePrepared(
            KeyQueue queue,
            Caller caller,
            Prepare prepare,
            Evaluated.@Nullable Changed changed,
            Written answer) {
        if (prepared.full()) {
            host.answer(caller, Refusals.TOO_MANY_PREPARED);
            return;
        }
        Optional<Change> change = Optional.empty();
        Written told = answer;
        if (changed != null) {
            StoredItem image = changed.image(prepare.mark().timestampMicros());
            Optional<CollectionEffect> effect = collections.effect(queue, image);
            if (effect.isPresent()) {
                if (collections.isTooLarge(queue, effect.get())) {
                    answerUnchanged(queue, caller, Evaluated.collectionTooLarge(queue.image()));
                    return;
                }
                told = answer.inCollectionOf(effect.get().collectionBytes());
            }
            told = told.withIndexes(rules.indexUnits(queue.image(), image));
            change = Optional.of(queue.changeTo(image, prepare.mark().timestampMicros()));
        }
        byte[] command =
                CommandCodec.encode(new Command.Prepared(queue.key(), prepare.mark(), change));
        if (command.length > Bounds.PREPARE_BYTES_MAX) {
            answerUnchanged(queue, caller, Evaluated.tooLargeToStore(queue.image()));
            return;
        }
        command = timestamps.datedTransaction(command, prepare.mark().timestampMicros());
        if (propose(queue, caller, command, told) != null) {
            prepared.proposed(prepare, change, host.wallClockMillis());
        }
    }

    private void finish(KeyQueue queue, Caller caller, Finish finish) {
        PreparedItems.Held held = prepared.unfinished(queue.key());
        if (held == null || !held.mark().id().equals(finish.transaction())) {
            answerUnchanged(queue, caller, FINISHED);
        } else if (finish.commit()) {
            commit(queue, caller, held);
        } else {
            byte[] command =
                    CommandCodec.encode(
                            new Command.TransactionFinished(
                                    queue.key(), finish.transaction(), Optional.empty(), 0));
            PendingWrite write = propose(queue, caller, command, FINISHED);
            if (write != null) {
                prepared.finishProposed(held, write.lsn());
            }
        }
    }

    /** Makes the change that is prepared. What was only checked gets the timestamp as well. */
    private void commit(KeyQueue queue, Caller caller, PreparedItems.Held held) {
        StoredItem before = queue.image();
        long timestamp = held.mark().timestampMicros();
        Invariants.check(
                before == null || before.timestampMicros() < timestamp,
                "an item changed while a transaction had prepared it",
                queue.key(),
                held.mark());
        Stamp stamp = versions.stampOfCommit(queue, held);
        StoredItem image = versions.stamped(held.imageAfter(before), stamp);
        boolean nothingThere = before == null && image == null && stamp == null;
        Optional<CollectionEffect> effect =
                nothingThere ? Optional.empty() : collections.effect(queue, image);
        Optional<EncodedCommand> change = Optional.empty();
        if (!nothingThere) {
            Change made = queue.changeTo(image, timestamp);
            IndexEffects effects = new IndexEffects(rules.indexUnits(before, image), effect);
            change =
                    Optional.of(
                            EncodedCommand.of(rules.command(made, before, effects, false, stamp)));
        }
        byte[] command =
                CommandCodec.encode(
                        new Command.TransactionFinished(
                                queue.key(),
                                held.mark().id(),
                                change,
                                nothingThere ? timestamp : 0));
        command = timestamps.datedTransaction(command, timestamp);
        PendingWrite write = propose(queue, caller, command, FINISHED);
        if (write != null) {
            prepared.finishProposed(held, write.lsn());
            write.changesAt(timestamp);
            changed(write, image, timestamp, effect, stamp);
        }
    }

    private void reportCorrupt(KeyQueue queue, MalformedEncodingException problem) {
        host.corrupt(StoreKey.of(tableId, queue.key()), String.valueOf(problem.getMessage()));
    }

    private void answerUnchanged(KeyQueue queue, Caller caller, Served unchanged) {
        CollectionSizes.Collection collection = queue.collection();
        Served answer =
                collection != null && unchanged instanceof Written written
                        ? written.inCollectionOf(collection.bytes())
                        : unchanged;
        PendingWrite basis = collection == null ? queue.newest() : collection.newest();
        if (basis == null || basis.committed()) {
            host.answer(caller, answer);
        } else if (waitingCount >= Bounds.WAITING_WRITES_MAX) {
            host.answer(caller, Refusals.TOO_MANY_WAITING);
        } else {
            waitingCount++;
            basis.addDependent(caller, answer);
        }
    }

    private void propose(
            KeyQueue queue, Caller caller, Evaluated.Changed changed, OnItem<?> cause) {
        long timestamp = timestamps.next(queue.timestampBoundMicros());
        Stamp stamp = versions.stampOf(queue, cause, timestamp, changed.after() == null);
        StoredItem image = versions.stamped(changed.image(timestamp), stamp);
        Dating dating = timestamps.datingOfWrite(timestamp);
        boolean isAlone = queue.newest() == null && queue.waitingCount() == 0;
        if (isFlushing && isAlone && rules.isPlain() && !dating.isPresent()) {
            share(
                    new SharedEntry.Member(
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
            answerUnchanged(queue, caller, Evaluated.collectionTooLarge(queue.image()));
            return;
        }
        IndexEffects effects = new IndexEffects(rules.indexUnits(queue.image(), image), effect);
        Change change = queue.changeTo(image, timestamp);
        byte[] command =
                rules.command(change, queue.image(), effects, cause instanceof Expire, stamp);
        command = CommandCodec.dated(command, dating);
        if (command.length > Bounds.commandBytesMax(cause.isOfReplication())) {
            answerUnchanged(queue, caller, Evaluated.tooLargeToStore(queue.image()));
            return;
        }
        Written answer = changed.answer().withIndexes(effects.units());
        PendingWrite write =
                propose(
                        queue,
                        caller,
                        command,
                        effect.map(then -> answer.inCollectionOf(then.collectionBytes()))
                                .orElse(answer));
        if (write != null) {
            write.changesAt(timestamps.archivedMicros(timestamp));
            changed(write, image, timestamp, effect, stamp);
        }
    }

    private void share(SharedEntry.Member member) {
        if (!shared.hasRoomFor(member)) {
            proposeShared();
        }
        shared.add(member);
    }

    private void proposeShared() {
        List<SharedEntry.Member> members = shared.take();
        if (members.isEmpty()) {
            return;
        }
        byte[] command = SharedEntry.commandOf(members);
        boolean isFull = proposed.isFull();
        boolean isTaken = !isFull && proposed.propose(command);
        for (SharedEntry.Member member : members) {
            if (!isTaken) {
                close(member.queue());
                host.answer(
                        member.caller(), isFull ? Refusals.TOO_MANY_PENDING : host.notProposed());
            } else {
                PendingWrite write =
                        proposed.add(member.queue(), command, member.caller(), member.answer());
                write.changesAt(member.timestampMicros());
                StoredItem image = member.change() instanceof Change.Put put ? put.item() : null;
                changed(write, image, member.timestampMicros(), Optional.empty(), null);
            }
        }
    }

    /**
     * Proposes a command of a key, with the answer once it is committed. The image is not changed.
     *
     * @return null where the log does not take it; the caller was told then
     */
    private @Nullable PendingWrite propose(
            KeyQueue queue, Caller caller, byte[] command, Served answer) {
        if (proposed.isFull()) {
            host.answer(caller, Refusals.TOO_MANY_PENDING);
            return null;
        }
        if (!proposed.propose(command)) {
            // A coordinator takes any word but this for the end of what is prepared.
            host.answer(
                    caller,
                    answer instanceof Finished ? Refusals.NOT_PROPOSED : host.notProposed());
            return null;
        }
        return proposed.add(queue, command, caller, answer);
    }

    /** The command that was proposed changes the item, and its collection with it. */
    private void changed(
            PendingWrite write,
            @Nullable StoredItem image,
            long timestampMicros,
            Optional<CollectionEffect> effect,
            @Nullable Stamp stamp) {
        if (image == null) {
            timestamps.deleted(timestampMicros);
        } else {
            bound.proposed(timestampMicros);
        }
        KeyQueue queue = write.key();
        queue.changed(image);
        if (stamp != null || image != null) { // The check of a missing item keeps its tombstone.
            queue.tombstone(stamp == null ? null : stamp.tombstone());
        }
        CollectionSizes.Collection collection = queue.collection();
        if (collection != null && effect.isPresent()) {
            collection.proposed(write, effect.get().collectionBytes());
        }
    }

    /** Whether no write is proposed, or waits for its item. */
    boolean isIdle() {
        return keys.isEmpty() && proposed.isEmpty();
    }

    PreparedItems prepared() {
        return prepared;
    }

    /** The last write of this ballot; zero where there was none. */
    long lastProposedLsn() {
        return proposed.lastLsn();
    }

    Timestamps timestamps() {
        return timestamps;
    }

    /** An entry of the log is committed: what it answers can leave. */
    void committed(LogEntry entry) {
        proposed.committed(entry, this::committed);
    }

    private void committed(PendingWrite write) {
        prepared.committed(write.key().key(), write.lsn());
        answer(write);
        if (write.key().newest() == write) {
            close(write.key());
        }
    }

    private void answer(PendingWrite write) {
        List<PendingWrite.Answer> dependents = write.dependents();
        waitingCount -= dependents.size();
        answer(write.answer());
        for (int i = 0; i < dependents.size(); i++) {
            answer(dependents.get(i));
        }
        write.commit();
    }

    private void answer(PendingWrite.Answer answer) {
        host.answer(answer.caller(), answer.response());
    }

    /**
     * This replica leads no more. The outcome of what is only proposed is unknown; of the rest
     * nothing was done. The memory of deletes goes back to what is committed.
     */
    void abandon(long committedMaxDeleteMicros) {
        List<KeyQueue> queues = new ArrayList<>(keys.values());
        keys.clear();
        gathered = List.of();
        prepared.abandon();
        collections.abandon();
        for (PendingWrite write : proposed.abandon()) {
            List<PendingWrite.Answer> dependents = write.dependents();
            waitingCount -= dependents.size();
            host.answer(write.answer().caller(), INDETERMINATE);
            for (PendingWrite.Answer dependent : dependents) {
                host.answer(dependent.caller(), Refusals.LEADERSHIP_LOST);
            }
        }

        for (KeyQueue queue : queues) {
            queue.abandon();
            answerWaiting(queue, Refusals.LEADERSHIP_LOST);
        }
        Invariants.check(waitingCount == 0, "a waiting caller was forgotten", waitingCount, 0);
        timestamps.abandon(committedMaxDeleteMicros);
    }

    private void answerWaiting(KeyQueue queue, PartitionResponse response) {
        KeyQueue.Waiting next = queue.nextWaiting();
        while (next != null) {
            waitingCount--;
            host.answer(next.caller(), response);
            next = queue.nextWaiting();
        }
    }
}
