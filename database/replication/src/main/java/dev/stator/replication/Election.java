package dev.stator.replication;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to become leader.
 *
 * <pre>
 * PRE_VOTING ──a quorum has no leader──► PREPARING ──a quorum promised──► ADOPTING ──the best log is held──► WON
 *     │ a member has one, or timeout         │ refusal or timeout             │ refusal or timeout
 *     └─────────────────────────────────────►└───────────────────────────────►└──────────────────────────► LOST
 * </pre>
 *
 * <p>The pre-vote keeps a single member that cannot reach the leader from deposing it (ATC'22,
 * section 6.2). The candidate adopts the whole log of one acceptor: the one whose last entry has
 * the highest ballot, and then LSN. It never mixes logs, because every entry was evaluated on
 * exactly the log below it.
 */
final class Election {
    /** How far an attempt has come. */
    enum Stage {
        PRE_VOTING,
        PREPARING,
        ADOPTING,
        WON,
        LOST
    }

    private final Acceptor acceptor;
    private final Leases leases;
    private final GroupPort port;

    private Stage stage = Stage.PRE_VOTING;
    private long deadlineNanos;
    private long lastSentNanos;
    private final Set<NodeId> leaderless = new LinkedHashSet<>();
    private final Set<NodeId> refusals = new LinkedHashSet<>();
    private final Map<NodeId, GroupMessage.Promise> promises = new TreeMap<>();
    private Ballot ballot = Ballot.NONE;

    /**
     * The higher promise that ended this replica's leadership and started the election, or NONE.
     */
    private Ballot rival = Ballot.NONE;

    private @Nullable NodeId source;
    private long fetchFromLsn;
    private boolean promisedByQuorum;

    Election(Acceptor acceptor, Leases leases, GroupPort port) {
        this.acceptor = acceptor;
        this.leases = leases;
        this.port = port;
    }

    Stage stage() {
        return stage;
    }

    Ballot ballot() {
        return ballot;
    }

    /**
     * Returns whether a quorum has promised. A candidate that loses after that cannot lead yet and
     * has only delayed the others, so it should let them go first.
     */
    boolean promisedByQuorum() {
        return promisedByQuorum;
    }

    void preVote(long nowNanos) {
        deadlineNanos = nowNanos + leases.timing().leaseNanos();
        lastSentNanos = nowNanos;
        leaderless.add(leases.self());
        sendToOthers(new GroupMessage.PreVote(acceptor.promised()));
        if (configuration().isQuorum(leaderless)) {
            prepare(acceptor.promised(), nowNanos);
        }
    }

    /**
     * @param isOutdated whether the member's leader is known to have resigned
     */
    void onPreVoteAnswer(
            NodeId from, GroupMessage.PreVoteAnswer answer, boolean isOutdated, long nowNanos) {
        if (stage != Stage.PRE_VOTING) {
            return;
        }
        if (answer.leaderHealthy() && !isOutdated) {
            stage = Stage.LOST;
        } else if (leaderless.add(from) && configuration().isQuorum(leaderless)) {
            Ballot seen =
                    answer.ballot().isAbove(acceptor.promised())
                            ? answer.ballot()
                            : acceptor.promised();
            prepare(seen, nowNanos);
        }
    }

    /**
     * Starts the election of a leader that a member has refused. That member only follows a ballot
     * above its promise.
     *
     * @param heldLease if true, no node leads in the promised ballot. Otherwise a successor may,
     *     and a pre-vote avoids deposing it
     */
    void outbid(Ballot promised, boolean heldLease, long nowNanos) {
        rival = promised;
        if (heldLease) {
            prepare(promised, nowNanos);
        } else {
            preVote(nowNanos);
        }
    }

    /** Starts phase 1 in a ballot above the given one. */
    private void prepare(Ballot above, long nowNanos) {
        NodeId self = leases.self();
        if (acceptor.boundByLease(self, nowNanos)) {
            stage = Stage.LOST;
            return;
        }
        stage = Stage.PREPARING;
        deadlineNanos = nowNanos + leases.timing().leaseNanos();
        lastSentNanos = nowNanos;
        ballot = (rival.isAbove(above) ? rival : above).next(self, leases.incarnation());
        acceptor.promise(ballot);
        sendToOthers(new GroupMessage.Prepare(ballot, acceptor.committedLsn()));
        acceptor.sendWhenDurable(self, acceptor.promiseMessage());
    }

    void onPromise(NodeId from, GroupMessage.Promise promise, long nowNanos) {
        if (stage != Stage.PREPARING || !promise.ballot().equals(ballot)) {
            return;
        }
        promises.put(from, promise);
        adoptBestLog(nowNanos);
    }

    /**
     * Adopts the best log once a quorum has promised. The adopted log decides what a quorum is, and
     * may name other members, so this runs again after the adoption.
     */
    private void adoptBestLog(long nowNanos) {
        if (!configuration().isQuorum(promises.keySet()) || !promises.containsKey(leases.self())) {
            return;
        }
        promisedByQuorum = true;
        NodeId best = leases.self();
        GroupMessage.Promise bestPromise = acceptor.promiseMessage();
        for (Map.Entry<NodeId, GroupMessage.Promise> other : promises.entrySet()) {
            if (isBetter(other.getValue(), bestPromise)) {
                best = other.getKey();
                bestPromise = other.getValue();
            }
        }
        if (best.equals(leases.self())) {
            stage = configuration().mayLead(leases.self()) ? Stage.WON : Stage.LOST;
        } else if (bestPromise.truncatedLsn() > sharedLsn(bestPromise)) {
            stage = Stage.LOST; // The best log does not reach back to ours: this replica needs a
            // snapshot first.
        } else {
            stage = Stage.ADOPTING;
            source = best;
            fetchFromLsn = Math.max(acceptor.committedLsn(), bestPromise.truncatedLsn()) + 1;
            fetch(best, fetchFromLsn, nowNanos);
        }
    }

    /**
     * Returns the LSN up to which this log is known to equal a better one. Two logs that end in the
     * same ballot are both prefixes of the log of that ballot's leader.
     */
    private long sharedLsn(GroupMessage.Promise better) {
        ReplicaLog log = acceptor.log();
        return better.lastBallot().equals(log.lastBallot())
                ? log.lastLsn()
                : acceptor.committedLsn();
    }

    private static boolean isBetter(GroupMessage.Promise a, GroupMessage.Promise b) {
        int byBallot = a.lastBallot().compareTo(b.lastBallot());
        return byBallot > 0 || (byBallot == 0 && a.lastLsn() > b.lastLsn());
    }

    private void fetch(NodeId from, long fromLsn, long nowNanos) {
        lastSentNanos = nowNanos;
        port.send(from, new GroupMessage.Fetch(ballot, fromLsn));
    }

    void onFetched(NodeId from, GroupMessage.Fetched fetched, long nowNanos) {
        if (stage != Stage.ADOPTING || !from.equals(source) || !fetched.ballot().equals(ballot)) {
            return;
        }
        if (fetched.fromLsn() != fetchFromLsn) {
            return; // The answer is a duplicate.
        }
        acceptor.merge(fetched.entries());
        long reached = fetched.fromLsn() + fetched.entries().size() - 1;
        deadlineNanos = nowNanos + leases.timing().leaseNanos();
        if (reached >= fetched.lastLsn()) {
            Invariants.check(
                    acceptor.log().lastLsn() == fetched.lastLsn(),
                    "the adopted log is held whole",
                    acceptor.log().lastLsn(),
                    fetched.lastLsn());
            stage = Stage.PREPARING;
            adoptBestLog(nowNanos);
            if (stage == Stage.PREPARING) {
                prepareOthers(nowNanos); // The log has brought members that were not asked.
            }
        } else {
            fetchFromLsn = reached + 1;
            fetch(from, fetchFromLsn, nowNanos);
        }
    }

    void onRefusal(NodeId from, GroupMessage.Refusal refusal) {
        if (!refusal.ballot().equals(ballot) || stage == Stage.PRE_VOTING) {
            return;
        }
        refusals.add(from);
        if (refusal.promised().isAbove(ballot) || stage == Stage.ADOPTING || !canStillWin()) {
            stage = Stage.LOST;
        }
    }

    private boolean canStillWin() {
        List<NodeId> left = new ArrayList<>();
        for (Member member : configuration().all()) {
            if (!refusals.contains(member.node())) {
                left.add(member.node());
            }
        }
        return configuration().isQuorum(left);
    }

    private Configuration configuration() {
        return acceptor.log().configuration();
    }

    private void prepareOthers(long nowNanos) {
        lastSentNanos = nowNanos;
        for (Member member : configuration().all()) {
            if (!promises.containsKey(member.node()) && !member.node().equals(leases.self())) {
                port.send(member.node(), new GroupMessage.Prepare(ballot, acceptor.committedLsn()));
            }
        }
    }

    void onTick(long nowNanos) {
        if (nowNanos - deadlineNanos >= 0) {
            stage = Stage.LOST;
        } else if (nowNanos - lastSentNanos >= leases.timing().retransmitNanos()) {
            lastSentNanos = nowNanos;
            switch (stage) {
                case PRE_VOTING -> sendToOthers(new GroupMessage.PreVote(acceptor.promised()));
                case PREPARING -> prepareOthers(nowNanos);
                case ADOPTING -> {
                    if (source != null) {
                        fetch(source, fetchFromLsn, nowNanos);
                    }
                }
                case WON, LOST -> {}
            }
        }
    }

    private void sendToOthers(GroupMessage message) {
        for (Member member : configuration().all()) {
            if (!member.node().equals(leases.self())) {
                port.send(member.node(), message);
            }
        }
    }
}
