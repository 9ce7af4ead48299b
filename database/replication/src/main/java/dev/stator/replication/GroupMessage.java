package dev.stator.replication;

import java.util.List;
import java.util.Optional;

/**
 * A message between the members of one replication group. Messages may be lost, delayed, duplicated
 * and reordered; each carries the ballot it belongs to, and a receiver that has promised a higher
 * one does not act on it.
 *
 * <p>An <em>incarnation</em> is one run of a node's process. Zero stands for none.
 */
public sealed interface GroupMessage {

    /** The ballot that the message belongs to. */
    Ballot ballot();

    /** Whether only a replica with a vote may answer it. */
    default boolean isForVoters() {
        return this instanceof PreVote || this instanceof Prepare || this instanceof Fetch;
    }

    /**
     * Returns the answer of a node that has no replica of the group. The node denies that it leads.
     * Otherwise a delayed message of its former replica could make a member follow the node for as
     * long as it is reachable.
     */
    default Optional<GroupMessage> answerWithoutReplica(NodeId node) {
        if (this instanceof Removed) {
            return Optional.of(new Left(ballot()));
        }
        return ballot().owner().equals(node)
                ? Optional.of(new Resigned(ballot()))
                : Optional.empty();
    }

    /**
     * Asks the other members whether they reach a leader, before the sender raises its ballot
     * (ATC'22, section 6.2).
     *
     * @param ballot the highest ballot that the sender has promised
     */
    record PreVote(Ballot ballot) implements GroupMessage {}

    /**
     * Answers a {@link PreVote}.
     *
     * @param leaderHealthy whether the sender reaches a leader of the group now, or is a healthy
     *     one
     */
    record PreVoteAnswer(Ballot ballot, boolean leaderHealthy) implements GroupMessage {}

    /**
     * Phase 1a.
     *
     * @param committedLsn the candidate's commit position. It only serves diagnosis; no receiver
     *     acts on it
     */
    record Prepare(Ballot ballot, long committedLsn) implements GroupMessage {}

    /**
     * Phase 1b: the sender accepts nothing below {@code ballot} any more. Its log is described by
     * its last entry; the candidate adopts the whole log of the acceptor whose last entry is the
     * highest.
     *
     * @param truncatedLsn the sender holds entries above this LSN only
     */
    record Promise(Ballot ballot, long lastLsn, Ballot lastBallot, long truncatedLsn)
            implements GroupMessage {}

    /**
     * The answer to a message that the sender cannot act on.
     *
     * @param ballot the ballot of the refused message
     * @param promised what the sender has promised; not above {@code ballot} where a lease is the
     *     reason
     * @param leaseHeld whether the sender has granted a lease, or may have before it restarted,
     *     which is still running
     */
    record Refusal(Ballot ballot, Ballot promised, boolean leaseHeld) implements GroupMessage {}

    /**
     * A candidate that holds a quorum of promises asks the best acceptor for entries from {@code
     * fromLsn} on.
     */
    record Fetch(Ballot ballot, long fromLsn) implements GroupMessage {}

    /**
     * Entries in answer to {@link Fetch}, in order and without holes.
     *
     * @param lastLsn the end of the sender's log; more is to be fetched while the entries end below
     *     it
     */
    record Fetched(Ballot ballot, long fromLsn, List<LogEntry> entries, long lastLsn)
            implements GroupMessage {}

    /**
     * Phase 2a, for any number of entries, even zero. The receiver appends them only on top of the
     * entry named by {@code previousLsn} and {@code previousBallot}.
     *
     * @param committedLsn the LSN up to which the log is committed
     * @param truncateLsn the LSN up to which the members may truncate their logs
     * @param incarnation the incarnation of the leader
     */
    record Accept(
            Ballot ballot,
            long previousLsn,
            Ballot previousBallot,
            List<LogEntry> entries,
            long committedLsn,
            long truncateLsn,
            long incarnation)
            implements GroupMessage {

        /**
         * Returns the message as a mere commit update, as if the leader had not sent the entries
         * yet.
         */
        public Accept withoutEntries() {
            return new Accept(
                    ballot,
                    previousLsn,
                    previousBallot,
                    List.of(),
                    committedLsn,
                    truncateLsn,
                    incarnation);
        }
    }

    /**
     * Phase 2b: the sender has on disk the leader's log up to {@code lsn}.
     *
     * @param committedLsn the LSN up to which the sender knows the log to be committed
     * @param flushedLsn the LSN up to which the sender's store holds the effects on disk
     * @param leaseIncarnation the incarnation of the sender, whose lease covers this group from now
     *     on; zero if it grants no lease
     */
    record Accepted(
            Ballot ballot, long lsn, long committedLsn, long flushedLsn, long leaseIncarnation)
            implements GroupMessage {}

    /**
     * The sender's log lacks the previous entry of an {@link Accept}.
     *
     * @param tryFromLsn the LSN from which the leader should resend, at most one above the sender's
     *     log; {@link #NO_LOG} if the sender has no usable log
     * @param flushedLsn the LSN that the sender's store has flushed. Without a log, the LSN that
     *     the sender must know to be committed before it votes
     */
    record Behind(Ballot ballot, long tryFromLsn, long flushedLsn) implements GroupMessage {
        /** In the place of an LSN: the sender needs a snapshot, or a start of its log. */
        public static final long NO_LOG = 0;
    }

    /**
     * The sender has no items, and goes on as a log replica: it takes entries and votes, but needs
     * a snapshot to lead and to serve reads.
     */
    record StoreEmpty(Ballot ballot) implements GroupMessage {}

    /**
     * Lets a log replica start its log above a committed entry. The replica has no log yet, or
     * lacks truncated entries.
     *
     * @param configuration the one in force at that entry
     */
    record LogStart(Ballot ballot, long lsn, Ballot lsnBallot, Configuration configuration)
            implements GroupMessage {}

    /**
     * The sender has lost its log, and with it what it promised, accepted and granted. It takes no
     * part until it is {@linkplain Readmission readmitted}.
     *
     * @param incarnation the sender's, which distinguishes this loss from a later one
     */
    record LogLost(Ballot ballot, long incarnation) implements GroupMessage {}

    /**
     * The receiver, whose log was lost, is a member again once it has a snapshot up to {@code lsn}
     * or further.
     *
     * @param incarnation of the receiver that this answers
     * @param lsn the end of the leader's log when all other members had confirmed the leader again
     */
    record Readmission(Ballot ballot, long incarnation, long lsn) implements GroupMessage {}

    /**
     * The receiver is no longer a member.
     *
     * @param ballot the ballot of a committed entry whose configuration excludes the receiver
     * @param lsn that entry's LSN
     */
    record Removed(Ballot ballot, long lsn) implements GroupMessage {}

    /** The answer to {@link Removed} of a node that has no replica of the group. */
    record Left(Ballot ballot) implements GroupMessage {}

    /**
     * The leader has given up its leadership durably: its lease is void, and the receiver may
     * become leader at once.
     */
    record Resigned(Ballot ballot) implements GroupMessage {}

    /**
     * Acts as {@link Resigned}, and names the next leader. Members forward it.
     *
     * @param successors in the order of their turns; the first starts an election at once
     */
    record LeadershipTransfer(Ballot ballot, List<NodeId> successors) implements GroupMessage {
        public LeadershipTransfer {
            successors = List.copyOf(successors);
        }

        public boolean isFor(NodeId node) {
            return successors.indexOf(node) == 0;
        }

        /** Returns the message that the first successor sends if it declines to lead. */
        LeadershipTransfer toNextSuccessor() {
            return new LeadershipTransfer(ballot, successors.subList(1, successors.size()));
        }
    }
}
