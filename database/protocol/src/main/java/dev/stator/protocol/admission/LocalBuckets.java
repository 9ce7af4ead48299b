package dev.stator.protocol.admission;

import dev.stator.protocol.admission.LocalBucket.Spec;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.TokenMessage;
import dev.stator.protocol.messages.TokenMessage.AskTokens;
import dev.stator.protocol.messages.TokenMessage.BucketId;
import dev.stator.protocol.messages.TokenMessage.Grant;
import dev.stator.protocol.messages.TokenMessage.GrantTokens;
import dev.stator.protocol.messages.TokenMessage.TokenClaim;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjDoubleConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A router's side of global admission control: it has the router's {@link LocalBucket}s, and
 * carries their claims to the GAC nodes. The claims of one turn of the task queue share one message
 * a node.
 *
 * <p>A claim goes to the first node of its table's {@linkplain GacRing ring} that is no suspect. A
 * node that leaves a message unanswered becomes a suspect. Claims that skip it send it a probe, a
 * message without claims, and any answer clears it. So requests wait for a dead node only once, and
 * a router soon returns to a node that was only slow.
 */
public final class LocalBuckets {
    /** How often a bucket in use renews its tokens. */
    public static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long a GAC node may take before the next one is asked. */
    static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The mean time between two claims of a bucket that runs low. */
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** An idle local bucket is kept for this long after its global bucket could have filled. */
    static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** At the bound the least recently used bucket is dropped, and its tokens count as spent. */
    static final int BUCKETS_MAX = 50_000;

    private static final int LOOK_UPS_MAX = 1_024;
    private static final int UNUSED_SEED_BITS = 24;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** A message that waits for its answer. */
    private record PendingCall(
            NodeId node, List<LocalBucket> localBuckets, List<TokenClaim> claims) {}

    private final Address self;
    private final TaskQueue taskQueue;
    private final Consumer<Envelope> send;
    private final ObjDoubleConsumer<Spec> onBalance;
    private final Consumer<LocalBucket> lookUp;
    private final SequencedMap<BucketId, LocalBucket> localBuckets =
            new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Long, PendingCall> pending = new LinkedHashMap<>();
    private final Set<NodeId> suspects = new LinkedHashSet<>();

    /** The suspects whose probe is in flight. */
    private final Set<NodeId> probed = new LinkedHashSet<>();

    private List<LocalBucket> due = new ArrayList<>();
    private GacRing ring = new GacRing(List.of());
    private long lastCallId;
    private long roundTripNanos;
    private boolean isRefreshing;

    /**
     * @param onBalance receives a global bucket's balance from each grant
     * @param lookUp receives the idle buckets at each refresh, to find their current limits
     * @param seed differs between incarnations, so that a late answer to an earlier one is ignored
     */
    public LocalBuckets(
            Address self,
            TaskQueue taskQueue,
            Consumer<Envelope> send,
            ObjDoubleConsumer<Spec> onBalance,
            Consumer<LocalBucket> lookUp,
            long seed) {
        this.lookUp = lookUp;
        this.self = self;
        this.onBalance = onBalance;
        this.taskQueue = taskQueue;
        this.send = send;
        this.lastCallId = seed >>> UNUSED_SEED_BITS;
    }

    public void setNodes(List<ClusterNode> nodes) {
        ring = new GacRing(nodes);
        suspects.removeIf(node -> !ring.has(node));
    }

    /**
     * Returns the local bucket, which it creates or updates to this limit.
     *
     * @param ageMillis the table's age
     */
    public LocalBucket of(Spec spec, long ageMillis) {
        LocalBucket localBucket = localBuckets.get(spec.bucket());
        if (localBucket != null) {
            localBucket.update(spec, taskQueue.nowNanos());
            return localBucket;
        }
        localBucket = new LocalBucket(spec, ageMillis, taskQueue.nowNanos(), this::claimSoon);
        localBuckets.put(spec.bucket(), localBucket);
        if (localBuckets.size() > BUCKETS_MAX) {
            localBuckets.pollFirstEntry();
        }
        if (!isRefreshing) {
            isRefreshing = true;
            taskQueue.after(REFRESH_NANOS, this::refresh);
        }
        return localBucket;
    }

    private void refresh() {
        long now = taskQueue.nowNanos();
        localBuckets.values().removeIf(localBucket -> localBucket.isEvictable(now));
        localBuckets.values().forEach(localBucket -> localBucket.refresh(now));
        localBuckets.sequencedValues().reversed().stream()
                .filter(it -> it.isIdle(now))
                .limit(LOOK_UPS_MAX)
                .forEach(lookUp);
        isRefreshing = !localBuckets.isEmpty();
        if (isRefreshing) {
            taskQueue.after(REFRESH_NANOS, this::refresh);
        }
    }

    private void claimSoon(LocalBucket localBucket) {
        if (due.isEmpty()) {
            taskQueue.next(this::sendClaims);
        }
        due.add(localBucket);
    }

    private void sendClaims() {
        List<LocalBucket> claiming = due;
        due = new ArrayList<>();
        Map<NodeId, List<LocalBucket>> byNode = new LinkedHashMap<>();
        for (LocalBucket localBucket : claiming) {
            List<NodeId> nodes = ring.nodesFor(localBucket.spec().bucket().owner());
            if (nodes.isEmpty()) {
                localBucket.unanswered(
                        localBucket.newClaim(taskQueue.nowNanos()), taskQueue.nowNanos());
            } else {
                byNode.computeIfAbsent(choose(nodes), _ -> new ArrayList<>()).add(localBucket);
            }
        }
        byNode.forEach((node, all) -> {
            for (int from = 0; from < all.size(); from += TokenMessage.CLAIMS_MAX) {
                ask(node, all.subList(from, Math.min(all.size(), from + TokenMessage.CLAIMS_MAX)));
            }
        });
    }

    /** Returns the first node that is no suspect, or else the first of all. Probes the suspects. */
    private NodeId choose(List<NodeId> nodes) {
        for (NodeId node : nodes) {
            if (!suspects.contains(node)) {
                return node;
            }
            if (probed.add(node)) {
                ask(node, List.of());
            }
        }
        return nodes.getFirst();
    }

    private void ask(NodeId node, List<LocalBucket> claiming) {
        long callId = ++lastCallId;
        List<TokenClaim> claims = new ArrayList<>();
        claiming.forEach(localBucket -> claims.add(localBucket.newClaim(taskQueue.nowNanos())));
        pending.put(callId, new PendingCall(node, claiming, claims));
        send.accept(new Envelope(self, Address.memDs(node), new AskTokens(callId, claims)));
        taskQueue.after(ANSWER_NANOS + roundTripNanos, () -> lost(callId));
    }

    /** Extends the timeout by the round trip to GAC nodes in other zones. */
    public void expectRoundTrip(long nanos) {
        roundTripNanos = nanos;
    }

    /** Takes an answer. One that comes too late only shows that the node is there. */
    public void receive(NodeId from, GrantTokens answer) {
        suspects.remove(from);
        PendingCall call = pending.get(answer.callId());
        if (call == null
                || !call.node().equals(from)
                || call.claims().size() != answer.grants().size()) {
            return;
        }
        end(answer.callId());
        // The pauses differ, so that no router always asks just before the others.
        long pauseNanos =
                PAUSE_NANOS / 2 + Math.floorMod((answer.callId() * GOLDEN_RATIO) >> 8, PAUSE_NANOS);
        for (int i = 0; i < call.claims().size(); i++) {
            LocalBucket localBucket = call.localBuckets().get(i);
            Grant grant = answer.grants().get(i);
            localBucket.granted(
                    from, call.claims().get(i), grant, taskQueue.nowNanos(), pauseNanos);
            onBalance.accept(localBucket.spec(), grant.balanceUnits());
        }
    }

    /** Fails a call, unless it was answered already. */
    public void lost(long callId) {
        PendingCall call = end(callId);
        if (call == null) {
            return;
        }
        if (ring.has(call.node())) {
            suspects.add(call.node());
        }
        for (int i = 0; i < call.claims().size(); i++) {
            call.localBuckets().get(i).unanswered(call.claims().get(i), taskQueue.nowNanos());
        }
    }

    private @Nullable PendingCall end(long callId) {
        PendingCall call = pending.remove(callId);
        if (call != null && call.claims().isEmpty()) {
            probed.remove(call.node());
        }
        return call;
    }

    /** Fails all pending calls to the node. */
    public void disconnected(NodeId node) {
        pending.entrySet().stream()
                .filter(call -> call.getValue().node().equals(node))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::lost);
    }
}
