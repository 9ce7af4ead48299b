package dev.stator.controlplane.autoadmin.context;

import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.controlplane.autoadmin.reports.Provisioning;
import dev.stator.controlplane.autoadmin.reports.ReplicaIndex;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.MetadataMessage.AskUsage;
import dev.stator.protocol.messages.MetadataMessage.UsageReported;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.replication.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Asks the nodes that host replicas, every second, how full and how busy they are. An answer is as
 * old as its request, and a stale one is ignored. While throttling is on, it also tells them what
 * is provisioned on them, and learns their capacity.
 */
public final class UsagePoll {
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final AdminContext context;

    /** The recent rounds of requests, by their call identifiers. */
    private final NavigableMap<Long, UsageRound> rounds = new TreeMap<>();

    /** Never iterated. */
    private final Map<NodeId, Long> capacityUnits = new HashMap<>();

    private record UsageRound(long askedNanos, Map<NodeId, NodeUsage> answers) {}

    UsagePoll(AdminContext context) {
        this.context = context;
    }

    public void tick() {
        rounds.values().removeIf(round -> ageNanos(round) >= FRESH_NANOS);
        boolean isDue =
                rounds.isEmpty() || ageNanos(rounds.lastEntry().getValue()) >= INTERVAL_NANOS;
        if (isDue && isKnownToNodes()) {
            long callId = context.newCallId();
            rounds.put(callId, new UsageRound(context.nowNanos(), new HashMap<>()));
            for (ClusterNode node : context.records().nodes().nodes()) {
                if (node.roles().hostReplicas()) {
                    context.send(Address.admin(node.node()), new AskUsage(callId));
                    pushProvisioned(node.node());
                }
            }
        }
    }

    private void pushProvisioned(NodeId node) {
        if (countsProvisioned()) {
            long units = context.replicas().provisionedOn(node);
            context.send(Address.admin(node), new MetadataMessage.PushProvisioned(units));
        }
    }

    private boolean countsProvisioned() {
        return context.throttling().mode() != ThrottlingMode.OFF
                && context.records().level() >= FeatureLevel.NODE_CAPACITY;
    }

    public void onCapacity(NodeId node, long units) {
        capacityUnits.put(node, Math.max(1, units));
    }

    /** A node that has not answered yet counts as being like this one. */
    public Provisioning provisioning() {
        ReplicaIndex replicas = context.replicas();
        return countsProvisioned()
                ? new Provisioning(
                        node -> capacityUnits.getOrDefault(node, context.host().capacityUnits()),
                        replicas::provisionedOn,
                        (group, node) ->
                                replicas.find(group).map(it -> it.provisionedOn(node)).orElse(0L))
                : Provisioning.NONE;
    }

    public void onResponse(NodeId node, UsageReported answer) {
        UsageRound round = rounds.get(answer.callId());
        if (round != null) {
            round.answers().put(node, answer.usage());
        }
    }

    /** Returns the free capacity according to each node's latest answer. */
    public FreeCapacity freeCapacity() {
        Map<NodeId, NodeUsage> latest = new HashMap<>();
        for (UsageRound round : rounds.values()) {
            if (ageNanos(round) < FRESH_NANOS) {
                latest.putAll(round.answers());
            }
        }
        return isKnownToNodes()
                ? new FreeCapacity(latest, true, provisioning())
                : FreeCapacity.NOT_POLLED;
    }

    private boolean isKnownToNodes() {
        return context.records().level() >= FeatureLevel.PLACEMENT;
    }

    private long ageNanos(UsageRound round) {
        return context.nowNanos() - round.askedNanos();
    }
}
