package dev.stator.replication;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The acceptor of one replica: what it has promised and accepted, what of that is on disk, what is
 * committed, and whom it follows.
 *
 * <p>Promises, grants and acceptances leave only after their fsync: an answer waits until every
 * record that was written before it is durable. State in memory runs ahead of the disk; a crash
 * forgets only what nobody was told.
 */
final class Acceptor {
    private final GroupId group;
    private final NodeId self;
    private boolean recovered;
    private final Limits limits;
    private final Leases leases;
    private final GroupPort port;

    private Ballot promised;
    private final ReplicaLog log;
    private long committedLsn;
    private long deliveredLsn;
    private long flushedLsn;

    /**
     * Up to here committed entries are delivered only while the store takes them. A start may find
     * more of them than the heap has room for as batches.
     */
    private long pacedLsn;

    /** Up to where the log may be cut, as the leader of the promised ballot has said. */
    private long truncateLsn;

    /**
     * The ballot of the leader that this replica follows, or leads in; NONE where it knows no
     * leader.
     */
    private Ballot leaderBallot = Ballot.NONE;

    /** The run of its owner that leads in {@link #leaderBallot} or {@link #leaseBallot}. */
    private long leaderIncarnation;

    /**
     * The ballot for which this replica counts the group into its grant to the ballot's owner, or
     * NONE.
     */
    private Ballot leaseBallot = Ballot.NONE;

    /**
     * There are no items until a snapshot is installed. Until then this is a log replica, whatever
     * its role is to be.
     */
    private boolean storeLost;

    /**
     * The log is lost as well, with what was promised, accepted and granted: this replica takes no
     * part, and writes nothing, until it has a snapshot that makes up for that.
     */
    private boolean logLost;

    /** The ballot in which a leader has said which snapshot does, or NONE. */
    private Ballot readmittedBy = Ballot.NONE;

    private long readmittedFromLsn;

    /** It had no log to lose, or none that it needs: nobody has to take it back. */
    private boolean isJoining;

    private long recordsIssued;
    private long recordsPersisted;
    private final ArrayDeque<Deferred> deferred = new ArrayDeque<>();

    /** A message that leaves when the record is durable. */
    private record Deferred(long record, NodeId to, GroupMessage message) {}

    Acceptor(ReplicationGroup.Origin origin, Limits limits, Leases leases, GroupPort port) {
        RecoveredReplica durable = origin.durable();
        this.group = origin.id();
        this.self = leases.self();
        this.recovered = origin.recovered();
        this.limits = limits;
        this.leases = leases;
        this.port = port;
        this.promised = durable.promised();
        this.log = durable.log();
        // Where the log was cut others may have come since. Whoever they are, they are no newer
        // than
        // its base, and so is every word of a removal that this replica need not heed.
        log.setBaseConfiguration(
                new Configuration(log.baseLsn(), log.baseBallot(), origin.members(), List.of()));
        this.committedLsn = log.baseLsn();
        this.deliveredLsn = log.baseLsn();
        this.pacedLsn = log.lastLsn();
    }

    /**
     * Tells what the store holds at the start. It may be ahead of the log: an entry can be
     * committed by the others and flushed by the store before this replica's own record of it is
     * durable. What is applied is committed, so the log then goes on above it.
     */
    void startFrom(long appliedLsn, Ballot appliedBallot, Configuration configuration) {
        Invariants.check(
                appliedLsn >= log.baseLsn(),
                "the store lacks what the log has cut",
                appliedLsn,
                log.baseLsn());
        boolean hasRisen = promiseAtLeast(appliedBallot);
        if (appliedLsn > log.lastLsn() || !log.ballotAt(appliedLsn).equals(appliedBallot)) {
            log.restartAt(appliedLsn, appliedBallot);
            log.setBaseConfiguration(configuration); // The record names them.
            persist(new GroupRecord.Checkpoint(promised, appliedLsn, appliedBallot, List.of()));
        } else if (hasRisen) {
            persist(new GroupRecord.Promised(promised));
        }
        log.setBaseConfiguration(configuration);
        committedLsn = appliedLsn;
        deliveredLsn = appliedLsn;
        flushedLsn = appliedLsn;
    }

    /** The store was filled up to this entry by a snapshot, durably; the log goes on above it. */
    void installed(long lsn, Ballot ballot, Configuration configuration) {
        storeLost = false;
        flushedLsn = lsn;
        continueAbove(lsn, ballot, configuration);
        deliver();
    }

    /**
     * The log goes on above an entry, and there are no items: this replica had no log, or one that
     * ends below what the others have cut.
     */
    void startLog(GroupMessage.LogStart start) {
        storeLost = true;
        flushedLsn = 0;
        continueAbove(start.lsn(), start.lsnBallot(), start.configuration());
    }

    /** What is held above a committed entry, and belongs to it, stays: others rely on that. */
    private void continueAbove(long lsn, Ballot ballot, Configuration configuration) {
        promiseAtLeast(ballot);
        if (lsn <= log.lastLsn() && lsn >= log.baseLsn() && log.ballotAt(lsn).equals(ballot)) {
            log.truncateTo(lsn);
        } else {
            Invariants.check(
                    logLost || lsn >= committedLsn,
                    "a log begins anew only above its committed entries",
                    lsn,
                    committedLsn);
            log.restartAt(lsn, ballot);
        }
        log.setBaseConfiguration(configuration);
        logLost = false;
        isJoining = false;
        checkpoint();
        committedLsn = Math.max(committedLsn, lsn);
        deliveredLsn = lsn;
    }

    /** Whether a snapshot up to an LSN, or a log from there, makes this replica whole. */
    boolean isRebuiltBy(long lsn) {
        return logLost
                ? isReadmitted() && lsn >= readmittedFromLsn
                : lsn >= log.baseLsn(); // Which may have been cut past that meanwhile.
    }

    private boolean isReadmitted() {
        return isJoining
                || (!readmittedBy.equals(Ballot.NONE) && readmittedBy.equals(leaderBallot));
    }

    void join(Ballot promisedBefore, long lsn) {
        logLost = true;
        storeLost = true;
        isJoining = true;
        promised = promisedBefore;
        readmittedFromLsn = lsn;
    }

    void loseLog() {
        recovered = true;
        logLost = true;
        storeLost = true;
    }

    boolean logLost() {
        return logLost;
    }

    void onReadmission(GroupMessage.Readmission answer) {
        if (logLost
                && !isJoining
                && answer.ballot().equals(leaderBallot)
                && answer.incarnation() == leases.incarnation()) {
            readmittedBy = answer.ballot();
            readmittedFromLsn = answer.lsn();
            reportStoreLost();
        }
    }

    /** What the store held is gone: nothing of it counts as flushed any more. */
    void loseStore() {
        storeLost = true;
        flushedLsn = 0;
        deliveredLsn = committedLsn;
    }

    /** Tells the leader that is followed, if any, that only a snapshot helps. */
    void reportStoreLost() {
        if (!leaderBallot.equals(Ballot.NONE) && leaderBallot.equals(promised)) {
            port.send(leaderBallot.owner(), lossReport());
        }
    }

    private GroupMessage lossReport() {
        if (!logLost) {
            return new GroupMessage.StoreEmpty(leaderBallot);
        }
        return isReadmitted()
                ? new GroupMessage.Behind(
                        leaderBallot, GroupMessage.Behind.NO_LOG, readmittedFromLsn)
                : new GroupMessage.LogLost(leaderBallot, leases.incarnation());
    }

    /**
     * What a node is told that is no member by the configuration in force, which is committed. The
     * later the place, the fewer configurations there are that the node may still go by.
     */
    GroupMessage.Removed removal() {
        return new GroupMessage.Removed(log.ballotAt(committedLsn), committedLsn);
    }

    /**
     * What the next replica on this node must know, where a configuration at an LSN has removed
     * this one: that counts only where it had a vote to give, or knows of one before it.
     */
    void removedAt(long lsn) {
        if (logLost && !isJoining) {
            port.removed(Ballot.NONE, 0);
        } else {
            port.removed(promised, isJoining ? Math.max(lsn, readmittedFromLsn) : lsn);
        }
    }

    Limits limits() {
        return limits;
    }

    Leases leases() {
        return leases;
    }

    boolean storeLost() {
        return storeLost;
    }

    Ballot promised() {
        return promised;
    }

    ReplicaLog log() {
        return log;
    }

    long committedLsn() {
        return committedLsn;
    }

    long flushedLsn() {
        return flushedLsn;
    }

    Ballot leaderBallot() {
        return leaderBallot;
    }

    boolean reachesLeader(long nowNanos) {
        return !leaderBallot.equals(Ballot.NONE)
                && leases.isReachable(leaderBallot.owner(), leaderIncarnation, nowNanos);
    }

    /** Whether the leader is heard, and answers what it is sent, and has done so for a while. */
    boolean isConnectedToLeader(long nowNanos) {
        return !leaderBallot.equals(Ballot.NONE)
                && leases.isConnected(leaderBallot.owner(), leaderIncarnation, nowNanos);
    }

    /** Whether another member with items is on a node that is not heard. */
    boolean hasUnreachableMember(long nowNanos) {
        return log.configuration().all().stream()
                .filter(member -> member.role() != Member.Role.LOG && !member.node().equals(self))
                .anyMatch(member -> !leases.isReachable(member.node(), nowNanos));
    }

    // ---- Durability

    void persist(GroupRecord record) {
        recordsIssued++;
        port.persist(record);
    }

    /** Sends the message when all records written so far are durable. */
    void sendWhenDurable(NodeId to, GroupMessage message) {
        if (recordsPersisted == recordsIssued && !to.equals(self)) {
            port.send(to, message);
        } else {
            deferred.add(new Deferred(recordsIssued, to, message));
        }
    }

    void onPersisted(long records) {
        Invariants.check(
                records <= recordsIssued,
                "a record became durable that was not written",
                records,
                recordsIssued);
        recordsPersisted = Math.max(recordsPersisted, records);
    }

    /**
     * Sends the next message that was waiting for the disk, or gives it back if it is for this
     * replica itself: a leader is its own acceptor, too.
     *
     * @return the message to self, or null where nothing more is due
     */
    @Nullable GroupMessage nextDurableToSelf() {
        for (Deferred next = deferred.peek(); next != null; next = deferred.peek()) {
            if (next.record > recordsPersisted) {
                return null;
            }
            deferred.remove();
            // What was accepted in a ballot below the present promise is not confirmed any more.
            boolean stale =
                    next.message instanceof GroupMessage.Accepted
                            && promised.isAbove(next.message.ballot());
            if (next.to.equals(self)) {
                if (!stale) {
                    return next.message;
                }
            } else if (!stale) {
                port.send(next.to, next.message);
            }
        }
        return null;
    }

    void checkpoint() {
        persist(new GroupRecord.Checkpoint(promised, log.baseLsn(), log.baseBallot(), log.all()));
    }

    // ---- Phase 1

    /**
     * Whether a lease that this replica granted, or may have granted before a restart, forbids a
     * promise now.
     */
    boolean boundByLease(NodeId candidate, long nowNanos) {
        if (recovered && leases.isInRestartWait(nowNanos)) {
            return true;
        }
        NodeId holder = leaseBallot.owner();
        return !leaseBallot.equals(Ballot.NONE)
                && !holder.equals(candidate)
                && leases.grants(holder, leaderIncarnation, nowNanos);
    }

    /**
     * Promises a ballot above the present one; no lease may bind this replica, unless the ballot's
     * owner is elected.
     */
    void promise(Ballot ballot) {
        Invariants.check(ballot.isAbove(promised), "promises only rise", ballot, promised);
        promiseAtLeast(ballot);
        persist(new GroupRecord.Promised(ballot));
    }

    /**
     * In memory only. Also for the ballot of an entry that comes into the log from a store or a
     * snapshot: else a leader of an earlier ballot would be told that its own entry is held there.
     *
     * @return whether the promise has risen
     */
    private boolean promiseAtLeast(Ballot ballot) {
        if (!ballot.isAbove(promised)) {
            return false;
        }
        withdrawLease();
        promised = ballot;
        truncateLsn = 0;
        leaderBallot = Ballot.NONE;
        return true;
    }

    private void withdrawLease() {
        if (!leaseBallot.equals(Ballot.NONE)) {
            leases.withdraw(leaseBallot.owner(), group, leaseBallot);
            leaseBallot = Ballot.NONE;
        }
    }

    GroupMessage.Promise promiseMessage() {
        return new GroupMessage.Promise(promised, log.lastLsn(), log.lastBallot(), log.baseLsn());
    }

    void onFetch(NodeId from, GroupMessage.Fetch fetch) {
        if (!fetch.ballot().equals(promised) || fetch.fromLsn() <= log.baseLsn()) {
            port.send(from, new GroupMessage.Refusal(fetch.ballot(), promised, false));
            return;
        }
        List<LogEntry> entries =
                fetch.fromLsn() > log.lastLsn()
                        ? List.of()
                        : log.from(fetch.fromLsn(), log.lastLsn(), limits.messageBytes());
        port.send(
                from,
                new GroupMessage.Fetched(fetch.ballot(), fetch.fromLsn(), entries, log.lastLsn()));
    }

    // ---- Phase 2

    /** Takes entries of the leader of a ballot that is not below the promise. */
    void onAccept(NodeId from, GroupMessage.Accept accept, long nowNanos) {
        if (logLost) {
            promised = accept.ballot(); // Written with the snapshot.
        } else if (accept.ballot().isAbove(promised)) {
            promise(accept.ballot());
        }
        boolean isNewLeader = !leaderBallot.equals(accept.ballot());
        leaderBallot = accept.ballot();
        leaderIncarnation = accept.incarnation();
        if (logLost) {
            reportStoreLost();
            return;
        }
        if (!(recovered && leases.isInRestartWait(nowNanos))) {
            leaseBallot = accept.ballot();
        }
        if (storeLost && isNewLeader) {
            reportStoreLost();
        }
        if (!holdsPrevious(accept)) {
            port.send(
                    from,
                    new GroupMessage.Behind(
                            accept.ballot(), tryFrom(accept.previousLsn()), flushedLsn));
            return;
        }
        merge(accept.entries());
        long heldLsn = accept.previousLsn() + accept.entries().size();
        long committedBefore = committedLsn;
        commitTo(Math.min(accept.committedLsn(), heldLsn));
        truncateTo(accept.truncateLsn());
        // News of what is committed need no answer: who misses them asks for them.
        boolean isCommitUpdate = accept.entries().isEmpty() && committedLsn > committedBefore;
        if (!isCommitUpdate) {
            sendWhenDurable(from, accepted(heldLsn));
        }
    }

    /** The confirmation that the leader's log is held up to an LSN. */
    GroupMessage.Accepted accepted(long heldLsn) {
        return new GroupMessage.Accepted(
                promised,
                heldLsn,
                committedLsn,
                flushedLsn,
                leaseBallot.equals(promised) ? leases.incarnation() : 0);
    }

    /** Tells the leader that is followed, if any, what is committed and flushed here. */
    void confirmToLeader() {
        if (leaderBallot.equals(promised) && !leaderBallot.equals(Ballot.NONE)) {
            sendWhenDurable(leaderBallot.owner(), accepted(committedLsn));
        }
    }

    private boolean holdsPrevious(GroupMessage.Accept accept) {
        long previous = accept.previousLsn();
        if (previous <= Math.max(log.baseLsn(), committedLsn)) {
            return previous <= log.lastLsn(); // What is committed is the same in every log.
        }
        return previous <= log.lastLsn() && log.ballotAt(previous).equals(accept.previousBallot());
    }

    /**
     * From where on the leader should try: below the run of entries whose ballot the leader does
     * not have there.
     */
    private long tryFrom(long previousLsn) {
        if (previousLsn > log.lastLsn()) {
            return log.lastLsn() + 1;
        }
        long floor = Math.max(committedLsn, log.baseLsn());
        Ballot wrong = log.ballotAt(previousLsn);
        long lsn = previousLsn;
        while (lsn > floor + 1 && log.ballotAt(lsn - 1).equals(wrong)) {
            lsn--;
        }
        return Math.max(lsn, floor + 1);
    }

    /**
     * Appends what is not held yet. An entry that differs from the one held at its LSN was never
     * chosen, nor was anything above it; entries that are the same stay, so that nothing that
     * others rely on leaves the log even for a moment.
     */
    void merge(List<LogEntry> entries) {
        int fresh = 0;
        while (fresh < entries.size()) {
            LogEntry entry = entries.get(fresh);
            if (entry.lsn() > log.lastLsn()) {
                break;
            }
            if (entry.lsn() > log.baseLsn() && !log.ballotAt(entry.lsn()).equals(entry.ballot())) {
                Invariants.check(
                        entry.lsn() > committedLsn,
                        "a committed entry is never replaced",
                        entry.lsn(),
                        committedLsn);
                log.truncateFrom(entry.lsn());
                break;
            }
            fresh++;
        }
        if (fresh < entries.size()) {
            List<LogEntry> appended = List.copyOf(entries.subList(fresh, entries.size()));
            appended.forEach(log::append);
            persist(new GroupRecord.Appended(appended));
        }
    }

    /**
     * Begins to lead in a ballot that this replica owns and has promised: from now on it is its own
     * leader.
     */
    void lead(Ballot ballot) {
        Invariants.check(
                ballot.owner().equals(self), "only its owner leads in a ballot", ballot, self);
        Invariants.check(
                ballot.equals(promised), "a leader has promised its own ballot", ballot, promised);
        leaderBallot = ballot;
        leaderIncarnation = leases.incarnation();
        pacedLsn = Math.min(pacedLsn, log.lastLsn()); // Its own writes never wait.
    }

    /** The leader of the ballot leads no more, and relies on no lease that it has for it. */
    void onSteppedDown(Ballot ballot) {
        if (leaderBallot.equals(ballot)) {
            leaderBallot = Ballot.NONE;
        }
        if (leaseBallot.equals(ballot)) {
            leaseBallot = Ballot.NONE;
        }
    }

    // ---- Commit and trim

    void commitTo(long lsn) {
        if (lsn > committedLsn) {
            Invariants.check(lsn <= log.lastLsn(), "committed beyond the log", lsn, log.lastLsn());
            committedLsn = lsn;
            deliver();
        }
    }

    /** Whether committed entries wait for the store, and so for another {@link #deliver}. */
    boolean isPaced() {
        return deliveredLsn < committedLsn;
    }

    void deliver() {
        while (deliveredLsn < committedLsn) {
            if (deliveredLsn < pacedLsn && !storeLost && !port.storeKeepsUp()) {
                pacedLsn = Math.max(pacedLsn, committedLsn);
                break;
            }
            deliveredLsn++;
            port.committed(log.entry(deliveredLsn));
        }
        log.moveToPages(deliveredLsn, port.pages());
    }

    void onFlushed(long lsn) {
        flushedLsn = Math.max(flushedLsn, lsn);
        truncateTo(truncateLsn);
    }

    /**
     * The log may be cut up to there. It never is above what this replica's own store has on disk;
     * what is left is cut once that is flushed, for an idle leader does not say it again. A replica
     * without items relies on the stores of two others.
     */
    void truncateTo(long lsn) {
        truncateLsn = Math.max(truncateLsn, lsn);
        long toLsn =
                Math.min(storeLost ? truncateLsn : Math.min(truncateLsn, flushedLsn), committedLsn);
        long releasedLsn = toLsn > log.baseLsn() ? port.beforeTruncation(toLsn) : toLsn;
        if (releasedLsn > log.baseLsn()) {
            Invariants.check(
                    releasedLsn <= committedLsn && (storeLost || releasedLsn <= flushedLsn),
                    "a log is cut only below what is committed, and what its store has flushed",
                    releasedLsn,
                    flushedLsn);
            log.truncateTo(releasedLsn);
        }
    }
}
