package dev.stator.replication;

import dev.stator.replication.NodeMessage.GroupBallot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What one node keeps of another one: when it was heard, the lease it has granted, and the lease
 * granted to it.
 */
final class PeerLink {
    /** Groups named in one heartbeat or answer at most; more wait for the next one. */
    static final int GROUPS_PER_MESSAGE_MAX = 256;

    /** A run of a node answers fewer heartbeats than this power of two. */
    private static final int ANSWER_NUMBER_BITS = 40;

    /** Heartbeats whose sending time is remembered; an older answer renews nothing. */
    private static final int HEARTBEATS_REMEMBERED = 64;

    /** A peer is deaf if it is heard and gets no answer in time for more heartbeats than this. */
    static final int MISSED_MAX = 5;

    /** With more answers under way, they arrive when the lease that they grant has ended. */
    private static final int ANSWERS_IN_FLIGHT_MAX = 3;

    /** It stays so until its grant has ended and others are elected, even if its links flicker. */
    static final int ONE_WAY_HEARTBEATS_MIN = 10;

    /** A link flickers while it has broken twice within this time. */
    static final long FLAP_NANOS = 10_000_000_000L;

    /** An answer that so many later heartbeats have left before shows a stall of about a lease. */
    static final int STALLED_HEARTBEATS = 5;

    final NodeId node;

    /** Of the entries of all groups that were sent to the peer, and are not confirmed yet. */
    long inFlightBytes;

    /** The cluster has the node no more. */
    private boolean isRemoved;

    /** The latest incarnation heard of; zero before the first word. */
    private long peerIncarnation;

    private long lastContactNanos;
    private boolean hasContact;

    private long nextSequence = 1;
    private final long[] sentAtNanos = new long[HEARTBEATS_REMEMBERED];
    private long lastAnswerSeen;
    private long answeredSequence;

    /**
     * Our heartbeats since the peer last got an answer in time, before each of which it was sent
     * one. So neither a pause nor a cut of both directions counts.
     */
    private long missed;

    private long answerSeenByPeer;

    private boolean isAnsweredSinceHeartbeat;
    private long oneWayUntilSequence;

    /** Whether the peer's present run has answered. What was sent before its start is no loss. */
    private boolean hasAnswered;

    private boolean wasStalled;

    /** When answers last showed that the link had lost messages or had stalled, up to twice. */
    private int breaks;

    private long lastBreakNanos;
    private long earlierBreakNanos;

    private long nextAnswerNumber;
    private long nextHeartbeatAtNanos = Long.MIN_VALUE;

    /**
     * Until when the peer's grant to us holds, on our clock; meaningful only where {@link
     * #leaseHeld}.
     */
    private long leaseUntilNanos;

    private boolean leaseHeld;

    /** When the answer came that began it; renewed before it ends it goes on. */
    private long leaseSinceNanos;

    /**
     * Until when our grant to the peer binds us, on our clock; meaningful only where {@link
     * #granted}.
     */
    private long grantedUntilNanos;

    private boolean granted;

    /**
     * Groups that we led and lead no more, with the sequence that first told the peer; zero: not
     * told yet.
     */
    private final Map<GroupBallot, Long> steppedDown = new LinkedHashMap<>();

    /** Groups whose promise to the peer no longer stands, likewise, by the number of the answer. */
    private final Map<GroupBallot, Long> withdrawn = new LinkedHashMap<>();

    /**
     * @param incarnation of this node. Its answers are numbered from above those of every earlier
     *     run: a late heartbeat that acknowledges answers of an earlier run acknowledges none of
     *     this one.
     */
    PeerLink(NodeId node, long incarnation) {
        this.node = node;
        this.nextAnswerNumber = (incarnation << ANSWER_NUMBER_BITS) + 1;
    }

    long peerIncarnation() {
        return peerIncarnation;
    }

    /**
     * @return false where the message comes from an earlier run of the peer and is to be ignored
     */
    boolean onContact(long incarnation, long nowNanos) {
        if (incarnation < peerIncarnation) {
            return false;
        }
        if (incarnation > peerIncarnation) {
            peerIncarnation = incarnation;
            leaseHeld = false;
            nextHeartbeatAtNanos = Long.MIN_VALUE; // A leader may need its grant.
            lastAnswerSeen = 0;
            missed = 0;
            oneWayUntilSequence = 0;
            hasAnswered = false;
            // What was withdrawn stays: this very run may have led in it, its Accept came first.
        }
        hasContact = true;
        lastContactNanos = nowNanos;
        return true;
    }

    boolean hasContactWithin(long nanos, long nowNanos) {
        return hasContact && nowNanos - lastContactNanos < nanos;
    }

    /** Returns whether the peer is heard, and is not deaf. */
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

    /** Whether the cluster has the node, from now on. */
    void setListed(boolean isListed) {
        isRemoved = !isListed;
        if (isRemoved) {
            steppedDown.clear();
        }
    }

    /** Whether the cluster has the node no more, and it is silent: nothing is sent to it. */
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

    /** Until the next heartbeat is due, or the peer was heard no more for so long. */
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
     * The next one is due where the clock shows a multiple of the interval, which is never later
     * than an interval from now: nodes that share a clock then work at the same moments, and an
     * idle process is woken once for all of them.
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

    /** Names up to the bound of groups, and notes when each was named first. */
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
     * Answers a heartbeat of the peer. Where the answer names all that was withdrawn, the grant to
     * the peer is renewed with it: from now on and until it ends, no group that counts into it may
     * promise anybody else. A deaf peer gets no grant: it cannot use one, and would keep its groups
     * from electing another leader.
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
     * Takes the peer's answer to one of our heartbeats; what it withdraws has been acted on before.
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
                leaseSinceNanos = nowNanos; // However old the heartbeat: answers may be held up.
            }
            if (!leaseHeld || until - leaseUntilNanos > 0) {
                leaseHeld = true;
                leaseUntilNanos = until;
            }
        }
    }

    /** A stall is measured in heartbeats that were sent, so a pause of this node is none. */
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

    /** Whether this node holds the grant of the given run of the peer; zero is none. */
    boolean holdsLease(long incarnation, long nowNanos) {
        return incarnation != 0
                && peerIncarnation == incarnation
                && leaseHeld
                && leaseUntilNanos - nowNanos > 0;
    }

    /** The same, where the heartbeat that the peer has answered was sent after a time. */
    boolean hasGrantedSince(long sinceNanos, long incarnation, long leaderLeaseNanos) {
        return peerIncarnation == incarnation
                && leaseHeld
                && leaseUntilNanos - leaderLeaseNanos - sinceNanos > 0;
    }

    /** Of a lease that is held. */
    boolean leaseUnbrokenFor(long nanos, long nowNanos) {
        return nowNanos - leaseSinceNanos >= nanos;
    }

    /** When the present lease, or else the last one, began; another time after each break. */
    long leaseSinceNanos() {
        return leaseSinceNanos;
    }

    /** The same for one that began after this time. */
    boolean leaseBeganAfter(long nanos) {
        return leaseSinceNanos - nanos > 0;
    }

    boolean grants(long nowNanos) {
        return granted && grantedUntilNanos - nowNanos > 0;
    }
}
