package dev.stator.replication;

/**
 * Resends a follower's requests while it lacks its items, its log, its membership or a commit
 * update. An idle leader would not notice otherwise.
 */
final class FollowerRetries {
    private final Acceptor acceptor;
    private final Timing timing;
    private final GroupPort port;
    private boolean isStoreLossReported;
    private long storeLossReportedNanos;

    /** The time of the last message from a leader or the last membership check, or zero. */
    private long lastContactNanos;

    /** The requests for a commit update since the last message from a leader. */
    private int unansweredRequests;

    FollowerRetries(Acceptor acceptor, GroupPort port) {
        this.acceptor = acceptor;
        this.timing = acceptor.leases().timing();
        this.port = port;
    }

    void onLeaderContact(long nowNanos) {
        lastContactNanos = nowNanos;
        unansweredRequests = 0;
    }

    /**
     * Reports the commit position if the follower holds uncommitted entries and gets no update. A
     * probe by the leader would cost two more messages for each write to a rarely written group.
     * The wait doubles each time, until the leader probes anyway.
     *
     * @return the time until the next retry
     */
    long requestCommitUpdate(long nowNanos) {
        if (acceptor.committedLsn() == acceptor.log().lastLsn()
                || !acceptor.reachesLeader(nowNanos)) {
            return ReplicationGroup.IDLE;
        }
        long waitedNanos = nowNanos - lastContactNanos;
        if (waitedNanos < timing.stallNanos() && waitedNanos >= timeoutNanos()) {
            acceptor.confirmToLeader();
            while (waitedNanos >= timeoutNanos()) {
                unansweredRequests++;
            }
        }
        return Math.max(waitedNanos, timeoutNanos()) < timing.stallNanos()
                ? timeoutNanos() - waitedNanos
                : ReplicationGroup.IDLE;
    }

    private long timeoutNanos() {
        return timing.retransmitNanos() << unansweredRequests;
    }

    /** Reports the loss if that is due, and returns the time until the next retry. */
    long reportStoreLost(long nowNanos) {
        long everyNanos = acceptor.logLost() ? timing.retransmitNanos() : timing.leaseNanos();
        if (!isStoreLossReported || nowNanos - storeLossReportedNanos >= everyNanos) {
            isStoreLossReported = true;
            storeLossReportedNanos = nowNanos;
            acceptor.reportStoreLost();
        }
        return storeLossReportedNanos + everyNanos - nowNanos;
    }

    /**
     * Sends a pre-vote, to which a removed replica gets a removal notice. A future member that
     * receives no entries may belong to an abandoned change. It asks the leader, or all members if
     * no leader is reachable.
     */
    void checkMembership(long nowNanos) {
        if (lastContactNanos == 0) {
            lastContactNanos = nowNanos; // The replica has just started.
        }
        if (nowNanos - lastContactNanos < timing.stallNanos()) {
            return;
        }
        lastContactNanos = nowNanos;
        GroupMessage preVote = new GroupMessage.PreVote(acceptor.promised());
        if (acceptor.reachesLeader(nowNanos)) {
            port.send(acceptor.leaderBallot().owner(), preVote);
        } else {
            for (Member member : acceptor.log().configuration().all()) {
                port.send(member.node(), preVote);
            }
        }
    }
}
