package dev.stator.replication;

/**
 * Where a replication group's effects go. Calls are made by the group's owner thread from within
 * the call that caused them; none may give the group an event.
 */
public interface GroupPort {

    void send(NodeId to, GroupMessage message);

    /**
     * Appends a record to the WAL. Records of one group become durable in the order of these calls;
     * the owner reports it by {@link ReplicationGroup#onPersisted}, counting the records of this
     * group from 1 on.
     */
    void persist(GroupRecord record);

    /** Returns the pages that the logs of the owner thread share. */
    LogPages pages();

    /** The entry is committed; called once for each LSN since the start, in order. */
    void committed(LogEntry entry);

    /** Returns whether the store has room for more of the entries that a start has found. */
    boolean storeKeepsUp();

    /**
     * This replica leads. It serves once the entry at {@code ballotStartLsn} is applied and while
     * it holds a lease.
     */
    void leadershipGained(Ballot ballot, long ballotStartLsn);

    /**
     * This replica leads no more; of what it proposed and has not seen committed, the outcome is
     * unknown.
     */
    void leadershipLost(Ballot ballot);

    /** This replica leads, and other members than before are committed. */
    void membersChanged();

    /**
     * This replica is no member any more. All that it has may go but for these two, which it needs
     * where it {@linkplain ReplicationGroup#join comes back}.
     *
     * @param promised NONE where it had no vote yet
     * @param lsn of the configuration without it
     */
    void removed(Ballot promised, long lsn);

    /** This replica has a log from now on, and no items, whatever it had. */
    void logStarted();

    /** A member whose node is heard does not answer: perhaps it is not there any more. */
    void unanswered(NodeId member);

    /**
     * The log is to be cut up to an LSN; what a member lacks of that may go into files.
     *
     * @return up to where it is cut; for the rest this is called again with each tick
     */
    long beforeTruncation(long toLsn);

    /** Whether there are such files. */
    boolean hasBacklog();

    /** A follower needs entries from them; to be answered by {@link BacklogSender#onRead}. */
    void backlogNeeded(NodeId follower);

    /**
     * A follower needs entries that neither the log nor files hold. Repeated until it has caught up
     * otherwise.
     */
    void snapshotNeeded(NodeId follower);
}
