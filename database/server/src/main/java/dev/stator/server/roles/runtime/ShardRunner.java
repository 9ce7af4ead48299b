package dev.stator.server.roles.runtime;

import dev.stator.archive.spool.Uploader;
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
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs one shard of a storage node on its event loop.
 *
 * <p>A {@link StorageShard} has no locks, but its events come from many threads. The runner turns
 * each into a task of the loop, and publishes the few figures that other threads read. While the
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

    /** Waits for others to lead; null where this shard is to stay. Owned by the loop. */
    private @Nullable Runnable onTransferred;

    public ShardRunner(ShardNode node, ShardSetup setup, EventLoop loop) {
        this.node = node;
        this.loop = loop;
        // Calls take half of the bytes at most, so they never have a message of replication
        // dropped.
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

    // ---- Figures, for any thread

    /** What the logs of its replicas hold, as it was not long ago. By any thread. */
    public long logBytes() {
        return logBytes;
    }

    public boolean isStarted() {
        return isStarted;
    }

    /** See {@link StorageShard#snapshotBytes}; by any thread. */
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /** Returns the highest {@link StorageShard#clientLoad} at the last ticks; by any thread. */
    public static double clientLoad(List<ShardRunner> shards) {
        return shards.stream().mapToDouble(each -> each.clientLoad).max().orElse(0);
    }

    /** Returns how many calls of clients were refused for their waiting time; by any thread. */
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
     * Heartbeats do not wait: all groups between two nodes would lose their leases. Where too much
     * waits, a call is refused and another message is lost.
     *
     * @param wireBytes see {@link EventLoop#offer}
     */
    public void deliver(Envelope envelope, int wireBytes) {
        if (envelope.message() instanceof MetadataMessage.GroupsEnded
                && node.featureLevel() < FeatureLevel.GROUPS_END) {
            return; // It comes again; the directory is to have the level before the WAL has this.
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
     * Queues all slices at once: heartbeats pass between them, and no later news of the store does.
     */
    public void onFlushed(Map<Long, Long> lsns) {
        var each = lsns.entrySet().iterator();
        while (each.hasNext()) {
            Map<Long, Long> slice = new LinkedHashMap<>();
            while (each.hasNext() && slice.size() < ReplicaWalk.SLICE_GROUPS) {
                var next = each.next();
                slice.put(next.getKey(), next.getValue());
            }
            // Asked here, since the shard may have given the change log old entries meanwhile.
            loop.execute(() -> shard.onPartFlushed(node.changes().covered(slice), loop.nowNanos()));
        }
        loop.execute(() -> shard.onStoreFlushed(Map.of(), loop.nowNanos()));
    }

    public void checkpoint(GroupId group) {
        loop.execute(() -> shard.checkpoint(group, loop.nowNanos()));
    }

    /**
     * Gives up all leaderships, so that others need not wait for leases to end; returns when that
     * is said.
     */
    public void resignAll(Runnable then) {
        loop.execute(() -> {
            shard.resignAll(loop.nowNanos());
            port.release();
            then.run();
        });
    }

    /** Lets others lead all its groups, and then runs this; whoever asks here is sent to them. */
    public void transferLeaderships(Runnable then) {
        loop.execute(() -> onTransferred = then);
    }

    /** What it hosts, told between other tasks. */
    public ReplicaWalk<ReplicaStatus> status() {
        return new ReplicaWalk<>(loop::execute, shard, this::statusNow);
    }

    /** The same of those of these groups that the shard has. */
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

    /** Tells of each replica whether it lacks a leader. */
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

    /** Passes an order on, and returns the scrubs of those of these groups that the shard has. */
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

    /** Closes what the loop, which has ended, held open in the store; nothing reads it any more. */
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
