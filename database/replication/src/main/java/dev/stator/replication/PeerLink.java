package dev.stator.replication;

import dev.stator.replication.NodeMessage.GroupBallot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The heartbeats between this node and one peer, and the leases in both directions. {@link Leases}
 * describes the protocol.
 *
 * <p>The link also detects two partial failures. It is <em>one-way</em> if the peer's heartbeats
 * arrive, but the answers do not reach the peer in time. It is <em>flapping</em> if it has recently
 * lost messages or stalled twice.
 */
final class PeerLink {
    /** Groups named in one heartbeat or answer at most; more wait for the next one. */
    static final int GROUPS_PER_MESSAGE_MAX = 256;

    /** An incarnation of a node answers fewer heartbeats than this power of two. */
    private static final int ANSWER_NUMBER_BITS = 40;

    /** Heartbeats whose sending time is remembered; an older answer renews nothing. */
    private static final int HEARTBEATS_REMEMBERED = 64;

    /**
     * The link is one-way if the peer keeps sending, but gets no timely answer for more heartbeats
     * than this.
     */
    static final int MISSED_MAX = 5;

    /** With more answers in flight, each arrives after the lease that it grants has expired. */
    private static final int ANSWERS_IN_FLIGHT_MAX = 3;

    /**
     * A link stays one-way for this many heartbeats, even if it flaps. By then the peer's lease has
     * expired and other leaders are elected.
     */
    static final int ONE_WAY_HEARTBEATS_MIN = 10;

    /** A link flaps while it has broken twice within this time. */
    static final long FLAP_NANOS = 10_000_000_000L;

    /**
     * An answer that arrives after this many later heartbeats were sent shows a stall of about one
     * lease.
     */
    static final int STALLED_HEARTBEATS = 5;

    final NodeId node;

    /** The size of all groups' entries that the peer has not acknowledged yet. */
    long inFlightBytes;

    /** Whether the peer was removed from the cluster. */
    private boolean isRemoved;

    /** The peer's latest known incarnation, or zero before its first message. */
    private long peerIncarnation;

    private long lastContactNanos;
    private boolean hasContact;

    private long nextSequence = 1;
    private final long[] sentAtNanos = new long[HEARTBEATS_REMEMBERED];
    private long lastAnswerSeen;
    private long answeredSequence;

    /**
     * The heartbeats sent since the peer last got a timely answer. One counts only if the peer was
     * answered since the previous one, so a pause or a failure of both directions adds nothing.
     */
    private long missed;

    private long answerSeenByPeer;

    private boolean isAnsweredSinceHeartbeat;
    private long oneWayUntilSequence;

    /**
     * Whether the peer's current incarnation has answered. Heartbeats from before its start do not
     * count as lost.
     */
    private boolean hasAnswered;

    private boolean wasStalled;

    /** How often answers have shown lost messages or a stall, counted up to two. */
    private int breaks;

    private long lastBreakNanos;
    private long earlierBreakNanos;

    private long nextAnswerNumber;
    private long nextHeartbeatAtNanos = Long.MIN_VALUE;

    /**
     * When the peer's lease to this node expires, on this node's clock. Valid only if {@link
     * #leaseHeld}.
     */
    private long leaseUntilNanos;

    private boolean leaseHeld;

    /** When the answer arrived that began the lease. A timely renewal does not change it. */
    private long leaseSinceNanos;

    /**
     * When this node's lease to the peer expires, on this node's clock. Valid only if {@link
     * #granted}.
     */
    private long grantedUntilNanos;

    private boolean granted;

    /**
     * The groups that this node no longer leads, each with the first heartbeat that named it, or
     * zero.
     */
    private final Map<GroupBallot, Long> steppedDown = new LinkedHashMap<>();

    /**
     * The groups whose promise to the peer no longer stands, each with the first answer that named
     * it, or zero.
     */
    private final Map<GroupBallot, Long> withdrawn = new LinkedHashMap<>();

    /**
     * @param incarnation this node's. Its answers are numbered above those of all earlier
     *     incarnations, so a delayed heartbeat cannot acknowledge them
     */
    PeerLink(NodeId node, long incarnation) {
        this.node = node;
        this.nextAnswerNumber = (incarnation << ANSWER_NUMBER_BITS) + 1;
    }

    long peerIncarnation() {
        return peerIncarnation;
    }

    /**
     * Records a message from the peer. Returns false if it is from an earlier incarnation, and must
     * be ignored.
     */
    boolean onContact(long incarnation, long nowNanos) {
        if (incarnation < peerIncarnation) {
            return false;
        }
        if (incarnation > peerIncarnation) {
            peerIncarnation = incarnation;
            leaseHeld = false;
            nextHeartbeatAtNanos = Long.MIN_VALUE; // A leader may need the peer's lease at once.
            lastAnswerSeen = 0;
            missed = 0;
            oneWayUntilSequence = 0;
            hasAnswered = false;
            // Withdrawn groups stay: this incarnation may have led them, if its Accept arrived
            // first.
        }
        hasContact = true;
        lastContactNanos = nowNanos;
        return true;
    }

    boolean hasContactWithin(long nanos, long nowNanos) {
        return hasContact && nowNanos - lastContactNanos < nanos;
    }

    /**
     * Returns whether the peer has made contact within the timeout, and the link is not one-way.
     */
    boolean isUp(long timeoutNanos, long nowNanos) {
        return hasContactWithin(timeoutNanos, nowNanos) && !isOneWay();
    }

    private boolean isOneWay() {
        return missed > MISSED_MAX || nextSequence <= oneWayUntilSequence;
    }

    boolean isFlapping(long nowNanos) {
        return breaks == 2 && nowNanos - earlierBreakNanos < FLAP_NANOS;
    }

    /** Stays true for 10 s after the last break, by when a leader has asked a member again. */
    boolean hasFlappedRecently(long nowNanos) {
        return isFlapping(lastBreakNanos) && nowNanos - lastBreakNanos < FLAP_NANOS;
    }

    /** Sets whether the peer is in the cluster's list of nodes. */
    void setListed(boolean isListed) {
        isRemoved = !isListed;
        if (isRemoved) {
            steppedDown.clear();
        }
    }

    /** Returns whether the peer is both removed and unreachable, so that nothing is sent to it. */
    boolean isRetired(long timeoutNanos, long nowNanos) {
        return isRemoved && !hasContactWithin(timeoutNanos, nowNanos);
    }

    /** Returns whether a heartbeat before the latest one still lacks its answer. */
    boolean answersLate() {
        return answeredSequence < nextSequence - 2;
    }

    boolean heartbeatDue(long nowNanos) {
        return nextHeartbeatAtNanos == Long.MIN_VALUE || nowNanos - nextHeartbeatAtNanos >= 0;
    }

    /** Returns the time until the next heartbeat is due, or the peer times out. */
    long idleNanos(long timeoutNanos, long nowNanos) {
        if (heartbeatDue(nowNanos)) {
            return 0;
        }
        long toHeartbeat = nextHeartbeatAtNanos - nowNanos;
        return hasContactWithin(timeoutNanos, nowNanos)
                ? Math.min(toHeartbeat, lastContactNanos + timeoutNanos - nowNanos)
                : toHeartbeat;
    }

    /**
     * Creates a heartbeat. The next one is due at the clock's next multiple of the interval. Nodes
     * that share a clock therefore send together, and an idle process wakes once for all of them.
     */
    NodeMessage.Heartbeat heartbeat(long incarnation, long nowNanos, long everyNanos) {
        nextHeartbeatAtNanos = nowNanos + everyNanos - Math.floorMod(nowNanos, everyNanos);
        long sequence = nextSequence++;
        if (isAnsweredSinceHeartbeat && ++missed == MISSED_MAX + 1) {
            oneWayUntilSequence = sequence + ONE_WAY_HEARTBEATS_MIN;
        }
        isAnsweredSinceHeartbeat = false;
        sentAtNanos[(int) (sequence % HEARTBEATS_REMEMBERED)] = nowNanos;
        return new NodeMessage.Heartbeat(
                incarnation, sequence, lastAnswerSeen, nextToSend(steppedDown, sequence));
    }

    /** Returns the groups that fit into one message, and records which message first named each. */
    private static List<GroupBallot> nextToSend(Map<GroupBallot, Long> groups, long sequence) {
        if (groups.isEmpty()) {
            return List.of();
        }
        List<GroupBallot> taken = new ArrayList<>();
        for (Map.Entry<GroupBallot, Long> group : groups.entrySet()) {
            if (taken.size() == GROUPS_PER_MESSAGE_MAX) {
                break;
            }
            if (group.getValue() == 0) {
                group.setValue(sequence);
            }
            taken.add(group.getKey());
        }
        return taken;
    }

    private static void dropAcknowledged(Map<GroupBallot, Long> groups, long upToSequence) {
        Iterator<Long> sequences = groups.values().iterator();
        while (sequences.hasNext()) {
            long sequence = sequences.next();
            if (sequence == 0 || sequence > upToSequence) {
                return; // Groups are named in their order, so the rest was named no earlier.
            }
            sequences.remove();
        }
    }

    void stepDown(GroupBallot group) {
        if (!isRemoved) {
            steppedDown.putIfAbsent(group, 0L);
        }
    }

    void withdraw(GroupBallot group) {
        withdrawn.putIfAbsent(group, 0L);
    }

    /**
     * Answers a heartbeat. If the answer names all withdrawn groups, it renews the lease: until
     * that expires, no covered group may promise another node's ballot. A peer on a one-way link
     * gets no lease. It could not use it, and its groups could not elect another leader.
     */
    NodeMessage.HeartbeatAnswer answer(
            NodeMessage.Heartbeat heartbeat, long incarnation, long grantedUntil) {
        dropAcknowledged(withdrawn, heartbeat.lastAnswerSeen());
        isAnsweredSinceHeartbeat = true;
        if (heartbeat.lastAnswerSeen() > answerSeenByPeer) {
            answerSeenByPeer = heartbeat.lastAnswerSeen();
            missed = nextAnswerNumber - 1 - answerSeenByPeer <= ANSWERS_IN_FLIGHT_MAX ? 0 : missed;
        }
        long number = nextAnswerNumber++;
        boolean renews = withdrawn.size() <= GROUPS_PER_MESSAGE_MAX && !isOneWay();
        if (renews && (!granted || grantedUntil - grantedUntilNanos > 0)) {
            granted = true;
            grantedUntilNanos = grantedUntil;
        }
        return new NodeMessage.HeartbeatAnswer(
                incarnation,
                heartbeat.incarnation(),
                heartbeat.sequence(),
                number,
                renews,
                nextToSend(withdrawn, number));
    }

    /**
     * Handles the answer to a heartbeat. The caller must have processed its withdrawn groups first.
     */
    void onAnswer(NodeMessage.HeartbeatAnswer answer, long leaderLeaseNanos, long nowNanos) {
        long sequence = answer.sequence();
        dropAcknowledged(steppedDown, sequence);
        if (sequence > answeredSequence) {
            countBreak(sequence, nowNanos);
            answeredSequence = sequence;
        }
        lastAnswerSeen = Math.max(lastAnswerSeen, answer.number());
        boolean remembered =
                sequence < nextSequence && sequence >= nextSequence - HEARTBEATS_REMEMBERED;
        if (answer.renews() && remembered) {
            long sent = sentAtNanos[(int) (sequence % HEARTBEATS_REMEMBERED)];
            long until = sent + leaderLeaseNanos;
            if (!leaseHeld || nowNanos - leaseUntilNanos >= 0) {
                leaseSinceNanos = nowNanos; // The arrival counts, because answers may be delayed.
            }
            if (!leaseHeld || until - leaseUntilNanos > 0) {
                leaseHeld = true;
                leaseUntilNanos = until;
            }
        }
    }

    /** A stall is measured in heartbeats that were sent, so a pause of this node does not count. */
    private void countBreak(long sequence, long nowNanos) {
        boolean isStalled = nextSequence - 1 - sequence >= STALLED_HEARTBEATS;
        if (hasAnswered && (sequence > answeredSequence + 1 || (isStalled && !wasStalled))) {
            breaks = Math.min(breaks + 1, 2);
            earlierBreakNanos = lastBreakNanos;
            lastBreakNanos = nowNanos;
        }
        wasStalled = isStalled;
        hasAnswered = true;
    }

    /**
     * Returns whether the next heartbeat should follow an answer at once, because either side has
     * more groups to name than a message takes. Only the latest heartbeat has such a successor.
     */
    boolean hasMoreToSend(NodeMessage.HeartbeatAnswer answer) {
        boolean isPartial = !answer.renews() && answer.withdrawn().size() == GROUPS_PER_MESSAGE_MAX;
        return answer.sequence() == nextSequence - 1
                && (isPartial || steppedDown.size() > GROUPS_PER_MESSAGE_MAX);
    }

    /**
     * Returns whether this node holds a lease from this incarnation of the peer; false for zero.
     */
    boolean holdsLease(long incarnation, long nowNanos) {
        return incarnation != 0
                && peerIncarnation == incarnation
                && leaseHeld
                && leaseUntilNanos - nowNanos > 0;
    }

    /**
     * Returns whether this incarnation has granted a lease for a heartbeat that was sent after a
     * time.
     */
    boolean hasGrantedSince(long sinceNanos, long incarnation, long leaderLeaseNanos) {
        return peerIncarnation == incarnation
                && leaseHeld
                && leaseUntilNanos - leaderLeaseNanos - sinceNanos > 0;
    }

    /** Returns whether the lease, which must be held, has lasted this long without a break. */
    boolean leaseUnbrokenFor(long nanos, long nowNanos) {
        return nowNanos - leaseSinceNanos >= nanos;
    }

    /** Returns when the latest lease began. The value changes after each break. */
    long leaseSinceNanos() {
        return leaseSinceNanos;
    }

    /** Returns whether the latest lease began after this time. */
    boolean leaseBeganAfter(long nanos) {
        return leaseSinceNanos - nanos > 0;
    }

    boolean grants(long nowNanos) {
        return granted && grantedUntilNanos - nowNanos > 0;
    }
}
