package dev.stator.storagenode.shard.hosting;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecord.Dropped;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.log.WalWrites;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.split.KeyOwnership;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Remembers the replicas that a shard has dropped, so that no late request revives a member that
 * has forgotten its promises.
 *
 * <pre>
 * dropped ──► LEAVING ──the WAL has the tombstone──► the store deletes the items: DELETED
 * DELETED ──its group lives, and makes this node a member again──► a replica
 * DELETED ──auto-admin reports that its group has ended, and the store is flushed──► FORGOTTEN
 * </pre>
 *
 * A range of ended groups refuses the same requests as the tombstones that it replaces. The WAL has
 * the range before it forgets a tombstone. Only live groups separate ranges, so their number does
 * not grow with the number of deleted tables.
 */
public final class ReplicaTombstones {
    /** The least time between two flushes of the store that only serve to forget tombstones. */
    static final long FLUSH_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ShardContext shard;
    private final WalWrites walWrites;
    private final KeyOwnership ownership;
    private final Predicate<GroupId> isPresent;

    /** The tombstones by group. A joining replica has one too, until it has its first log. */
    private final NavigableMap<GroupId, Dropped> dropped = new TreeMap<>();

    /** The groups whose dropped replica may still be in the store. It is never iterated. */
    private final Set<GroupId> leaving = new HashSet<>();

    private GroupRanges ended = GroupRanges.NONE;
    private long flushAtNanos;

    /**
     * @param isPresent tests whether a group has a replica or a partial snapshot on this shard
     */
    ReplicaTombstones(ShardContext shard, KeyOwnership ownership, Predicate<GroupId> isPresent) {
        this.shard = shard;
        this.walWrites = shard.walWrites();
        this.ownership = ownership;
        this.isPresent = isPresent;
        this.flushAtNanos = shard.nowNanos();
    }

    /** Takes the tombstones and the ended groups that the WAL has. */
    void start(Map<GroupId, Dropped> logged, GroupRanges loggedEnded) {
        dropped.putAll(logged);
        ended = loggedEnded;
    }

    public List<ReplicaDescriptor> descriptors() {
        return dropped.values().stream().map(Dropped::descriptor).toList();
    }

    Optional<Dropped> find(GroupId group) {
        return Optional.ofNullable(dropped.get(group));
    }

    /** Returns whether a replica may begin as one of the initial members of its group. */
    boolean mayBegin(GroupId group) {
        return !dropped.containsKey(group) && !ended.contains(group);
    }

    /**
     * Returns whether a replica may join: the group still exists, and no former replica is in the
     * store.
     */
    boolean mayJoin(GroupId group) {
        return !ended.contains(group)
                && !leaving.contains(group)
                && find(group).map(before -> before.removal().isPresent()).orElse(true);
    }

    /**
     * Returns the promise and LSN that a joining replica inherits from a former one. If there was
     * none it writes a tombstone, so that a restart finds the rows that the store gets before the
     * replica has a log.
     */
    ReplicaRecord.Removal removalFor(ReplicaDescriptor joining) {
        GroupId group = joining.group();
        if (!dropped.containsKey(group)) {
            ownership.awaitsLog(group);
            write(
                    new Dropped(joining, Optional.of(ReplicaRecord.Removal.NOTHING)),
                    () -> ownership.logged(group));
        }
        return find(group).flatMap(Dropped::removal).orElseThrow();
    }

    /** Forgets the tombstone of a joining replica that has its first log. */
    void joined(GroupId group) {
        dropped.remove(group);
    }

    /**
     * Writes a tombstone, and deletes the items once it is durable. Until then a restart needs them
     * to replay the log.
     */
    void add(HostedReplica replica, Optional<ReplicaRecord.Removal> removal) {
        Invariants.check(
                replica.stopped(),
                "only a stopped replica gets a tombstone",
                replica.id(),
                removal);
        leaving.add(replica.id());
        write(
                new Dropped(replica.descriptor(), removal),
                () -> {
                    ownership.remove(replica);
                    leaving.remove(replica.id());
                });
    }

    private void write(Dropped tombstone, Runnable whenDurable) {
        GroupId group = tombstone.descriptor().group();
        dropped.put(group, tombstone);
        walWrites.append(group, tombstone, whenDurable, shard.nowNanos());
    }

    /**
     * Writes the group's tombstone, or the ranges of ended groups, to the WAL again. Returns false
     * if the id names neither.
     */
    public boolean checkpoint(GroupId group) {
        Optional<? extends ReplicaRecord> record =
                ReplicaRecord.Ended.isKey(group)
                        ? Optional.of(new ReplicaRecord.Ended(ended))
                        : find(group);
        record.ifPresent(again -> walWrites.append(group, again, null, shard.nowNanos()));
        return record.isPresent();
    }

    /**
     * Takes the ended groups from auto-admin. It ignores ranges in which this shard has dropped
     * nothing.
     */
    public void onEnded(GroupRanges reported) {
        ended =
                ended.with(
                        reported.ranges().stream()
                                .filter(range ->
                                        ended.overlaps(range) || !range.in(dropped).isEmpty())
                                .toList());
        if (shard.nowNanos() - flushAtNanos < 0 || shard.port().diskIsFull()) {
            return;
        }
        List<GroupId> gone = dropped.keySet().stream().filter(this::isGone).toList();
        if (!gone.isEmpty()) {
            flushAtNanos = shard.nowNanos() + FLUSH_EVERY_NANOS;
            // Before the flush a crash may restore items, and only a tombstone names their owner.
            shard.port().flushStore(() -> forget(gone));
        }
    }

    /** Returns whether the group has ended, and the store was given the deletes of all its rows. */
    private boolean isGone(GroupId group) {
        return ended.contains(group) && !leaving.contains(group) && !isPresent.test(group);
    }

    private void forget(List<GroupId> gone) {
        checkpoint(ReplicaRecord.Ended.key(shard.address().instance()));
        for (GroupId group : gone) {
            Invariants.check(
                    isGone(group),
                    "a tombstone is forgotten only if its group has ended and has nothing here",
                    group,
                    ended);
            if (dropped.remove(group) != null) {
                walWrites.append(group, new ReplicaRecord.Forgotten(), null, shard.nowNanos());
            }
        }
    }
}
