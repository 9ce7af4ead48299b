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
 * What an entry of a partition's log does. It carries results, not requests: the leader has
 * evaluated everything, and to apply it needs neither a clock nor what was there before.
 */
public sealed interface Command {

    /** Changes items, in this order, all of them or none. */
    record Changes(List<Change> changes) implements Command {
        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /**
     * As {@link Changes}, and the entry is kept as a change record, since global secondary indexes
     * follow from it.
     *
     * @param before of each change the attributes of the item as it was that are keys of the table
     *     or of an index, in the order of the changes; absent where there was no item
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
     * @param changes with the keys of local indexes, too, in what was before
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
     * @param collectionBytes the size of the item collection then: its items and all entries of
     *     local indexes for them
     * @param touchedIndexes the local indexes whose entry for the item comes, goes, moves or
     *     changes: one bit for each, the lowest for the first of the schema
     */
    record CollectionEffect(long collectionBytes, int touchedIndexes) {}

    /**
     * A change of an item from which more follows: a record of the table's stream, or another time
     * at which the item expires.
     *
     * @param change the encoded command that makes the change, one of those above
     * @param record empty where the stream tells nothing of it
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
     * What a stream tells besides the new image of the item.
     *
     * @param before the item as it was, or its keys where the stream needs no more; absent where
     *     there was none
     * @param expired whether the item was deleted since its time to live had passed
     */
    record StreamRecord(Optional<Item> before, boolean expired) {}

    /**
     * When an item expired before a change, and when it expires from then on, in seconds since
     * 1970; zero for never.
     */
    record ExpiryMove(long fromSeconds, long toSeconds) {
        public static final ExpiryMove NONE = new ExpiryMove(0, 0);
    }

    /**
     * A transaction has made a change of an item ready. Until it is finished nobody else changes
     * the item.
     *
     * @param change with the timestamp of the transaction; empty where the item stays as it is
     */
    record Prepared(PlacementKey key, TransactionIntent intent, Optional<Change> change)
            implements Command {}

    /**
     * A transaction ends for an item that it had prepared.
     *
     * @param change the encoded command that makes the change, one of those above; empty where
     *     nothing changes
     * @param unchangedAtMicros where the transaction found no item and left it so: its timestamp,
     *     which no later item may have; else zero
     */
    record TransactionFinished(
            PlacementKey key,
            TransactionId transaction,
            Optional<EncodedCommand> change,
            long unchangedAtMicros)
            implements Command {}

    /**
     * Changes when items are known to expire, where no item changes.
     *
     * @param added found in items that are older than the table's time to live
     * @param removed of items that do not expire then any more
     * @param search how far those items were looked through; empty where that is as it was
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
     * How far a partition was looked through for items that expire.
     *
     * @param enabledAtMillis when the table's time to live was enabled, which began the search
     * @param next the first item that was not looked at; empty where all were
     */
    record ExpirySearch(long enabledAtMillis, Optional<PlacementKey> next) {}

    /**
     * The table is like this from now on; every entry above was evaluated knowing it.
     *
     * @param dropsTombstones whether the table stops being global with this entry
     */
    record TableDefined(TableMetadata metadata, boolean dropsTombstones) implements Command {
        public TableDefined(TableMetadata metadata) {
            this(metadata, false);
        }
    }

    /**
     * All global secondary indexes have taken the change records up to an LSN, which are removed.
     *
     * @param upToBytes of all change records that there ever were up to this one
     */
    record RecordsTruncated(long upToLsn, long upToBytes) implements Command {}

    /** Change records above this entry are read from the log, and get no rows in the store. */
    record RecordsInLog() implements Command {}

    /**
     * In a partition of an index: what follows from change records or items of one partition of the
     * table, and how far the index has got with that one then.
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

    /** No split with this child is made, now or later. */
    record SplitDeclined(GroupId child) implements Command {}

    /**
     * The scrub has come this far. No row changes; while replicas are compared, each opens a view
     * at this entry.
     */
    record Scrubbed(ScrubState state) implements Command {}

    /** No item has a later timestamp. From here on the partition's state keeps that bound. */
    record TimestampsBounded(long micros) implements Command {}

    /** The new state of one item. */
    sealed interface Change {
        PlacementKey key();

        long timestampMicros();

        /** The item is this from now on. */
        record Put(PlacementKey key, StoredItem item) implements Change {
            @Override
            public long timestampMicros() {
                return item.timestampMicros();
            }
        }

        /**
         * The item is no more.
         *
         * @param timestampMicros of the delete, in microseconds since 1970; no later write to the
         *     partition has an earlier one
         */
        record Delete(PlacementKey key, long timestampMicros) implements Change {}
    }
}
