package dev.stator.protocol.canary;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.messages.CanaryMessage.CanaryEndpoint;
import dev.stator.protocol.messages.CanaryMessage.CanaryStatus;
import dev.stator.protocol.messages.CanaryMessage.StatusId;
import dev.stator.protocol.messages.CanaryMessage.WithdrawalVote;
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
 * Takes a node out of service if the canaries fail through it. Each node sends its status to the
 * canaries, may run its zone's canary, and withdraws while a majority of the zones vote for that.
 *
 * <p>At most one zone has withdrawn nodes at any time: two majorities share a {@link Voter}, which
 * votes against one zone at a time. A vote is a lease that starts when the node sent the status
 * that it answers, so a late message cannot extend it. Nothing is stored, and no quorum of replicas
 * is needed.
 */
public final class CanaryRole {
    private final NodeId self;
    private final long incarnation;
    private final CanaryTiming timing;
    private final Consumer<Envelope> send;
    private final long startNanos;
    private final Map<NodeId, MonitoredNode> monitored = new TreeMap<>();

    /** Each voter's latest vote against this node. */
    private final Map<NodeId, WithdrawalVote> votes = new TreeMap<>();

    private Zones zones = new Zones(List.of());
    private @Nullable Voter voter;
    private Optional<CanaryEndpoint> endpoint = Optional.empty();
    private boolean isReachableByOthers;
    private long statusDueNanos;

    /**
     * An endpoint that this node's canary probes.
     *
     * @param isReachable whether the node has sent its status recently, so that the endpoint is
     *     still its own
     * @param hasPassed whether a probe has ever passed there; only then do failures count
     * @param failure the problem, while the node fails
     */
    public record ProbeTarget(
            ClusterNode node,
            CanaryEndpoint endpoint,
            boolean isReachable,
            boolean hasPassed,
            Optional<String> failure) {}

    /**
     * @param incarnation differs between the node's incarnations
     */
    public CanaryRole(
            NodeId self,
            long incarnation,
            CanaryTiming timing,
            Consumer<Envelope> send,
            long nowNanos) {
        this.self = self;
        this.incarnation = incarnation;
        this.timing = timing;
        this.send = send;
        startNanos = nowNanos;
        statusDueNanos = nowNanos;
    }

    public void setNodes(List<ClusterNode> nodes, long nowNanos) {
        zones = new Zones(nodes);
        monitored.keySet().removeIf(node -> zones.find(node).isEmpty());
        votes.keySet().removeIf(node -> !zones.isVoter(node));
        if (!zones.isVoter(self)) {
            voter = null;
        } else if (voter == null) {
            voter = new Voter(timing, nowNanos);
        }
    }

    /**
     * @param byOthers false if only this node's own canary can connect
     */
    public void open(CanaryEndpoint opened, boolean byOthers) {
        endpoint = Optional.of(opened);
        isReachableByOthers = byOthers;
    }

    /** Notifies the canaries at once that the node stops, so that they count no failures. */
    public void close(long nowNanos) {
        endpoint = Optional.empty();
        sendStatus(nowNanos);
    }

    public void onTick(long nowNanos) {
        if (nowNanos - statusDueNanos >= 0) {
            sendStatus(nowNanos);
        }
    }

    private void sendStatus(long nowNanos) {
        statusDueNanos = nowNanos + timing.statusNanos();
        for (NodeId candidate : zones.candidates()) {
            Optional<CanaryEndpoint> advertised =
                    endpoint.filter(_ -> isReachableByOthers || candidate.equals(self));
            sendTo(
                    candidate,
                    new CanaryStatus(new StatusId(incarnation, nowNanos), advertised),
                    nowNanos);
        }
    }

    private void sendTo(NodeId node, CanaryMessage message, long nowNanos) {
        if (node.equals(self)) {
            receive(self, message, nowNanos);
        } else {
            send.accept(new Envelope(Address.admin(self), Address.admin(node), message));
        }
    }

    public void receive(NodeId from, CanaryMessage message, long nowNanos) {
        switch (message) {
            case CanaryStatus status ->
                    zones.find(from).ifPresent(node -> onStatus(node, status, nowNanos));
            case WithdrawalVote vote -> {
                if (vote.statusId().incarnation() == incarnation && zones.isVoter(from)) {
                    votes.merge(from, vote, CanaryRole::later);
                }
            }
        }
    }

    private static WithdrawalVote later(WithdrawalVote one, WithdrawalVote other) {
        return one.statusId().sentNanos() - other.statusId().sentNanos() > 0 ? one : other;
    }

    private void onStatus(ClusterNode node, CanaryStatus status, long nowNanos) {
        monitored
                .computeIfAbsent(node.node(), _ -> new MonitoredNode(timing, status, nowNanos))
                .onStatus(status, nowNanos);
        if (voter != null) {
            voter.vote(node, zones, monitored, nowNanos)
                    .ifPresent(problem ->
                            sendTo(
                                    node.node(),
                                    new WithdrawalVote(status.statusId(), problem),
                                    nowNanos));
        }
    }

    public void onProbe(NodeId node, CanaryProbe probe) {
        MonitoredNode known = monitored.get(node);
        if (known != null) {
            known.add(probe);
        }
    }

    /** Returns the endpoints to probe; none unless this node runs its zone's canary. */
    public List<ProbeTarget> targets(long nowNanos) {
        if (!runsCanary(nowNanos)) {
            return List.of();
        }
        List<ProbeTarget> targets = new ArrayList<>();
        for (ClusterNode node : zones.nodes()) {
            MonitoredNode known = monitored.get(node.node());
            if (known != null && known.endpoint().isPresent()) {
                targets.add(
                        new ProbeTarget(
                                node,
                                known.endpoint().get(),
                                known.isReachable(nowNanos),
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
                .map(monitored::get)
                .map(first -> !first.isReachable(nowNanos))
                .orElse(nowNanos - startNanos >= timing.reachableNanos());
    }

    /** Returns the time between two probes of one endpoint. */
    public long probeNanos() {
        return timing.probeNanos(zones.size());
    }

    /** Returns the withdrawal that holds now. */
    public Optional<Withdrawal> withdrawal(long nowNanos) {
        votes.values().removeIf(vote -> leftNanos(vote, nowNanos) <= 0);
        if (!zones.isMajority(votes.size())) {
            return Optional.empty();
        }
        List<Long> longestFirst =
                votes.values().stream()
                        .map(vote -> leftNanos(vote, nowNanos))
                        .sorted(Comparator.reverseOrder())
                        .toList();
        int needed = 1;
        while (!zones.isMajority(needed)) {
            needed++;
        }
        String reason =
                votes.entrySet().stream()
                        .map(each ->
                                "from zone %s (%s)"
                                        .formatted(
                                                zones.find(each.getKey()).orElseThrow().zone(),
                                                each.getValue().problem()))
                        .collect(Collectors.joining(" and ", "it fails its canaries ", ""));
        return Optional.of(new Withdrawal(nowNanos + longestFirst.get(needed - 1), reason));
    }

    private long leftNanos(WithdrawalVote vote, long nowNanos) {
        return vote.statusId().sentNanos() + timing.voteNanos() - nowNanos;
    }
}
