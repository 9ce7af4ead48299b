package dev.stator.protocol.items;

import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeyAttribute;
import dev.stator.protocol.items.PartitionResponse.BatchAnswered;
import dev.stator.protocol.items.PartitionResponse.ToFindKeptChanges;
import dev.stator.protocol.items.PartitionResponse.ToFinish;
import dev.stator.protocol.items.PartitionResponse.ToGet;
import dev.stator.protocol.items.PartitionResponse.ToPrepare;
import dev.stator.protocol.items.PartitionResponse.ToRange;
import dev.stator.protocol.items.PartitionResponse.ToReadChanges;
import dev.stator.protocol.items.PartitionResponse.ToReadItems;
import dev.stator.protocol.items.PartitionResponse.ToReadVersion;
import dev.stator.protocol.items.PartitionResponse.ToWrite;
import java.util.List;
import java.util.Optional;

/**
 * A router's request to a replica of one partition. Its expressions are parsed already, and the
 * replica evaluates them.
 *
 * @param <R> the type of the answer if it is served
 */
public sealed interface PartitionRequest<R extends PartitionResponse.Served> {
    Class<R> answerType();

    /** Returns whether only the leader's replica can serve the request. */
    default boolean needsLeader() {
        return switch (this) {
            case OnItem<?> _,
                    WriteBatch _,
                    ReadVersion _,
                    ReadItems _,
                    ReadChanges _,
                    FindKeptChanges _ ->
                    true;
            case Get get -> get.consistent();
            case Range range -> range.consistent();
        };
    }

    /**
     * Returns whether the request comes from the replication of a global table. It is never
     * throttled.
     */
    default boolean isOfReplication() {
        return this instanceof Write write
                ? write.change().isOfReplication()
                : this instanceof ReadItems;
    }

    /**
     * A request that the leader evaluates on an item's newest image. Requests for one item run
     * strictly in sequence.
     */
    sealed interface OnItem<R extends PartitionResponse.Served> extends PartitionRequest<R> {
        PlacementKey key();
    }

    /**
     * Changes one item, if its condition holds. Goes to the leader.
     *
     * @param before whether to return the old image
     * @param after whether to return the new image
     * @param itemOnFailure whether to return the item when the condition does not hold
     * @param blind whether the leader need not read the item. The answer may then give its former
     *     size as zero
     */
    record Write(
            PlacementKey key,
            Change change,
            Optional<Condition> condition,
            boolean before,
            boolean after,
            boolean itemOnFailure,
            boolean blind)
            implements OnItem<ToWrite> {
        public Write {
            if (blind
                    && (!change.replacesItem()
                            || condition.isPresent()
                            || before
                            || after
                            || itemOnFailure)) {
                throw new IllegalArgumentException("a blind write that needs its item");
            }
        }

        /** A write whose answer has the item's former size. */
        public Write(
                PlacementKey key,
                Change change,
                Optional<Condition> condition,
                boolean before,
                boolean after,
                boolean itemOnFailure) {
            this(key, change, condition, before, after, itemOnFailure, false);
        }

        /** Returns a put or delete whose sender needs nothing of the item that it replaces. */
        public static Write blind(PlacementKey key, Change change) {
            return new Write(key, change, Optional.empty(), false, false, false, true);
        }

        /** Returns whether the answer may hold the item. */
        public boolean wantsItem() {
            return before || after || itemOnFailure;
        }

        /** Returns the same write, with the item's former size in its answer. */
        public Write notBlind() {
            return blind ? new Write(key, change, condition, before, after, itemOnFailure) : this;
        }

        @Override
        public Class<ToWrite> answerType() {
            return ToWrite.class;
        }
    }

    /**
     * Writes that are each served or refused as if they had come alone. The leader logs them
     * together where it can.
     */
    record WriteBatch(List<Write> writes) implements PartitionRequest<BatchAnswered> {
        public WriteBatch {
            if (writes.isEmpty()) {
                throw new IllegalArgumentException("a batch without writes");
            }
            writes = List.copyOf(writes);
        }

        @Override
        public Class<BatchAnswered> answerType() {
            return BatchAnswered.class;
        }
    }

    /**
     * Prepares a transaction's change of one item. The change takes effect at the commit, and no
     * other write may change the item until then. It must be sent only once.
     *
     * @param change empty for a condition check
     * @param images whether to return the old and the new image
     * @param itemOnFailure whether to return the item if the condition fails
     */
    record Prepare(
            PlacementKey key,
            TransactionIntent intent,
            Optional<Change> change,
            Optional<Condition> condition,
            boolean images,
            boolean itemOnFailure)
            implements OnItem<ToPrepare> {
        @Override
        public Class<ToPrepare> answerType() {
            return ToPrepare.class;
        }
    }

    /** Commits or aborts a transaction's intent on one item. It is idempotent. */
    record Finish(PlacementKey key, TransactionId transaction, boolean commit)
            implements OnItem<ToFinish> {
        @Override
        public Class<ToFinish> answerType() {
            return ToFinish.class;
        }
    }

    /**
     * Deletes an item if its time to live has passed. A partition sends this to itself.
     *
     * @param seconds the recorded expiry time, since 1970. The record is removed if the item does
     *     not expire then
     */
    record Expire(PlacementKey key, long seconds) implements OnItem<ToWrite> {
        @Override
        public Class<ToWrite> answerType() {
            return ToWrite.class;
        }
    }

    /** Reads one item for a transaction, which compares two such reads. Goes to the leader. */
    record ReadVersion(PlacementKey key, Optional<Projection> projection)
            implements PartitionRequest<ToReadVersion> {
        @Override
        public Class<ToReadVersion> answerType() {
            return ToReadVersion.class;
        }
    }

    /**
     * Reads changes of items for a stream, in the order of the log. Goes to the leader; where that
     * lacks some of them, or where there is no partition any more, to every node that has a part of
     * its log.
     *
     * @param afterLsn changes above this one
     * @param untilLsn up to this one; {@code StreamBounds.OPEN} where the reader knows no end of
     *     its stream shard
     * @param bounds of the page; the change that reaches the bytes is the last one
     * @param ofAnyNode whether a node answers with what it has, and not only a leader
     * @param waitMillis how long a leader that has no new change may wait for one
     * @param isStrict whether the page ends before a change that would exceed its bytes, even if it
     *     is then empty
     * @param ofWrites whether the changes are the writes that this region has made to a global
     *     table, with their versions, and including those that change nothing
     */
    record ReadChanges(
            long afterLsn,
            long untilLsn,
            PageBounds bounds,
            boolean ofAnyNode,
            int waitMillis,
            boolean isStrict,
            boolean ofWrites)
            implements PartitionRequest<ToReadChanges> {
        /** Longer waits are reduced to this one. */
        public static final int WAIT_MILLIS_MAX = 3_000;

        /**
         * Asks for the end of the log. The answer has no changes, and its read position is that
         * end. The LSNs that it reports as missing precede the open stream shard.
         */
        public static final ReadChanges OF_END =
                new ReadChanges(Long.MAX_VALUE, Long.MAX_VALUE, new PageBounds(0, 0), false);

        public ReadChanges {
            waitMillis = Math.clamp(waitMillis, 0, WAIT_MILLIS_MAX);
        }

        public ReadChanges(long afterLsn, long untilLsn, PageBounds bounds, boolean ofAnyNode) {
            this(afterLsn, untilLsn, bounds, ofAnyNode, 0, false, false);
        }

        public boolean waits() {
            return waitMillis > 0;
        }

        /** Returns whether it uses nothing that only triggers and global tables need. */
        public boolean isPlain() {
            return !waits() && !isStrict && !ofWrites;
        }

        public ReadChanges plain() {
            return new ReadChanges(afterLsn, untilLsn, bounds, ofAnyNode);
        }

        /** Returns the same read from another position, and with another wait. */
        public ReadChanges from(long lsn, int millis) {
            return new ReadChanges(lsn, untilLsn, bounds, ofAnyNode, millis, isStrict, ofWrites);
        }

        @Override
        public Class<ToReadChanges> answerType() {
            return ToReadChanges.class;
        }

        public boolean isOfEnd() {
            return afterLsn == Long.MAX_VALUE;
        }

        /** Asks a node for what it has, up to an LSN. */
        public ReadChanges ofNode(long toLsn) {
            return new ReadChanges(afterLsn, toLsn, bounds, true, 0, isStrict, ofWrites);
        }
    }

    /**
     * Reads a page of a global table's items and tombstones. Goes to the leader of the partition
     * where the range begins, which reads its own part.
     */
    record ReadItems(KeyRange range) implements PartitionRequest<ToReadItems> {
        @Override
        public Class<ToReadItems> answerType() {
            return ToReadItems.class;
        }
    }

    /**
     * Asks a node until when stream readers may need the changes that it keeps of its former
     * groups. The call must name a group without a replica on that node.
     */
    record FindKeptChanges() implements PartitionRequest<ToFindKeptChanges> {
        @Override
        public Class<ToFindKeptChanges> answerType() {
            return ToFindKeptChanges.class;
        }
    }

    /** How a write changes its item. */
    sealed interface Change {
        /** Returns whether the result is the same whatever the item was. */
        default boolean replacesItem() {
            return this instanceof Put || this instanceof Delete;
        }

        /**
         * Returns whether the change comes from the replication of a global table, and not from a
         * client.
         */
        default boolean isOfReplication() {
            return this instanceof Replicated || this instanceof Purge;
        }

        /** Creates or replaces the item. */
        record Put(Item item) implements Change {}

        /**
         * Updates the item, or creates it from its key.
         *
         * @param key the key attributes
         * @param indexKeys the index keys that the update writes, whose new values must be valid
         *     keys
         */
        record Update(Item key, UpdateExpression update, List<IndexKey> indexKeys)
                implements Change {
            public Update {
                indexKeys = List.copyOf(indexKeys);
            }

            public Update(Item key, UpdateExpression update) {
                this(key, update, List.of());
            }
        }

        /** Deletes the item, if it exists. */
        record Delete() implements Change {}

        /**
         * The loader of a restore adds the item, unless the key has one or the partition has ever
         * deleted one. A table opens only when it has all its items, and nothing is deleted before.
         * So a load that arrives after that changes nothing, whatever clients have done meanwhile.
         */
        record Load(Item item) implements Change {}

        /**
         * Another region has written the item or tombstone. It is stored if its version is above
         * the key's, and otherwise the condition has failed. See {@code RemoteCall.ApplyWrites}.
         */
        record Replicated(
                VersionedItem write, String fromReplicaId, long round, boolean replacesEqual)
                implements Change {}

        /**
         * Removes the key's tombstone if it has this version and is old enough, and otherwise the
         * condition has failed.
         */
        record Purge(Version version) implements Change {}
    }

    /** An attribute that is a partition key or a sort key of a secondary index. */
    record IndexKey(KeyAttribute attribute, boolean isPartitionKey) {}

    /** Reads one item. Goes to the leader if {@code consistent}, else to any storage replica. */
    record Get(PlacementKey key, boolean consistent, Optional<Projection> projection)
            implements PartitionRequest<ToGet> {
        @Override
        public Class<ToGet> answerType() {
            return ToGet.class;
        }
    }

    /**
     * Reads items in the order of their placement keys, or in the reverse order, as far as the
     * bounds allow.
     *
     * @param range what is asked for; the replica reads its own part of it
     * @param keyNames the attributes that make a last evaluated key
     * @param index the local secondary index whose entries are read, in the order of their keys;
     *     absent for the items themselves
     */
    record Range(
            KeyRange range,
            boolean forward,
            boolean consistent,
            Optional<Condition> filter,
            Optional<Projection> projection,
            PageBounds bounds,
            boolean countOnly,
            List<String> keyNames,
            Optional<LocalIndexRead> index,
            Optional<VectorSearch> search)
            implements PartitionRequest<ToRange> {

        @Override
        public Class<ToRange> answerType() {
            return ToRange.class;
        }

        /** Creates a read of a table's items, or of a global secondary index's entries. */
        public Range(
                KeyRange range,
                boolean forward,
                boolean consistent,
                Optional<Condition> filter,
                Optional<Projection> projection,
                PageBounds bounds,
                boolean countOnly,
                List<String> keyNames) {
            this(
                    range,
                    forward,
                    consistent,
                    filter,
                    projection,
                    bounds,
                    countOnly,
                    keyNames,
                    Optional.empty(),
                    Optional.empty());
        }

        /** Where the next partition of the asked range begins, in the direction of the read. */
        public Optional<PlacementKey> continueAt(KeyRange served) {
            if (forward) {
                PlacementKey end = range.to();
                PlacementKey next = served.to();
                boolean more = next != null && (end == null || next.compareTo(end) < 0);
                return more ? Optional.ofNullable(next) : Optional.empty();
            }
            boolean more = served.from().compareTo(range.from()) > 0;
            return more ? Optional.of(served.from()) : Optional.empty();
        }

        /** Returns this read with another range and other bounds. */
        public Range of(KeyRange part, PageBounds within) {
            return new Range(
                    part,
                    forward,
                    consistent,
                    filter,
                    projection,
                    within,
                    countOnly,
                    keyNames,
                    index,
                    search);
        }
    }

    /**
     * A local secondary index that is read.
     *
     * @param name as in the table's schema
     * @param fetch whether the items are wanted in place of the entries, which lack attributes that
     *     were asked for
     */
    record LocalIndexRead(String name, boolean fetch) {}

    /**
     * The bounds of one page.
     *
     * @param maxItems evaluated items at most, before the filter
     * @param maxBytes the page ends with the item that reaches this many bytes, before the filter;
     *     of items that are fetched for the entries of an index as well
     */
    record PageBounds(int maxItems, int maxBytes) {
        public boolean areReachedBy(long items, long bytes) {
            return items >= maxItems || bytes >= maxBytes;
        }
    }
}
