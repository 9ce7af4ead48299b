package dev.stator.replication;

import dev.stator.replication.NodeMessage.GroupBallot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The leases between one node and the others, for all groups of one shard together.
 *
 * <p><b>What a lease is.</b> An answer to a heartbeat is the answerer's word that, for as long as a
 * lease lasts on its own clock, no group that it <em>counts in</em> promises a ballot of anybody
 * else. A replica counts a group in from the {@code Accepted} on that says so, for one ballot; it
 * counts it out by withdrawing it, which every later answer says until the leader has seen it. A
 * leader holds the lease of a group while a quorum, itself included, has counted the group in and
 * has answered a heartbeat that was sent no longer than a lease ago. So an answer renews only
 * groups whose promise still stands, and an idle group costs no message.
 *
 * <p><b>Why late messages do no harm.</b> A replica withdraws a group only after all it granted has
 * ended. An answer that was sent before the withdrawal and arrives after it speaks of a lease that
 * had ended by then; one sent after it names the group. An answer that cannot name all withdrawn
 * groups renews nothing. A new incarnation of either side starts with nothing counted in.
 *
 * <p><b>A node that sends and does not receive</b> counts as not heard, like one that is cut off.
 * It is still answered, or two nodes that took each other for deaf would do so for ever.
 *
 * <p><b>After a restart</b> a node does not remember what it granted: for one whole lease it
 * promises and counts in nothing ({@link #isInRestartWait}).
 *
 * <p>Single owner: the shard's thread. Clocks of two machines are never compared.
 */
public final class Leases {
    private final NodeId self;
    private final long incarnation;
    private final Timing timing;
    private final long restartWaitEndNanos;
    private final SequencedMap<NodeId, PeerLink> links = new TreeMap<>();

    /**
     * @param incarnation of this run of the node: above every earlier one, which the owner makes
     *     durable before
     * @param startedAtNanos the node has granted nothing since then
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
     * The cluster has these nodes from now on. Another one is sent nothing once it is silent. The
     * link to it stays: by that a message that is late is told from a new one.
     */
    public void setNodes(Collection<NodeId> nodes) {
        for (NodeId node : nodes) {
            if (!node.equals(self)) {
                link(node);
            }
        }
        links.forEach((node, link) -> link.setListed(nodes.contains(node)));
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

    /** Whether the given run of a node has been heard within a lease. */
    boolean isReachable(NodeId peer, long peerIncarnation, long nowNanos) {
        PeerLink link = links.get(peer);
        return link != null
                && link.peerIncarnation() == peerIncarnation
                && link.isUp(timing.leaseNanos(), nowNanos);
    }

    /** Whether any run of a node has been heard within a lease. */
    public boolean isReachable(NodeId peer, long nowNanos) {
        PeerLink link = links.get(peer);
        return link != null && link.isUp(timing.leaseNanos(), nowNanos);
    }

    /**
     * Whether so many of the members' nodes are heard that one of them can be elected. In its first
     * lease a node has not heard of all that are there, and takes them to be.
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

    /** Returns whether the link to a node has lately broken and healed more than once. */
    boolean isFlapping(NodeId peer, long nowNanos) {
        PeerLink link = links.get(peer);
        return link != null && link.isFlapping(nowNanos);
    }

    /** Returns whether more than one link flickers, which suggests that this node is the cause. */
    public boolean isFlapping(long nowNanos) {
        int flapping = 0;
        for (PeerLink link : links.values()) {
            flapping += link.isFlapping(nowNanos) ? 1 : 0;
        }
        return flapping > 1;
    }

    /** Returns whether this node has a quorum without the members whose links flicker. */
    public boolean hasStableQuorum(Configuration configuration, long nowNanos) {
        return configuration.isQuorum(
                configuration.all().stream()
                        .map(Member::node)
                        .filter(node -> !isFlapping(node, nowNanos))
                        .toList());
    }

    /**
     * Returns whether a member is silent or its link flickers, while members with items form a
     * quorum without it. It may never catch up, so writers are not slowed for it.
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
        return node.equals(self) || (isReachable(node, nowNanos) && !isFlapping(node, nowNanos));
    }

    /**
     * Whether a grant of this node to the given run of another one is still running. Once a later
     * run was heard, the earlier one relies on nothing any more.
     */
    boolean grants(NodeId peer, long peerIncarnation, long nowNanos) {
        PeerLink link = links.get(peer);
        return link != null && link.peerIncarnation() <= peerIncarnation && link.grants(nowNanos);
    }

    /** The run of a node that was heard within a lease; zero where none was. */
    public long reachableIncarnation(NodeId peer, long nowNanos) {
        return isReachable(peer, nowNanos) ? latestIncarnation(peer) : 0;
    }

    /** The latest run of a node that was heard of; zero before the first word. */
    long latestIncarnation(NodeId peer) {
        PeerLink link = links.get(peer);
        return link == null ? 0 : link.peerIncarnation();
    }

    /**
     * Whether messages have gone both ways between this node and the given run of another one, with
     * no lease's break for twice as long. Who leads has sent again by then what was lost before,
     * unless the link flickers: it may lose every attempt, and still keep the lease.
     */
    boolean isConnected(NodeId peer, long peerIncarnation, long nowNanos) {
        PeerLink link = links.get(peer);
        return link != null
                && link.holdsLease(peerIncarnation, nowNanos)
                && link.leaseUnbrokenFor(2 * timing.leaseNanos(), nowNanos)
                && !link.hasFlappedRecently(nowNanos);
    }

    /**
     * Since when messages go both ways between this node and another one. Where that changes they
     * did not for a while, though the other one may have been heard all the time: what was sent to
     * it may be lost.
     */
    public long connectedSinceNanos(NodeId peer) {
        PeerLink link = links.get(peer);
        return link == null ? 0 : link.leaseSinceNanos();
    }

    /** What there is between this node and another one, which is known from now on. */
    PeerLink link(NodeId peer) {
        return links.computeIfAbsent(peer, node -> new PeerLink(node, incarnation));
    }

    /** The group's promise to the leader no longer stands; its grant must have ended. */
    void withdraw(NodeId leader, GroupId group, Ballot ballot) {
        PeerLink link = links.get(leader);
        if (link != null) {
            link.withdraw(new GroupBallot(group, ballot));
        }
    }

    /** This node leads the group no more, whoever took it for the leader. */
    void stepDown(GroupId group, Ballot ballot) {
        GroupBallot steppedDown = new GroupBallot(group, ballot);
        links.values().forEach(link -> link.stepDown(steppedDown));
    }

    /** How long it is until the next heartbeat is due, or a node that is heard counts as silent. */
    public long idleNanos(long nowNanos) {
        long idleNanos = timing.heartbeatNanos();
        for (PeerLink link : links.values()) {
            if (!link.isRetired(timing.leaseNanos(), nowNanos)) {
                idleNanos = Math.min(idleNanos, link.idleNanos(timing.leaseNanos(), nowNanos));
            }
        }
        return idleNanos;
    }

    /**
     * Returns whether a node that is heard answers late, so that more messages may cost a lease.
     */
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

    /** What messages between nodes mean to groups. */
    public interface GroupListener {
        /** The leader of the group has given up the ballot. */
        void steppedDown(GroupBallot group);

        /** The follower's promise for the ballot, which this node owns, no longer stands. */
        void withdrawn(NodeId follower, GroupBallot group);
    }

    /** Takes a message of another node; one of a node that is not known is ignored. */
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
