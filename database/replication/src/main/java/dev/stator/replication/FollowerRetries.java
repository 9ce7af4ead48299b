package dev.stator.replication;

/**
 * What a replica says again from time to time while it lacks its items, its log, its membership or
 * the news of a commit. An idle leader has no other reason to attend to it.
 */
final class FollowerRetries {
    private final Acceptor acceptor;
    private final Timing timing;
    private final GroupPort port;
    private boolean isStoreLossReported;
    private long storeLossReportedNanos;

    /** When a leader last sent something, or this replica asked; zero before that. */
    private long lastContactNanos;

    /** How often it has asked what is committed since a leader last sent something. */
    private int unansweredRequests;

    FollowerRetries(Acceptor acceptor, GroupPort port) {
        this.acceptor = acceptor;
        this.timing = acceptor.leases().timing();
        this.port = port;
    }

    /** A leader has sent something. */
    void onLeaderContact(long nowNanos) {
        lastContactNanos = nowNanos;
        unansweredRequests = 0;
    }

    /**
     * A follower that holds entries and hears no more of them says what it takes to be committed.
     * It is not the leader who asks: that would be two more messages after each write to a group
     * that is seldom written to. It waits twice as long each time, until the leader asks anyway.
     *
     * @return until it is to ask again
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

    /**
     * @return until it is to be told again
     */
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
     * Who is no member as far as it knows, or knows nothing, and gets no entries, was perhaps to
     * become one and is not any more. The leader tells, or where none is heard the members.
     */
    void checkMembership(long nowNanos) {
        if (lastContactNanos == 0) {
            lastContactNanos = nowNanos; // It has just begun.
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
