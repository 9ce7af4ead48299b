package dev.stator.storagenode.indexes;

import dev.stator.model.key.KeyRange;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.replication.Invariants;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the global secondary indexes of a table, as far as they follow from one of its partitions:
 * runs beside each replica, works where that one leads, and has one {@link IndexFeed} for each
 * index.
 *
 * <pre>
 *   write ──► log entry with old keys and new image ──► committed: a change record
 *                                                            │ in order, from memory or files
 *             trim ◄── all indexes have it ◄── positions ◄── feeds
 *                                                  ▲           │ what follows, from-to
 *                                                  └── partitions of the index: one log entry makes
 *                                                      the changes and moves the position
 * </pre>
 *
 * <p><b>Why an index comes to hold exactly what follows from the table.</b> An entry of an index
 * belongs to one item, by its key; all changes of an item are in one partition's log; what follows
 * from them goes to each partition of the index in the order of that log, each piece once (see
 * {@code FeedReceiver}). A change deletes the entry under the old keys and puts the one under the
 * new keys, wherever each of them belongs. So once the feeds have come to the end, an index holds
 * for each item the entry of its newest image, and nothing else.
 *
 * <p>Nothing that a leader remembers is needed by the next one: positions and trims are replicated,
 * every member keeps the log above the last trim, and the next leader begins there.
 *
 * <p>Records that are not trimmed yet are bounded by {@code PartitionLimits.RECORD_BYTES_MAX}, and
 * writes are throttled there. Single owner; pure.
 */
public final class FeedSender {
    /** Records are trimmed when this many bytes of them are done with... */
    static final long TRUNCATE_BYTES = 1L << 20;

    /** ...or when any were for this long. */
    static final long TRUNCATE_NANOS = TimeUnit.SECONDS.toNanos(1);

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
     * @param bytes of change records that it has not taken
     * @param nanos what is older than this it has: at most for so long it has lacked a record
     * @param isRepairing whether records are lost, and the index is not whole again yet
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

    /** Forgets everything: the replica leads no more, or from now on. */
    public void reset() {
        feeds.values().forEach(IndexFeed::close);
        feeds.clear();
        audit = null;
        metadataVersion = -1;
        truncatedAtNanos = host.nowNanos();
    }

    /**
     * Does what can be done. To be called when entries were committed, when the store has them, and
     * as time passes.
     *
     * @return whether there is something under way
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

    /** Tells the host how far the indexes have got. */
    public void reportProgress() {
        feeds.values().forEach(IndexFeed::reportProgress);
    }

    /** Of the change records that some index has not taken; as of the last {@link #advance}. */
    public long unappliedBytes() {
        long recordedBytes = host.records().recordedBytes();
        return feeds.values().stream()
                .mapToLong(feed -> recordedBytes - feed.doneBytes())
                .max()
                .orElse(0);
    }

    /** How far each index is behind. */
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
                if (feed.doneLsn() < lsn) { // A feed needs entries that are no records, too.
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
                Invariants.check(lsn <= indexLsn, "every index has what is trimmed", lsn, indexLsn);
            }
            truncatedAtNanos = host.nowNanos();
            host.truncateRecords(lsn, bytes);
        }
    }

    /** The indexes that hold all that was in the partition before they were made. */
    public List<TableId> backfilled() {
        List<TableId> backfilled = new ArrayList<>();
        feeds.forEach((id, feed) -> {
            if (feed.isBackfilled()) {
                backfilled.add(id);
            }
        });
        return backfilled;
    }

    /** Whether it is known how far each index has got. */
    public boolean knowsPositions() {
        return feeds.values().stream().allMatch(IndexFeed::knowsPositions);
    }

    /** Whether any index is known to be in repair. */
    public boolean isRepairing() {
        return feeds.values().stream().anyMatch(IndexFeed::isRepairing);
    }

    /** A partition of an index has answered, or another member. */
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
     * made.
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
