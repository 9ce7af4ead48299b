package dev.stator.storagenode.shard.snapshot;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.messages.SnapshotMessage.RowsFound;
import dev.stator.protocol.messages.SnapshotMessage.RowsWanted;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Invariants;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Repairs one replica in place. The replica keeps its position and its intact rows, and goes on
 * applying its log. It asks the other members in turn for the rows of its damaged ranges.
 *
 * <p>A round asks one member. It begins at the replica's committed LSN, and notes what later
 * entries do to the damaged ranges. The member answers from a view at that LSN or a later one. Once
 * the replica has reached the view's LSN too, it lays the noted changes over the rows: a key that
 * was written since the round began has its last value, and any other one is the same at all three
 * LSNs. The result replaces the range in one batch. The TLA+ module Repairing specifies it.
 *
 * <p>The scrub repairs wrong rows by one such round, with a member that it names. Only a follower
 * is repaired in this way: a leader has evaluated writes on its rows, and keeps some of them in
 * memory.
 *
 * <p>A leader whose damage lasts transfers its leadership, each time after twice as long: another
 * member may be able to serve these keys, or to go on with a snapshot.
 */
final class ReplicaRepair {
    /** A round ends once it has noted this many bytes of changes. */
    static final long NOTED_BYTES_MAX = 4L << 20;

    /** A round ends once its member has left this many requests in a row unanswered. */
    private static final int ATTEMPTS_MAX = 8;

    /**
     * The pauses between rounds and between leadership transfers double at most this many times.
     */
    private static final int DOUBLINGS_MAX = 4;

    private final ShardContext shard;
    private final SnapshotPacer pacer;
    private final HostedReplica replica;
    private final Timing timing;
    private final LongSupplier ids;
    private @Nullable RepairRound round;

    /** Whether the replica has had damage, and not only wrong rows. */
    private boolean hadDamage;

    private int rounds;
    private int failedRounds;
    private long roundAtNanos;
    private long damagedUntilNanos;
    private int transfers;

    /** The time at which the replica was last a follower, or was found damaged. */
    private long leadsSinceNanos;

    /**
     * @param ids supplies unique ids for requests
     */
    ReplicaRepair(
            ShardContext shard, SnapshotPacer pacer, HostedReplica replica, LongSupplier ids) {
        this.shard = shard;
        this.pacer = pacer;
        this.replica = replica;
        this.timing = shard.timing();
        this.ids = ids;
        this.roundAtNanos = shard.nowNanos();
        this.damagedUntilNanos = shard.nowNanos();
        this.leadsSinceNanos = shard.nowNanos();
    }

    /** Notes a failed read. The store may not know yet which keys are damaged. */
    void onReadFailed() {
        damagedUntilNanos = shard.nowNanos() + timing.leaseNanos();
    }

    /** Notes that the replica has damage, and returns whether this is the first time. */
    boolean noteDamage() {
        boolean isNew = !hadDamage;
        hadDamage = true;
        return isNew;
    }

    boolean hadDamage() {
        return hadDamage;
    }

    /**
     * Replaces a range by the rows of one member, and then reports whether all of it was replaced.
     */
    void repairWrongRows(StoreRange range, NodeId member, Consumer<Boolean> then) {
        round = new RepairRound(member, new ArrayDeque<>(List.of(range)), then);
        round.advance();
    }

    boolean isForScrub() {
        return round != null && round.scrubCallback != null;
    }

    boolean hasRecentFailure() {
        return damagedUntilNanos - shard.nowNanos() > 0;
    }

    boolean isFetching() {
        return round != null;
    }

    void onTick(boolean mayBeginRound) {
        if (shard.port().storeIsBeingSalvaged()) {
            onReadFailed();
        }
        transferLeadershipIfDue();
        if (round == null && mayBeginRound && shard.nowNanos() - roundAtNanos >= 0) {
            beginRound();
        }
        if (round != null) {
            round.advance();
        }
    }

    private void transferLeadershipIfDue() {
        long nowNanos = shard.nowNanos();
        long timeoutNanos = (2 * timing.leaseNanos()) << Math.min(transfers, DOUBLINGS_MAX);
        if (!replica.leads()) {
            leadsSinceNanos = nowNanos;
        } else if (nowNanos - leadsSinceNanos >= timeoutNanos
                && replica.group().hasSuccessor(nowNanos)) {
            transfers++;
            leadsSinceNanos = nowNanos;
            replica.transferLeadership(nowNanos);
        }
    }

    private void beginRound() {
        List<NodeId> others =
                replica.group().members().stream()
                        .filter(member -> member.role() != Member.Role.LOG)
                        .map(Member::node)
                        .filter(node -> !node.equals(shard.address().node()))
                        .filter(node -> shard.leases().isReachable(node, shard.nowNanos()))
                        .toList();
        Deque<StoreRange> damaged = new ArrayDeque<>();
        for (StoreRange own : StoreKey.allOf(replica.partition().descriptor())) {
            damaged.addAll(shard.port().damage().within(own));
        }
        if (shard.port().featureLevel() >= FeatureLevel.REPAIRS
                && replica.partition().committedLsn() > 0
                && !others.isEmpty()
                && !damaged.isEmpty()) {
            round =
                    new RepairRound(
                            others.get(Math.floorMod(rounds++, others.size())), damaged, null);
        }
    }

    /** Notes the batch of a committed entry. */
    void onBatch(StoreBatch batch) {
        if (round != null) {
            round.note(batch);
        }
    }

    void onRowsFound(RowsFound found) {
        if (round != null) {
            round.onRowsFound(found);
        }
    }

    /** The effects of one entry on the ranges that are still damaged. */
    private record NotedChange(List<RangeDelete> rangeDeletes, List<StoreWrite> writes) {}

    private final class RepairRound {
        private final NodeId member;
        private final Deque<StoreRange> left;
        private final Partition partition = replica.partition();
        private final ReplicaDescriptor descriptor = partition.descriptor();
        private final long beganLsn = partition.committedLsn();
        private final List<NotedChange> changes = new ArrayList<>();
        private long notedLsn = beganLsn;
        private long notedBytes;
        private long id = ids.getAsLong();
        private int attempts;
        private long askAtNanos = shard.nowNanos();

        /** The member's answer, kept until the replica has reached its LSN. */
        private @Nullable RowsFound answer;

        /** Gets the outcome of a round for the scrub; null in a round that repairs damage. */
        private final @Nullable Consumer<Boolean> scrubCallback;

        /** Whether the member could not read a part of what it was asked for. */
        private boolean hasGap;

        RepairRound(
                NodeId member, Deque<StoreRange> left, @Nullable Consumer<Boolean> scrubCallback) {
            this.member = member;
            this.left = left;
            this.scrubCallback = scrubCallback;
        }

        void note(StoreBatch batch) {
            notedLsn = batch.appliedLsn();
            List<StoreWrite> writes = batch.writes().stream().filter(this::isLeft).toList();
            if (!writes.isEmpty() || !batch.rangeDeletes().isEmpty()) {
                changes.add(new NotedChange(batch.rangeDeletes(), writes));
                notedBytes += StoreWrite.sizeBytes(writes);
            }
            if (notedBytes > NOTED_BYTES_MAX) {
                end();
            }
        }

        private boolean isLeft(StoreWrite write) {
            return left.stream().anyMatch(range -> range.contains(write.key()));
        }

        void onRowsFound(RowsFound found) {
            if (found.snapshotId() != id
                    || found.lsn() < beganLsn
                    || !left.element().contains(found.range())
                    || !found.rows().stream().allMatch(row -> found.range().contains(row.key()))) {
                return;
            }
            if (scrubCallback != null
                    && found.rows().stream().anyMatch(RepairRound::isUndecodable)) {
                end(); // This replica's row may be the only readable one, however many disagree.
            } else {
                answer = found;
                advance();
            }
        }

        private static boolean isUndecodable(StoreWrite row) {
            try {
                if (row instanceof StoreWrite.Put(var key, var value) && StoreKey.isItem(key)) {
                    var _ = StoredItem.parse(value);
                }
                return false;
            } catch (MalformedEncodingException e) {
                return true;
            }
        }

        void advance() {
            if (!replica.isUsable()
                    || replica.partition() != partition
                    || !partition.descriptor().equals(descriptor)
                    || (scrubCallback != null && replica.leads())) {
                end(); // A snapshot, a split or an election has come between.
                return;
            }
            if (answer != null && answer.lsn() <= notedLsn) {
                take(answer);
            }
            while (!left.isEmpty() && isKnownEmpty(left.element())) {
                take(new RowsFound(replica.id(), id, left.element(), notedLsn, List.of()));
            }
            long nowNanos = shard.nowNanos();
            if (left.isEmpty()) {
                end();
            } else if (nowNanos - askAtNanos >= 0 && pacer.allows(nowNanos)) {
                askAtNanos = nowNanos + timing.retransmitNanos();
                if (++attempts > ATTEMPTS_MAX) {
                    end();
                } else if (answer == null && shard.port().storeKeepsUp()) {
                    RowsWanted wanted = new RowsWanted(replica.id(), id, left.element(), beganLsn);
                    shard.send(shard.storageOf(member), wanted);
                }
            }
        }

        /**
         * Returns whether the range is for tombstones while the feature level allows none. An older
         * member would not answer for it.
         */
        private boolean isKnownEmpty(StoreRange range) {
            return shard.port().featureLevel() < FeatureLevel.GLOBAL_TABLES
                    && StoreKey.itemsOf(
                                    StoreKey.tombstones(descriptor.tableId()), descriptor.range())
                            .contains(range);
        }

        private void take(RowsFound found) {
            hasGap |= !Arrays.equals(found.range().from(), left.element().from());
            if (!found.range().isEmpty()) {
                replace(found);
                failedRounds = 0;
            }
            left.remove().notBelow(found.range().to()).ifPresent(left::addFirst);
            answer = null;
            id = ids.getAsLong();
            attempts = 0;
            askAtNanos = shard.nowNanos();
        }

        private void replace(RowsFound found) {
            Invariants.check(
                    notedLsn == partition.committedLsn(),
                    "a repair has noted every entry that its replica has taken",
                    notedLsn,
                    partition.committedLsn());
            Invariants.check(
                    StoreKey.allOf(replica.partition().descriptor()).stream()
                            .anyMatch(own -> own.contains(found.range())),
                    "a repair replaces only keys that its replica still owns",
                    replica.id(),
                    StoreRanges.of(found.range()));
            NavigableMap<byte[], StoreWrite> rows = new TreeMap<>(Arrays::compareUnsigned);
            found.rows().forEach(row -> rows.put(row.key(), SnapshotWriter.withOwnArray(row)));
            for (NotedChange change : changes) {
                for (RangeDelete delete : change.rangeDeletes()) {
                    rows.subMap(delete.range().from(), delete.range().to()).clear();
                }
                change.writes().forEach(write -> rows.put(write.key(), write));
            }
            List<StoreWrite> puts =
                    rows.subMap(found.range().from(), found.range().to()).values().stream()
                            .filter(StoreWrite.Put.class::isInstance)
                            .toList();
            shard.port().repairStore(partition.committed().replacing(found.range(), puts));
            if (scrubCallback != null) {
                partition.invalidateCache();
            }
            shard.port().expediteStore(Urgency.NOW);
            pacer.spend(StoreWrite.sizeBytes(puts), shard.nowNanos());
        }

        /**
         * Ends the round. The pause before the next one lets the store write the rows and clear
         * their damage.
         */
        private void end() {
            round = null;
            int doublings = Math.min(failedRounds++, DOUBLINGS_MAX);
            roundAtNanos = shard.nowNanos() + (timing.retransmitNanos() << doublings);
            if (scrubCallback != null) {
                scrubCallback.accept(left.isEmpty() && !hasGap);
            }
        }
    }
}
