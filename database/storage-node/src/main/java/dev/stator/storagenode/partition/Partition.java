package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.IndexMessage.ApplyChanges;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A storage replica of one partition. It passes the replica's events to its parts, in the order
 * that they need: requests, changes of leadership, committed entries, and the progress of the
 * store. The system group's partition is one like any other.
 *
 * <pre>
 *               startLeading                     the ballot's first entry is applied (for writes
 *                                                also: the group's own rows are read)
 *  FOLLOWING ─────────────────► LEADING, NOT READY ─────────────────► SERVING (while a lease is held)
 *      ▲                             │ stopLeading                        │ stopLeading
 *      └─────────────────────────────┴────────────────────────────────────┘
 * </pre>
 *
 * <p>In every state: {@link #apply} for each committed entry in the order of the log, each once,
 * and {@link #applied} when the store holds it; eventually consistent reads.
 *
 * <p><b>Why consistent answers are linearizable.</b>
 *
 * <ul>
 *   <li>Writes take effect in the order of the log, and each is evaluated on exactly the log below
 *       it (see {@link Writes}); so the answers fit one sequential history, the log's.
 *   <li>A write is answered only when it is committed, so whatever this leader has acknowledged is
 *       in what it reads: {@link CommittedItems} for single items, and the store, once it has
 *       applied what was committed at the call, for ranges. Whatever earlier leaders have
 *       acknowledged lies below its ballot's first entry, and it serves nothing before that is
 *       applied.
 *   <li>A read is admitted while this replica serves, and sees what is committed then or later. As
 *       it held the lease then, no other leader has acknowledged anything that it does not see.
 *       What it sees is committed, so no later read at any leader sees less. It may be answered
 *       after the lease ran out: what matters is the time of its admission, which lies between call
 *       and answer.
 *   <li>A write that changes nothing is a read of the image on which it was evaluated, while this
 *       replica served. Where that image is not committed yet, the answer waits until it is.
 * </ul>
 *
 * <p>Only the shard's thread uses this class. A violated invariant, as {@link
 * Invariants.Violation}, means that this replica must be stopped.
 */
public final class Partition {
    private final ServingState serving;
    private final CommittedState committed;
    private final CommittedItems items;
    private final Writes writes;
    private final Reads reads;
    private final StreamReads streamReads;
    private final TimestampBound bound;
    private final InternalCommands commands;
    private final TableRules rules;
    private final FeedReceiver feedReceiver;
    private final ExpiryWorker expiry;
    private final SplitProposer splitProposer;
    private final MetadataProposer metadata;
    private final RequestDispatcher dispatcher;
    private final LeadershipLoader loader;

    private @Nullable Urgency urgency;

    /**
     * Opens a partition at the store's position.
     *
     * @param cache the shard's cache
     * @param appliedLsn the LSN up to which the store has applied the log, or zero
     * @param state the {@link StoreBatch#state} of that LSN's batch; empty if there is none
     * @throws MalformedEncodingException if the state is damaged or of an unknown version
     */
    public Partition(
            ReplicaDescriptor descriptor,
            PartitionHost host,
            ItemCache cache,
            long appliedLsn,
            byte[] state) {
        this.serving = new ServingState(host, appliedLsn);
        this.items = new CommittedItems(cache, host, appliedLsn);
        this.commands = new InternalCommands(host);
        LocalIndexes local = new LocalIndexes(descriptor);
        this.rules = new TableRules(local);
        this.feedReceiver =
                new FeedReceiver(
                        host, commands, descriptor.range(), key -> host.accessed(key, true));
        this.committed =
                new CommittedState(descriptor, local, appliedLsn, PartitionState.decode(state));
        this.bound = new TimestampBound(host, commands, committed::itemKeys, committed.state());
        this.writes = new Writes(host, new Writes.Parts(serving, items, rules, bound), descriptor);
        this.reads = new Reads(host, serving, items, local, descriptor);
        this.streamReads = new StreamReads(host, serving, rules);
        this.expiry = new ExpiryWorker(descriptor, host, commands, new ExpiryDeletions());
        this.metadata = new MetadataProposer(serving, commands, rules, writes);
        this.dispatcher =
                new RequestDispatcher(host, serving, committed, rules, writes, reads, streamReads);
        this.loader = new LeadershipLoader(host, serving, committed, this::beginLeadership);
        this.splitProposer =
                new SplitProposer(
                        host,
                        committed,
                        metadata,
                        new SplitProposer.SplitInputs(
                                serving, writes, commands, rules, feedReceiver),
                        this::handle);
        writes.timestamps().deleted(committed.state().maxDeleteMicros());
        narrow();
    }

    /** Creates a partition that has applied nothing. */
    public Partition(ReplicaDescriptor descriptor, PartitionHost host, ItemCache cache) {
        this(descriptor, host, cache, 0, PartitionState.INITIAL.encode());
    }

    // ---- Requests

    /** Takes a request; it is answered exactly once, now or later, through the host. */
    public void handle(Caller caller, PartitionRequest<?> request) {
        if (!splitProposer.holdsBack(caller, request)) {
            dispatcher.dispatch(caller, request);
        }
    }

    /** Returns whether the read would find nothing now, but may find the next record. */
    public boolean isCaughtUp(PartitionRequest.ReadChanges read) {
        return streamReads.isCaughtUp(read, committed.lsn());
    }

    /** Proposes what has waited for {@link PartitionHost#flushLater}. */
    public void flush() {
        writes.flush();
    }

    /**
     * Applies a feed's changes to this index partition.
     *
     * @param answer gets the feed's resulting position, or empty if this replica cannot serve the
     *     request now
     */
    public void applyChanges(ApplyChanges request, Consumer<Optional<FeedPosition>> answer) {
        if (!serving.servesAll()) {
            answer.accept(Optional.empty());
        } else {
            feedReceiver.apply(request, answer);
        }
    }

    /**
     * Closes and returns a timestamp, the wanted one at most, up to which all changes lie at or
     * below {@link #committedLsn}; see {@link Timestamps}. It is empty if another leader may take
     * writes for these keys: without a lease, and while a split is proposed.
     */
    public OptionalLong closeTimestamp(long wantedMicros) {
        boolean isSoleLeader = serving.servesAll() && !splitProposer.isProposed();
        return isSoleLeader ? writes.closeTimestamp(wantedMicros) : OptionalLong.empty();
    }

    public TimeRecord timeRecordOfWatermark() {
        return writes.timestamps().timeRecordOfWatermark();
    }

    // ---- Leadership

    /**
     * Begins a leadership.
     *
     * @param ballotStartLsn the first entry of its ballot; nothing is evaluated or read before that
     *     is applied
     */
    public void startLeading(long ballotStartLsn) {
        serving.start(ballotStartLsn);
        loader.start();
    }

    private void beginLeadership(LeadershipRows rows) {
        serving.rowsLoaded();
        rules.load(rows.metadata());
        feedReceiver.load(rows.positions());
        writes.beginLeadership(rows.prepared());
    }

    /** Ends the leadership, and answers every waiting write. Admitted reads go on. */
    public void stopLeading() {
        if (serving.leading()) {
            serving.stop();
            loader.stop();
            metadata.abandon();
            writes.abandon(committed.state().maxDeleteMicros());
            commands.abandon();
            expiry.stop();
            splitProposer.abandon();
        }
    }

    /**
     * Closes the partition. Call it when the replica stops, and before its rows are removed or
     * replaced. Waiting writes are answered at once, and reads when the store returns. Each answer
     * is a refusal or an unknown outcome.
     */
    public void close() {
        stopLeading();
        reads.close();
        items.close();
    }

    // ---- The log and the store

    /**
     * Applies the next committed entry, and returns its batch. The caller gives the batches to the
     * store in order, and then calls {@link #applied}.
     *
     * @throws UnappliableEntryException if this replica cannot apply it; the partition is unchanged
     */
    public StoreBatch apply(LogEntry entry) {
        CommittedState.Transition transition = committed.apply(entry);
        EntryEffects effects = transition.effects();
        if (transition.changesState()) {
            writes.timestamps().deleted(committed.state().maxDeleteMicros());
            if (effects.decidesSplit()) {
                narrow();
            }
        }
        bound.committed(effects.maxPutMicros(), committed.state());
        if (effects.dropsTombstones()) {
            items.invalidate();
        }
        items.committed(entry.lsn(), effects.items());
        reads.committed(entry.lsn(), effects.items());
        urgency = null;
        if (serving.leading()) {
            if (effects.newExpirySeconds() != 0) {
                expiry.committed(entry.lsn(), effects.newExpirySeconds());
            }
            if (!commands.committed(entry)) {
                writes.committed(entry);
            }
            if (!serving.ready() || !rules.isApplied()) {
                urgency = Urgency.NOW; // A client may wait for this leader, or for a new index.
            }
        }
        if (effects.decidesSplit()) {
            urgency = Urgency.NOW; // The child begins when the store has it.
        }
        return transition.batch();
    }

    private void narrow() {
        ReplicaDescriptor descriptor = committed.descriptor();
        reads.narrow(descriptor.range());
        feedReceiver.narrow(descriptor.range());
        expiry.narrow(descriptor);
    }

    /** Returns how soon the store should apply the last batch, or null if nothing waits for it. */
    public @Nullable Urgency urgency() {
        return urgency;
    }

    /**
     * Notes that the store has applied the log up to this LSN. One call may cover several entries.
     */
    public void applied(long lsn) {
        Invariants.check(
                lsn >= serving.appliedLsn() && lsn <= committed.lsn(),
                "the store has applied an LSN that it was not given",
                lsn,
                committed.lsn());
        serving.applied(lsn);
        bound.applied();
        items.applied(lsn);
        reads.applied(lsn);
        commands.applied(lsn);
        expiry.applied(lsn);
        loader.prepareToLead();
    }

    /** Notes that a replaced range had wrong rows, which the caches may still hold. */
    public void invalidateCache() {
        items.invalidate();
        reads.dropVectors();
        bound.onRepaired();
    }

    // ---- Expiry

    /** Notes that a test has set the {@link ExpiryClock}. */
    public void onClockMoved() {
        expiry.clockMoved();
    }

    /**
     * Deletes expired items.
     *
     * @return the nanoseconds until the next work, or {@code Long.MAX_VALUE} if there is none
     */
    public long expireItems(long nowNanos) {
        if (!serving.leading()) {
            return Long.MAX_VALUE;
        }
        return serving.servesAll()
                ? expiry.advance(rules.metadata(), nowNanos)
                : ExpiryWorker.CHECK_EVERY_NANOS;
    }

    /** Returns the expired items that are not deleted yet. Only the leader knows them. */
    public ExpiredItems expiredItems() {
        return expiry.backlog();
    }

    private final class ExpiryDeletions implements ExpiryWorker.Deletions {
        @Override
        public void submit(ExpiryWorker.Deletion deletion) {
            handle(deletion.caller(), deletion.request());
        }

        @Override
        public long lastLsn() {
            return writes.lastProposedLsn();
        }

        @Override
        public long appliedLsn() {
            return serving.appliedLsn();
        }
    }

    // ---- Parts and status

    public CommittedState committed() {
        return committed;
    }

    public MetadataProposer metadata() {
        return metadata;
    }

    public SplitProposer splitProposer() {
        return splitProposer;
    }

    /** Returns the descriptor with the range that remains after the committed splits. */
    public ReplicaDescriptor descriptor() {
        return committed.descriptor();
    }

    /** Returns the last committed entry that this replica was given. */
    public long committedLsn() {
        return committed.lsn();
    }

    /** Returns the LSN up to which the store has applied the log. */
    public long appliedLsn() {
        return serving.appliedLsn();
    }

    /** Returns whether this replica leads, and has read the rows of its group. */
    public boolean hasLoadedRows() {
        return serving.hasLoadedRows();
    }

    /** Returns whether this replica may answer consistent reads now. */
    public boolean serves() {
        return serving.refusal() == null;
    }

    /** Returns the table's metadata, if this replica leads and has loaded it. */
    public Optional<TableMetadata> tableMetadata() {
        return serving.hasLoadedRows() ? rules.metadata() : Optional.empty();
    }

    /**
     * Returns how far timestamps are ahead of the clock, where that stops transactions; or zero.
     */
    public long timestampsAheadMillis() {
        return writes.timestamps().aheadMillis();
    }
}
