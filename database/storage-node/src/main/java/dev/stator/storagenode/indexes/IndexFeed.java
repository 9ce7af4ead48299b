package dev.stator.storagenode.indexes;

import dev.stator.model.Item;
import dev.stator.model.capacity.IndexEntry;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ChangeRecord;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.IndexMessage.ChangesApplied;
import dev.stator.protocol.messages.IndexMessage.ChangesRefused;
import dev.stator.protocol.messages.IndexMessage.EntriesListed;
import dev.stator.protocol.messages.IndexMessage.LogEntries;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.indexes.FeedSender.Lag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What one global secondary index is told by one partition of its table.
 *
 * <pre>
 *  ASKING ──all positions are known──► IDLE ──there is more──► READING ──read──► SENDING
 *     ▲                                 ▲                                          │  │
 *     │                                 └───────────all targets have it────────────┘  │
 *     └─ a new leader begins here       ▲                                             │
 *                                       └─────a target is elsewhere: read it anew─────┘
 * </pre>
 *
 * <p>One page is under way at a time, of change records or, while the index is being made or
 * repaired, of items (backfill), in turn. A target whose position is past a record or an item is
 * not told of it again.
 *
 * <p>Records are taken from the log as soon as they are committed, while it is in memory, and else
 * by a {@link RecordFinder}. What is committed stays so whoever leads: an index never gets ahead of
 * its table.
 *
 * <p><b>Why backfill and changes do not disturb each other.</b> A page of items is read when all
 * change records up to some LSN are in the index, and is sent before any later one. So what it says
 * of an item is as new as what the index has, or newer; the records in between are sent after it,
 * and each deletes what the image before it had put. For that no record is sent meanwhile which the
 * store lacks still. A page that comes late, from a leader that was deposed, finds its target at
 * another position, unless no record since then concerns that target. And a leader that was
 * deposed, and learns where the index has got to without it, reads no items while its store lags
 * behind that.
 *
 * <p><b>Repair.</b> Where no member has the next records, each target is moved past all that is
 * committed, to a position that says so. It then gets all items as in a backfill, and a {@link
 * IndexCleanup} deletes what is left over; pages of both stand among the records as above. The
 * positions are all that the next leader needs. Items are read for a repair only under the lease:
 * every later leader then finds the repair, and does not split the partition before it is done.
 * Else a late page could undo what a child has told the index.
 */
final class IndexFeed {
    private final FeedHost host;
    private final IndexEntries entries;
    private final KeySchema tableKey;
    private final RecordFinder finder;
    private final TableId id;

    /** Records up to this one are not for the index. */
    private final long sinceLsn;

    private final List<FeedTarget> targets = new ArrayList<>();
    private final NavigableMap<PlacementKey, FeedTarget> byFirstKey = new TreeMap<>();
    private boolean backfills;
    private boolean backfillIsNext;
    private FeedState state = FeedState.ASKING;
    private boolean closed;

    /** Whether the host was told that a repair has begun, and not yet that it is done. */
    private boolean isRepairReported;

    /** What follows from the records up to here is in the index. */
    private long doneLsn;

    private long doneBytes;

    private final LagMeter lag = new LagMeter();

    /** What the host was told last. */
    private long reportedRecordedBytes;

    private long reportedDoneBytes;

    /** No page of items that the index may have says anything of a later entry than this one. */
    private long itemsLsn;

    /** What {@link #doneLsn} and {@link #doneBytes} will be when the present page is taken. */
    private long pageLsn;

    private long pageBytes;

    private enum FeedState {
        ASKING,
        IDLE,
        READING,
        SENDING
    }

    IndexFeed(FeedHost host, TableMetadata metadata, SecondaryIndex.Global index) {
        this.host = host;
        this.entries = new IndexEntries(metadata.schema().key(), index);
        this.id = index.placement().id();
        this.tableKey = metadata.schema().key();
        this.finder = new RecordFinder(host, id);
        this.sinceLsn = metadata.since().getOrDefault(id, 0L);
        this.doneLsn = host.records().truncatedLsn();
        this.doneBytes = host.records().truncatedBytes();
        this.itemsLsn = host.appliedLsn();
        for (PartitionDescriptor partition : index.placement().partitions()) {
            targets.add(new FeedTarget(host, partition));
            byFirstKey.put(partition.range().from(), targets.getLast());
        }
        redefine(index);
    }

    /** Whether the index has other partitions now: then another feed asks where they are. */
    boolean wasSplit(SecondaryIndex.Global index) {
        return index.placement().partitions().size() != targets.size();
    }

    /** The index became what it is now. */
    void redefine(SecondaryIndex.Global index) {
        backfills = index.state().status() == IndexStatus.CREATING;
        for (int i = 0; i < targets.size(); i++) {
            targets.get(i).updateMembers(index.placement().partitions().get(i));
        }
    }

    /** What comes back is of no interest any more. */
    void close() {
        closed = true;
        host.progressed(id, 0, 0);
    }

    /** Tells the host how far the index has got, where that has changed. */
    void reportProgress() {
        long recordedBytes = host.records().recordedBytes();
        if (recordedBytes != reportedRecordedBytes || doneBytes != reportedDoneBytes) {
            reportedRecordedBytes = recordedBytes;
            reportedDoneBytes = doneBytes;
            host.progressed(id, recordedBytes, doneBytes);
        }
    }

    boolean isClosed() {
        return closed;
    }

    long doneLsn() {
        return doneLsn;
    }

    Lag lag() {
        return lag.read(host.records().recordedBytes(), doneBytes, host.nowNanos())
                .withRepair(isRepairing());
    }

    /** Of all records up to {@link #doneLsn}. */
    long doneBytes() {
        return doneBytes;
    }

    /**
     * Whether the index holds what was there before, and everything that was recorded until that
     * was read: so it has an item once, and does not go back to what the item was.
     */
    boolean isBackfilled() {
        boolean isCurrent = doneLsn >= itemsLsn || doneBytes == host.records().recordedBytes();
        return isCurrent && hasAllItems() && !isRepairing();
    }

    /**
     * Returns whether the index holds exactly what follows from the first change records of this
     * size, or from more.
     */
    boolean hasApplied(long recordedBytes) {
        return knowsPositions()
                && !isBeingCreated()
                && !isRepairing()
                && doneBytes >= recordedBytes;
    }

    boolean isBeingCreated() {
        return backfills && knowsPositions() && !isBackfilled();
    }

    boolean knowsPositions() {
        return state != FeedState.ASKING;
    }

    boolean isRepairing() {
        for (FeedTarget target : targets) {
            FeedPosition position = target.position();
            if (position != null && position.isInRepair()) {
                return true;
            }
        }
        return false;
    }

    private boolean hasAllItems() {
        for (FeedTarget target : targets) {
            FeedPosition position = target.position();
            if (position == null || !position.backfilled()) {
                return false;
            }
        }
        return true;
    }

    /**
     * @return whether there is something under way
     */
    boolean advance() {
        targets.forEach(FeedTarget::tick);
        finder.tick();
        if (state == FeedState.ASKING) {
            requestPositions();
        }
        endPage();
        if (state == FeedState.IDLE) {
            readNext();
            endPage(); // It may be of no interest to anybody.
        }
        reportProgress();
        lag.update(host.records().recordedBytes(), doneBytes, host.nowNanos());
        if (isRepairing() != isRepairReported) {
            isRepairReported = !isRepairReported;
            host.repairChanged(id, isRepairReported);
        }
        return state != FeedState.IDLE || isRepairReported;
    }

    /** For the end of a read: nothing happens where the feed was closed meanwhile. */
    private <T> Consumer<T> thenSends(Consumer<T> send) {
        return read -> {
            if (!closed) {
                state = FeedState.SENDING;
                send.accept(read);
                advance();
            }
        };
    }

    private void endPage() {
        if (state == FeedState.SENDING && noneIsBusy()) {
            doneLsn = pageLsn;
            doneBytes = pageBytes;
            state = FeedState.IDLE;
        }
    }

    private void requestPositions() {
        boolean known = true;
        for (FeedTarget target : targets) {
            if (target.position() == null) {
                known = false;
                if (!target.busy()) {
                    target.requestPosition();
                }
            }
        }
        if (known && noneIsBusy()) {
            state = FeedState.IDLE;
        }
    }

    private boolean noneIsBusy() {
        for (FeedTarget target : targets) {
            if (target.busy()) {
                return false;
            }
        }
        return true;
    }

    private void readNext() {
        ChangeRecords records = host.records();
        if (doneBytes == records.truncatedBytes()) {
            doneLsn = Math.max(doneLsn, records.truncatedLsn()); // The log may be cut up to there.
        }
        boolean hasRecords = records.recordedBytes() > doneBytes;
        boolean isRepairing = isRepairing();
        boolean lacksItems = isRepairing || (backfills && !hasAllItems());
        long to = lacksItems ? host.appliedLsn() : host.committedLsn();
        boolean mayReadItems = lacksItems && isAsNewAsIndex() && (!isRepairing || host.serves());
        if (mayReadItems && (backfillIsNext || !hasRecords)) {
            backfillIsNext = false;
            readItems();
        } else if (hasRecords && to > doneLsn) {
            backfillIsNext = true;
            readRecords(to);
        } else if (!hasRecords) {
            doneLsn = Math.max(doneLsn, to);
        }
        if (lacksItems && host.appliedLsn() < host.committedLsn()) {
            host.expediteStore();
        }
    }

    /**
     * Whether this store has all that the index has taken. Where it has not, another replica leads
     * by now, and what items say here is older than the index.
     */
    private boolean isAsNewAsIndex() {
        for (FeedTarget target : targets) {
            if (Objects.requireNonNull(target.position()).lsn() > host.appliedLsn()) {
                return false;
            }
        }
        return true;
    }

    // ---- Change records

    private void readRecords(long to) {
        RecordPage page = new RecordPage(doneLsn, doneBytes);
        if (host.isInMemoryAfter(doneLsn)) {
            while (page.lsn() < to && !page.full()) {
                page.offer(host.logEntry(page.lsn() + 1));
            }
            state = FeedState.SENDING;
            send(page);
        } else {
            state = FeedState.READING;
            finder.read(
                    page, to, thenSends(found -> found.ifPresentOrElse(this::send, this::repair)));
        }
    }

    private void send(RecordPage page) {
        pageLsn = page.lsn();
        pageBytes = page.recordedBytes();
        sendChanges(page.found());
    }

    private void repair() {
        pageLsn = host.committedLsn();
        pageBytes = host.records().recordedBytes();
        for (FeedTarget target : targets) {
            if (Objects.requireNonNull(target.position()).lsn() < pageLsn) {
                target.send(FeedPosition.ofRepair(pageLsn, target.range()), List.of());
            }
        }
    }

    private void sendChanges(List<ChangeRecord> records) {
        Map<FeedTarget, List<Change>> changes = new LinkedHashMap<>();
        for (ChangeRecord record : records) {
            for (Change change : record.lsn() > sinceLsn ? changesOf(record) : List.<Change>of()) {
                FeedTarget target = targetOf(change.key());
                if (record.lsn() > Objects.requireNonNull(target.position()).lsn()) {
                    changes.computeIfAbsent(target, _ -> new ArrayList<>()).add(change);
                }
            }
        }
        changes.forEach((target, own) ->
                target.send(Objects.requireNonNull(target.position()).withLsn(pageLsn), own));
    }

    private FeedTarget targetOf(PlacementKey key) {
        return Objects.requireNonNull(byFirstKey.floorEntry(key)).getValue();
    }

    private List<Change> changesOf(ChangeRecord record) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < record.changes().changes().size(); i++) {
            Change change = record.changes().changes().get(i);
            Optional<Item> before = record.changes().before().get(i);
            Optional<PlacementKey> oldKey = before.flatMap(entries::placementOf);
            Optional<IndexEntry> entry =
                    change instanceof Change.Put(var _, StoredItem item)
                            ? entries.of(item.item())
                            : Optional.empty();
            boolean moves = !oldKey.equals(entry.map(IndexEntry::key));
            if (oldKey.isPresent() && moves) {
                changes.add(new Change.Delete(oldKey.get(), timestampOf(change)));
            }
            if (entry.isPresent()) {
                changes.add(put(entry.get(), timestampOf(change)));
            }
        }
        return changes;
    }

    private static long timestampOf(Change change) {
        return switch (change) {
            case Change.Put(var _, StoredItem item) -> item.timestampMicros();
            case Change.Delete(var _, long timestampMicros) -> timestampMicros;
        };
    }

    private static Change put(IndexEntry entry, long timestampMicros) {
        StoredItem stored = StoredItem.of(entry.projected(), timestampMicros, entry.sizeBytes());
        return new Change.Put(entry.key(), stored);
    }

    // ---- Items that were there before

    private void readItems() {
        state = FeedState.READING;
        pageLsn = doneLsn;
        pageBytes = doneBytes;
        KeyRange own = host.partition().range();
        PlacementKey least = leastBackfilled();
        if (least == null) {
            beginCleanup();
            return;
        }
        // A partition that was split since may end below it.
        KeyRange rest =
                own.intersect(new KeyRange(least, null))
                        .orElse(new KeyRange(own.from(), own.from()));
        ItemPage.read(host, rest, thenSends(this::sendItems));
    }

    private boolean lacksItems(FeedPosition position) {
        return !position.backfilled() && (backfills || position.isInRepair());
    }

    private @Nullable PlacementKey leastBackfilled() {
        PlacementKey least = null;
        for (FeedTarget target : targets) {
            FeedPosition position = Objects.requireNonNull(target.position());
            if (lacksItems(position)
                    && (least == null || position.backfilledTo().compareTo(least) < 0)) {
                least = position.backfilledTo();
            }
        }
        return least;
    }

    private void sendItems(ItemPage items) {
        itemsLsn = host.appliedLsn();
        PlacementKey to =
                items.full()
                        ? items.items().getLast().key().next()
                        : host.partition().range().from();
        for (FeedTarget target : targets) {
            FeedPosition position = Objects.requireNonNull(target.position());
            boolean isPast = items.full() && position.backfilledTo().compareTo(to) >= 0;
            if (!lacksItems(position) || isPast) {
                continue;
            }
            List<Change> changes = new ArrayList<>();
            for (ItemPage.KeyedItem found : items.items()) {
                Optional<IndexEntry> entry = entries.of(found.item().item());
                if (entry.isPresent()
                        && found.key().compareTo(position.backfilledTo()) >= 0
                        && target.range().contains(entry.get().key())) {
                    changes.add(put(entry.get(), found.item().timestampMicros()));
                }
            }
            target.send(
                    new FeedPosition(position.lsn(), to, !items.full(), position.cleanupRange()),
                    changes);
        }
    }

    // ---- Entries that are left over

    private void beginCleanup() {
        for (FeedTarget target : targets) {
            FeedPosition position = Objects.requireNonNull(target.position());
            if (position.isInRepair()) {
                Optional<KeyRange> remaining =
                        position.cleanupRange().flatMap(target.range()::intersect);
                if (remaining.isPresent()) {
                    target.list(remaining.get(), entries.keyNames());
                } else {
                    state = FeedState.SENDING;
                    target.send(position, List.of());
                }
                return;
            }
        }
    }

    private void cleanUp(FeedTarget target, EntriesListed page) {
        FeedPosition position = Objects.requireNonNull(target.position());
        IndexCleanup cleanup = new IndexCleanup(host, tableKey, entries);
        FeedPosition next =
                position.withCleanupRange(
                        cleanup.rest(position.cleanupRange().orElseThrow(), page));
        cleanup.check(page.keys().iterator(), thenSends(deletes -> target.send(next, deletes)));
    }

    // ---- Answers

    void onAnswer(NodeId from, IndexMessage answer) {
        if (answer instanceof LogEntries logEntries) {
            finder.onEntries(from, logEntries);
            return;
        }
        for (FeedTarget target : targets) {
            if (answer instanceof ChangesRefused refused) {
                target.onRefused(refused);
            } else if (answer instanceof EntriesListed page && target.onListed(page)) {
                cleanUp(target, page);
            } else if (answer instanceof ChangesApplied applied
                    && target.onApplied(applied) == FeedTarget.SendResult.MISMATCH) {
                targets.forEach(FeedTarget::cancel);
                state = FeedState.IDLE;
            }
        }
    }
}
