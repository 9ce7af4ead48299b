package dev.stator.replication;

import java.util.List;

/**
 * A heartbeat or its answer, which carries the lease for all groups of two nodes. An idle group
 * adds nothing to it.
 */
public sealed interface NodeMessage {

    /** Identifies one leadership of a group. */
    record GroupBallot(GroupId group, Ballot ballot) {}

    /**
     * A sign of life, sent whether or not the nodes share a leader.
     *
     * @param incarnation of the sender
     * @param sequence rises by one with each heartbeat of the sender to this receiver
     * @param lastAnswerSeen the highest number of an answer that the sender has processed
     * @param steppedDown groups that the sender led and leads no more; repeated until answered
     */
    record Heartbeat(
            long incarnation, long sequence, long lastAnswerSeen, List<GroupBallot> steppedDown)
            implements NodeMessage {}

    /**
     * Renews the sender's lease to the receiver, for all groups that it covers.
     *
     * @param incarnation of the sender
     * @param leaderIncarnation of the node that sent the heartbeat
     * @param sequence of the heartbeat that is answered
     * @param number rises by one with each answer of the sender to this receiver
     * @param renews whether leases are renewed; false if the withdrawn groups do not fit in one
     *     answer
     * @param withdrawn groups whose promise to the receiver no longer stands; repeated until seen
     */
    record HeartbeatAnswer(
            long incarnation,
            long leaderIncarnation,
            long sequence,
            long number,
            boolean renews,
            List<GroupBallot> withdrawn)
            implements NodeMessage {}
}
