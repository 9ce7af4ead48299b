package dev.stator.storagenode.shard.snapshot;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.split.KeyOwnership;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * The snapshots that a shard receives, and the partial snapshots that remain from its last
 * incarnation.
 */
public final class SnapshotReceiver {
    /**
     * The most waiting chunks of all snapshots together. Further chunks are dropped, and their
     * senders retry.
     */
    static final int WAITING_CHUNKS_MAX = 64;

    /**
     * An orphan partial snapshot waits this many times {@code Timing.stallNanos} for its replica to
     * join again.
     */
    static final int STALLS_UNTIL_REMOVAL = 4;

    private final ShardContext shard;
    private final SnapshotPacer pacer;
    private final KeyOwnership ownership;

    /** The snapshots in flight, in the order of their turns. */
    private final SequencedMap<GroupId, IncomingSnapshot> incoming = new LinkedHashMap<>();

    private final Map<GroupId, SnapshotCursor> storedCursors = new TreeMap<>();

    /**
     * The partial snapshots that have no replica, with the descriptors of their former replicas.
     */
    private final Map<GroupId, ReplicaDescriptor> orphans = new TreeMap<>();

    private final long removalAtNanos;
    private long receivedBytes;

    SnapshotReceiver(ShardContext shard, SnapshotPacer pacer, KeyOwnership ownership) {
        this.shard = shard;
        this.pacer = pacer;
        this.ownership = ownership;
        this.removalAtNanos = shard.nowNanos() + STALLS_UNTIL_REMOVAL * shard.timing().stallNanos();
    }

    SnapshotPacer pacer() {
        return pacer;
    }

    KeyOwnership ownership() {
        return ownership;
    }

    /** Finds the partial snapshots among the store's positions at the start. */
    public void start(Map<Long, StorePosition> positions) {
        positions.forEach((group, position) -> {
            SnapshotCursor cursor = SnapshotCursor.at(position);
            if (!cursor.isStart()) {
                storedCursors.put(new GroupId(group), cursor);
            }
        });
    }

    /**
     * Removes groups without a replica from the store. A partial snapshot stays for a while: a new
     * member has no log until its first snapshot is complete, and its leader will ask it to join
     * again.
     */
    public void removeUnlessWanted(List<ReplicaDescriptor> former) {
        former.stream()
                .filter(descriptor -> storedCursors.containsKey(descriptor.group()))
                .forEach(descriptor -> orphans.put(descriptor.group(), descriptor));
        former.stream()
                .filter(descriptor -> !orphans.containsKey(descriptor.group()))
                .forEach(ownership::remove);
    }

    /**
     * Abandons the orphan partial snapshots that overlap a replica which is about to delete its
     * keys.
     */
    public void abandonOrphans(ReplicaDescriptor other) {
        for (ReplicaDescriptor orphan : orphans.values()) {
            if (orphan.tableId() == other.tableId()
                    && orphan.range().intersect(other.range()).isPresent()
                    && storedCursors.remove(orphan.group()) != null) {
                ownership.markNoStore(orphan.group());
            }
        }
    }

    /** Abandons the partial snapshot of a replica without items, if its range contains the key. */
    public void abandonPartialSnapshot(HostedReplica replica, PlacementKey key) {
        IncomingSnapshot snapshot = incoming.get(replica.id());
        SnapshotCursor cursor =
                snapshot != null
                        ? snapshot.cursor()
                        : storedCursors.getOrDefault(replica.id(), SnapshotCursor.START);
        // A stopped replica has forgotten its cursor, but the store still has it.
        if ((replica.stopped() || !cursor.isStart())
                && replica.descriptorAt(cursor.state()).range().contains(key)) {
            forget(replica.id());
            ownership.markNoStore(replica.id());
        }
    }

    /** Returns whether the store has a partial snapshot of a group that has no replica here. */
    public boolean hasOrphan(GroupId group) {
        return orphans.containsKey(group);
    }

    boolean hasOrphans() {
        return !orphans.isEmpty();
    }

    /** Records that the group has a replica, which owns any partial snapshot in the store. */
    public void onHosted(GroupId group) {
        orphans.remove(group);
    }

    /** Takes an offer or a chunk. */
    void onMessage(HostedReplica replica, Address from, SnapshotMessage message) {
        IncomingSnapshot snapshot = incoming.get(replica.id());
        if (snapshot == null) {
            SnapshotCursor stored = storedCursors.remove(replica.id());
            if (stored == null || replica.isUsable()) {
                stored = SnapshotCursor.START;
            }
            snapshot = new IncomingSnapshot(shard, this, replica, stored);
            incoming.put(replica.id(), snapshot);
        }
        if (message instanceof SnapshotMessage.SnapshotOffer offer) {
            snapshot.onOffer(from, offer);
        } else if (message instanceof SnapshotMessage.SnapshotChunk chunk) {
            snapshot.onChunk(from, chunk);
        }
    }

    /** Returns whether there is capacity for a chunk that has arrived out of order. */
    boolean hasCapacity() {
        return waitingChunks() < WAITING_CHUNKS_MAX;
    }

    private int waitingChunks() {
        return incoming.values().stream().mapToInt(IncomingSnapshot::waitingChunks).sum();
    }

    /** Counts a written chunk, and gives the other snapshots their turn. */
    void onChunkWritten(GroupId group, long bytes) {
        IncomingSnapshot served = incoming.get(group);
        if (served != null) {
            incoming.putLast(group, served);
        }
        receivedBytes += bytes;
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    /** Returns whether no chunk waits to be written. */
    boolean isIdle() {
        return incoming.isEmpty() || waitingChunks() == 0;
    }

    void onTick() {
        if (!incoming.isEmpty()) {
            for (GroupId group : List.copyOf(incoming.keySet())) {
                IncomingSnapshot snapshot = incoming.get(group);
                if (snapshot != null && !snapshot.onTick()) {
                    forget(group);
                }
            }
        }
        if (!orphans.isEmpty() && shard.nowNanos() - removalAtNanos >= 0) {
            List<ReplicaDescriptor> unwanted = List.copyOf(orphans.values());
            storedCursors.keySet().removeAll(orphans.keySet());
            orphans.clear();
            unwanted.forEach(ownership::remove);
        }
    }

    /** Ends the group's snapshot and forgets its cursor. */
    public void forget(GroupId group) {
        storedCursors.remove(group);
        IncomingSnapshot snapshot = incoming.remove(group);
        if (snapshot != null) {
            snapshot.end();
        }
    }

    /** Ends all snapshots and forgets their cursors. */
    void forgetAll() {
        incoming.values().forEach(IncomingSnapshot::end);
        incoming.clear();
        storedCursors.clear();
    }
}
