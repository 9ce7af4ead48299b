package dev.stator.replication;

import java.util.List;
import java.util.Optional;

/**
 * What members of one replication group say to each other. Messages may be lost, delayed, repeated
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
     * What a node answers that has no replica of the group, or none any more: it leads in no
     * ballot. Else a member that has a late message of the replica that led would take it for its
     * leader as long as it hears the node.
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
     * A member that has not heard from the leader asks the others before it starts an election
     * (ATC'22, section 6.2).
     *
     * @param ballot the highest ballot that the asker has promised
     */
    record PreVote(Ballot ballot) implements GroupMessage {}

    /**
     * Answers an {@link PreVote}.
     *
     * @param leaderHealthy whether the sender hears a leader of the group now, or is a healthy one
     */
    record PreVoteAnswer(Ballot ballot, boolean leaderHealthy) implements GroupMessage {}

    /**
     * Phase 1a.
     *
     * @param committedLsn up to where the candidate knows the log to be committed; for whoever
     *     reads along, no receiver acts on it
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
     * Phase 2a, for any number of entries, none included. The receiver appends them only on top of
     * the entry named by {@code previousLsn} and {@code previousBallot}.
     *
     * @param committedLsn up to where the log is committed
     * @param truncateLsn up to where entries are no longer needed by the group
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

        /** The same as news alone, from a leader that has yet to send the entries. */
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
     * @param committedLsn up to where the sender knows the log to be committed
     * @param flushedLsn up to where the sender's store holds the effects on disk
     * @param leaseIncarnation the incarnation of the sender, which from now on counts this group
     *     into the lease that its heartbeat answers renew; zero where it grants none
     */
    record Accepted(
            Ballot ballot, long lsn, long committedLsn, long flushedLsn, long leaseIncarnation)
            implements GroupMessage {}

    /**
     * The sender's log does not hold the previous entry of an {@link Accept}.
     *
     * @param tryFromLsn the leader should go on from here; never above the sender's end of log + 1,
     *     and {@link #NO_LOG} where the sender has no log that could go on
     * @param flushedLsn up to where the sender's store holds the effects on disk; where it has no
     *     log, what it must know to be committed before it votes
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
     * The answer to a log replica that has no log yet, or lacks what was cut: its log goes on above
     * an entry that is committed.
     *
     * @param configuration in force at that entry
     */
    record LogStart(Ballot ballot, long lsn, Ballot lsnBallot, Configuration configuration)
            implements GroupMessage {}

    /**
     * The sender has lost its log, and with it what it promised, accepted and granted. It takes no
     * part until it is {@linkplain Readmission readmitted}.
     *
     * @param incarnation of the sender: a log that is lost again is another loss
     */
    record LogLost(Ballot ballot, long incarnation) implements GroupMessage {}

    /**
     * The receiver, whose log was lost, is a member again once it has a snapshot up to {@code lsn}
     * or further.
     *
     * @param incarnation of the receiver that this answers
     * @param lsn the end of the leader's log when all other members had confirmed the leader anew
     */
    record Readmission(Ballot ballot, long incarnation, long lsn) implements GroupMessage {}

    /**
     * The receiver is no member any more.
     *
     * @param ballot of an entry that is committed, and at which the configuration in force is
     *     without the receiver
     * @param lsn of that entry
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
     * Says the same as {@link Resigned}, and who is to lead next. Members pass it on.
     *
     * @param successors in the order of their turns; the first one campaigns at once
     */
    record LeadershipTransfer(Ballot ballot, List<NodeId> successors) implements GroupMessage {
        public LeadershipTransfer {
            successors = List.copyOf(successors);
        }

        public boolean isFor(NodeId node) {
            return successors.indexOf(node) == 0;
        }

        /** What the first successor says where it does not want to lead. */
        LeadershipTransfer toNextSuccessor() {
            return new LeadershipTransfer(ballot, successors.subList(1, successors.size()));
        }
    }
}
