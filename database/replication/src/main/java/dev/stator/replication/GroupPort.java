package dev.stator.replication;

/**
 * Receives the effects of a replication group. The group's owner thread calls it while the group
 * handles an event, so no method may pass another event to the group.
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

    /** Returns whether the store can take more of the entries that were recovered at startup. */
    boolean storeKeepsUp();

    /**
     * This replica leads. It serves once the entry at {@code ballotStartLsn} is applied and while
     * it holds a lease.
     */
    void leadershipGained(Ballot ballot, long ballotStartLsn);

    /** This replica no longer leads. The outcome of its uncommitted proposals is unknown. */
    void leadershipLost(Ballot ballot);

    /** This replica leads, and has committed a change of members. */
    void membersChanged();

    /**
     * This replica is no longer a member. Its state may be deleted, except for the two arguments,
     * which it needs to {@linkplain ReplicationGroup#join join} again.
     *
     * @param promised NONE if it had no vote yet
     * @param lsn the LSN of the configuration that excludes it
     */
    void removed(Ballot promised, long lsn);

    /** This replica continues as a log replica. Any items that it had are invalid. */
    void logStarted();

    /** A member does not answer although its node is reachable, so its replica may not exist. */
    void unanswered(NodeId member);

    /**
     * Announces a truncation up to an LSN, so that entries which a member lacks can be saved as a
     * backlog.
     *
     * @return the LSN up to which the log may be truncated now. Each tick asks again for the rest
     */
    long beforeTruncation(long toLsn);

    /** Returns whether the node keeps truncated entries in files. */
    boolean hasBacklog();

    /**
     * Requests a read of the backlog for a follower. The result goes to {@link
     * BacklogSender#onRead}.
     */
    void backlogNeeded(NodeId follower);

    /**
     * A follower needs entries that neither the log nor files hold. Repeated until it has caught up
     * otherwise.
     */
    void snapshotNeeded(NodeId follower);
}
