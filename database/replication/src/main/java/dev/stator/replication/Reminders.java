package dev.stator.replication;

/**
 * What a replica says again from time to time while it lacks its items, its log, its membership or
 * the news of a commit. An idle leader has no other reason to attend to it.
 */
final class Reminders {
    private final Acceptor acceptor;
    private final Timing timing;
    private final GroupPort port;
    private boolean storeLossTold;
    private long storeLossToldNanos;

    /** When a leader last sent something, or this replica asked; zero before that. */
    private long addressedNanos;

    /** How often it has asked what is committed since a leader last sent something. */
    private int askedInVain;

    Reminders(Acceptor acceptor, GroupPort port) {
        this.acceptor = acceptor;
        this.timing = acceptor.leases().timing();
        this.port = port;
    }

    /** A leader has sent something. */
    void addressed(long nowNanos) {
        addressedNanos = nowNanos;
        askedInVain = 0;
    }

    /**
     * A follower that holds entries and hears no more of them says what it takes to be committed.
     * It is not the leader who asks: that would be two more messages after each write to a group
     * that is seldom written to. It waits twice as long each time, until the leader asks anyway.
     *
     * @return until it is to ask again
     */
    long askWhatIsCommitted(long nowNanos) {
        if (acceptor.committedLsn() == acceptor.log().lastLsn()
                || !acceptor.hearsLeader(nowNanos)) {
            return ReplicationGroup.ASLEEP;
        }
        long waitedNanos = nowNanos - addressedNanos;
        if (waitedNanos < timing.stallNanos() && waitedNanos >= patienceNanos()) {
            acceptor.confirmToLeader();
            while (waitedNanos >= patienceNanos()) {
                askedInVain++;
            }
        }
        return Math.max(waitedNanos, patienceNanos()) < timing.stallNanos()
                ? patienceNanos() - waitedNanos
                : ReplicationGroup.ASLEEP;
    }

    private long patienceNanos() {
        return timing.retransmitNanos() << askedInVain;
    }

    /**
     * @return until it is to be told again
     */
    long tellStoreLost(long nowNanos) {
        long everyNanos = acceptor.logLost() ? timing.retransmitNanos() : timing.leaseNanos();
        if (!storeLossTold || nowNanos - storeLossToldNanos >= everyNanos) {
            storeLossTold = true;
            storeLossToldNanos = nowNanos;
            acceptor.tellStoreLost();
        }
        return storeLossToldNanos + everyNanos - nowNanos;
    }

    /**
     * Who is no member as far as it knows, or knows nothing, and gets no entries, was perhaps to
     * become one and is not any more. The leader tells, or where none is heard the members.
     */
    void askWhetherMember(long nowNanos) {
        if (addressedNanos == 0) {
            addressedNanos = nowNanos; // It has just begun.
        }
        if (nowNanos - addressedNanos < timing.stallNanos()) {
            return;
        }
        addressedNanos = nowNanos;
        GroupMessage question = new GroupMessage.Inquiry(acceptor.promised());
        if (acceptor.hearsLeader(nowNanos)) {
            port.send(acceptor.leaderBallot().owner(), question);
        } else {
            for (Member member : acceptor.log().configuration().all()) {
                port.send(member.node(), question);
            }
        }
    }
}
