package dev.stator.storagenode.shard.hosting;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.NodeId;
import dev.stator.replication.RecoveredReplica;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.recovery.LoggedReplicas;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.replica.ReplicaHost;
import dev.stator.storagenode.shard.report.RouteReporter;
import dev.stator.storagenode.shard.snapshot.SnapshotReceiver;
import dev.stator.storagenode.shard.split.KeyOwnership;
import dev.stator.storagenode.shard.spool.Watermarks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a shard. This class opens them at the start, creates new ones, and drops them.
 *
 * <p>A replica is created in one of three ways: as an initial member of a new group ({@link
 * #host}), as an initial member of a child of a split ({@link #hostChild}), or as a later member of
 * an existing group ({@link #join}).
 */
public final class HostedReplicas {
    private final ShardContext shard;
    private final ReplicaHost host;
    private final KeyOwnership ownership;
    private final SnapshotReceiver receiver;
    private final RouteReporter routes;
    private final LoggedReplicas logged;
    private final ReplicaTombstones tombstones;
    private final AbsentReplicas absent;
    private final Watermarks watermarks;

    private final NavigableMap<GroupId, HostedReplica> replicas = new TreeMap<>();

    /** The same replicas, for the look-up that every message needs. It is never iterated. */
    private final Map<GroupId, HostedReplica> byId = new HashMap<>();

    /** The replicas to create once the WAL has been replayed. */
    private final List<ReplicaDescriptor> hostedAtStart = new ArrayList<>();

    private boolean started;

    public HostedReplicas(
            ShardContext shard,
            ReplicaHost host,
            KeyOwnership ownership,
            SnapshotReceiver receiver,
            RouteReporter routes) {
        this.shard = shard;
        this.host = host;
        this.ownership = ownership;
        this.receiver = receiver;
        this.routes = routes;
        this.logged = new LoggedReplicas(shard.port(), shard.limits());
        this.tombstones =
                new ReplicaTombstones(
                        shard,
                        ownership,
                        group -> byId.containsKey(group) || receiver.hasOrphan(group));
        this.absent = new AbsentReplicas(shard.port());
        this.watermarks = new Watermarks(shard);
    }

    // ---- Look-up

    public @Nullable HostedReplica find(GroupId group) {
        return byId.get(group);
    }

    /** Returns the replica of a group, unless it is joining and has no log yet. */
    public Optional<HostedReplica> member(GroupId group) {
        return Optional.ofNullable(tombstones.find(group).isPresent() ? null : byId.get(group));
    }

    /** Returns a live view of the replicas, in the order of their groups. */
    public Collection<HostedReplica> all() {
        return replicas.values();
    }

    /** Returns the live map of the replicas. The caller must not change it. */
    public NavigableMap<GroupId, HostedReplica> byGroup() {
        return replicas;
    }

    public LoggedReplicas logged() {
        return logged;
    }

    public ReplicaTombstones tombstones() {
        return tombstones;
    }

    public AbsentReplicas absent() {
        return absent;
    }

    public void emitWatermarks(Watermarks.Order order) {
        if (order.tables().isEmpty()) {
            watermarks.emit(all(), order);
        }
        order.tables()
                .forEach(table -> watermarks.emit(ownership.replicasOf(table.value()), order));
    }

    // ---- Start

    /**
     * Opens the recovered replicas at the positions that the store has.
     *
     * <p>After a crash the store may be ahead of the change log. After a power failure it may also
     * be ahead of the replica's own log, and only other members have the entries in between. The
     * change log must have such entries durably, or record the gap, before the replicas take part:
     * from then on the logs may be truncated, and the gap would go unnoticed.
     */
    public void start(Map<Long, StorePosition> positions) {
        logged.checkComplete();
        tombstones.start(logged.dropped(), logged.ended());
        receiver.start(positions);
        if (logged.completeChanges(positions)) {
            shard.port().flushChangeLog(() -> completeSpool(positions));
        } else {
            completeSpool(positions);
        }
    }

    private void completeSpool(Map<Long, StorePosition> positions) {
        SpoolPort spool = shard.spool();
        if (spool != null && logged.completeSpool(spool.sink(), positions)) {
            spool.flush(() -> openAll(positions));
        } else {
            openAll(positions);
        }
    }

    public boolean isStarted() {
        return started;
    }

    private void openAll(Map<Long, StorePosition> positions) {
        for (LoggedReplicas.LoggedReplica known : logged.replicas()) {
            GroupId group = known.descriptor().group();
            StorePosition position = positions.getOrDefault(group.value(), StorePosition.NONE);
            open(known.descriptor(), known.durable(), position)
                    .recoverChangeLogLsn(known.changeLogLsn());
        }
        receiver.removeUnlessWanted(
                tombstones.descriptors().stream()
                        .filter(former -> positions.containsKey(former.group().value()))
                        .toList());
        logged.clear();
        started = true;
        hostedAtStart.forEach(this::host);
        hostedAtStart.clear();
    }

    private HostedReplica open(
            ReplicaDescriptor descriptor,
            @Nullable RecoveredReplica durable,
            StorePosition position) {
        HostedReplica replica = HostedReplica.open(shard, host, descriptor, durable, position);
        add(replica);
        if (durable == null && logged.mayHaveLostLogOf(descriptor.group())) {
            replica.startWithoutLog();
        } else {
            replica.start(position);
        }
        shard.wake(replica);
        return replica;
    }

    // ---- Creating

    private void add(HostedReplica replica) {
        Invariants.check(
                !hosts(replica.id()),
                "a shard has one replica of a group",
                replica.id(),
                shard.address());
        replicas.put(replica.id(), replica);
        byId.put(replica.id(), replica);
        ownership.add(replica);
        routes.addReplica(replica.id());
        receiver.onHosted(replica.id());
    }

    private boolean hosts(GroupId group) {
        return byId.containsKey(group);
    }

    /** Creates an initial member of a new group, unless the replica exists or was dropped. */
    public void host(ReplicaDescriptor descriptor) {
        if (!started) {
            hostedAtStart.add(descriptor);
            return;
        }
        if (rejoins(descriptor.group())) {
            join(descriptor);
            return;
        }
        if (hosts(descriptor.group()) || !tombstones.mayBegin(descriptor.group())) {
            return;
        }
        HostedReplica replica = open(descriptor, null, StorePosition.NONE);
        if (replica.isUsable()) {
            replica.group().checkpoint();
            replica.group().begin(shard.nowNanos());
        }
    }

    /**
     * Returns whether an initial member joins its group, because it has lost its log. It gets rows
     * before a log, so after a restart only the tombstone of a join names their owner.
     */
    private boolean rejoins(GroupId group) {
        return logged.mayHaveLostLogOf(group)
                && !group.equals(GroupId.SYSTEM) // Every start hosts it again.
                && tombstones
                        .find(group)
                        .map(it -> it.removal().equals(Optional.of(ReplicaRecord.Removal.NOTHING)))
                        .orElse(shard.port().featureLevel() >= FeatureLevel.REJOINING_MEMBERS);
    }

    /**
     * Creates an initial member of a group that was split off at an LSN, unless the replica exists
     * or was dropped.
     */
    public void hostChild(ReplicaDescriptor descriptor, long lsn) {
        GroupId group = descriptor.group();
        NodeId self = shard.address().node();
        if (hosts(group) || descriptor.members().stream().noneMatch(m -> m.node().equals(self))) {
            return;
        }
        // If the parent was rebuilt after the loss and has not reached the split, then the lost
        // disk had no replica of the child, and no promise is forgotten.
        if (logged.mayHaveLostLogOf(group) && !ownership.awaitsSplit(descriptor)) {
            join(descriptor); // Also over the tombstone of a join that a restart has interrupted.
            return;
        }
        if (!tombstones.mayBegin(group)) {
            return;
        }
        HostedReplica child = HostedReplica.child(shard, host, descriptor, lsn);
        add(child);
        ownership.awaitsLog(group);
        child.startAsChild();
    }

    /**
     * Creates a new member of an existing group. Does nothing if the replica exists, if the group
     * was dropped, while an earlier replica is still in the store, or while the group's parent has
     * the items.
     */
    public void join(ReplicaDescriptor descriptor) {
        GroupId group = descriptor.group();
        if (hosts(group) || !tombstones.mayJoin(group) || ownership.awaitsSplit(descriptor)) {
            return;
        }
        ReplicaRecord.Removal removal = tombstones.removalFor(descriptor);
        HostedReplica replica =
                HostedReplica.open(shard, host, descriptor, null, StorePosition.NONE);
        add(replica);
        if (logged.mayHaveLostLogOf(group) && removal.equals(ReplicaRecord.Removal.NOTHING)) {
            replica.startWithoutLog(); // The promises of an earlier replica are unknown.
        } else {
            replica.join(removal);
        }
        shard.wake(replica);
    }

    /** Forgets the tombstone of a joining replica, whose first log replaces it. */
    public void joined(HostedReplica replica) {
        tombstones.joined(replica.id());
    }

    // ---- Dropping

    /**
     * Drops the replica of a group, if there is one. Its entries in the spool and its stream
     * records outlast it, so they are made durable first, unless the disk is full.
     *
     * @param removal what a later replica of the group must know; empty if the whole group ends
     */
    public void drop(GroupId group, Optional<ReplicaRecord.Removal> removal, Runnable afterwards) {
        HostedReplica replica = byId.get(group);
        if (replica == null) {
            afterwards.run();
            return;
        }
        if (removal.isEmpty()) {
            watermarks.emitLast(replica);
        }
        replica.storage().afterSpoolFlush(() -> dropSpooled(group, removal, afterwards));
    }

    private void dropSpooled(
            GroupId group, Optional<ReplicaRecord.Removal> removal, Runnable afterwards) {
        HostedReplica replica = byId.get(group);
        Runnable then =
                () -> {
                    dropNow(group, removal);
                    afterwards.run();
                };
        if (replica == null || !absent.takeOver(replica) || shard.port().diskIsFull()) {
            then.run();
        } else if (removal.isPresent() || replica.storage().changes().hasAppended()) {
            shard.port().flushStore(then);
        } else {
            shard.port().flushChangeLog(then);
        }
    }

    private void dropNow(GroupId group, Optional<ReplicaRecord.Removal> removal) {
        HostedReplica replica = replicas.remove(group);
        if (replica == null) {
            return;
        }
        byId.remove(group);
        shard.scheduler().remove(replica);
        shard.checkpoints().cancel(replica);
        replica.logShare().close();
        routes.removeReplica(group);
        replica.stop();
        tombstones.add(replica, removal);
    }
}
