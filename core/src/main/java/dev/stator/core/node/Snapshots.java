package dev.stator.core.node;

import dev.stator.core.wire.Address;
import dev.stator.core.wire.SnapshotMessage;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The copies of replicas and of damaged ranges that a shard sends and receives, at one pace. */
record Snapshots(
        SnapshotSender sender, SnapshotReceiver receiver, SnapshotPace pace, Repairs repairs) {

    static Snapshots create(ShardContext shard, KeyOwnership ownership, SplitApplier splits) {
        SnapshotPace pace = new SnapshotPace(shard.nowNanos());
        StoreViews views = new StoreViews(shard.port());
        SnapshotReceiver receiver = new SnapshotReceiver(shard, pace, ownership);
        return new Snapshots(
                new SnapshotSender(shard, pace, views, splits),
                receiver,
                pace,
                new Repairs(shard, pace, views, ownership, receiver));
    }

    /**
     * @param replica of the message's group, where the shard has one
     */
    void onMessage(
            @Nullable HostedReplica replica, Address from, SnapshotMessage message, long nowNanos) {
        if (message instanceof SnapshotMessage.SnapshotWanted
                || message instanceof SnapshotMessage.SnapshotRefused
                || message instanceof SnapshotMessage.SnapshotTaken) {
            sender.onMessage(from.node(), message);
        } else if (message instanceof SnapshotMessage.SenderBusy) {
            pace.onBusySender(nowNanos);
        } else if (replica != null && !replica.stopped()) {
            switch (message) {
                case SnapshotMessage.RowsWanted wanted ->
                        repairs.onRowsWanted(replica, from, wanted);
                case SnapshotMessage.RowsFound found -> repairs.onRowsFound(replica, found);
                default -> receiver.onMessage(replica, from, message);
            }
        }
    }

    void onTick(Collection<HostedReplica> replicas) {
        sender.onTick();
        receiver.onTick();
        repairs.onTick(replicas);
    }

    /** Whether nothing waits for time to pass. */
    boolean isIdle() {
        return sender.isEmpty() && receiver.isIdle() && repairs.isIdle();
    }

    /** Nothing reads or writes for them any more. */
    void close() {
        sender.close();
        receiver.forgetAll();
    }
}
