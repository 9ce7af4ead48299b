package dev.stator.router.routing;

import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admission.LocalBucket;
import dev.stator.protocol.admission.LocalBuckets;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.admission.TrackedAccounts;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.router.metering.Meter;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The state that all requests of one router share: caches, token buckets, timers and messages in
 * flight.
 */
final class RouterCore {
    private RouterEnvironment environment;
    private List<ClusterNode> storageNodes;

    /** Never iterated. */
    private Map<NodeId, String> storageNodeNames;

    private final Deque<Envelope> unsent = new ArrayDeque<>();
    private final TaskQueue taskQueue = new TaskQueue();
    private final CappedPartitions capped = new CappedPartitions();
    private final Backoff backoff;
    private final TrackedAccounts<RetryBudget> retries =
            new TrackedAccounts<>(_ -> new RetryBudget(), _ -> true);
    private final Meter meter = new Meter();
    private final LocalBuckets localBuckets;
    private final MetadataCache metadataCache;
    private final NodeHealth storageHealth;
    private final CallAttempts memDsQueries;
    private final CallAttempts reads;
    private final CallAttempts writes;
    private final CallAttempts parked;
    private final long roundTripNanos;
    private Optional<NodeId> adminLeader = Optional.empty();
    private boolean isOverloaded;

    RouterCore(RouterEnvironment environment, RouterLimits limits, long seed) {
        this.environment = environment;
        this.storageNodes = NodeList.with(NodeRole.STORAGE, environment.nodes());
        this.storageNodeNames = namesOf(storageNodes);
        CallIds ids = new CallIds(seed);
        long suspicionNanos = TimeUnit.MILLISECONDS.toNanos(limits.suspicionMillis());
        backoff = new Backoff(seed);

        storageHealth = new NodeHealth(suspicionNanos);
        memDsQueries = new CallAttempts(ids, TimeUnit.MILLISECONDS.toNanos(limits.memDsMillis()));
        reads = new CallAttempts(ids, TimeUnit.MILLISECONDS.toNanos(limits.readMillis()));
        writes = new CallAttempts(ids, TimeUnit.MILLISECONDS.toNanos(limits.deadlineMillis()));
        int parkedMillis = ReadChanges.WAIT_MILLIS_MAX + 2 * limits.readMillis();
        parked = new CallAttempts(ids, TimeUnit.MILLISECONDS.toNanos(parkedMillis));
        metadataCache =
                new MetadataCache(
                        environment,
                        taskQueue,
                        this::send,
                        memDsQueries,
                        new NodeHealth(suspicionNanos));
        localBuckets =
                new LocalBuckets(
                        environment.address(),
                        taskQueue,
                        this::send,
                        this::onBalance,
                        this::lookUp,
                        seed);
        localBuckets.setNodes(environment.nodes());
        roundTripNanos = limits.roundTripNanos();
        localBuckets.expectRoundTrip(roundTripNanos);
    }

    private void lookUp(LocalBucket idle) {
        TableDescriptor known = idle.spec().table();
        var bucket = idle.spec().bucket();
        metadataCache.findTable(
                known.accountId(),
                known.name(),
                table ->
                        table.filter(it ->
                                        it.partitionsByOwner().containsKey(bucket.owner())
                                                && metadataCache.isConfirmed(it))
                                .map(it -> LocalBucket.Spec.of(throttling(), it, bucket))
                                .ifPresent(present -> idle.onLimitChanged(present, nowNanos())));
    }

    private void onBalance(LocalBucket.Spec of, double units) {
        meter.burstLeft(of.table(), of.bucket().owner(), of.bucket().access(), units);
    }

    /** Applies a change of the cluster's nodes. */
    void setEnvironment(RouterEnvironment present) {
        environment = present;
        storageNodes = NodeList.with(NodeRole.STORAGE, present.nodes());
        storageNodeNames = namesOf(storageNodes);
        metadataCache.setEnvironment(present);
        localBuckets.setNodes(present.nodes());
    }

    private static Map<NodeId, String> namesOf(List<ClusterNode> nodes) {
        return nodes.stream()
                .collect(Collectors.toUnmodifiableMap(ClusterNode::node, ClusterNode::name));
    }

    /** Returns the name of a storage node; empty if it has left the cluster. */
    String nameOf(NodeId node) {
        return storageNodeNames.getOrDefault(node, "");
    }

    TrackedAccounts<RetryBudget> retries() {
        return retries;
    }

    /** Returns {@link Router.Requester#meetsOverload} of the latest request. */
    boolean isOverloaded() {
        return isOverloaded;
    }

    void setOverloaded(boolean overloaded) {
        isOverloaded = overloaded;
    }

    Address self() {
        return environment.address();
    }

    /** Returns the storage nodes, the nearest first. */
    List<ClusterNode> storageNodes() {
        return storageNodes;
    }

    /** A route that was not used for a while may name a node that has left the cluster since. */
    boolean isStorageNode(NodeId node) {
        return storageNodeNames.containsKey(node);
    }

    Throttling throttling() {
        return environment.throttling().get();
    }

    int featureLevel() {
        return environment.featureLevel().getAsInt();
    }

    long roundTripNanos() {
        return roundTripNanos;
    }

    CappedPartitions capped() {
        return capped;
    }

    TaskQueue taskQueue() {
        return taskQueue;
    }

    long nowNanos() {
        return taskQueue.nowNanos();
    }

    Meter meter() {
        return meter;
    }

    LocalBuckets localBuckets() {
        return localBuckets;
    }

    MetadataCache metadataCache() {
        return metadataCache;
    }

    NodeHealth storageHealth() {
        return storageHealth;
    }

    /** Sends with the next {@link #flush}. */
    void send(Envelope envelope) {
        unsent.add(envelope);
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** Passes the buffered messages to the network, in order. */
    void flush(Consumer<Envelope> network) {
        metadataCache.onFlushed();
        for (Envelope next = unsent.poll(); next != null; next = unsent.poll()) {
            network.accept(next);
        }
    }

    void backOff(int earlierWaits, Runnable then) {
        taskQueue.after(backoff.nanos(earlierWaits), then);
    }

    /** Keeps waiting for the answer to a read that has timed out, with the timeout of a write. */
    void awaitLate(long callId, NodeId node, ReplicaCaller caller) {
        writes.resume(callId, node, caller, nowNanos());
    }

    CallAttempts partitionAttempts(boolean write) {
        return write ? writes : reads;
    }

    /** The reads that wait at a leader for a record. They need no ticks until they time out. */
    CallAttempts parkedAttempts() {
        return parked;
    }

    CallAttempts adminAttempts(boolean mayTakeLong) {
        return mayTakeLong ? writes : reads;
    }

    /** Returns the call that waits for the answer with this id, or null. */
    CallAttempts.@Nullable Owner findAttempt(long callId) {
        CallAttempts.Owner owner = reads.find(callId);
        return owner != null ? owner : writes.find(callId);
    }

    /** Stops waiting for the answer with this id, and returns the call that waited. */
    Optional<CallAttempts.Owner> endAttempt(long callId) {
        CallAttempts.Owner owner = reads.end(callId);
        owner = owner != null ? owner : writes.end(callId);
        return Optional.ofNullable(owner != null ? owner : parked.end(callId));
    }

    /**
     * Returns zero while a message other than a parked read is unanswered, and otherwise the time
     * until the next timer.
     */
    long idleNanos(long nowNanos) {
        return attempts() > parked.size()
                ? 0
                : Math.min(taskQueue.idleNanos(nowNanos), parked.idleNanos(nowNanos));
    }

    /** Returns the number of unanswered messages. */
    int attempts() {
        return memDsQueries.size() + reads.size() + writes.size() + parked.size();
    }

    void expireAttempts() {
        memDsQueries.expire(nowNanos());
        reads.expire(nowNanos());
        writes.expire(nowNanos());
        parked.expire(nowNanos());
    }

    void lost(long callId) {
        if (!reads.lost(callId) && !writes.lost(callId) && !parked.lost(callId)) {
            memDsQueries.lost(callId);
        }
    }

    void giveUp(NodeId node, long sentUntilNanos) {
        memDsQueries.giveUp(node, sentUntilNanos);
        reads.giveUp(node, sentUntilNanos);
        writes.giveUp(node, sentUntilNanos);
        parked.giveUp(node, sentUntilNanos);
        localBuckets.disconnected(node);
    }

    Optional<NodeId> adminLeader() {
        return adminLeader;
    }

    void noteAdminLeader(Optional<NodeId> leader) {
        adminLeader = leader;
    }

    /** Whether a replica elsewhere is asked as cheaply as one on the router's own node. */
    boolean allNodesAreNear() {
        return environment.inOneProcess();
    }

    /**
     * Adds the nodes of storage replicas: this node, its zone, the others. Slow ones come last,
     * except this node, which the request cannot avoid.
     */
    void addNearestFirst(List<Member> members, List<NodeId> nodes) {
        for (ClusterNode near : storageNodes) {
            for (Member member : members) {
                if (member.role() == Member.Role.STORAGE && member.node().equals(near.node())) {
                    nodes.add(near.node());
                }
            }
        }
        NodeSpeeds speeds = environment.speeds().get();
        if (!speeds.slow().isEmpty()) {
            nodes.sort(
                    Comparator.comparing(
                            node -> speeds.isSlow(node) && !node.equals(self().node())));
        }
    }
}
