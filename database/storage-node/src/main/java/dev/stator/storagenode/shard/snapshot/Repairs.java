package dev.stator.storagenode.shard.snapshot;

import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.messages.SnapshotMessage.RowsFound;
import dev.stator.protocol.messages.SnapshotMessage.RowsWanted;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.split.KeyOwnership;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the store's damage for one shard. The store reports which keys it cannot read, and each
 * replica with such keys gets a {@link ReplicaRepair}. The shard also reads rows for the repairs of
 * other nodes.
 */
public final class Repairs {
    /** The most replicas that fetch rows at a time, and also the most reads for other nodes. */
    static final int FETCHES_MAX = 4;

    private final ShardContext shard;
    private final SnapshotPacer pacer;
    private final StoreViews views;
    private final KeyOwnership ownership;
    private final SnapshotReceiver receiver;
    private final Map<HostedReplica, ReplicaRepair> repairs = new LinkedHashMap<>();
    private final List<Runnable> retries = new ArrayList<>();

    /** The last damage that this shard has reported as belonging to none of its replicas. */
    private @Nullable StoreRanges disowned;

    private long checkAtNanos;
    private long lastId;
    private int reads;

    Repairs(
            ShardContext shard,
            SnapshotPacer pacer,
            StoreViews views,
            KeyOwnership ownership,
            SnapshotReceiver receiver) {
        this.shard = shard;
        this.pacer = pacer;
        this.views = views;
        this.ownership = ownership;
        this.receiver = receiver;
        this.checkAtNanos = shard.nowNanos();
        this.lastId = shard.leases().incarnation() << 32;
    }

    /**
     * Returns whether the replica has keys that the store cannot read, or a read has just failed.
     */
    public boolean isDamaged(HostedReplica replica) {
        ReplicaRepair repair = repairs.isEmpty() ? null : repairs.get(replica);
        return replica.isUsable()
                && (hasDamagedKeys(replica) || (repair != null && repair.hasRecentFailure()));
    }

    private boolean hasDamagedKeys(HostedReplica replica) {
        StoreRanges damage = shard.port().damage();
        return !damage.isEmpty()
                && damage.intersects(StoreKey.allOf(replica.partition().descriptor()));
    }

    /** Starts or prolongs a repair after a failed read. */
    public void onReadFailed(HostedReplica replica, String detail) {
        if (replica.isUsable()) {
            repairOf(replica, detail).onReadFailed();
        }
    }

    private ReplicaRepair repairOf(HostedReplica replica, String detail) {
        ReplicaRepair repair = repairs.computeIfAbsent(replica, this::newRepair);
        if (repair.noteDamage()) {
            shard.port().damageFound(replica.id(), detail);
        }
        return repair;
    }

    private ReplicaRepair newRepair(HostedReplica replica) {
        return new ReplicaRepair(shard, pacer, replica, () -> ++lastId);
    }

    /**
     * Replaces a range in which the scrub has found wrong rows by the rows of another member.
     *
     * @param then gets whether the store was given all of them; false at once if the replica is
     *     under repair
     */
    public void repairWrongRows(
            HostedReplica replica, StoreRange range, NodeId member, Consumer<Boolean> then) {
        ReplicaRepair repair = repairs.computeIfAbsent(replica, this::newRepair);
        if (repair.isFetching() || isDamaged(replica)) {
            then.accept(false);
        } else {
            repair.repairWrongRows(range, member, then);
        }
    }

    /** Returns the replica's repair, or null if it has none. */
    private @Nullable ReplicaRepair of(HostedReplica replica) {
        return repairs.isEmpty() ? null : repairs.get(replica);
    }

    /** Retries a read that has met damage, after a short pause. */
    public void retryLater(Runnable again) {
        retries.add(again);
    }

    /** Returns whether no rows are being fetched. */
    boolean isIdle() {
        return repairs.isEmpty() || fetches() == 0;
    }

    private long fetches() {
        return repairs.values().stream().filter(ReplicaRepair::isFetching).count();
    }

    void onTick(Collection<HostedReplica> replicas) {
        if (shard.nowNanos() - checkAtNanos >= 0) {
            checkAtNanos = shard.nowNanos() + shard.timing().retransmitNanos();
            checkDamage(replicas);
            List<Runnable> due = List.copyOf(retries);
            retries.clear();
            due.forEach(Runnable::run);
        }
        if (repairs.isEmpty()) {
            return;
        }
        long fetches = fetches();
        for (Map.Entry<HostedReplica, ReplicaRepair> each : List.copyOf(repairs.entrySet())) {
            HostedReplica replica = each.getKey();
            ReplicaRepair repair = each.getValue();
            if (repair.isForScrub() || isDamaged(replica)) {
                fetches -= repair.isFetching() ? 1 : 0;
                repair.onTick(fetches < FETCHES_MAX);
                fetches += repair.isFetching() ? 1 : 0;
            } else {
                repairs.remove(replica);
                if (replica.isUsable() && repair.hadDamage()) {
                    shard.port().flushStore(() -> shard.port().damageRepaired(replica.id()));
                }
            }
        }
    }

    private void checkDamage(Collection<HostedReplica> replicas) {
        StoreRanges damage = shard.port().damage();
        if (!damage.isEmpty()) {
            for (HostedReplica replica : replicas) {
                if (isDamaged(replica)) {
                    repairOf(replica, "the store has lost some of its keys");
                }
            }
        }
        if ((disowned == null || !damage.equals(disowned)) && !mayNeed(damage)) {
            disowned = damage;
            shard.port().disownDamage(damage);
        }
    }

    /**
     * Returns whether a replica may own damaged keys. An orphan partial snapshot counts, since it
     * may get a replica again.
     */
    private boolean mayNeed(StoreRanges damage) {
        return !damage.isEmpty() && (ownership.ownsAnyOf(damage) || receiver.hasOrphans());
    }

    /** Passes the batch of a committed entry to the replica's repair, if it has one. */
    public void onBatch(HostedReplica replica, StoreBatch batch) {
        ReplicaRepair repair = of(replica);
        if (repair != null) {
            repair.onBatch(batch);
        }
    }

    void onRowsFound(HostedReplica replica, RowsFound found) {
        ReplicaRepair repair = of(replica);
        if (repair != null) {
            repair.onRowsFound(found);
        }
    }

    // ---- For the repairs of other nodes

    /**
     * Reads rows for another member. If this replica cannot answer yet it sends nothing, and the
     * member retries.
     */
    void onRowsWanted(HostedReplica replica, Address from, RowsWanted wanted) {
        if (!replica.isUsable() || reads >= FETCHES_MAX) {
            return;
        }
        if (replica.storage().appliedLsn() < wanted.notBelowLsn()) {
            shard.port().expediteStore(Urgency.NOW);
            return;
        }
        SnapshotView view = views.open();
        StorePosition position = view.position(replica.id());
        if (position.appliedLsn() >= wanted.notBelowLsn() && holds(replica, position, wanted)) {
            new RowReader(view, from, wanted, position.appliedLsn()).begin();
        } else {
            views.close(view);
        }
    }

    private static boolean holds(HostedReplica replica, StorePosition at, RowsWanted wanted) {
        return !at.isNoStore()
                && StoreKey.allOf(replica.descriptorAt(at.state())).stream()
                        .anyMatch(own -> own.contains(wanted.range()));
    }

    /** Reads the first rows of a wanted range that are intact here, up to the size of a chunk. */
    private final class RowReader implements Collector {
        private final SnapshotView view;
        private final Address requester;
        private final RowsWanted wanted;
        private final long lsn;
        private final int chunkBytes = shard.limits().snapshotChunkBytes();
        private final List<StoreWrite> rows = new ArrayList<>();
        private long bytes;

        RowReader(SnapshotView view, Address requester, RowsWanted wanted, long lsn) {
            this.view = view;
            this.requester = requester;
            this.wanted = wanted;
            this.lsn = lsn;
        }

        void begin() {
            reads++;
            StoreRanges intact = StoreRanges.of(wanted.range()).without(shard.port().damage());
            if (intact.isEmpty()) {
                end(new StoreRange(wanted.range().to(), wanted.range().to()));
                return;
            }
            StoreRange first = intact.ranges().getFirst();
            view.scan(
                    new ShardPort.StoreScan(first, true, this),
                    () -> end(bytes < chunkBytes ? first : upToLastRow(first)),
                    _ -> end(rows.isEmpty() ? null : upToLastRow(first)));
        }

        @Override
        public boolean collect(byte[] key, byte[] value) {
            rows.add(new StoreWrite.Put(key, value));
            bytes += key.length + value.length;
            return bytes < chunkBytes;
        }

        private StoreRange upToLastRow(StoreRange range) {
            return new StoreRange(range.from(), StoreRange.after(rows.getLast().key()));
        }

        private void end(@Nullable StoreRange read) {
            reads--;
            views.close(view);
            if (read != null) {
                SnapshotMessage found =
                        new RowsFound(wanted.group(), wanted.snapshotId(), read, lsn, rows);
                shard.send(requester, found);
            }
        }
    }
}
