package dev.stator.protocol.items;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * What a replica answers. Sizes are item sizes as capacity counts them, zero where there is no
 * item.
 */
public sealed interface PartitionResponse {

    /** The replica has evaluated the request, which either succeeded or failed on its item. */
    sealed interface Served extends PartitionResponse {}

    /** Holds items for which the router must have memory. */
    sealed interface WithItems extends Served {
        int sizeBytes();
    }

    /** Answers a {@link PartitionRequest.Get}. */
    sealed interface ToGet extends Served {}

    /** Answers a {@link PartitionRequest.Range}. */
    sealed interface ToRange extends Served {}

    /** Answers a {@link PartitionRequest.Prepare}. */
    sealed interface ToPrepare extends Served {}

    /** Answers a {@link PartitionRequest.Write}. */
    sealed interface ToWrite extends ToPrepare {}

    /** Answers a {@link PartitionRequest.Finish}. */
    sealed interface ToFinish extends Served {}

    /** Answers a {@link PartitionRequest.ReadVersion}. */
    sealed interface ToReadVersion extends Served {}

    /** Answers a {@link PartitionRequest.ReadItems}. */
    sealed interface ToReadItems extends Served {}

    /** Answers a {@link PartitionRequest.ReadChanges}. */
    sealed interface ToReadChanges extends Served {}

    /** Answers a {@link PartitionRequest.FindKeptChanges}. */
    sealed interface ToFindKeptChanges extends Served {}

    /**
     * The write is on disk in a quorum. Images are given as far as they were asked for and existed.
     *
     * @param collectionBytes the size of the item collection afterwards, where the table has local
     *     secondary indexes; else zero
     * @param indexUnits what the write costs in each index that it changes. Only a call with a
     *     deadline gets them, since older routers cannot read it
     */
    record Written(
            Optional<Item> before,
            Optional<Item> after,
            int beforeSizeBytes,
            int afterSizeBytes,
            long collectionBytes,
            List<IndexUnits> indexUnits)
            implements ToWrite {
        public Written(
                Optional<Item> before,
                Optional<Item> after,
                int beforeSizeBytes,
                int afterSizeBytes,
                long collectionBytes) {
            this(before, after, beforeSizeBytes, afterSizeBytes, collectionBytes, List.of());
        }

        public Written(
                Optional<Item> before,
                Optional<Item> after,
                int beforeSizeBytes,
                int afterSizeBytes) {
            this(before, after, beforeSizeBytes, afterSizeBytes, 0);
        }

        public Written inCollectionOf(long bytes) {
            return new Written(before, after, beforeSizeBytes, afterSizeBytes, bytes, indexUnits);
        }

        /** Returns the item after a change. A put's item does not travel back. */
        public Optional<Item> imageAfter(PartitionRequest.Change change) {
            return change instanceof PartitionRequest.Change.Put(Item item)
                    ? Optional.of(item)
                    : after;
        }

        public boolean changesVectors() {
            return !indexUnits.isEmpty() && indexUnits.stream().anyMatch(IndexUnits::isOfVectors);
        }

        public Written withIndexes(List<IndexUnits> units) {
            return units.equals(indexUnits)
                    ? this
                    : new Written(
                            before, after, beforeSizeBytes, afterSizeBytes, collectionBytes, units);
        }
    }

    /** The answers to the writes of a {@link PartitionRequest.WriteBatch}, in their order. */
    record BatchAnswered(List<PartitionResponse> answers) implements Served {}

    /** The condition did not hold; nothing was changed. */
    record ConditionFailed(Optional<Item> item, int sizeBytes) implements ToWrite {}

    /** The request cannot be applied to the item as it is; nothing was changed. */
    record Refused(ApiError error, int sizeBytes)
            implements ToGet, ToRange, ToWrite, ToFinish, ToReadVersion, ToReadItems {
        /** The partition's bucket is empty. The router names the table for the client. */
        public static final Refused THROTTLED =
                new Refused(
                        new ApiError.ProvisionedThroughputExceeded(
                                "The throughput of a partition was exceeded.", List.of()),
                        0);

        public boolean isThrottled() {
            return equals(THROTTLED);
        }
    }

    /**
     * The item, if there is one.
     *
     * @param item after the projection
     */
    record Got(Optional<Item> item, int sizeBytes) implements ToGet, WithItems {}

    /** The intent is committed or aborted, or no longer exists. */
    record Finished() implements ToFinish {}

    /**
     * Another transaction has prepared the item; nothing was done.
     *
     * @param stalled whether the intent is so old that a router should recover its transaction
     */
    record Conflict(TransactionIntent with, boolean stalled) implements ToWrite, ToReadVersion {}

    /**
     * The timestamp of the transaction is not above that of the item, or too far from the leader's
     * clock; nothing was done.
     *
     * @param notAboveMicros a timestamp that it would have to exceed; zero if the clock is the
     *     cause
     */
    record TimestampRejected(long notAboveMicros) implements ToPrepare {}

    /**
     * An item, read for a transaction. Two reads of one item with equal versions prove that it did
     * not change between them.
     *
     * @param item after the projection
     * @param versionMicros the timestamp of the item; where there is none, of the latest delete in
     *     the partition
     */
    record GotVersion(Optional<Item> item, boolean exists, int sizeBytes, long versionMicros)
            implements ToReadVersion {}

    /**
     * A page.
     *
     * @param items what passed the filter, projected; empty if only a count was asked for
     * @param count how many passed the filter
     * @param evaluatedCount how many were read
     * @param evaluatedBytes their sizes before the projection
     * @param fetched items of the table that were read for the entries of a local index
     * @param lastKey the key attributes of the last evaluated item, where a bound ended the page;
     *     absent where the replica's part of the range was read to its end
     */
    record Page(
            List<Item> items,
            int count,
            int evaluatedCount,
            long evaluatedBytes,
            Fetched fetched,
            Optional<Item> lastKey,
            Optional<VectorSearch.Ranking> ranking)
            implements ToRange {
        /** A page of a read that is no vector search. */
        public Page(
                List<Item> items,
                int count,
                int evaluatedCount,
                long evaluatedBytes,
                Fetched fetched,
                Optional<Item> lastKey) {
            this(items, count, evaluatedCount, evaluatedBytes, fetched, lastKey, Optional.empty());
        }

        /** A page for which nothing was fetched. */
        public Page(
                List<Item> items,
                int count,
                int evaluatedCount,
                long evaluatedBytes,
                Optional<Item> lastKey) {
            this(items, count, evaluatedCount, evaluatedBytes, Fetched.NONE, lastKey);
        }

        /** Returns the bytes from which the read units follow. */
        public long chargedBytes() {
            return evaluatedBytes
                    / (ranking.isPresent() ? CapacityUnits.SEARCHED_BYTES_PER_READ_BYTE : 1);
        }
    }

    /**
     * What was read of a table besides the entries of its local index.
     *
     * @param bytes of the items
     * @param units what they cost, each for itself, in units of strongly consistent reads
     */
    record Fetched(long bytes, long units) {
        public static final Fetched NONE = new Fetched(0, 0);

        public Fetched plus(Fetched more) {
            return new Fetched(bytes + more.bytes, units + more.units);
        }
    }

    /**
     * Changes of items.
     *
     * @param readToLsn all changes up to this one, as far as they were asked for, are in the page
     * @param missingToLsn the node lacks changes up to this one, if it is above what was asked for;
     *     another node may have them
     * @param withheldBytes the size of the next change if it did not fit into a strict read, or
     *     zero
     */
    record ChangesRead(
            List<ItemChange> changes, long readToLsn, long missingToLsn, int withheldBytes)
            implements ToReadChanges {
        public ChangesRead {
            changes = List.copyOf(changes);
            withheldBytes = Math.max(0, withheldBytes);
        }

        public ChangesRead(List<ItemChange> changes, long readToLsn, long missingToLsn) {
            this(changes, readToLsn, missingToLsn, 0);
        }

        /** Returns whether the node has found no change, not even one that it withholds. */
        public boolean isEmpty() {
            return changes.isEmpty() && withheldBytes == 0;
        }

        public boolean hasWrites() {
            return !changes.isEmpty() && changes.getFirst().write().isPresent();
        }

        /** Returns the sizes of all images together. */
        public long sizeBytes() {
            long bytes = 0;
            for (ItemChange change : changes) {
                bytes += change.before().map(ItemSize::of).orElse(0);
                bytes += change.after().map(ItemSize::of).orElse(0);
                bytes += change.write().map(VersionedItem::sizeBytes).orElse(0);
            }
            return bytes;
        }
    }

    /**
     * The reader's stream shard has ended, and has a child. The control plane knows the boundary.
     */
    record StreamShardEnded() implements ToReadChanges {}

    /**
     * Items and tombstones, in the order of their keys.
     *
     * @param next the page has all keys of the range below this one; empty at the range's end
     */
    record ItemsRead(List<VersionedItem> items, int sizeBytes, Optional<PlacementKey> next)
            implements ToReadItems, WithItems {}

    /**
     * Gives the time until which the node's change log can be read.
     *
     * @param untilMillis since 1970; zero if it holds nothing
     */
    record KeptChanges(long untilMillis) implements ToFindKeptChanges {}

    /** The replica does not lead, or not yet; nothing was done. */
    record NotLeader(Optional<NodeId> leader) implements PartitionResponse {}

    /**
     * The key, or all of the range, is not of this partition, or the node has no such replica;
     * nothing was done.
     */
    record NotHere() implements PartitionResponse {}

    /**
     * Some of the keys were split off; nothing was done.
     *
     * @param child of the partition's last split
     * @param range that the child began with; the partition ends where that begins
     */
    record Moved(GroupId child, KeyRange range) implements PartitionResponse {}

    /**
     * The replica cannot serve this now: no lease, too far behind, or a bound is reached; nothing
     * was done.
     */
    record Unavailable(String reason) implements PartitionResponse {
        /** Refuses an eventually consistent read, which another replica may serve. */
        public static final Unavailable TOO_FAR_BEHIND =
                new Unavailable("the replica has lost contact with its leader");
    }

    /**
     * The node has more calls of clients than it can serve in time; nothing was done, and the
     * router does not retry. Only a call with a deadline gets this answer.
     */
    record Overloaded() implements PartitionResponse {}

    /**
     * The replica has served a client's call beyond its cap.
     *
     * @param debtMillis for how long the router is to begin no transaction on this partition; zero
     *     if the cap is only reported
     */
    record OverCap(Served answer, int debtMillis) implements PartitionResponse {}

    /** The write was proposed and it is not known whether it will be committed. */
    record Indeterminate() implements PartitionResponse {}
}
