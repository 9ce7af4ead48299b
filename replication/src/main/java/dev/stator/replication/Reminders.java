package dev.stator.replication;

/**
 * What a replica says again from time to time while it lacks its items, its log or its membership.
 * An idle leader has no other reason to attend to it.
 */
final class Reminders {
    private final Acceptor acceptor;
    private final Timing timing;
    private final GroupPort port;
    private boolean storeLossTold;
    private long storeLossToldNanos;

    /** When a leader last sent something, or this replica asked; zero before that. */
    private long addressedNanos;

    Reminders(Acceptor acceptor, GroupPort port) {
        this.acceptor = acceptor;
        this.timing = acceptor.leases().timing();
        this.port = port;
    }

    /** A leader has sent something. */
    void addressed(long nowNanos) {
        addressedNanos = nowNanos;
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
