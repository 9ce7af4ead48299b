package dev.stator.storagenode.shard.snapshot;

import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.split.SplitApplier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The snapshots that a shard sends. */
public final class SnapshotSender {
    /** The most snapshots that a shard sends at a time. Other groups ask again later. */
    static final int TRANSFERS_MAX = 2;

    private final ShardContext shard;
    private final SnapshotPacer pacer;
    private final StoreViews views;
    private final SplitApplier splits;
    private final Map<Target, SnapshotTransfer> transfers = new LinkedHashMap<>();
    private long nextId;

    private record Target(GroupId group, NodeId follower) {}

    SnapshotSender(ShardContext shard, SnapshotPacer pacer, StoreViews views, SplitApplier splits) {
        this.shard = shard;
        this.pacer = pacer;
        this.views = views;
        this.splits = splits;
        this.nextId = shard.leases().incarnation() << 32;
    }

    SnapshotPacer pacer() {
        return pacer;
    }

    StoreViews views() {
        return views;
    }

    SplitApplier splits() {
        return splits;
    }

    /**
     * Offers a snapshot to a follower that lacks its items, or entries that the log has truncated.
     */
    public void offer(HostedReplica replica, NodeId follower) {
        Target target = new Target(replica.id(), follower);
        if (replica.storage().appliedLsn() >= replica.group().snapshotNotBelow(follower)
                && !splits.holdsSnapshotBack(replica)
                && !transfers.containsKey(target)
                && !keepsTooMuchLog(replica, follower)
                && transfers.size() < TRANSFERS_MAX
                && shard.logs().hasCapacity()) {
            SnapshotTransfer transfer =
                    new SnapshotTransfer(shard, this, replica, follower, nextId++);
            transfers.put(target, transfer);
            transfer.begin();
        }
    }

    /**
     * Returns whether the log that a snapshot retains has reached its bound, and the group can do
     * without the follower. The snapshot then ends, instead of slowing writers down.
     */
    boolean keepsTooMuchLog(HostedReplica replica, NodeId follower) {
        return (replica.group().logSizeBytes() >= shard.limits().catchUpBytes()
                        || !shard.logs().hasCapacity())
                && shard.leases()
                        .isDispensable(follower, replica.group().configuration(), shard.nowNanos());
    }

    /** Takes a receiver's answer. */
    void onMessage(NodeId from, SnapshotMessage message) {
        SnapshotTransfer transfer = transfers.get(new Target(message.group(), from));
        if (transfer != null) {
            transfer.onMessage(message);
        }
    }

    void ended(GroupId group, NodeId follower) {
        transfers.remove(new Target(group, follower));
    }

    /** Returns whether no snapshot is being sent. */
    boolean isEmpty() {
        return transfers.isEmpty();
    }

    void onTick() {
        if (!transfers.isEmpty()) {
            List.copyOf(transfers.values()).forEach(SnapshotTransfer::onTick);
        }
    }

    /** Ends all transfers and closes every view. No read may be in flight. */
    void close() {
        views.closeAll();
        transfers.clear();
    }
}
