package dev.stator.replication;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Paxos acceptor of one replica. It holds the promise, the log, the commit position and the
 * leader that the replica follows.
 *
 * <p>The state in memory runs ahead of the disk. So a promise or an acknowledgement is sent only
 * when every record written before it is durable, and a crash loses nothing that another node
 * relies on.
 *
 * <p>A replica is in one of three states:
 *
 * <ul>
 *   <li><b>Intact</b>: it has its log and its items.
 *   <li><b>Store lost</b>: it votes and accepts entries as a log replica, until a snapshot is
 *       installed.
 *   <li><b>Log lost</b>: it neither votes nor writes, until a leader sends it a snapshot or a log
 *       start. Unless the replica is joining, the leader must readmit it first.
 * </ul>
 *
 * <p>The promise only rises, and a committed entry is never replaced.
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
     * Entries up to this LSN are delivered only while the store keeps up. After a restart, their
     * batches might not all fit into the heap.
     */
    private long pacedLsn;

    /** The LSN up to which the leader of the promised ballot allows the log to be truncated. */
    private long truncateLsn;

    /**
     * The ballot of the leader that this replica follows, or leads in; NONE where it knows no
     * leader.
     */
    private Ballot leaderBallot = Ballot.NONE;

    /** The incarnation of the node that leads in {@link #leaderBallot} or {@link #leaseBallot}. */
    private long leaderIncarnation;

    /** The ballot for which this node's lease to the ballot's owner covers the group, or NONE. */
    private Ballot leaseBallot = Ballot.NONE;

    /**
     * Whether the replica lacks its items. It acts as a log replica until a snapshot is installed,
     * whatever its role.
     */
    private boolean storeLost;

    /**
     * Whether the log is lost too, and with it all promises, entries and leases. The replica
     * neither votes nor writes until it gets a snapshot or a log start.
     */
    private boolean logLost;

    /** The ballot of the leader that has readmitted this replica, or NONE. */
    private Ballot readmittedBy = Ballot.NONE;

    private long readmittedFromLsn;

    /**
     * Whether the replica is a new member. It has lost no log that it needs, so it requires no
     * readmission.
     */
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
        // The members may have changed in the truncated part of the log, at an unknown LSN. So
        // their configuration is dated to the log's base, and older removal notices are ignored.
        log.setBaseConfiguration(
                new Configuration(log.baseLsn(), log.baseBallot(), origin.members(), List.of()));
        this.committedLsn = log.baseLsn();
        this.deliveredLsn = log.baseLsn();
        this.pacedLsn = log.lastLsn();
    }

    /**
     * Aligns the log with the store at startup. The store may be ahead: the other members can
     * commit an entry, and the store can flush it, before this replica's WAL record is durable. An
     * applied entry is committed, so the log then continues above it.
     */
    void startFrom(long appliedLsn, Ballot appliedBallot, Configuration configuration) {
        Invariants.check(
                appliedLsn >= log.baseLsn(),
                "the store lacks what the log has truncated",
                appliedLsn,
                log.baseLsn());
        boolean hasRisen = promiseAtLeast(appliedBallot);
        if (appliedLsn > log.lastLsn() || !log.ballotAt(appliedLsn).equals(appliedBallot)) {
            log.restartAt(appliedLsn, appliedBallot);
            log.setBaseConfiguration(configuration); // The checkpoint records these members.
            persist(new GroupRecord.Checkpoint(promised, appliedLsn, appliedBallot, List.of()));
        } else if (hasRisen) {
            persist(new GroupRecord.Promised(promised));
        }
        log.setBaseConfiguration(configuration);
        committedLsn = appliedLsn;
        deliveredLsn = appliedLsn;
        flushedLsn = appliedLsn;
    }

    /** Continues the log above the last entry of a snapshot that is durable in the store. */
    void installed(long lsn, Ballot ballot, Configuration configuration) {
        storeLost = false;
        flushedLsn = lsn;
        continueAbove(lsn, ballot, configuration);
        deliver();
    }

    /**
     * Continues the log above an entry, without items. This replica had no log, or its log ends
     * below the others' truncation point.
     */
    void startLog(GroupMessage.LogStart start) {
        storeLost = true;
        flushedLsn = 0;
        continueAbove(start.lsn(), start.lsnBallot(), start.configuration());
    }

    /**
     * Makes a committed entry the log's base. If the log holds that entry, the later ones stay,
     * because other members rely on them.
     */
    private void continueAbove(long lsn, Ballot ballot, Configuration configuration) {
        promiseAtLeast(ballot);
        if (lsn <= log.lastLsn() && lsn >= log.baseLsn() && log.ballotAt(lsn).equals(ballot)) {
            log.truncateTo(lsn);
        } else {
            Invariants.check(
                    logLost || lsn >= committedLsn,
                    "a log restarts only above its committed entries",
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

    /**
     * Returns whether a snapshot or a log start at this LSN is recent enough to rebuild the
     * replica.
     */
    boolean isRebuiltBy(long lsn) {
        return logLost
                ? isReadmitted() && lsn >= readmittedFromLsn
                : lsn >= log.baseLsn(); // The log may have been truncated meanwhile.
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

    /** Records that the store's content is gone, so no entry counts as flushed. */
    void loseStore() {
        storeLost = true;
        flushedLsn = 0;
        deliveredLsn = committedLsn;
    }

    /** Reports the loss of the store or the log to the leader, if there is one. */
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
     * Returns the notice for a node that the committed configuration excludes. It names the last
     * committed entry, because a later entry supersedes more of the configurations that the node
     * may hold.
     */
    GroupMessage.Removed removal() {
        return new GroupMessage.Removed(log.ballotAt(committedLsn), committedLsn);
    }

    /**
     * Reports that the configuration at this LSN has removed the replica. The node's next replica
     * inherits the promise and the LSN, unless this one has lost its log and so knows neither.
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

    /**
     * Returns whether messages have gone to and from the leader without interruption for a while.
     */
    boolean isConnectedToLeader(long nowNanos) {
        return !leaderBallot.equals(Ballot.NONE)
                && leases.isConnected(leaderBallot.owner(), leaderIncarnation, nowNanos);
    }

    /** Returns whether another member with items is unreachable. */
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
     * Sends the deferred messages whose records are durable, up to the first one for this replica
     * itself. A leader is also its own acceptor.
     *
     * @return that message, or null if no more are due
     */
    @Nullable GroupMessage nextDurableToSelf() {
        for (Deferred next = deferred.peek(); next != null; next = deferred.peek()) {
            if (next.record > recordsPersisted) {
                return null;
            }
            deferred.remove();
            // Entries that were accepted below the current promise are no longer acknowledged.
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
     * Promises a higher ballot. No lease may bind this replica, unless the ballot's owner is
     * already elected.
     */
    void promise(Ballot ballot) {
        Invariants.check(ballot.isAbove(promised), "promises only rise", ballot, promised);
        promiseAtLeast(ballot);
        persist(new GroupRecord.Promised(ballot));
    }

    /**
     * Raises the promise in memory only. This is also needed for the ballot of an entry that comes
     * from a store or a snapshot. Otherwise the replica would acknowledge an earlier leader's entry
     * at that LSN.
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

    /** Accepts entries from a leader whose ballot is not below the promise. */
    void onAccept(NodeId from, GroupMessage.Accept accept, long nowNanos) {
        if (logLost) {
            promised = accept.ballot(); // It is persisted with the snapshot.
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
        // A commit update needs no answer, because a follower that misses one asks for it.
        boolean isCommitUpdate = accept.entries().isEmpty() && committedLsn > committedBefore;
        if (!isCommitUpdate) {
            sendWhenDurable(from, accepted(heldLsn));
        }
    }

    /** Returns the acknowledgement of the leader's log up to an LSN. */
    GroupMessage.Accepted accepted(long heldLsn) {
        return new GroupMessage.Accepted(
                promised,
                heldLsn,
                committedLsn,
                flushedLsn,
                leaseBallot.equals(promised) ? leases.incarnation() : 0);
    }

    /** Reports the committed and the flushed LSN to the leader, if there is one. */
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
     * Returns the LSN from which the leader should resend. It skips back over all uncommitted
     * entries of the conflicting ballot.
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
     * Appends the entries that the log lacks. A conflicting entry of the log was never chosen, nor
     * was any later one, so these are removed. Matching entries are never removed, even briefly,
     * because other members rely on them.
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
        pacedLsn = Math.min(pacedLsn, log.lastLsn()); // A leader's own writes are never paced.
    }

    /** Handles that the ballot's leader has stepped down, and no longer relies on its lease. */
    void onSteppedDown(Ballot ballot) {
        if (leaderBallot.equals(ballot)) {
            leaderBallot = Ballot.NONE;
        }
        if (leaseBallot.equals(ballot)) {
            leaseBallot = Ballot.NONE;
        }
    }

    // ---- Commit and truncation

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
     * Allows truncation up to an LSN. Only entries that this replica's store has flushed are
     * dropped now. The LSN is remembered for the rest, because an idle leader does not resend it. A
     * replica without items relies on the stores of two others.
     */
    void truncateTo(long lsn) {
        truncateLsn = Math.max(truncateLsn, lsn);
        long toLsn =
                Math.min(storeLost ? truncateLsn : Math.min(truncateLsn, flushedLsn), committedLsn);
        long releasedLsn = toLsn > log.baseLsn() ? port.beforeTruncation(toLsn) : toLsn;
        if (releasedLsn > log.baseLsn()) {
            Invariants.check(
                    releasedLsn <= committedLsn && (storeLost || releasedLsn <= flushedLsn),
                    "a log is truncated only below what is committed, and what its store has flushed",
                    releasedLsn,
                    flushedLsn);
            log.truncateTo(releasedLsn);
        }
    }
}
