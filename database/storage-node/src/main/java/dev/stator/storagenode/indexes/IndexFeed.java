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
import dev.stator.storagenode.partition.MemoryState;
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
 * Sends the changes of one table partition to one global secondary index. Each partition of the
 * index, a <i>target</i>, stores its position in this feed.
 *
 * <pre>
 *  ASKING  ──all positions are known──────────► IDLE    (a new leader begins in ASKING)
 *  IDLE    ──there is more to send────────────► READING
 *  READING ──the page is read─────────────────► SENDING
 *  SENDING ──all targets have applied it──────► IDLE
 *  SENDING ──a target is at another position──► IDLE    (the page is read again)
 * </pre>
 *
 * <p>One page is in flight at a time. While the index is being created or repaired, pages of change
 * records alternate with pages of items (backfill). A target gets no record or item that its
 * position has passed.
 *
 * <p>Records come from the log in memory as soon as they are committed, and otherwise from a {@link
 * RecordFinder}. Committed records survive any change of leader, so an index never gets ahead of
 * its table.
 *
 * <p><b>Why backfill and changes do not conflict.</b> A page of items is read when the index has
 * all change records up to some LSN, and is sent before any later record. During a backfill no
 * record is sent before the store has applied it. So the page's items are at least as new as the
 * index. The records in between follow the page, and each deletes the entry of the image before it.
 * A late page from a deposed leader finds its target at another position, unless no record since
 * then concerns that target. A deposed leader that learns the new position reads no items while its
 * store is behind it.
 *
 * <p><b>Repair.</b> If no member has the next records, each target is moved past all committed
 * entries, to a position that is flagged as in repair. It then gets all items as in a backfill, and
 * an {@link IndexCleanup} deletes the leftover entries. The pages of both alternate with records as
 * above. The next leader needs only the positions to continue. A repair reads items only under the
 * lease, so every later leader finds the repair, and does not split the partition before it is
 * done. Otherwise a late page could undo a change that a child has sent.
 */
final class IndexFeed {
    private final FeedHost host;
    private final IndexEntries entries;
    private final KeySchema tableKey;
    private final RecordFinder finder;
    private final TableId id;

    /** The records up to this LSN predate the index, and are skipped. */
    private final long sinceLsn;

    private final List<FeedTarget> targets = new ArrayList<>();
    private final NavigableMap<PlacementKey, FeedTarget> byFirstKey = new TreeMap<>();
    private boolean backfills;
    private boolean backfillIsNext;
    private FeedState state = FeedState.ASKING;
    private boolean closed;

    /** Whether the last report to the host was that a repair has begun. */
    private boolean isRepairReported;

    /** The index has applied the records up to this LSN. */
    private long doneLsn;

    private long doneBytes;

    private final LagMeter lag = new LagMeter();

    /** The progress that was last reported to the host. */
    private long reportedRecordedBytes;

    private long reportedDoneBytes;

    /** No page of items that the index may have reflects an entry above this LSN. */
    private long itemsLsn;

    /** What {@link #doneLsn} and {@link #doneBytes} will be when the present page is applied. */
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

    /**
     * Returns whether the index has split since this feed was created. A new feed must then replace
     * it.
     */
    boolean wasSplit(SecondaryIndex.Global index) {
        return index.placement().partitions().size() != targets.size();
    }

    /** Takes the index's current status and members. */
    void redefine(SecondaryIndex.Global index) {
        backfills = index.state().status() == IndexStatus.CREATING;
        for (int i = 0; i < targets.size(); i++) {
            targets.get(i).updateMembers(index.placement().partitions().get(i));
        }
    }

    /** Ends the feed. The results of reads in flight are ignored. */
    void close() {
        closed = true;
        host.progressed(id, 0, 0);
    }

    /** Reports the index's progress to the host, if it has changed. */
    void reportProgress() {
        long recordedBytes = host.records().recordedBytes();
        long appliedBytes = isRepairing() ? 0 : doneBytes; // A repair has skipped records.
        if (recordedBytes != reportedRecordedBytes || appliedBytes != reportedDoneBytes) {
            reportedRecordedBytes = recordedBytes;
            reportedDoneBytes = appliedBytes;
            host.progressed(id, recordedBytes, appliedBytes);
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

    /** Returns the size of all change records up to {@link #doneLsn}. */
    long doneBytes() {
        return doneBytes;
    }

    /**
     * Returns whether the index has all existing items, and all changes up to the time at which
     * they were read. From then on it has each item once, and never returns to an older image.
     */
    boolean isBackfilled() {
        boolean isCurrent = doneLsn >= itemsLsn || doneBytes == host.records().recordedBytes();
        return isCurrent && hasAllItems() && !isRepairing();
    }

    /**
     * Returns whether the index is complete, and has applied at least this many bytes of change
     * records.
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

    /** Advances the feed, and returns whether it still has work. */
    boolean advance() {
        targets.forEach(FeedTarget::tick);
        finder.tick();
        if (state == FeedState.ASKING) {
            requestPositions();
        }
        endPage();
        if (state == FeedState.IDLE) {
            readNext();
            endPage(); // The page may concern no target.
        }
        reportProgress();
        lag.update(host.records().recordedBytes(), doneBytes, host.nowNanos());
        if (isRepairing() != isRepairReported) {
            isRepairReported = !isRepairReported;
            host.repairChanged(id, isRepairReported);
        }
        return state != FeedState.IDLE || isRepairReported || (backfills && !hasAllItems());
    }

    /** Returns the completion of a read. It does nothing if the feed was closed meanwhile. */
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
            // The log may be truncated up to there.
            doneLsn = Math.max(doneLsn, records.truncatedLsn());
        }
        boolean hasRecords = records.recordedBytes() > doneBytes;
        boolean isRepairing = isRepairing();
        boolean lacksItems = isRepairing || (backfills && !hasAllItems());
        MemoryState memory = hasRecords || lacksItems ? host.memory() : MemoryState.FREE;
        if (memory == MemoryState.EXHAUSTED) {
            return;
        }
        long to = lacksItems ? host.appliedLsn() : host.committedLsn();
        boolean mayReadItems =
                lacksItems
                        && isAsNewAsIndex()
                        && (isRepairing ? host.serves() : memory != MemoryState.FULL);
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
     * Returns whether this store has every entry that the index has applied. If not, another
     * replica leads by now, and the items here are older than the index.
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
                page.offer(host.committedEntry(page.lsn() + 1));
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

    // ---- Backfill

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
        // After a split the partition may end below that key.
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
