package dev.stator.protocol.format;

import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The effect of an entry of a partition's log. It carries results, not requests. The leader has
 * evaluated everything, so applying it needs neither a clock nor the previous items.
 */
public sealed interface Command {

    /** Changes items atomically, in this order. */
    record Changes(List<Change> changes) implements Command {
        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /**
     * As {@link Changes}, but the entry is also a change record for global secondary indexes.
     *
     * @param before for each change, the old item's key attributes of the table and its indexes;
     *     empty if there was no item
     */
    record RecordedChanges(List<Change> changes, List<Optional<Item>> before) implements Command {
        public RecordedChanges {
            changes = List.copyOf(changes);
            before = List.copyOf(before);
            if (changes.size() != before.size()) {
                throw new IllegalArgumentException("changes and what was before do not match");
            }
        }
    }

    /**
     * Changes of items in a table with local secondary indexes. The entries of the indexes and the
     * sizes of the item collections change with them.
     *
     * @param changes their old images include the keys of local indexes
     * @param recorded whether the entry is kept as a change record as well
     * @param effects of each change, in the order of the changes
     */
    record CollectionChanges(
            RecordedChanges changes, boolean recorded, List<CollectionEffect> effects)
            implements Command {
        public CollectionChanges {
            effects = List.copyOf(effects);
            if (changes.changes().size() != effects.size()) {
                throw new IllegalArgumentException("changes and their effects do not match");
            }
        }
    }

    /**
     * What a change does besides changing its item.
     *
     * @param collectionBytes the size of the item collection afterwards: its items and all entries
     *     of local indexes for them
     * @param touchedIndexes the local indexes whose entry for the item is added, removed, moved or
     *     changed: one bit for each, the lowest for the first of the schema
     */
    record CollectionEffect(long collectionBytes, int touchedIndexes) {}

    /**
     * A change of an item that also has a stream record, a new expiry time or a global version.
     *
     * @param change the encoded command that changes the item, of one of the kinds above
     * @param record empty if the change has no stream record
     * @param stamp present in a global table, for a local write and for any delete
     */
    record TrackedChange(
            EncodedCommand change,
            Optional<StreamRecord> record,
            ExpiryMove expiry,
            Optional<VersionStamp> stamp)
            implements Command {
        public TrackedChange(
                EncodedCommand change, Optional<StreamRecord> record, ExpiryMove expiry) {
            this(change, record, expiry, Optional.empty());
        }

        /** Returns whether the stream keeps it, for its readers or for other regions. */
        public boolean isKept() {
            return record.isPresent() || (stamp.isPresent() && stamp.get().isLocal());
        }
    }

    /**
     * The version of a change in a global table.
     *
     * @param round of the tombstone that a delete leaves; zero for a put
     * @param isLocal whether this region has made the write, and sends it to the others
     */
    record VersionStamp(Version version, long round, boolean isLocal) {
        /** Returns null for a put. */
        public @Nullable Tombstone tombstone() {
            return version.isDelete() ? new Tombstone(version, round) : null;
        }
    }

    /**
     * A tombstone is removed. No item changes.
     *
     * @param micros of its version; no later write to the partition has an earlier timestamp
     */
    record TombstonePurged(PlacementKey key, long micros) implements Command {}

    /**
     * The parts of a stream record other than the new image.
     *
     * @param before the old image, or only its keys if the stream needs no more; empty if there was
     *     no item
     * @param expired whether time to live deleted the item
     */
    record StreamRecord(Optional<Item> before, boolean expired) {}

    /** An item's expiry time before and after a change, in seconds since 1970; zero for never. */
    record ExpiryMove(long fromSeconds, long toSeconds) {
        public static final ExpiryMove NONE = new ExpiryMove(0, 0);
    }

    /**
     * A transaction has prepared an item. No other write changes the item until the transaction
     * finishes.
     *
     * @param change has the transaction's timestamp; empty if the item is only checked
     */
    record Prepared(PlacementKey key, TransactionIntent intent, Optional<Change> change)
            implements Command {}

    /**
     * A transaction ends for an item that it had prepared.
     *
     * @param change the encoded command that makes the change, one of those above; empty where
     *     nothing changes
     * @param unchangedAtMicros the transaction's timestamp if it found no item and created none, or
     *     else zero. No later item may have it
     */
    record TransactionFinished(
            PlacementKey key,
            TransactionId transaction,
            Optional<EncodedCommand> change,
            long unchangedAtMicros)
            implements Command {}

    /**
     * Updates the stored expiry times, and changes no item.
     *
     * @param added the times of items that were written before time to live was enabled
     * @param removed the times that no longer apply
     * @param search the progress of the scan for such older items; empty if it is unchanged
     */
    record ExpiriesChanged(List<Expiry> added, List<Expiry> removed, Optional<ExpirySearch> search)
            implements Command {
        public ExpiriesChanged {
            added = List.copyOf(added);
            removed = List.copyOf(removed);
        }
    }

    /** An item expires at a time, in seconds since 1970. */
    record Expiry(long seconds, PlacementKey key) {}

    /**
     * The progress of a partition's scan for items that expire.
     *
     * @param enabledAtMillis when time to live was enabled, which started the scan
     * @param next the first unscanned key; empty once the scan is complete
     */
    record ExpirySearch(long enabledAtMillis, Optional<PlacementKey> next) {}

    /**
     * Replaces the table metadata, with which all later entries are evaluated.
     *
     * @param dropsTombstones whether the table stops being global with this entry
     */
    record TableDefined(TableMetadata metadata, boolean dropsTombstones) implements Command {
        public TableDefined(TableMetadata metadata) {
            this(metadata, false);
        }
    }

    /**
     * Removes the change records up to an LSN, which all global secondary indexes have applied.
     *
     * @param upToBytes the cumulative size of all change records up to that LSN
     */
    record RecordsTruncated(long upToLsn, long upToBytes) implements Command {}

    /** Change records above this entry are read from the log, and get no rows in the store. */
    record RecordsInLog() implements Command {}

    /**
     * Applies the changes from one partition of the table to a partition of an index, and advances
     * that feed's position.
     */
    record IndexChanges(GroupId source, FeedPosition position, List<Change> changes)
            implements Command {
        public IndexChanges {
            changes = List.copyOf(changes);
        }
    }

    /**
     * The upper part of the partition's range becomes a partition of its own. No item moves; the
     * entry carries the rows that the child begins with.
     *
     * @param range of the child; the parent ends where that begins
     * @param members of the child: those of the parent
     * @param metadata of both from now on; the stream's last shard begins with this entry
     * @param positions of a partition of an index, by the partition of its table
     * @param prepared what transactions have prepared in the child's range
     */
    record SplitOff(
            GroupId child,
            KeyRange range,
            List<Member> members,
            Optional<TableMetadata> metadata,
            SortedMap<GroupId, FeedPosition> positions,
            List<Prepared> prepared)
            implements Command {
        public SplitOff {
            members = List.copyOf(members);
            positions = Collections.unmodifiableSortedMap(new TreeMap<>(positions));
            prepared = List.copyOf(prepared);
        }
    }

    /** The split with this child is refused permanently. */
    record SplitDeclined(GroupId child) implements Command {}

    /**
     * Records the scrub's progress. No row changes; while replicas are compared, each opens a view
     * at this entry.
     */
    record Scrubbed(ScrubState state) implements Command {}

    /** No item has a later timestamp. From here on the partition's state keeps that bound. */
    record TimestampsBounded(long micros) implements Command {}

    /** The new state of one item. */
    sealed interface Change {
        PlacementKey key();

        long timestampMicros();

        /** Creates or replaces the item. */
        record Put(PlacementKey key, StoredItem item) implements Change {
            @Override
            public long timestampMicros() {
                return item.timestampMicros();
            }
        }

        /**
         * Deletes the item.
         *
         * @param timestampMicros of the delete, in microseconds since 1970; no later write to the
         *     partition has an earlier one
         */
        record Delete(PlacementKey key, long timestampMicros) implements Change {}
    }
}
