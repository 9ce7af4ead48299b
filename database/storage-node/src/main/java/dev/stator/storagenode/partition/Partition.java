package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDefinition;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.Dating;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.TableCatalog;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.IndexMessage.TakeChanges;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.Ballot;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A storage replica of one partition: evaluates requests where it leads, turns committed entries
 * into changes of the store, and reads. The system group's partition is one like any other.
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
 *   <li>A read is let through at a moment at which this replica serves, and sees what is committed
 *       then or later. As it held the lease then, nobody else has acknowledged anything that it
 *       does not see. What it sees is committed, so no later read at any leader sees less. It may
 *       be answered after the lease ran out: what matters is the moment at which it was let
 *       through, which lies between call and answer.
 *   <li>A write that changes nothing is a read of the image on which it was evaluated, while this
 *       replica served. Where that image is not committed yet, the answer waits until it is.
 * </ul>
 *
 * <p>Single owner; pure. A violated invariant, as {@link Invariants.Violation}, means that this
 * replica must be stopped.
 */
public final class Partition {
    /** With the range that the partition began with. */
    private final ReplicaDescriptor origin;

    private ReplicaDescriptor descriptor;
    private final PartitionHost host;
    private final Serving serving;
    private final CommittedItems items;
    private final Writes writes;
    private final Reads reads;
    private final StreamReads streamReads;
    private final TimestampBound bound;
    private final OwnCommands ownCommands;
    private final LocalIndexes local;
    private final TableRules rules;
    private final IndexTarget target;
    private final Expiry expiry;
    private final SplitProposer splitProposer;

    private boolean readsRows;
    private boolean changesRecords;

    /** Counts the times that this replica came to lead. */
    private long term;

    /** The last entry that {@link #apply} was called with. */
    private long takenLsn;

    /** The last of these entries that was not the scrub's. */
    private long changedLsn;

    private @Nullable Urgency urgency;

    private PartitionState state;
    private byte[] encodedState;

    /**
     * @param cache of the shard
     * @param appliedLsn up to where the store holds the effects of the log; zero for none
     * @param state what {@link StoreBatch#state} was in the batch of that LSN; empty for none
     * @throws MalformedEncodingException if the state is damaged or of an unknown version
     */
    public Partition(
            ReplicaDescriptor descriptor,
            PartitionHost host,
            ItemCache cache,
            long appliedLsn,
            byte[] state) {
        this.origin = descriptor;
        this.descriptor = descriptor;
        this.host = host;
        this.serving = new Serving(host, appliedLsn);
        this.items = new CommittedItems(cache, host, appliedLsn);
        this.ownCommands = new OwnCommands(host);
        this.local = new LocalIndexes(descriptor);
        this.rules = new TableRules(local);
        this.target =
                new IndexTarget(
                        host, ownCommands, descriptor.range(), key -> host.accessed(key, true));
        this.state = PartitionState.decode(state);
        this.bound = new TimestampBound(host, ownCommands, this::itemKeys, this.state);
        this.writes = new Writes(host, new Writes.Parts(serving, items, rules, bound), descriptor);
        this.reads = new Reads(host, serving, items, local, descriptor);
        this.streamReads = new StreamReads(host, serving, rules);
        this.expiry = new Expiry(descriptor, host, ownCommands, new Expiring());
        this.takenLsn = appliedLsn;
        this.changedLsn = appliedLsn;
        this.encodedState = this.state.encode();
        this.splitProposer =
                new SplitProposer(
                        this,
                        host,
                        new SplitProposer.Parts(serving, writes, ownCommands, rules, target));
        writes.timestamps().deleted(this.state.maxDeleteMicros());
        narrow();
    }

    private StoreRange itemKeys() {
        return StoreKey.itemsOf(descriptor.tableId(), descriptor.range());
    }

    private void narrow() {
        descriptor = state.splits().narrow(origin);
        reads.narrow(descriptor.range());
        target.narrow(descriptor.range());
        expiry.narrow(descriptor);
    }

    /** A replica that has applied nothing. */
    public Partition(ReplicaDescriptor descriptor, PartitionHost host, ItemCache cache) {
        this(descriptor, host, cache, 0, PartitionState.INITIAL.encode());
    }

    /** With what splits have left of the range, at the last committed entry. */
    public ReplicaDescriptor descriptor() {
        return descriptor;
    }

    /** At the last committed entry. */
    public SplitHistory splits() {
        return state.splits();
    }

    public SplitProposer splitProposer() {
        return splitProposer;
    }

    /** Up to where the store holds the effects of the log. */
    public long appliedLsn() {
        return serving.appliedLsn();
    }

    /** Returns whether this replica leads, and has read the rows of its group. */
    public boolean knowsRows() {
        return serving.knowsRows();
    }

    /** Whether this replica may answer consistent reads at this moment. */
    public boolean serves() {
        return serving.refusal() == null;
    }

    /** Takes a request; it is answered exactly once, now or later, through the host. */
    public void handle(Caller caller, PartitionRequest<?> asked) {
        if (splitProposer.holdsBack(caller, asked)) {
            return;
        }
        switch (asked) {
            case PartitionRequest.OnItem<?> request -> {
                if (isHere(caller, request.key())) {
                    PartitionResponse refusal = refusalOf(request);
                    if (refusal == null) {
                        host.accessed(request.key(), true);
                        writes.submit(caller, request);
                    } else {
                        host.answer(caller, refusal);
                    }
                }
            }
            case PartitionRequest.ReadVersion read -> {
                if (isHere(caller, read.key())) {
                    host.accessed(read.key(), false);
                    readVersion(caller, read);
                }
            }
            case PartitionRequest.Get get -> {
                if (isHere(caller, get.key())) {
                    host.accessed(get.key(), false);
                    reads.get(caller, get);
                }
            }
            case PartitionRequest.ReadItems(KeyRange range) -> {
                if (isHere(caller, range.from())) {
                    reads.versioned(caller, range, rules.global());
                }
            }
            case PartitionRequest.ReadChanges read -> streamReads.read(caller, read, takenLsn);
            case PartitionRequest.FindKeptChanges _ -> host.answer(caller, Refusals.NOT_HERE);
            case PartitionRequest.WriteBatch _ ->
                    throw new IllegalArgumentException("the host hands over each write of a batch");
            case PartitionRequest.Range range -> readRange(caller, range);
        }
    }

    /** Returns whether the read would find nothing now, but may find the next record. */
    public boolean isQuiet(PartitionRequest.ReadChanges read) {
        return streamReads.isQuiet(read, takenLsn);
    }

    /** Proposes what has waited for {@link PartitionHost#flushLater}. */
    public void flush() {
        writes.flush();
    }

    /** Whoever asks for more than the partition began with knows where that ends. */
    private void readRange(Caller caller, PartitionRequest.Range range) {
        KeyRange wanted = range.range();
        Optional<KeyRange> part =
                wanted.isEmpty() ? Optional.of(wanted) : origin.range().intersect(wanted);
        if (part.isEmpty()) {
            host.answer(caller, Refusals.NOT_HERE);
        } else if (!descriptor.range().contains(part.get())) {
            host.answer(caller, moved());
        } else {
            host.accessed(part.get().from(), false);
            reads.range(caller, range, part.get());
        }
    }

    private boolean isHere(Caller caller, PlacementKey key) {
        boolean here = descriptor.range().contains(key);
        if (!here) {
            host.answer(caller, origin.range().contains(key) ? moved() : Refusals.NOT_HERE);
        }
        return here;
    }

    private PartitionResponse moved() {
        SplitHistory.Split last = state.splits().last().orElseThrow();
        return new PartitionResponse.Moved(last.child(), last.range());
    }

    /**
     * This replica leads.
     *
     * @param ballotStartLsn the first entry of its ballot; nothing is evaluated or read before that
     *     is applied
     */
    public void startLeading(long ballotStartLsn) {
        serving.start(ballotStartLsn);
        term++;
        prepareToLead();
    }

    /**
     * This replica leads no more, or is to be closed. Every write that waits is answered. Reads
     * that were let through go on.
     */
    public void stopLeading() {
        if (serving.leading()) {
            serving.stop();
            term++;
            readsRows = false;
            changesRecords = false;
            writes.abandon(state.maxDeleteMicros());
            ownCommands.abandon();
            expiry.stop();
            splitProposer.abandon();
        }
    }

    /**
     * The end of this object, to be called before its part of the store is removed or replaced, and
     * where the replica stops. Every write that waits is answered now, every read when the store
     * has come back to it; both that nothing was done, or that it is not known.
     */
    public void close() {
        stopLeading();
        reads.close();
        items.close();
    }

    /**
     * Takes the next committed entry. The store is to take the batch, after those of the entries
     * before it, and {@link #applied} to be called then.
     *
     * @throws UnappliableEntryException if this replica cannot; nothing was done
     */
    public StoreBatch apply(LogEntry entry) {
        EntryEffects effects;
        PartitionState after;
        byte[] encoded;
        StoreBatch batch;
        try {
            checkOrder(entry);
            effects = EntryEffects.of(entry, descriptor, local, state.records());
            after = effects.stateAfter(state, entry);
            encoded = after.equals(state) ? encodedState : after.encode();
            batch = effects.toBatch(descriptor, entry, encoded);
        } catch (RuntimeException e) {
            throw new UnappliableEntryException(entry.lsn(), e);
        }
        takenLsn = entry.lsn();
        if (!effects.isOfScrub()) {
            changedLsn = takenLsn;
        }
        if (!after.equals(state)) {
            state = after;
            encodedState = encoded;
            writes.timestamps().deleted(state.maxDeleteMicros());
            if (effects.decidesSplit()) {
                narrow();
            }
        }
        bound.committed(effects.maxPutMicros(), state);
        if (effects.dropsTombstones()) {
            items.distrust();
        }
        items.committed(entry.lsn(), effects.items());
        reads.committed(entry.lsn(), effects.items());
        urgency = null;
        if (serving.leading()) {
            if (effects.newExpirySeconds() != 0) {
                expiry.committed(entry.lsn(), effects.newExpirySeconds());
            }
            if (!ownCommands.committed(entry)) {
                writes.committed(entry);
            }
            if (!serving.ready() || !rules.settled()) {
                urgency = Urgency.NOW; // Somebody may wait for this leader, or for a new index.
            }
        }
        if (effects.decidesSplit()) {
            urgency = Urgency.NOW; // The child begins when the store has it.
        }
        return batch;
    }

    private void checkOrder(LogEntry entry) {
        Invariants.check(
                entry.lsn() == takenLsn + 1, "entries out of order", entry.lsn(), takenLsn);
        Ballot ballotBefore = state.appliedBallot();
        Invariants.check(
                entry.ballot().compareTo(ballotBefore) >= 0,
                "ballots never fall along a log",
                entry,
                ballotBefore);
    }

    /**
     * The last entry that was taken, without its content; empty where no stream can tell of the
     * partition. With it the change log knows how far it has everything.
     */
    public Optional<LogEntry> endOfChanges() {
        return takenLsn > 0 && state.records().ownRows()
                ? Optional.of(
                        new LogEntry(
                                takenLsn,
                                state.appliedBallot(),
                                LogEntry.Kind.BALLOT_START,
                                new byte[0]))
                : Optional.empty();
    }

    /** Returns the batch that gives a range these rows, at the last entry that was taken. */
    public StoreBatch replacing(StoreRange range, List<StoreWrite> rows) {
        return new StoreBatch(
                origin.group().value(),
                takenLsn,
                encodedState,
                rows,
                List.of(new RangeDelete(range)));
    }

    /** Notes that a replaced range had wrong rows, which the caches may still hold. */
    public void distrustCache() {
        items.distrust();
        reads.dropVectors();
        bound.healed();
    }

    /** Returns the last entry that was taken, apart from those of the scrub. */
    public long changedLsn() {
        return changedLsn;
    }

    /** Returns the state of the scrub at the last committed entry. */
    public ScrubState scrub() {
        return state.scrub();
    }

    /** Proposes the next state of the scrub. Returns false if the log does not take it now. */
    public boolean proposeScrub(ScrubState next, Runnable committed) {
        return serving.servesAll()
                && ownCommands.propose(
                        CommandCodec.encode(new Command.Scrubbed(next)),
                        new OwnCommands.Outcome() {
                            @Override
                            public void committed() {
                                committed.run();
                            }
                        });
    }

    /** How soon the store is to have the entry that was taken last; null where nobody waits. */
    public @Nullable Urgency urgency() {
        return urgency;
    }

    /** The store holds everything up to this LSN; several entries may be reported at once. */
    public void applied(long lsn) {
        Invariants.check(
                lsn >= serving.appliedLsn() && lsn <= takenLsn,
                "applied what was not taken",
                lsn,
                takenLsn);
        serving.applied(lsn);
        bound.applied();
        items.applied(lsn);
        reads.applied(lsn);
        ownCommands.applied(lsn);
        expiry.applied(lsn);
        prepareToLead();
    }

    // ---- Global secondary indexes

    /**
     * Reads what a leader must know, once the first entry of its ballot is applied. Few groups have
     * anything to read.
     */
    private void prepareToLead() {
        if (serving.knowsRows() || readsRows || !serving.ready()) {
            return;
        }
        if (!state.records().ownRows()) {
            beginLeadership(new LeadershipRows());
            return;
        }
        readsRows = true;
        long ofTerm = term;
        LeadershipRows rows = new LeadershipRows();
        StoreRange range = StoreKey.leadershipRowsOf(descriptor.group());
        host.scan(
                range.from(),
                range.to(),
                true,
                rows,
                new PartitionHost.ScanEnd() {
                    @Override
                    public void done() {
                        if (ofTerm == term) {
                            readsRows = false;
                            beginLeadership(rows);
                        }
                    }

                    @Override
                    public void damaged() {
                        if (ofTerm == term) {
                            readRowsAgain();
                        }
                    }
                });
    }

    private void readRowsAgain() {
        readsRows = true;
        host.retryLater(() -> {
            readsRows = false;
            prepareToLead();
        });
    }

    private void beginLeadership(LeadershipRows rows) {
        PageCollector.Corrupt corrupt = rows.corrupt();
        if (corrupt != null) {
            host.corrupt(corrupt.key(), corrupt.detail());
            readRowsAgain();
            return;
        }
        serving.rowsRead();
        rules.load(rows.catalog());
        target.load(rows.positions());
        writes.beginLeadership(rows.prepared());
    }

    private void readVersion(Caller caller, PartitionRequest.ReadVersion read) {
        PartitionResponse refusal = serving.refusalWithoutRows();
        if (refusal == null) {
            refusal = writes.conflictOfRead(read.key());
        }
        if (refusal == null) {
            reads.version(caller, read, () -> state.maxDeleteMicros());
        } else {
            host.answer(caller, refusal);
        }
    }

    /** Null where this replica may evaluate the request. What is prepared can always be ended. */
    private @Nullable PartitionResponse refusalOf(PartitionRequest.OnItem<?> request) {
        PartitionResponse refusal = serving.refusalWithoutRows();
        if (refusal != null || request instanceof PartitionRequest.Finish) {
            return refusal;
        }
        return state.records().bytes() < Bounds.RECORD_BYTES_MAX
                ? null
                : Refusals.INDEXES_TOO_FAR_BEHIND;
    }

    /**
     * Takes over what the table is like.
     *
     * @param version of the table's record that says so
     * @param known called when the partition knows them, or a later version; not where it cannot
     *     take them now
     */
    public void defineTable(long version, TableDefinition definition, Runnable known) {
        if (!serving.servesAll() || !rules.settled()) {
            return;
        }
        if (rules.knows(version)) {
            known.run();
            return;
        }
        long evaluatedLsn =
                Math.max(
                        serving.ballotStartLsn(),
                        Math.max(writes.lastProposedLsn(), ownCommands.lastLsn()));
        propose(rules.next(version, definition, evaluatedLsn), known);
    }

    /**
     * Ends the last shard of the table's stream, and begins another one.
     *
     * @param shard as auto-admin knows it
     * @param nextLsn what is proposed next has this LSN
     * @param known called when there is a later shard than that; not where none can be made now
     */
    public void endStreamShard(StreamBounds shard, long nextLsn, Runnable known) {
        if (!serving.servesAll() || !rules.settled()) {
            return;
        }
        Optional<TableCatalog> next = rules.withStreamShardEnded(shard, nextLsn);
        if (next.isEmpty()) {
            known.run();
        } else if (propose(next.get(), known)) {
            Invariants.check(
                    ownCommands.lastLsn() == nextLsn,
                    "a shard begins elsewhere than its entry says",
                    ownCommands.lastLsn(),
                    nextLsn);
        }
    }

    private boolean propose(TableCatalog next, Runnable known) {
        boolean taken =
                ownCommands.propose(
                        CommandCodec.encode(rules.defining(next)),
                        new OwnCommands.Outcome() {
                            @Override
                            public void applied() {
                                rules.applied();
                                known.run();
                            }
                        });
        if (taken) {
            rules.proposed(next);
        }
        return taken;
    }

    /** What is known of the table, where this replica leads and knows it. */
    public Optional<TableCatalog> tableCatalog() {
        return serving.knowsRows() ? rules.catalog() : Optional.empty();
    }

    /** The last committed entry that this replica was given. */
    public long committedLsn() {
        return takenLsn;
    }

    /** What there is of change records at the last committed entry. */
    public PartitionState.Records records() {
        return state.records();
    }

    /**
     * Proposes which change records are kept, or where, if this replica leads and nothing of the
     * kind is under way.
     */
    public void changeRecords(Command command) {
        if (changesRecords || !serving.servesAll()) {
            return;
        }
        changesRecords =
                ownCommands.propose(
                        CommandCodec.encode(command),
                        new OwnCommands.Outcome() {
                            @Override
                            public void committed() {
                                changesRecords = false;
                            }
                        });
    }

    /**
     * Takes what follows for this partition of an index from changes of its table.
     *
     * @param answer where the index is with the source then; nothing where it cannot be told or
     *     taken here and now
     */
    public void takeChanges(TakeChanges piece, Consumer<Optional<FeedPosition>> answer) {
        if (!serving.servesAll()) {
            answer.accept(Optional.empty());
        } else {
            target.take(piece, answer);
        }
    }

    private final class Expiring implements Expiry.Deletions {
        @Override
        public void submit(Expiry.Deletion deletion) {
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

    /**
     * Deletes items whose time to live has passed.
     *
     * @return for how long nothing is to be done; {@code Long.MAX_VALUE} for ever
     */
    public long expireItems(long nowNanos) {
        if (!serving.leading()) {
            return Long.MAX_VALUE;
        }
        return serving.servesAll()
                ? expiry.advance(rules.catalog(), nowNanos)
                : Expiry.LOOK_EVERY_NANOS;
    }

    /** What has expired and is still there, where this replica leads. */
    public ExpiredItems expiredItems() {
        return expiry.backlog();
    }

    /**
     * Returns how far timestamps are ahead of the clock, where that stops transactions; or zero.
     */
    public long timestampsAheadMillis() {
        return writes.timestamps().aheadMillis();
    }

    /**
     * Returns a time, the wanted one at most, up to which all changes lie at or below {@link
     * #committedLsn}; see {@link Timestamps}. It is empty where another leader may take writes for
     * these keys: without a lease, and while a split is proposed.
     */
    public OptionalLong settle(long wantedMicros) {
        boolean isAlone = serving.servesAll() && !splitProposer.isProposed();
        return isAlone ? writes.settle(wantedMicros) : OptionalLong.empty();
    }

    public Dating datingOfMark() {
        return writes.timestamps().datingOfMark();
    }

    /** The leader, as far as this replica knows. */
    public Optional<NodeId> leader() {
        return host.leader();
    }
}
