package dev.stator.storagenode.indexes;

import dev.stator.model.key.KeyRange;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.replication.Invariants;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.MemoryState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the changes of one partition to its table's global secondary indexes, with one {@link
 * IndexFeed} for each index. Every replica has a sender, but only the leader's works.
 *
 * <pre>
 *  write ──► log entry with old keys and new image ──► committed: a change record
 *                                                            │ in order, from memory or files
 *         truncate ◄── all indexes have it ◄── positions ◄── feeds
 *                                                  ▲           │ changes between two positions
 *                                                  └── index partitions: one log entry applies
 *                                                      the changes and moves the position
 * </pre>
 *
 * <p><b>Why an index converges to its table.</b> The key of an index entry ties it to one item, and
 * all changes of an item are in one partition's log. Each index partition applies them once, in the
 * order of that log (see {@code FeedReceiver}). A change deletes the entry under the old keys and
 * puts the one under the new keys. So once the feeds have caught up, the index has the entry of
 * each item's newest image, and nothing else.
 *
 * <p>A new leader needs nothing from its predecessor's memory. Positions and truncations are
 * replicated, every member keeps the log above the last truncation, and the new leader begins
 * there.
 *
 * <p>Writes are throttled once the remaining records reach {@code
 * PartitionLimits.RECORD_BYTES_MAX}. Only the shard's thread uses this class.
 */
public final class FeedSender {
    /** Change records are truncated once all indexes have applied this many bytes of them. */
    static final long TRUNCATE_BYTES = 1L << 20;

    /** Fewer bytes are truncated this long after the last truncation. */
    static final long TRUNCATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** In memory, writes wait for an index that lacks more bytes of records than this. */
    static final long IN_MEMORY_LAG_BYTES_MAX = 1L << 20;

    private final FeedHost host;
    private final TreeMap<TableId, IndexFeed> feeds = new TreeMap<>();

    /** The last audit that was begun, which gets the answers of the indexes. */
    private @Nullable IndexAudit audit;

    private long metadataVersion = -1;
    private long truncatedAtNanos;

    public FeedSender(FeedHost host) {
        this.host = host;
    }

    /**
     * How far an index is behind.
     *
     * @param bytes the size of the change records that it has not applied
     * @param nanos an upper bound on the age of the oldest such record
     * @param isRepairing whether records were lost, and the index is still being repaired
     */
    public record Lag(long bytes, long nanos, boolean isRepairing) {
        public static final Lag NONE = new Lag(0, 0);

        Lag(long bytes, long nanos) {
            this(bytes, nanos, false);
        }

        Lag withRepair(boolean inRepair) {
            return new Lag(bytes, nanos, inRepair);
        }
    }

    /** Drops all feeds, because the replica has gained or lost the leadership. */
    public void reset() {
        feeds.values().forEach(IndexFeed::close);
        feeds.clear();
        audit = null;
        metadataVersion = -1;
        truncatedAtNanos = host.nowNanos();
    }

    /**
     * Advances the feeds. Call it when entries are committed, when the store has applied them, and
     * at ticks.
     *
     * @return whether there is still work
     */
    public boolean advance() {
        Optional<TableMetadata> metadata = host.metadata();
        if (metadata.isEmpty()) {
            return false;
        }
        if (metadata.get().version() != metadataVersion) {
            updateFeeds(metadata.get());
        }
        if (!feeds.isEmpty() && !host.records().areInLog()) {
            host.keepRecordsInLog();
        }
        boolean busy = false;
        for (IndexFeed feed : feeds.values()) {
            busy |= feed.advance();
        }
        truncateRecords(metadata.get());
        return busy || host.records().bytes() > 0;
    }

    private void updateFeeds(TableMetadata metadata) {
        metadataVersion = metadata.version();
        TreeMap<TableId, SecondaryIndex.Global> kept = new TreeMap<>();
        for (SecondaryIndex.Global index : metadata.kept()) {
            kept.put(index.placement().id(), index);
        }
        for (TableId id : List.copyOf(feeds.keySet())) {
            SecondaryIndex.Global index = kept.get(id);
            if (index == null || Objects.requireNonNull(feeds.get(id)).wasSplit(index)) {
                Objects.requireNonNull(feeds.remove(id)).close();
            }
        }
        kept.forEach((id, index) -> {
            IndexFeed feed = feeds.get(id);
            if (feed == null) {
                feeds.put(id, new IndexFeed(host, metadata, index));
            } else {
                feed.redefine(index);
            }
        });
    }

    /** Reports the progress of all indexes to the host. */
    public void reportProgress() {
        feeds.values().forEach(IndexFeed::reportProgress);
    }

    /**
     * Returns the size of the change records that the slowest index lacked at the last {@link
     * #advance}.
     */
    public long unappliedBytes() {
        long recordedBytes = host.records().recordedBytes();
        return feeds.values().stream()
                .mapToLong(feed -> recordedBytes - feed.doneBytes())
                .max()
                .orElse(0);
    }

    /**
     * Returns an index that a write should wait for. What an index lacks will take memory later,
     * when the write can no longer be refused. A small change log would also lose it.
     */
    public Optional<TableId> indexToAwait() {
        if (feeds.isEmpty()) {
            return Optional.empty();
        }
        long doneBytesMin = host.records().recordedBytes() - IN_MEMORY_LAG_BYTES_MAX;
        for (Map.Entry<TableId, IndexFeed> feed : feeds.entrySet()) {
            if (feed.getValue().doneBytes() < doneBytesMin && !feed.getValue().isRepairing()) {
                MemoryState memory = host.memory();
                boolean helps = memory == MemoryState.FREE || memory == MemoryState.FULL;
                return helps ? Optional.of(feed.getKey()) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Returns how far each index is behind. */
    public SequencedMap<TableId, Lag> lags() {
        if (feeds.isEmpty()) {
            return Collections.emptySortedMap();
        }
        SequencedMap<TableId, Lag> lags = new LinkedHashMap<>();
        feeds.forEach((id, feed) -> lags.put(id, feed.lag()));
        return lags;
    }

    private void truncateRecords(TableMetadata metadata) {
        ChangeRecords records = host.records();
        if (records.bytes() == 0) {
            return;
        }
        long lsn = host.appliedLsn();
        long bytes = records.recordedBytes();
        if (!feeds.isEmpty()) {
            lsn = Long.MAX_VALUE;
            for (IndexFeed feed : feeds.values()) {
                // A feed also needs the entries that are not change records.
                if (feed.doneLsn() < lsn) {
                    bytes = feed.doneBytes();
                    lsn = feed.doneLsn();
                }
            }
        }
        long freedBytes = bytes - records.truncatedBytes();
        boolean due = host.nowNanos() - truncatedAtNanos >= TRUNCATE_NANOS;
        if (freedBytes >= TRUNCATE_BYTES || (freedBytes > 0 && due)) {
            for (SecondaryIndex.Global index : metadata.kept()) {
                IndexFeed feed = feeds.get(index.placement().id());
                long indexLsn = feed == null ? -1 : Math.min(feed.doneLsn(), host.committedLsn());
                Invariants.check(
                        lsn <= indexLsn, "every index has what is truncated", lsn, indexLsn);
            }
            truncatedAtNanos = host.nowNanos();
            host.truncateRecords(lsn, bytes);
        }
    }

    /** Returns the indexes whose backfill from this partition is complete. */
    public List<TableId> backfilled() {
        List<TableId> backfilled = new ArrayList<>();
        feeds.forEach((id, feed) -> {
            if (feed.isBackfilled()) {
                backfilled.add(id);
            }
        });
        return backfilled;
    }

    /** Returns whether every index partition has reported its position. */
    public boolean knowsPositions() {
        return feeds.values().stream().allMatch(IndexFeed::knowsPositions);
    }

    /** Returns whether any index is known to be in repair. */
    public boolean isRepairing() {
        return feeds.values().stream().anyMatch(IndexFeed::isRepairing);
    }

    /** Takes an answer from an index partition or from another member. */
    public void onAnswer(NodeId from, IndexMessage answer) {
        for (IndexFeed feed : feeds.values()) {
            feed.onAnswer(from, answer);
        }
        if (audit != null) {
            audit.onAnswer(answer);
        }
    }

    /**
     * Returns the indexes that the scrub can compare with the items: all but those that are being
     * created.
     */
    public NavigableSet<TableId> auditable() {
        advance();
        NavigableSet<TableId> ids = new TreeSet<>();
        feeds.forEach((id, feed) -> {
            if (!feed.isBeingCreated()) {
                ids.add(id);
            }
        });
        return ids;
    }

    /** Begins to compare the first page of a range with one of the {@link #auditable} indexes. */
    public IndexAudit audit(TableId index, IndexAudit.Side side, KeyRange range) {
        SecondaryIndex.Global kept =
                host.metadata().orElseThrow().kept().stream()
                        .filter(each -> each.placement().id().equals(index))
                        .findFirst()
                        .orElseThrow();
        audit = new IndexAudit(host, Objects.requireNonNull(feeds.get(index)), kept, side, range);
        return audit;
    }

    /** Forgets the last audit, and the keys that it holds. */
    public void endAudit() {
        audit = null;
    }
}
