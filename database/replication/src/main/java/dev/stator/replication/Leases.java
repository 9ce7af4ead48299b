package dev.stator.replication;

import dev.stator.replication.NodeMessage.GroupBallot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The leases between one node and the others. All groups of a shard share them, so an idle group
 * costs no message.
 *
 * <p><b>Leases.</b> The answer to a heartbeat grants a lease. For its duration, on the granter's
 * clock, no group that the lease <em>covers</em> promises another node's ballot. A follower adds a
 * group to the lease by an {@code Accepted}, for one ballot. It removes the group by withdrawing it
 * in every answer until the leader has seen one. A leader holds a group's lease while a quorum,
 * itself included, covers the group and has answered a heartbeat that was sent at most one lease
 * ago.
 *
 * <p><b>Late messages are harmless.</b> A replica withdraws a group only after its lease has
 * expired, or after the leader has given up the ballot or been replaced. So an answer from before
 * the withdrawal grants nothing that the leader can still use, and a later answer names the group.
 * An answer that cannot name all withdrawn groups renews nothing. A new incarnation of either node
 * starts with no group covered.
 *
 * <p><b>A node that sends but does not receive</b> counts as unreachable. It still gets answers, or
 * two nodes that assumed this of each other would never recover.
 *
 * <p><b>After a restart</b> a node has forgotten the leases that it granted. So for one lease
 * duration its recovered replicas neither promise nor add their groups to a lease ({@link
 * #isInRestartWait}).
 *
 * <p>The shard's thread owns this object. The clocks of two machines are never compared.
 */
public final class Leases {
    private final NodeId self;
    private final long incarnation;
    private final Timing timing;
    private final long restartWaitEndNanos;
    private final SequencedMap<NodeId, PeerLink> links = new TreeMap<>();
    private Set<NodeId> slowNodes = Set.of();

    /**
     * @param incarnation higher than every earlier one of this node, and already durable
     * @param startedAtNanos a time since which the node has granted no lease
     */
    public Leases(
            NodeId self,
            long incarnation,
            Collection<NodeId> peers,
            Timing timing,
            long startedAtNanos) {
        this.self = self;
        this.incarnation = incarnation;
        this.timing = timing;
        this.restartWaitEndNanos = startedAtNanos + timing.leaseNanos();
        setNodes(peers);
    }

    /**
     * Sets the cluster's nodes. A removed node gets no more heartbeats once it is unreachable. Its
     * link is kept, so that delayed messages are still recognized.
     */
    public void setNodes(Collection<NodeId> nodes) {
        for (NodeId node : nodes) {
            if (!node.equals(self)) {
                link(node);
            }
        }
        links.forEach((node, link) -> link.setListed(nodes.contains(node)));
    }

    /** Sets the nodes that are much slower than the others. They are the last choice as leaders. */
    public void setSlowNodes(Set<NodeId> nodes) {
        slowNodes = nodes;
    }

    boolean isSlow(NodeId node) {
        return slowNodes.contains(node);
    }

    public long incarnation() {
        return incarnation;
    }

    Timing timing() {
        return timing;
    }

    /** Whether this node may still be bound by leases that it granted before it restarted. */
    boolean isInRestartWait(long nowNanos) {
        return nowNanos - restartWaitEndNanos < 0;
    }

    /** Returns whether this incarnation of a node has made contact within one lease duration. */
    boolean isReachable(NodeId peer, long peerIncarnation, long nowNanos) {
        PeerLink link = links.get(peer);
        return link != null
                && link.peerIncarnation() == peerIncarnation
                && link.isUp(timing.leaseNanos(), nowNanos);
    }

    /** Returns whether any incarnation of a node has made contact within one lease duration. */
    public boolean isReachable(NodeId peer, long nowNanos) {
        PeerLink link = links.get(peer);
        return link != null && link.isUp(timing.leaseNanos(), nowNanos);
    }

    /**
     * Returns whether a quorum of the members is reachable. For one lease duration after its start,
     * a node assumes so.
     */
    boolean reachesQuorum(Configuration configuration, long nowNanos) {
        List<NodeId> reachable = new ArrayList<>();
        for (Member member : configuration.all()) {
            if (member.node().equals(self) || isReachable(member.node(), nowNanos)) {
                reachable.add(member.node());
            }
        }
        return configuration.isQuorum(reachable) || isInRestartWait(nowNanos);
    }

    /** Returns whether the link to a node has recently broken and recovered more than once. */
    boolean isFlapping(NodeId peer, long nowNanos) {
        PeerLink link = links.get(peer);
        return link != null && link.isFlapping(nowNanos);
    }

    /** Returns whether more than one link flaps, which suggests that this node is the cause. */
    public boolean isFlapping(long nowNanos) {
        int flapping = 0;
        for (PeerLink link : links.values()) {
            flapping += link.isFlapping(nowNanos) ? 1 : 0;
        }
        return flapping > 1;
    }

    /** Returns whether this node has a quorum without the members whose links flap. */
    public boolean hasStableQuorum(Configuration configuration, long nowNanos) {
        return configuration.isQuorum(
                configuration.all().stream()
                        .map(Member::node)
                        .filter(node -> !isFlapping(node, nowNanos))
                        .toList());
    }

    /**
     * Returns whether a member is unresponsive or slow or its link flaps, while members with items
     * form a quorum without it. It may never catch up, so writers are not slowed for it.
     */
    public boolean isDispensable(NodeId peer, Configuration configuration, long nowNanos) {
        return !isStable(peer, nowNanos)
                && configuration.isQuorum(
                        configuration.all().stream()
                                .map(Member::node)
                                .filter(node ->
                                        configuration.mayLead(node) && isStable(node, nowNanos))
                                .toList());
    }

    private boolean isStable(NodeId node, long nowNanos) {
        return node.equals(self)
                || (isReachable(node, nowNanos) && !isFlapping(node, nowNanos) && !isSlow(node));
    }

    /**
     * Returns whether this node's lease to an incarnation of another node is still valid. It ends
     * as soon as a later incarnation makes contact.
     */
    boolean grants(NodeId peer, long peerIncarnation, long nowNanos) {
        PeerLink link = links.get(peer);
        return link != null && link.peerIncarnation() <= peerIncarnation && link.grants(nowNanos);
    }

    /** Returns a node's incarnation, or zero if the node is unreachable. */
    public long reachableIncarnation(NodeId peer, long nowNanos) {
        return isReachable(peer, nowNanos) ? latestIncarnation(peer) : 0;
    }

    /** Returns a node's latest known incarnation, or zero before its first message. */
    long latestIncarnation(NodeId peer) {
        PeerLink link = links.get(peer);
        return link == null ? 0 : link.peerIncarnation();
    }

    /**
     * Returns whether this node has held a lease from an incarnation of another node for two lease
     * durations without a break. By then a leader has resent all lost messages. A flapping link
     * does not count, because it can lose every retry and still keep the lease.
     */
    boolean isConnected(NodeId peer, long peerIncarnation, long nowNanos) {
        PeerLink link = links.get(peer);
        return link != null
                && link.holdsLease(peerIncarnation, nowNanos)
                && link.leaseUnbrokenFor(2 * timing.leaseNanos(), nowNanos)
                && !link.hasFlappedRecently(nowNanos);
    }

    /**
     * Returns since when messages have gone in both directions to another node. If the value
     * changes, messages to that node may have been lost, even if its own kept arriving.
     */
    public long connectedSinceNanos(NodeId peer) {
        PeerLink link = links.get(peer);
        return link == null ? 0 : link.leaseSinceNanos();
    }

    /** Returns the link to a node, and creates it if necessary. */
    PeerLink link(NodeId peer) {
        return links.computeIfAbsent(peer, node -> new PeerLink(node, incarnation));
    }

    /**
     * Removes a group from the lease to its leader, because the promise no longer stands. The lease
     * must have expired, unless the leader has given up the ballot or been replaced.
     */
    void withdraw(NodeId leader, GroupId group, Ballot ballot) {
        PeerLink link = links.get(leader);
        if (link != null) {
            link.withdraw(new GroupBallot(group, ballot));
        }
    }

    /**
     * Notifies all other nodes, with the next heartbeats, that this node no longer leads the group.
     */
    void stepDown(GroupId group, Ballot ballot) {
        GroupBallot steppedDown = new GroupBallot(group, ballot);
        links.values().forEach(link -> link.stepDown(steppedDown));
    }

    /** Returns the time until the next heartbeat is due, or a node becomes unreachable. */
    public long idleNanos(long nowNanos) {
        long idleNanos = timing.heartbeatNanos();
        for (PeerLink link : links.values()) {
            if (!link.isRetired(timing.leaseNanos(), nowNanos)) {
                idleNanos = Math.min(idleNanos, link.idleNanos(timing.leaseNanos(), nowNanos));
            }
        }
        return idleNanos;
    }

    /** Returns whether a reachable node answers late, so that more messages may cost a lease. */
    public boolean isCongested(long nowNanos) {
        for (PeerLink link : links.values()) {
            if (link.answersLate() && link.isUp(timing.leaseNanos(), nowNanos)) {
                return true;
            }
        }
        return false;
    }

    /** Sends the heartbeats that are due. */
    public void onTick(long nowNanos, BiConsumer<NodeId, NodeMessage> send) {
        for (PeerLink link : links.values()) {
            if (link.heartbeatDue(nowNanos) && !link.isRetired(timing.leaseNanos(), nowNanos)) {
                send.accept(
                        link.node, link.heartbeat(incarnation, nowNanos, timing.heartbeatNanos()));
            }
        }
    }

    /** Receives the updates about single groups that heartbeats and their answers carry. */
    public interface GroupListener {
        /** The leader of the group has given up the ballot. */
        void steppedDown(GroupBallot group);

        /** The follower's promise for the ballot, which this node owns, no longer stands. */
        void withdrawn(NodeId follower, GroupBallot group);
    }

    /** Handles a message from another node. Unknown nodes are ignored. */
    public void onMessage(
            NodeId from,
            NodeMessage message,
            long nowNanos,
            BiConsumer<NodeId, NodeMessage> send,
            GroupListener listener) {
        PeerLink link = links.get(from);
        if (link == null) {
            return;
        }
        switch (message) {
            case NodeMessage.Heartbeat heartbeat -> {
                if (link.onContact(heartbeat.incarnation(), nowNanos)) {
                    heartbeat.steppedDown().forEach(listener::steppedDown);
                    long grantedUntil = nowNanos + timing.leaseNanos();
                    send.accept(from, link.answer(heartbeat, incarnation, grantedUntil));
                }
            }
            case NodeMessage.HeartbeatAnswer answer -> {
                if (answer.leaderIncarnation() == incarnation
                        && link.onContact(answer.incarnation(), nowNanos)) {
                    answer.withdrawn().forEach(group -> listener.withdrawn(from, group));
                    link.onAnswer(answer, timing.leaderLeaseNanos(), nowNanos);
                    if (link.hasMoreToSend(answer)) {
                        send.accept(
                                from,
                                link.heartbeat(incarnation, nowNanos, timing.heartbeatNanos()));
                    }
                }
            }
        }
    }

    NodeId self() {
        return self;
    }
}
