package dev.stator.simulator.check;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import dev.stator.replication.Timing;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks both sides of every lease in one incarnation of a shard. It uses only the shard's messages
 * and clock. So the check holds however clocks drift, and needs no second leader to reveal a bug.
 *
 * <ul>
 *   <li>A leader serves only while a quorum has included its ballot in a lease, has not withdrawn
 *       it, and has answered a heartbeat that left less than a lease ago, with a margin for drift.
 *   <li>A member promises no other candidate while its lease runs, nor for one lease after a
 *       restart.
 * </ul>
 */
final class LeaseChecker implements ShardMonitor {

    private static final double PPM = 1e6;

    /** An answer to an older heartbeat comes far too late to renew anything. */
    private static final int HEARTBEATS_KEPT = 128;

    private final SimulatedNode node;
    private final Violations violations;
    private final long leaseNanos;
    private final double trustedNanos;
    private final long startedNanos;
    private final Map<NodeId, Peer> peers = new HashMap<>();

    /** The groups for which an earlier incarnation may have granted a lease. */
    private final Set<GroupId> recovered = new HashSet<>();

    private final Map<GroupId, FollowerState> followed = new HashMap<>();

    /** This node's incarnation, as read from its heartbeats. */
    private long incarnation;

    /** A lease with an incarnation of a peer, and its start by this node's clock. */
    private record Lease(long incarnation, long sinceNanos) {}

    private static final class Peer {
        private final Map<Long, Long> heartbeatNanos = new HashMap<>();

        /**
         * For each ballot of this node, the peer's incarnation that has included it in a lease, or
         * has withdrawn it.
         */
        private final Map<NodeMessage.GroupBallot, Long> countedIn = new HashMap<>();

        private final Map<NodeMessage.GroupBallot, Long> withdrawn = new HashMap<>();
        private long incarnation;
        private @Nullable Lease received;
        private @Nullable Lease given;
    }

    /** What a member knows of the leaders of its group. */
    private static final class FollowerState {
        private Ballot leader = Ballot.NONE;
        private long leaderIncarnation;
        private Ballot countedIn = Ballot.NONE;
        private long countedIncarnation;
        private Ballot steppedDown = Ballot.NONE;
    }

    LeaseChecker(SimulatedNode node, Violations violations) {
        Timing timing = node.cluster().setup().timing();
        this.node = node;
        this.violations = violations;
        this.leaseNanos = timing.leaseNanos();
        this.trustedNanos = leaseNanos * (PPM - timing.driftPpm()) / (PPM + timing.driftPpm());
        this.startedNanos = nowNanos();
    }

    private long nowNanos() {
        return node.clock().nanos();
    }

    private Peer peer(NodeId id) {
        return peers.computeIfAbsent(id, _ -> new Peer());
    }

    private FollowerState following(GroupId group) {
        return followed.computeIfAbsent(group, _ -> new FollowerState());
    }

    @Override
    public void recovered(GroupId group, ReplicaRecord record) {
        if (record instanceof ReplicaRecord.Hosted) {
            recovered.add(group);
        } else if (record instanceof ReplicaRecord.Dropped) {
            recovered.remove(group);
        }
    }

    @Override
    public void arriving(Envelope envelope) {
        NodeId from = envelope.from().node();
        switch (envelope.message()) {
            case Message.BetweenNodes(NodeMessage.Heartbeat heartbeat) -> {
                peer(from).incarnation = Math.max(peer(from).incarnation, heartbeat.incarnation());
                heartbeat
                        .steppedDown()
                        .forEach(steppedDown ->
                                steppedDown(steppedDown.group(), steppedDown.ballot()));
            }
            case Message.BetweenNodes(NodeMessage.HeartbeatAnswer answer) ->
                    answered(peer(from), answer);
            case Message.Replication(var group, var message) -> arriving(from, group, message);
            default -> {}
        }
    }

    private void answered(Peer peer, NodeMessage.HeartbeatAnswer answer) {
        if (answer.leaderIncarnation() != incarnation) {
            return;
        }
        peer.incarnation = Math.max(peer.incarnation, answer.incarnation());
        answer.withdrawn()
                .forEach(ballot -> peer.withdrawn.merge(ballot, answer.incarnation(), Math::max));
        Long sentNanos = peer.heartbeatNanos.get(answer.sequence());
        Lease before = peer.received;
        if (answer.renews()
                && sentNanos != null
                && answer.incarnation() == peer.incarnation
                && (before == null
                        || before.incarnation() < answer.incarnation()
                        || sentNanos - before.sinceNanos() > 0)) {
            peer.received = new Lease(answer.incarnation(), sentNanos);
        }
    }

    private void arriving(NodeId from, GroupId group, GroupMessage message) {
        switch (message) {
            case GroupMessage.Accepted accepted when accepted.leaseIncarnation() != 0 ->
                    peer(from)
                            .countedIn
                            .merge(
                                    new NodeMessage.GroupBallot(group, accepted.ballot()),
                                    accepted.leaseIncarnation(),
                                    Math::max);
            case GroupMessage.Accept accept
                    when accept.ballot().isAbove(following(group).leader) -> {
                following(group).leader = accept.ballot();
                following(group).leaderIncarnation = accept.incarnation();
            }
            case GroupMessage.Resigned _, GroupMessage.LeadershipTransfer _ ->
                    steppedDown(group, message.ballot());
            default -> {}
        }
    }

    private void steppedDown(GroupId group, Ballot ballot) {
        if (ballot.isAbove(following(group).steppedDown)) {
            following(group).steppedDown = ballot;
        }
    }

    @Override
    public void leaving(Envelope envelope) {
        NodeId to = envelope.to().node();
        switch (envelope.message()) {
            case Message.BetweenNodes(NodeMessage.Heartbeat heartbeat) -> {
                incarnation = heartbeat.incarnation();
                peer(to).heartbeatNanos.put(heartbeat.sequence(), nowNanos());
                peer(to).heartbeatNanos.remove(heartbeat.sequence() - HEARTBEATS_KEPT);
            }
            case Message.BetweenNodes(NodeMessage.HeartbeatAnswer answer) when answer.renews() ->
                    peer(to).given = new Lease(answer.leaderIncarnation(), nowNanos());
            case Message.Replication(var group, GroupMessage.Accepted accepted) -> {
                FollowerState known = following(group);
                if (accepted.leaseIncarnation() != 0 && accepted.ballot().equals(known.leader)) {
                    known.countedIn = known.leader;
                    known.countedIncarnation = known.leaderIncarnation;
                }
            }
            default -> {}
        }
    }

    @Override
    public void written(GroupId group, ReplicaRecord record) {
        if (record instanceof ReplicaRecord.Dropped) {
            recovered.remove(group);
            followed.remove(group);
        } else if (record instanceof ReplicaRecord.Progress(GroupRecord.Promised(Ballot ballot))) {
            FollowerState known = following(group);
            boolean isElected = !ballot.isAbove(known.leader);
            boolean hasJustRestarted =
                    recovered.contains(group) && nowNanos() - startedNanos < leaseNanos;
            if (!isElected && (hasJustRestarted || isBound(known, ballot.owner()))) {
                violations.add(
                        Property.GRANTS,
                        "%s promises ballot %s of group %s while a lease may run"
                                .formatted(node.name(), ballot, group));
            }
            known.countedIn = Ballot.NONE;
        }
    }

    private boolean isBound(FollowerState known, NodeId candidate) {
        if (!known.countedIn.isAbove(known.steppedDown)
                || known.countedIn.owner().equals(candidate)) {
            return false;
        }
        Peer holder = peer(known.countedIn.owner());
        Lease given = holder.given;
        return given != null
                && given.incarnation() == known.countedIncarnation
                && holder.incarnation == known.countedIncarnation
                && nowNanos() - given.sinceNanos() < leaseNanos;
    }

    @Override
    public void observed(ReplicaStatus replica) {
        if (!replica.serves()) {
            return;
        }
        var ballot = new NodeMessage.GroupBallot(replica.group(), replica.leaderBallot());
        if (!Quorums.agree(
                replica.configuration(),
                member -> member.equals(node.id()) || grants(peer(member), ballot))) {
            violations.add(
                    Property.GRANTS,
                    "%s serves group %s in ballot %s without the leases of a quorum"
                            .formatted(node.name(), ballot.group(), ballot.ballot()));
        }
    }

    private boolean grants(Peer peer, NodeMessage.GroupBallot ballot) {
        Lease received = peer.received;
        return received != null
                && nowNanos() - received.sinceNanos() <= trustedNanos
                && peer.countedIn.getOrDefault(ballot, 0L) >= received.incarnation()
                && peer.withdrawn.getOrDefault(ballot, 0L) < received.incarnation();
    }
}
