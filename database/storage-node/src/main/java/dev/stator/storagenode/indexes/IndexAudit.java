package dev.stator.storagenode.indexes;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.IndexMessage.ChangesRefused;
import dev.stator.protocol.messages.IndexMessage.EntriesListed;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares one page of a partition with a global index, as a backfill or an {@link IndexCleanup}
 * that writes nothing. A page of items shows missing and stale entries, and a page of entries shows
 * those that are left over.
 *
 * <p><b>Why the index's lag is never reported as a difference.</b> The audit begins at a committed
 * LSN, and notes the items that later entries write. It reads nothing before the store and the
 * index both have that LSN. At the end this replica still serves, so the index has applied no
 * change that the audit has not noted. An item that was not written is therefore the same in all
 * that was read, and its entry must follow from it.
 */
public final class IndexAudit {
    /** An audit gives up once this many keys were written meanwhile. */
    static final int WRITTEN_MAX = 65_536;

    /** What a page is read from. */
    public enum Side {
        ITEMS,
        ENTRIES
    }

    /**
     * What an audit has found.
     *
     * @param next the key at which the next page begins; empty after the last page of the range
     * @param wrong the keys of the entries that are missing, stale or left over
     * @param isInconclusive whether further entries differed whose items were written meanwhile
     */
    public record Result(
            Optional<PlacementKey> next, List<PlacementKey> wrong, boolean isInconclusive) {}

    private enum AuditState {
        WAITING,
        READING,
        ASKING,
        DONE,
        FAILED
    }

    /** The entry that an item should have. */
    private record Expected(PlacementKey item, Item projected) {}

    private final FeedHost host;
    private final IndexFeed feed;
    private final KeySchema tableKey;
    private final IndexEntries entries;
    private final Side side;
    private final KeyRange range;
    private final ReplicaDescriptor partition;
    private final long beganLsn;
    private final long recordedBytes;
    private final NavigableMap<PlacementKey, FeedTarget> targets = new TreeMap<>();

    /** The store keys that were written since the audit began. Never iterated. */
    private final Set<Bytes> written = new HashSet<>();

    /** The entries that were asked for and not found yet as they should be. */
    private final NavigableMap<PlacementKey, Expected> expected = new TreeMap<>();

    /** The item of each entry that differs. */
    private final NavigableMap<PlacementKey, PlacementKey> suspects = new TreeMap<>();

    private Optional<PlacementKey> next = Optional.empty();
    private AuditState state = AuditState.WAITING;

    /**
     * @param range the keys of items or of entries, depending on the side; only its first page is
     *     compared
     */
    IndexAudit(
            FeedHost host, IndexFeed feed, SecondaryIndex.Global index, Side side, KeyRange range) {
        this.host = host;
        this.feed = feed;
        this.tableKey = host.metadata().orElseThrow().schema().key();
        this.entries = new IndexEntries(tableKey, index);
        this.side = side;
        this.range = range;
        this.partition = host.partition();
        this.beganLsn = host.committedLsn();
        this.recordedBytes = host.records().recordedBytes();
        index.placement()
                .partitions()
                .forEach(each -> targets.put(each.range().from(), new FeedTarget(host, each)));
    }

    /** Notes the keys that a committed entry writes. */
    public void onBatch(StoreBatch batch) {
        if (written.size() > WRITTEN_MAX) {
            close();
        } else {
            batch.writes().forEach(write -> written.add(Bytes.wrap(write.key())));
        }
    }

    /** Ends the audit without a result. */
    public void close() {
        state = AuditState.FAILED;
    }

    /** Advances the audit, and returns whether it is over. */
    public boolean advance() {
        if (feed.isClosed() || !host.partition().equals(partition)) {
            close();
        }
        if (state == AuditState.WAITING
                && host.appliedLsn() >= beganLsn
                && feed.hasApplied(recordedBytes)) {
            begin();
        }
        if (state == AuditState.ASKING) {
            targets.values().forEach(FeedTarget::tick);
        }
        return state == AuditState.DONE || state == AuditState.FAILED;
    }

    /** Returns empty if the audit has failed. It must be over. */
    public Optional<Result> result() {
        if (state != AuditState.DONE || !host.serves() || feed.isRepairing()) {
            return Optional.empty();
        }
        List<PlacementKey> wrong =
                suspects.entrySet().stream()
                        .filter(suspect ->
                                !written.contains(
                                        Bytes.wrap(
                                                StoreKey.of(
                                                        partition.tableId(), suspect.getValue()))))
                        .map(Map.Entry::getKey)
                        .toList();
        return Optional.of(new Result(next, wrong, wrong.size() < suspects.size()));
    }

    private FeedTarget targetOf(PlacementKey key) {
        return Objects.requireNonNull(targets.floorEntry(key)).getValue();
    }

    private void begin() {
        if (side == Side.ITEMS) {
            state = AuditState.READING;
            ItemPage.read(host, range, this::findEntries);
        } else {
            state = AuditState.ASKING;
            FeedTarget target = targetOf(range.from());
            target.list(range.intersect(target.range()).orElseThrow(), entries.keyNames());
        }
    }

    void onAnswer(IndexMessage answer) {
        for (FeedTarget target : targets.values()) {
            if (state == AuditState.ASKING && answer instanceof ChangesRefused refused) {
                target.onRefused(refused);
            } else if (state == AuditState.ASKING
                    && answer instanceof EntriesListed page
                    && target.onListed(page)) {
                if (side == Side.ITEMS) {
                    compare(page);
                } else {
                    findLeftovers(target, page);
                }
            }
        }
    }

    // ---- A page of items

    private void findEntries(ItemPage page) {
        if (state != AuditState.READING) {
            return;
        }
        next = page.full() ? Optional.of(page.items().getLast().key().next()) : Optional.empty();
        for (ItemPage.KeyedItem found : page.items()) {
            entries.of(found.item().item())
                    .ifPresent(entry ->
                            expected.put(
                                    entry.key(), new Expected(found.key(), entry.projected())));
        }
        Map<FeedTarget, List<PlacementKey>> keys = new LinkedHashMap<>();
        expected.keySet()
                .forEach(key ->
                        keys.computeIfAbsent(targetOf(key), _ -> new ArrayList<>()).add(key));
        keys.forEach(FeedTarget::find);
        state = keys.isEmpty() ? AuditState.DONE : AuditState.ASKING;
    }

    private void compare(EntriesListed page) {
        for (Item entry : page.keys()) {
            entries.placementOf(entry)
                    .ifPresent(key ->
                            expected.computeIfPresent(
                                    key,
                                    (_, wanted) ->
                                            wanted.projected().equals(entry) ? null : wanted));
        }
        if (page.more()) {
            close();
        } else if (targets.values().stream().noneMatch(FeedTarget::busy)) {
            expected.forEach((key, wanted) -> suspects.put(key, wanted.item()));
            state = AuditState.DONE;
        }
    }

    // ---- A page of entries

    private void findLeftovers(FeedTarget target, EntriesListed page) {
        Map<PlacementKey, PlacementKey> items = new TreeMap<>();
        for (Item entry : page.keys()) {
            Optional<PlacementKey> key = entries.placementOf(entry).filter(range::contains);
            if (key.isEmpty() || !hasTableKey(entry)) {
                close(); // The entry's attributes do not give its key, so no cursor can pass it.
                return;
            }
            items.put(key.get(), tableKey.placementKey(entry));
        }
        IndexCleanup cleanup = new IndexCleanup(host, tableKey, entries);
        next =
                cleanup.rest(range, page)
                        .map(KeyRange::from)
                        .or(() -> Optional.ofNullable(target.range().to()).filter(range::contains));
        state = AuditState.READING;
        cleanup.check(
                page.keys().iterator(),
                leftOver -> {
                    if (state == AuditState.READING) {
                        leftOver.forEach(entry ->
                                suspects.put(
                                        entry.key(),
                                        Objects.requireNonNull(items.get(entry.key()))));
                        state = AuditState.DONE;
                    }
                });
    }

    private boolean hasTableKey(Item entry) {
        return Stream.concat(
                        Stream.of(tableKey.partitionKey()), Stream.ofNullable(tableKey.sortKey()))
                .allMatch(attribute -> {
                    AttributeValue value = entry.get(attribute.name());
                    return value != null && attribute.type().matches(value);
                });
    }
}
