package dev.stator.storagenode.shard.split;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which replica of a shard owns which keys of the store.
 *
 * <p>A node may have a child's replica while the parent's replica has not reached the split, or
 * never will, because it gets a snapshot or is dropped. So the ranges that replicas began with may
 * overlap. The keys that they hold never overlap:
 *
 * <ul>
 *   <li>A replica takes no snapshot while another one holds its first key.
 *   <li>It takes no snapshot from before a split whose child has a replica here.
 *   <li>It deletes its original range, except for what other replicas hold or will delete
 *       themselves.
 * </ul>
 *
 * <p>A dropped replica counts until its tombstone is durable.
 */
public final class KeyOwnership {
    private final ShardPort port;
    private final SplitHost host;

    /**
     * The replicas of each table, by their first keys. The order of the outer map has no effect.
     */
    private final Map<Long, NavigableMap<PlacementKey, HostedReplica>> tables = new HashMap<>();

    /** The groups whose first record is on its way to the WAL. It is never iterated. */
    private final Set<GroupId> unlogged = new HashSet<>();

    /** The children whose first batch is on its way to the store. It is never iterated. */
    private final Map<HostedReplica, StoreBatch> filling = new HashMap<>();

    public KeyOwnership(ShardPort port, SplitHost host) {
        this.port = port;
        this.host = host;
    }

    public void add(HostedReplica replica) {
        ReplicaDescriptor origin = replica.descriptor();
        tables.computeIfAbsent(origin.tableId(), _ -> new TreeMap<>())
                .put(origin.range().from(), replica);
    }

    /**
     * Withholds rows from a replica until {@link #logged}, because a restart would not know their
     * owner.
     */
    public void awaitsLog(GroupId group) {
        unlogged.add(group);
    }

    public void logged(GroupId group) {
        unlogged.remove(group);
    }

    public boolean mayGetRows(GroupId group) {
        return !unlogged.contains(group);
    }

    /** Passes keys from a parent to its child, with the batch that the store is about to get. */
    void beginFilling(HostedReplica child, StoreBatch first) {
        Invariants.check(
                mayGetRows(child.id()) && !child.storage().hasItems(),
                "only a child that is in the WAL and has no items gets keys of its parent",
                child.id().value(),
                first.appliedLsn());
        filling.put(child, first);
    }

    /**
     * Returns the child's first batch if the store has applied it at this LSN, and null otherwise.
     */
    @Nullable StoreBatch endFilling(HostedReplica child, long lsn) {
        StoreBatch first = filling.isEmpty() ? null : filling.get(child);
        return first == null || first.appliedLsn() != lsn ? null : filling.remove(child);
    }

    void abandonFilling(HostedReplica child) {
        filling.remove(child);
    }

    /** Releases the keys of a dropped replica, and deletes them from the store. */
    public void remove(HostedReplica replica) {
        ReplicaDescriptor origin = replica.descriptor();
        NavigableMap<PlacementKey, HostedReplica> table = of(origin);
        table.remove(origin.range().from(), replica);
        if (table.isEmpty()) {
            tables.remove(origin.tableId());
        }
        remove(origin);
    }

    /** Deletes the rows and the position of a former replica from the store. */
    public void remove(ReplicaDescriptor origin) {
        List<RangeDelete> gone = vacate(origin).stream().map(RangeDelete::new).toList();
        HostedReplica present = of(origin).get(origin.range().from());
        Invariants.check(
                present == null || !present.id().equals(origin.group()),
                "only a group without a replica is removed from the store",
                origin.group(),
                origin.range());
        port.applyToStore(StoreBatch.removing(origin.group().value(), gone));
    }

    public Collection<HostedReplica> replicasOf(long table) {
        return tables.getOrDefault(table, Collections.emptyNavigableMap()).values();
    }

    private NavigableMap<PlacementKey, HostedReplica> of(ReplicaDescriptor origin) {
        return tables.getOrDefault(origin.tableId(), new TreeMap<>());
    }

    /** Returns whether no other replica holds this one's first key, and no split is filling it. */
    public boolean isFree(HostedReplica replica) {
        return !filling.containsKey(replica) && !awaitsSplit(replica.descriptor());
    }

    /**
     * Returns whether a replica here holds a child's first key, and so has yet to apply the child's
     * split.
     */
    public boolean awaitsSplit(ReplicaDescriptor child) {
        PlacementKey from = child.range().from();
        for (HostedReplica before : of(child).headMap(from, false).descendingMap().values()) {
            if (holdsKeys(before)) {
                return before.partition().descriptor().range().contains(from);
            }
        }
        return false;
    }

    private boolean holdsKeys(HostedReplica replica) {
        return replica.storage().hasItems() || filling.containsKey(replica);
    }

    /** Returns whether a replica may take a snapshot of the partition in this state. */
    public boolean admits(HostedReplica replica, byte[] state) {
        KeyRange range = replica.descriptorAt(state).range();
        PlacementKey next = of(replica.descriptor()).higherKey(range.from());
        return isFree(replica) && (next == null || !range.contains(next));
    }

    /**
     * Returns the ranges of the store that a replica is about to delete, in key order. Other
     * groups' partial snapshots in these ranges are abandoned.
     */
    public List<StoreRange> vacate(ReplicaDescriptor origin) {
        host.abandonOrphans(origin);
        if (awaitsSplit(origin)) {
            return checkUnowned(origin, List.of(StoreKey.rowsOf(origin.group())));
        }
        KeyRange range = origin.range();
        for (HostedReplica before :
                of(origin).headMap(range.from(), false).descendingMap().values()) {
            if (holdsKeys(before)) {
                break; // No partial snapshot reaches over keys that a replica holds.
            }
            host.abandonPartialSnapshot(before, range.from());
        }
        PlacementKey free = range.from();
        List<StoreRange> ranges = new ArrayList<>();
        for (HostedReplica after : of(origin).tailMap(range.from(), false).values()) {
            KeyRange taken = after.descriptor().range();
            if (free == null || !range.contains(taken.from())) {
                break;
            }
            if (taken.from().compareTo(free) >= 0) {
                add(origin, new KeyRange(free, taken.from()), ranges);
                free = taken.to();
            }
        }
        if (free != null && range.contains(free)) {
            add(origin, new KeyRange(free, range.to()), ranges);
        }
        ranges.add(StoreKey.rowsOf(origin.group()));
        ranges.sort(Comparator.comparing(StoreRange::from, Arrays::compareUnsigned));
        return checkUnowned(origin, ranges);
    }

    /** Checks that no replica here holds a key of the ranges, and returns them. */
    private List<StoreRange> checkUnowned(ReplicaDescriptor origin, List<StoreRange> ranges) {
        StoreRanges deleted = StoreRanges.of(ranges);
        PlacementKey from = origin.range().from();
        Stream<HostedReplica> before =
                of(origin).headMap(from, false).descendingMap().values().stream()
                        .filter(this::holdsKeys)
                        .limit(1);
        Stream<HostedReplica> within =
                of(origin).tailMap(from, true).values().stream()
                        .takeWhile(
                                other -> origin.range().contains(other.descriptor().range().from()))
                        .filter(this::holdsKeys);
        Stream.concat(before, within)
                .forEach(other ->
                        Invariants.check(
                                !deleted.intersects(keysOf(other)),
                                "no keys are deleted that a replica holds",
                                origin.group(),
                                other.id()));
        return ranges;
    }

    /**
     * Returns the keys that a replica may have. Without items, it may have a partial snapshot
     * anywhere in its original range.
     */
    private List<StoreRange> keysOf(HostedReplica replica) {
        return StoreKey.allOf(
                replica.storage().hasItems()
                        ? replica.partition().descriptor()
                        : replica.descriptor());
    }

    /** Returns whether any of the keys may belong to a replica of this shard. */
    public boolean ownsAnyOf(StoreRanges keys) {
        return tables.values().stream()
                .flatMap(table -> table.values().stream())
                .anyMatch(replica -> keys.intersects(keysOf(replica)));
    }

    /** Gives a group the no-store position, which abandons any partial snapshot. */
    public void markNoStore(GroupId group) {
        Invariants.check(
                host.member(group).filter(replica -> replica.storage().hasItems()).isEmpty(),
                "a replica with items never gets the no-store position");
        port.applyToStore(StorePosition.markingNoStore(group));
    }

    private static void add(ReplicaDescriptor origin, KeyRange keys, List<StoreRange> ranges) {
        if (!keys.isEmpty()) {
            ranges.addAll(StoreKey.sharedOf(origin.withRange(keys)));
        }
    }
}
