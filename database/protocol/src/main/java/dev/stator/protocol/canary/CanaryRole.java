package dev.stator.protocol.canary;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.messages.CanaryMessage.Entrance;
import dev.stator.protocol.messages.CanaryMessage.Objection;
import dev.stator.protocol.messages.CanaryMessage.Presence;
import dev.stator.protocol.messages.CanaryMessage.Stamp;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in the canaries. It tells them of its presence, runs its zone's canary if that is
 * its turn, and withdraws while the voters of a majority of the zones object to it.
 *
 * <p>At most one zone has withdrawn nodes at any time. Two majorities share a voter, and a {@link
 * Voter} objects to one zone at a time. An objection is a lease that counts from when the node sent
 * the presence that it answers, so a late message cannot extend it. Nothing is stored, and no
 * quorum of replicas is needed.
 */
public final class CanaryRole {
    private final NodeId self;
    private final long run;
    private final CanaryTiming timing;
    private final Consumer<Envelope> send;
    private final long startNanos;
    private final Map<NodeId, Watched> watched = new TreeMap<>();

    /** The latest objection of each voter to this node. */
    private final Map<NodeId, Objection> objections = new TreeMap<>();

    private Zones zones = new Zones(List.of());
    private @Nullable Voter voter;
    private Optional<Entrance> entrance = Optional.empty();
    private boolean isReachableByOthers;
    private long presenceDueNanos;

    /**
     * An endpoint that this node's canary talks through.
     *
     * @param isHeard whether the node was heard lately, so that the entrance is still its own
     * @param hasPassed whether a probe has ever passed there; only then do failures count
     * @param failure the problem, while the node fails
     */
    public record Target(
            ClusterNode node,
            Entrance entrance,
            boolean isHeard,
            boolean hasPassed,
            Optional<String> failure) {}

    /**
     * @param run differs between the runs of the node's process
     */
    public CanaryRole(
            NodeId self, long run, CanaryTiming timing, Consumer<Envelope> send, long nowNanos) {
        this.self = self;
        this.run = run;
        this.timing = timing;
        this.send = send;
        startNanos = nowNanos;
        presenceDueNanos = nowNanos;
    }

    public void know(List<ClusterNode> nodes, long nowNanos) {
        zones = new Zones(nodes);
        watched.keySet().removeIf(node -> zones.find(node).isEmpty());
        objections.keySet().removeIf(node -> !zones.isVoter(node));
        if (!zones.isVoter(self)) {
            voter = null;
        } else if (voter == null) {
            voter = new Voter(timing, nowNanos);
        }
    }

    /**
     * @param byOthers false if only this node's own canary can connect
     */
    public void open(Entrance opened, boolean byOthers) {
        entrance = Optional.of(opened);
        isReachableByOthers = byOthers;
    }

    /** Tells the canaries at once that the node stops, so that they count no failures. */
    public void close(long nowNanos) {
        entrance = Optional.empty();
        tellPresence(nowNanos);
    }

    public void onTick(long nowNanos) {
        if (nowNanos - presenceDueNanos >= 0) {
            tellPresence(nowNanos);
        }
    }

    private void tellPresence(long nowNanos) {
        presenceDueNanos = nowNanos + timing.presenceNanos();
        for (NodeId candidate : zones.candidates()) {
            Optional<Entrance> told =
                    entrance.filter(_ -> isReachableByOthers || candidate.equals(self));
            tell(candidate, new Presence(new Stamp(run, nowNanos), told), nowNanos);
        }
    }

    private void tell(NodeId node, CanaryMessage message, long nowNanos) {
        if (node.equals(self)) {
            receive(self, message, nowNanos);
        } else {
            send.accept(new Envelope(Address.admin(self), Address.admin(node), message));
        }
    }

    public void receive(NodeId from, CanaryMessage message, long nowNanos) {
        switch (message) {
            case Presence presence ->
                    zones.find(from).ifPresent(node -> onPresence(node, presence, nowNanos));
            case Objection objection -> {
                if (objection.stamp().run() == run && zones.isVoter(from)) {
                    objections.merge(from, objection, CanaryRole::later);
                }
            }
        }
    }

    private static Objection later(Objection one, Objection other) {
        return one.stamp().sentNanos() - other.stamp().sentNanos() > 0 ? one : other;
    }

    private void onPresence(ClusterNode node, Presence presence, long nowNanos) {
        watched.computeIfAbsent(node.node(), _ -> new Watched(timing, presence, nowNanos))
                .hear(presence, nowNanos);
        if (voter != null) {
            voter.objection(node, zones, watched, nowNanos)
                    .ifPresent(problem ->
                            tell(node.node(), new Objection(presence.stamp(), problem), nowNanos));
        }
    }

    public void onProbe(NodeId node, Probe probe) {
        Watched known = watched.get(node);
        if (known != null) {
            known.add(probe);
        }
    }

    /** Returns the endpoints to probe; none unless this node runs its zone's canary. */
    public List<Target> targets(long nowNanos) {
        if (!runsCanary(nowNanos)) {
            return List.of();
        }
        List<Target> targets = new ArrayList<>();
        for (ClusterNode node : zones.nodes()) {
            Watched known = watched.get(node.node());
            if (known != null && known.entrance().isPresent()) {
                targets.add(
                        new Target(
                                node,
                                known.entrance().get(),
                                known.isHeard(nowNanos),
                                known.hasPassed(),
                                known.failure()));
            }
        }
        return targets;
    }

    private boolean runsCanary(long nowNanos) {
        if (voter != null || !zones.candidates().contains(self)) {
            return voter != null;
        }
        return zones.voterOf(self)
                .map(watched::get)
                .map(first -> !first.isHeard(nowNanos))
                .orElse(nowNanos - startNanos >= timing.heardNanos());
    }

    /** Returns the time between two probes of one endpoint. */
    public long probeNanos() {
        return timing.probeNanos(zones.size());
    }

    /** Returns the withdrawal that holds now. */
    public Optional<Withdrawal> withdrawal(long nowNanos) {
        objections.values().removeIf(objection -> leftNanos(objection, nowNanos) <= 0);
        if (!zones.isMajority(objections.size())) {
            return Optional.empty();
        }
        List<Long> longestFirst =
                objections.values().stream()
                        .map(objection -> leftNanos(objection, nowNanos))
                        .sorted(Comparator.reverseOrder())
                        .toList();
        int needed = 1;
        while (!zones.isMajority(needed)) {
            needed++;
        }
        String reason =
                objections.entrySet().stream()
                        .map(each ->
                                "from zone %s (%s)"
                                        .formatted(
                                                zones.find(each.getKey()).orElseThrow().zone(),
                                                each.getValue().problem()))
                        .collect(Collectors.joining(" and ", "it fails its canaries ", ""));
        return Optional.of(new Withdrawal(nowNanos + longestFirst.get(needed - 1), reason));
    }

    private long leftNanos(Objection objection, long nowNanos) {
        return objection.stamp().sentNanos() + timing.objectionNanos() - nowNanos;
    }
}
