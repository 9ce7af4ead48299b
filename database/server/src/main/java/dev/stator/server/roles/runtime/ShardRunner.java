package dev.stator.server.roles.runtime;

import dev.stator.archive.spool.Uploader;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.ClientCalls;
import dev.stator.protocol.admission.ClientCalls.Arrival;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.ScrubOrder;
import dev.stator.protocol.scrub.ScrubReport;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.ReplicaStatus;
import dev.stator.storagenode.shard.StorageShard;
import dev.stator.storagenode.shard.port.ShardSetup;
import dev.stator.storagenode.shard.recovery.LoggedReplicas;
import dev.stator.storagenode.shard.spool.FullCopies;
import dev.stator.storagenode.shard.spool.Watermarks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs one shard of a storage node on its event loop.
 *
 * <p>A {@link StorageShard} has no locks, but its events come from many threads. The runner turns
 * each into a task of the loop, and publishes the few statistics that other threads read. While the
 * loop runs, no other thread touches the shard. The shard's effects leave through {@link
 * NodeShardPort}, which the runner releases after each batch of tasks.
 */
public final class ShardRunner implements EventLoop.LoopOwner, Uploader.Shard {
    private final ShardNode node;
    private final EventLoop loop;
    private volatile boolean isStarted;
    private volatile long logBytes;
    private volatile long snapshotBytes;
    private volatile double clientLoad;
    private final StorageShard shard;
    private final NodeShardPort port;
    private final ShardCalls clientCalls;

    /**
     * Runs once all leaderships are transferred; null unless a transfer is requested. The loop owns
     * it.
     */
    private @Nullable Runnable onTransferred;

    public ShardRunner(ShardNode node, ShardSetup setup, EventLoop loop) {
        this.node = node;
        this.loop = loop;
        // Calls get at most half of the bytes, so they never crowd out replication messages.
        this.clientCalls =
                new ShardCalls(
                        node.incomingBytesMax() / 2,
                        this::dispatch,
                        refusal -> port().send(refusal));
        loop.runLast(clientCalls);
        this.port = new NodeShardPort(node, setup.index(), loop, this::resume, clientCalls);
        this.shard = new StorageShard(setup, port, loop.nowNanos());
    }

    NodeShardPort port() {
        return port;
    }

    // ---- Statistics, for any thread

    /** Returns the size of the replicas' logs at the last tick. */
    public long logBytes() {
        return logBytes;
    }

    public boolean isStarted() {
        return isStarted;
    }

    /** See {@link StorageShard#snapshotBytes}. */
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /** Returns the highest {@link StorageShard#clientLoad} at the last ticks. */
    public static double clientLoad(List<ShardRunner> shards) {
        return shards.stream().mapToDouble(each -> each.clientLoad).max().orElse(0);
    }

    /** Returns the mean time of the clients' calls since it was last taken, or zero. */
    public long takeCallNanos() {
        return port.timing().takeCallNanos();
    }

    /** Returns how many calls of clients were refused because they had waited too long. */
    public long refusedCalls() {
        return clientCalls.refused();
    }

    // ---- Before the loop runs, by the thread that starts the node

    /** Returns the object that takes the records of the WAL before the shard starts. */
    public LoggedReplicas logged() {
        return shard.logged();
    }

    public void start(
            Map<Long, StorePosition> positions, Optional<ReplicaDescriptor> systemReplica) {
        loop.start(this);
        loop.execute(() -> {
            shard.start(positions, loop.nowNanos());
            systemReplica.ifPresent(shard::host);
        });
    }

    // ---- Events, from any thread

    /**
     * Queues a message for the shard. Heartbeats go first, because a delay would cost all groups
     * between two nodes their leases. If the queue is full, a call is refused, and any other
     * message is dropped.
     *
     * @param wireBytes see {@link EventLoop#offer}
     */
    public void deliver(Envelope envelope, int wireBytes) {
        if (envelope.message() instanceof MetadataMessage.GroupsEnded
                && node.featureLevel() < FeatureLevel.GROUPS_END) {
            // It is resent. The directory must record the feature level before the WAL holds this
            // record.
            return;
        }
        if (envelope.message() instanceof Message.BetweenNodes) {
            loop.executeFirst(() -> dispatch(envelope));
        } else if (envelope.message() instanceof Message.PartitionCall call) {
            Arrival arrival = new Arrival(envelope, call, wireBytes, System.nanoTime());
            if (!(call.hasDeadline() ? offer(arrival) : offer(envelope, wireBytes))) {
                node.send(arrival.refusal(ClientCalls.TOO_BUSY));
            }
        } else {
            var _ = offer(envelope, wireBytes);
        }
    }

    private boolean offer(Arrival call) {
        boolean isAccepted =
                (call.wireBytes() == 0 || loop.offeredBytes() < bytesBesideCalls())
                        && clientCalls.offer(call);
        loop.wake();
        return isAccepted;
    }

    private boolean offer(Envelope envelope, int wireBytes) {
        return loop.offer(() -> dispatch(envelope), wireBytes, bytesBesideCalls());
    }

    private long bytesBesideCalls() {
        return node.incomingBytesMax() - clientCalls.bytes();
    }

    private void dispatch(Envelope envelope) {
        if (envelope.message() instanceof Message.MessageBatch(var messages)) {
            for (Message message : messages) {
                shard.onMessage(
                        new Envelope(envelope.from(), envelope.to(), message), loop.nowNanos());
            }
        } else {
            shard.onMessage(envelope, loop.nowNanos());
        }
    }

    public void setNodes(List<ClusterNode> nodes) {
        loop.execute(() -> shard.onNodes(nodes));
    }

    public void onLogSynced(long records) {
        loop.execute(() -> shard.onLogSynced(records, loop.nowNanos()));
    }

    public void onApplied(Map<GroupId, Long> lsns) {
        loop.execute(() ->
                lsns.forEach((group, lsn) -> shard.onStoreApplied(group, lsn, loop.nowNanos())));
    }

    /**
     * Reports a flush to the shard in slices. All slices are queued at once, so heartbeats can run
     * between them, but later events of the store cannot.
     */
    public void onFlushed(Map<Long, Long> lsns) {
        var each = lsns.entrySet().iterator();
        while (each.hasNext()) {
            Map<Long, Long> slice = new LinkedHashMap<>();
            while (each.hasNext() && slice.size() < ReplicaWalk.SLICE_GROUPS) {
                var next = each.next();
                slice.put(next.getKey(), next.getValue());
            }
            // Query the change log on the loop, since the shard may have added old entries
            // meanwhile.
            loop.execute(() -> shard.onPartFlushed(node.changes().covered(slice), loop.nowNanos()));
        }
        loop.execute(() -> shard.onStoreFlushed(Map.of(), loop.nowNanos()));
    }

    public void onClockMoved(Set<TableId> tables) {
        loop.execute(() -> shard.onClockMoved(tables, loop.nowNanos()));
    }

    public void checkpoint(GroupId group) {
        loop.execute(() -> shard.checkpoint(group, loop.nowNanos()));
    }

    /**
     * Steps down in all groups, so that other nodes need not wait for leases to expire. The
     * callback runs once the messages are sent.
     */
    public void resignAll(Runnable then) {
        loop.execute(() -> {
            shard.resignAll(loop.nowNanos());
            port.release();
            then.run();
        });
    }

    /**
     * Transfers all leaderships, and then runs the callback. Later requests are redirected to the
     * new leaders.
     */
    public void transferLeaderships(Runnable then) {
        loop.execute(() -> onTransferred = then);
    }

    /** Reads the status of all replicas, between the loop's other tasks. */
    public ReplicaWalk<ReplicaStatus> status() {
        return new ReplicaWalk<>(loop::execute, shard, this::statusNow);
    }

    /** Reads the status of the shard's replicas of the given groups. */
    CompletableFuture<List<ReplicaStatus>> status(List<GroupId> groups) {
        CompletableFuture<List<ReplicaStatus>> result = new CompletableFuture<>();
        loop.execute(() -> result.complete(statusNow(groups)));
        return result;
    }

    private List<ReplicaStatus> statusNow(List<GroupId> groups) {
        List<ReplicaStatus> found = new ArrayList<>();
        groups.forEach(group -> shard.status(group, loop.nowNanos()).ifPresent(found::add));
        return found;
    }

    /** Reports for each replica whether it lacks a leader. */
    public ReplicaWalk<Boolean> leaderless(
            Predicate<NodeId> isUnresponsive, Predicate<NodeId> isRelayed) {
        Function<GroupId, Boolean> lacks =
                id -> shard.isLeaderless(id, isUnresponsive, isRelayed, loop.nowNanos());
        return new ReplicaWalk<>(loop::execute, shard, ids -> ids.stream().map(lacks).toList());
    }

    /** Returns the scrubs of all its replicas. */
    public ReplicaWalk<ScrubReport> scrubs() {
        return new ReplicaWalk<>(
                loop::execute, shard, ids -> shard.scrubs(ids, ScrubOrder.NONE, loop.nowNanos()));
    }

    /** Passes an order to the shard's replicas of the given groups, and returns their scrubs. */
    CompletableFuture<List<ScrubReport>> scrubs(List<GroupId> groups, ScrubOrder order) {
        CompletableFuture<List<ScrubReport>> result = new CompletableFuture<>();
        loop.execute(() -> result.complete(shard.scrubs(groups, order, loop.nowNanos())));
        return result;
    }

    @Override
    public void collectWatermarks(Watermarks.Order order, Runnable then) {
        loop.execute(() -> {
            shard.emitWatermarks(order, loop.nowNanos());
            then.run();
        });
    }

    @Override
    public void orderFullCopies(
            List<ArchiveOrders.FullCopyOrder> orders, FullCopies.Listener listener) {
        resume(() -> shard.orderFullCopies(orders, listener));
    }

    private void resume(Runnable then) {
        loop.execute(() -> shard.resume(then, loop.nowNanos()));
    }

    public void close() {
        loop.close();
    }

    /** Closes the shard's open views of the store. The loop and all reads must have ended. */
    public void closeViews() {
        shard.close();
        port.closeViews();
    }

    // ---- EventLoop.Owner

    @Override
    public void afterBatch(long nowNanos) {
        shard.flush(nowNanos);
        if (!isStarted) {
            isStarted = shard.isStarted();
        }
        Runnable done =
                onTransferred != null && shard.transferLeaderships(nowNanos) ? onTransferred : null;
        port.release();
        if (done != null) {
            onTransferred = null;
            done.run();
        }
    }

    @Override
    public void onTick(long nowNanos) {
        shard.onTick(nowNanos);
        clientCalls.onTick();
        clientLoad = shard.clientLoad(nowNanos);
        logBytes = shard.logBytes();
        snapshotBytes = shard.snapshotBytes();
    }

    @Override
    public long tickNanos() {
        return shard.idleNanos(loop.nowNanos());
    }
}
