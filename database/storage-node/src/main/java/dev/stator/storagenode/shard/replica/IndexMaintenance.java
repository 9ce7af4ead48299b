package dev.stator.storagenode.shard.replica;

import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.IndexMessage.ApplyChanges;
import dev.stator.protocol.messages.IndexMessage.AskLog;
import dev.stator.protocol.messages.IndexMessage.ChangesApplied;
import dev.stator.protocol.messages.IndexMessage.ChangesRefused;
import dev.stator.protocol.messages.IndexMessage.DefineTable;
import dev.stator.protocol.messages.IndexMessage.EndStreamShard;
import dev.stator.protocol.messages.IndexMessage.EntriesListed;
import dev.stator.protocol.messages.IndexMessage.ListEntries;
import dev.stator.protocol.messages.IndexMessage.LogEntries;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.indexes.EntryListing;
import dev.stator.storagenode.indexes.EntryLookup;
import dev.stator.storagenode.indexes.FeedHost;
import dev.stator.storagenode.indexes.FeedSender;
import dev.stator.storagenode.partition.MemoryState;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.ScanEnd;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.context.ShardContext;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Does a replica's work for global secondary indexes, both as the source of changes and as a
 * partition of an index. It connects the partition with a {@link FeedSender}, and both with the
 * network.
 */
public final class IndexMaintenance implements FeedHost {
    private final HostedReplica replica;
    private final ShardContext shard;
    private final FeedSender feedSender;
    private final UnappliedLog unapplied;

    /** Auto-admin's pending request, or null. */
    private @Nullable DefineRequest pendingDefine;

    /**
     * Auto-admin's request to define the table and report the backfilled indexes. Auto-admin
     * retries it, but the replica also answers as soon as the answer changes.
     */
    private static final class DefineRequest {
        private final Address from;
        private final DefineTable define;

        /**
         * The indexes that the last answer named as backfilled, or null before the first answer.
         */
        private @Nullable List<TableId> reported;

        DefineRequest(Address from, DefineTable define) {
            this.from = from;
            this.define = define;
        }

        boolean awaitsBackfill(List<TableId> backfilled) {
            for (SecondaryIndex.Global index : define.definition().schema().globalIndexes()) {
                boolean isCreating = index.state().status() == IndexStatus.CREATING;
                if (isCreating && !backfilled.contains(index.placement().id())) {
                    return true;
                }
            }
            return false;
        }
    }

    IndexMaintenance(HostedReplica replica, ShardContext shard, Backlogs backlogs) {
        this.replica = replica;
        this.shard = shard;
        this.feedSender = new FeedSender(this);
        this.unapplied = new UnappliedLog(replica, shard, backlogs);
    }

    void leadershipChanged() {
        pendingDefine = null;
        feedSender.reset();
    }

    /**
     * Advances the feeds, and answers auto-admin if the answer has changed.
     *
     * @return whether there is still work
     */
    boolean advance() {
        boolean isBusy = feedSender.advance();
        DefineRequest open = pendingDefine;
        if (open != null) {
            if (open.reported == null) {
                define(open);
            } else if (!open.reported.equals(feedSender.backfilled())) {
                answerDefine(open);
            }
        }
        return isBusy || pendingDefine != null;
    }

    /**
     * Returns how far the log may be truncated, given that the group wants to truncate it up to
     * {@code toLsn}.
     */
    long release(long toLsn) {
        return unapplied.release(toLsn);
    }

    /** Returns whether a truncation is held back, so that the group must ask again. */
    boolean delaysTruncation() {
        return unapplied.delaysTruncation();
    }

    /** Feeds newly committed changes to the indexes. One call covers many entries. */
    void committed() {
        if (replica.isUsable() && replica.partition().committed().records().bytes() > 0) {
            feedSender.advance();
        }
    }

    /**
     * Publishes how far each index lags. It is called before a write is answered, so that a later
     * read of an index can wait for that write.
     */
    void reportProgress() {
        feedSender.reportProgress();
    }

    public FeedSender feedSender() {
        return feedSender;
    }

    public SequencedMap<TableId, FeedSender.Lag> lags() {
        return feedSender.lags();
    }

    /** See {@link FeedSender#indexToAwait}. */
    Optional<TableId> indexToAwait() {
        return feedSender.indexToAwait();
    }

    /** Returns the size of the change records that some index has not applied. */
    public long unappliedBytes() {
        feedSender.advance();
        return feedSender.unappliedBytes();
    }

    /** Returns whether an index is being repaired from this partition. */
    public boolean isRepairing() {
        return feedSender.isRepairing();
    }

    /**
     * Returns whether it is known how far each index has got, and so whether one needs a repair.
     */
    public boolean knowsPositions() {
        return feedSender.knowsPositions();
    }

    // ---- Messages

    public void onMessage(Address from, IndexMessage message) {
        switch (message) {
            case DefineTable define -> {
                if (replica.group().leads()) { // A follower would never complete the request.
                    pendingDefine = new DefineRequest(from, define);
                    define(pendingDefine);
                }
            }
            case EndStreamShard end -> endStreamShard(from, end);
            case ApplyChanges changes -> applyChanges(from, changes);
            case AskLog ask -> sendEntries(from, ask);
            case ListEntries list ->
                    list(
                            from,
                            list,
                            list.source(),
                            answer -> EntryListing.list(replica.partition(), list, answer));
            case IndexMessage.FindEntries find ->
                    list(
                            from,
                            find,
                            find.source(),
                            answer ->
                                    new EntryLookup(
                                                    replica.partition(),
                                                    replica.storage(),
                                                    find,
                                                    answer)
                                            .begin());
            case ChangesApplied _, EntriesListed _, LogEntries _ -> {
                feedSender.onAnswer(from.node(), message);
                advance();
            }
            case ChangesRefused _ -> feedSender.onAnswer(from.node(), message);
            case TableDefined _ ->
                    throw new IllegalArgumentException("not for a storage node: " + message);
        }
    }

    private void define(DefineRequest request) {
        if (replica.isUsable()) {
            replica.partition()
                    .metadata()
                    .defineTable(
                            request.define.version(),
                            request.define.definition(),
                            () -> {
                                feedSender.advance();
                                answerDefine(request);
                            });
        }
    }

    private void answerDefine(DefineRequest request) {
        List<TableId> backfilled = feedSender.backfilled();
        request.reported = backfilled;
        if (request.equals(pendingDefine) && !request.awaitsBackfill(backfilled)) {
            pendingDefine = null;
        }
        send(
                request.from,
                new TableDefined(
                        request.define.callId(),
                        request.define.group(),
                        request.define.version(),
                        backfilled,
                        replica.partition().tableMetadata().flatMap(TableMetadata::stream)));
    }

    private void endStreamShard(Address from, EndStreamShard end) {
        if (!replica.isUsable() || !replica.group().leads()) {
            return;
        }
        Partition partition = replica.partition();
        partition
                .metadata()
                .endStreamShard(
                        new StreamBounds(end.label(), end.sinceLsn(), StreamBounds.OPEN),
                        replica.group().lastLsn() + 1,
                        () ->
                                partition
                                        .tableMetadata()
                                        .ifPresent(metadata ->
                                                send(
                                                        from,
                                                        new TableDefined(
                                                                end.callId(),
                                                                end.group(),
                                                                metadata.version(),
                                                                feedSender.backfilled(),
                                                                metadata.stream()))));
    }

    private void applyChanges(Address from, ApplyChanges changes) {
        if (!replica.isUsable()) {
            send(
                    from,
                    new ChangesRefused(
                            changes.callId(), changes.group(), changes.source(), Optional.empty()));
            return;
        }
        replica.partition()
                .applyChanges(
                        changes,
                        position ->
                                send(
                                        from,
                                        position.isPresent()
                                                ? new ChangesApplied(
                                                        changes.callId(),
                                                        changes.group(),
                                                        changes.source(),
                                                        position.get())
                                                : new ChangesRefused(
                                                        changes.callId(),
                                                        changes.group(),
                                                        changes.source(),
                                                        replica.storage().leader())));
    }

    /**
     * Answers a request for entries. A member that lacks them does not answer, since it may have
     * them soon.
     */
    private void sendEntries(Address from, AskLog ask) {
        long toLsn = Math.min(ask.toLsn(), replica.group().committedLsn());
        if (ask.afterLsn() < toLsn) {
            unapplied.read(
                    from.node(),
                    ask.index(),
                    ask.afterLsn(),
                    toLsn,
                    entries -> send(from, new LogEntries(ask.callId(), ask.group(), entries)));
        }
    }

    private void list(
            Address from,
            IndexMessage list,
            GroupId source,
            Consumer<Consumer<Optional<EntriesListed>>> listing) {
        Consumer<Optional<EntriesListed>> answer =
                listed ->
                        send(
                                from,
                                listed.isPresent()
                                        ? listed.get()
                                        : new ChangesRefused(
                                                list.callId(),
                                                list.group(),
                                                source,
                                                replica.storage().leader()));
        if (replica.isUsable()) {
            listing.accept(answer);
        } else {
            answer.accept(Optional.empty());
        }
    }

    private void send(Address to, Message message) {
        shard.send(to, message);
    }

    // ---- FeedHost

    @Override
    public ReplicaDescriptor partition() {
        return replica.partition().descriptor();
    }

    @Override
    public Optional<TableMetadata> metadata() {
        return replica.isUsable() ? replica.partition().tableMetadata() : Optional.empty();
    }

    @Override
    public long appliedLsn() {
        return replica.partition().appliedLsn();
    }

    @Override
    public long committedLsn() {
        return replica.partition().committedLsn();
    }

    @Override
    public boolean isInMemoryAfter(long lsn) {
        return lsn >= replica.group().baseLsn();
    }

    @Override
    public LogEntry committedEntry(long lsn) {
        return replica.group().entry(lsn);
    }

    @Override
    public void readBacklog(
            TableId index, long afterLsn, long toLsn, Consumer<List<LogEntry>> then) {
        unapplied.read(shard.address().node(), index, afterLsn, toLsn, then);
    }

    @Override
    public List<NodeId> otherMembers() {
        return replica.group().members().stream()
                .filter(member -> member.role() == Member.Role.STORAGE)
                .map(Member::node)
                .filter(node -> !node.equals(shard.address().node()))
                .toList();
    }

    @Override
    public boolean serves() {
        return replica.partition().serves();
    }

    @Override
    public MemoryState memory() {
        return shard.port().memory();
    }

    @Override
    public void keepRecordsInLog() {
        if (shard.port().featureLevel() >= FeatureLevel.RECORDS_IN_LOG) {
            replica.partition().metadata().changeRecords(new Command.RecordsInLog());
        }
    }

    @Override
    public void repairChanged(TableId index, boolean repairs) {
        shard.port().indexRepairChanged(replica.id(), index, repairs);
    }

    @Override
    public void expediteStore() {
        replica.storage().expediteStore(Urgency.SOON);
    }

    @Override
    public void progressed(TableId index, long recordedBytes, long takenBytes) {
        shard.port()
                .indexProgressed(index, replica.descriptor().group(), recordedBytes, takenBytes);
    }

    @Override
    public ChangeRecords records() {
        return replica.partition().committed().records();
    }

    @Override
    public void scan(StoreRange range, Collector collector, ScanEnd end) {
        new RetryingScan(replica.storage(), range, collector, end).read();
    }

    @Override
    public void corrupt(byte[] key, String detail) {
        replica.storage().corrupt(key, detail);
    }

    @Override
    public void truncateRecords(long upToLsn, long upToBytes) {
        replica.partition()
                .metadata()
                .changeRecords(new Command.RecordsTruncated(upToLsn, upToBytes));
    }

    @Override
    public void send(NodeId to, IndexMessage message) {
        send(Address.storage(to), message);
    }

    @Override
    public long newCallId() {
        return shard.newCallId();
    }

    @Override
    public long nowNanos() {
        return shard.nowNanos();
    }
}
