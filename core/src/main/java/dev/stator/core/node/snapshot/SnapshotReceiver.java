package dev.stator.core.node.snapshot;

import dev.stator.core.node.context.ShardContext;
import dev.stator.core.node.replica.HostedReplica;
import dev.stator.core.node.split.KeyOwnership;
import dev.stator.core.store.StorePosition;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.ReplicaDescriptor;
import dev.stator.core.wire.SnapshotCursor;
import dev.stator.core.wire.SnapshotMessage;
import dev.stator.model.key.PlacementKey;
import dev.stator.replication.GroupId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/** The snapshots that a shard receives, and the parts of them that it has from its last run. */
public final class SnapshotReceiver {
    /** Of all snapshots together; further chunks are dropped, and sent again. */
    static final int WAITING_CHUNKS_MAX = 64;

    /** For how many stalls' time a part waits for its replica to be asked to join again. */
    static final int STALLS_UNTIL_REMOVAL = 4;

    private final ShardContext shard;
    private final SnapshotPace pace;
    private final KeyOwnership ownership;

    /** In the order of their turns. */
    private final SequencedMap<GroupId, IncomingSnapshot> incoming = new LinkedHashMap<>();

    private final Map<GroupId, SnapshotCursor> found = new TreeMap<>();

    /** The former replicas whose parts have none now. */
    private final Map<GroupId, ReplicaDescriptor> orphans = new TreeMap<>();

    private final long removalAtNanos;
    private long takenBytes;

    SnapshotReceiver(ShardContext shard, SnapshotPace pace, KeyOwnership ownership) {
        this.shard = shard;
        this.pace = pace;
        this.ownership = ownership;
        this.removalAtNanos = shard.nowNanos() + STALLS_UNTIL_REMOVAL * shard.timing().stallNanos();
    }

    SnapshotPace pace() {
        return pace;
    }

    KeyOwnership ownership() {
        return ownership;
    }

    /** What the store holds at the start. */
    public void start(Map<Long, StorePosition> positions) {
        positions.forEach((group, position) -> {
            SnapshotCursor cursor = SnapshotCursor.at(position);
            if (!cursor.isStart()) {
                found.put(new GroupId(group), cursor);
            }
        });
    }

    /**
     * Takes groups without a replica out of the store. A part of a snapshot stays for a while: a
     * new member has no log before its first one is whole, and is asked to join again.
     */
    public void removeUnlessWanted(List<ReplicaDescriptor> former) {
        former.stream()
                .filter(left -> found.containsKey(left.group()))
                .forEach(left -> orphans.put(left.group(), left));
        former.stream()
                .filter(left -> !orphans.containsKey(left.group()))
                .forEach(ownership::remove);
    }

    /** Another replica is about to delete keys that parts without a replica may have. */
    public void giveUpOrphans(ReplicaDescriptor other) {
        for (ReplicaDescriptor orphan : orphans.values()) {
            if (orphan.tableId() == other.tableId()
                    && orphan.range().intersect(other.range()).isPresent()
                    && found.remove(orphan.group()) != null) {
                ownership.markVoid(orphan.group());
            }
        }
    }

    /** The same for the part that a replica without items has, if that reaches a key. */
    public void giveUpPart(HostedReplica replica, PlacementKey key) {
        IncomingSnapshot snapshot = incoming.get(replica.id());
        SnapshotCursor cursor =
                snapshot != null
                        ? snapshot.cursor()
                        : found.getOrDefault(replica.id(), SnapshotCursor.START);
        // One that has stopped has forgotten its cursor, which the store has not.
        if ((replica.stopped() || !cursor.isStart())
                && replica.descriptorAt(cursor.state()).range().contains(key)) {
            forget(replica.id());
            ownership.markVoid(replica.id());
        }
    }

    /** Whether the store has a part of a snapshot of a group that has no replica here. */
    public boolean keepsPartOf(GroupId group) {
        return orphans.containsKey(group);
    }

    boolean hasOrphans() {
        return !orphans.isEmpty();
    }

    /** The group has a replica here, whose is what the store has. */
    public void hosts(GroupId group) {
        orphans.remove(group);
    }

    /** An offer or a chunk. */
    void onMessage(HostedReplica replica, Address from, SnapshotMessage message) {
        IncomingSnapshot snapshot = incoming.get(replica.id());
        if (snapshot == null) {
            SnapshotCursor stored = found.remove(replica.id());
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

    /** Whether a chunk may wait that is not the next one of its snapshot. */
    boolean hasRoom() {
        return waitingChunks() < WAITING_CHUNKS_MAX;
    }

    private int waitingChunks() {
        return incoming.values().stream().mapToInt(IncomingSnapshot::waitingChunks).sum();
    }

    /** A chunk is written, and it is the turn of other snapshots. */
    void took(GroupId group, long bytes) {
        IncomingSnapshot served = incoming.get(group);
        if (served != null) {
            incoming.putLast(group, served);
        }
        takenBytes += bytes;
    }

    public long takenBytes() {
        return takenBytes;
    }

    /** Whether no chunk waits for its time. */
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
            found.keySet().removeAll(orphans.keySet());
            orphans.clear();
            unwanted.forEach(ownership::remove);
        }
    }

    /** What the store has of the group is no part of a snapshot any more. */
    public void forget(GroupId group) {
        found.remove(group);
        IncomingSnapshot snapshot = incoming.remove(group);
        if (snapshot != null) {
            snapshot.end();
        }
    }

    /** The same for all groups. */
    void forgetAll() {
        incoming.values().forEach(IncomingSnapshot::end);
        incoming.clear();
        found.clear();
    }
}
