package dev.stator.storagenode.shard.snapshot;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.split.KeyOwnership;
import dev.stator.storagenode.shard.split.SplitApplier;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The snapshots and repairs that a shard sends and receives, at one shared rate. */
public record Snapshots(
        SnapshotSender sender, SnapshotReceiver receiver, SnapshotPacer pacer, Repairs repairs) {

    public static Snapshots create(
            ShardContext shard, KeyOwnership ownership, SplitApplier splits) {
        SnapshotPacer pacer = new SnapshotPacer(shard.nowNanos());
        StoreViews views = new StoreViews(shard.port());
        SnapshotReceiver receiver = new SnapshotReceiver(shard, pacer, ownership);
        return new Snapshots(
                new SnapshotSender(shard, pacer, views, splits),
                receiver,
                pacer,
                new Repairs(shard, pacer, views, ownership, receiver));
    }

    /**
     * Dispatches a message.
     *
     * @param replica the shard's replica of the message's group, or null
     */
    public void onMessage(
            @Nullable HostedReplica replica, Address from, SnapshotMessage message, long nowNanos) {
        if (message instanceof SnapshotMessage.SnapshotWanted
                || message instanceof SnapshotMessage.SnapshotRefused
                || message instanceof SnapshotMessage.ChunkAcknowledged) {
            sender.onMessage(from.node(), message);
        } else if (message instanceof SnapshotMessage.SenderBusy) {
            pacer.onBusySender(nowNanos);
        } else if (replica != null && !replica.stopped()) {
            switch (message) {
                case SnapshotMessage.RowsWanted wanted ->
                        repairs.onRowsWanted(replica, from, wanted);
                case SnapshotMessage.RowsFound found -> repairs.onRowsFound(replica, found);
                default -> receiver.onMessage(replica, from, message);
            }
        }
    }

    public void onTick(Collection<HostedReplica> replicas) {
        sender.onTick();
        receiver.onTick();
        repairs.onTick(replicas);
    }

    /** Returns whether no snapshot or repair needs a tick. */
    public boolean isIdle() {
        return sender.isEmpty() && receiver.isIdle() && repairs.isIdle();
    }

    /** Ends all snapshots. No read or write for them may be in flight. */
    public void close() {
        sender.close();
        receiver.forgetAll();
    }
}
