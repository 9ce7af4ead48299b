package dev.stator.replication;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One replica's side of a replication group: Multi-Paxos over one log, with a leader that holds a
 * lease (ATC'22, sections 3 and 6).
 *
 * <pre>
 *            no leader is reachable, and it is this member's turn
 *  FOLLOWING ───────────────────────────────────────────────► CANDIDATE ────won──► LEADING
 *      ▲                                                        │ lost                │ a higher ballot is seen,
 *      └────────────────────────────────────────────────────────┴─────────────────────┘ or it resigns
 * </pre>
 *
 * <p>The acceptor's state ({@link Acceptor}) is the same in all three. What must hold, whatever is
 * lost, delayed, or powered off:
 *
 * <ul>
 *   <li><b>Agreement</b>: no two entries are committed at one LSN.
 *   <li><b>Prefix evaluation</b>: the log below an entry, at every replica, is the log on which its
 *       proposer evaluated it. An acceptor takes an entry only on top of the entry that precedes it
 *       at the leader, and a new leader goes on from one acceptor's whole log.
 *   <li><b>One lease holder</b>: while a leader relies on its lease, no higher ballot gathers a
 *       quorum of promises.
 *   <li><b>Durability</b>: what is committed is on the disks of a quorum.
 * </ul>
 *
 * <p>{@link #checkLeadership} checks after every event that the state fits the ballot, the store
 * and the picture above.
 *
 * <p>The directory {@code spec} states the same in TLA+ (modules Replication and Leases), action by
 * action and under the names used here; the table in its README says where the two differ.
 *
 * <p>Pure: time comes in with each call, as nanoseconds of a clock that never stops or goes back;
 * effects go to the {@link GroupPort}. Single owner.
 */
public final class ReplicationGroup {
    /**
     * Returned by {@link #onTick} if no tick is needed until a message arrives or a node's
     * reachability changes.
     */
    public static final long IDLE = Long.MAX_VALUE;

    /**
     * Returned by {@link #onTick} if the replica only waits for permission to start an election.
     */
    public static final long AWAITS_TURN = IDLE - 1;

    /** The largest log that one checkpoint may hold. */
    private static final long CHECKPOINT_BYTES_MAX = 24L << 20;

    private final GroupId id;
    private final Leases leases;
    private final GroupPort port;
    private final Acceptor acceptor;

    private @Nullable Election election;
    private @Nullable Leadership leadership;

    private final ElectionTimer electionTimer;
    private final FollowerRetries retries;

    /**
     * What a replica starts from.
     *
     * @param members that the group began with, in the order that all members share
     * @param recovered whether this replica existed before this incarnation of the node, and so may
     *     have granted a lease
     */
    public record Origin(
            GroupId id, List<Member> members, RecoveredReplica durable, boolean recovered) {}

    public ReplicationGroup(Origin origin, Limits limits, Leases leases, GroupPort port) {
        this.id = origin.id();
        this.leases = leases;
        this.port = port;
        this.acceptor = new Acceptor(origin, limits, leases, port);
        this.retries = new FollowerRetries(acceptor, port);
        this.electionTimer = new ElectionTimer(leases.self(), id, leases.timing());
    }

    /**
     * Starts from the store's position, which is zero and NONE for an empty store. Call it once,
     * before any other method.
     *
     * @param configuration the one in force at the last applied entry
     */
    public void startFrom(long appliedLsn, Ballot appliedBallot, Configuration configuration) {
        acceptor.startFrom(appliedLsn, appliedBallot, configuration);
    }

    /**
     * Starts as a new member of an existing group, which takes no part until it has a snapshot.
     * Call it first, instead of {@link #startFrom}.
     *
     * @param promised the promise of this node's previous replica, or NONE
     * @param lsn the LSN of the configuration that removed that replica, or zero. With a shorter
     *     log, this replica could help to elect another removed member
     */
    public void join(Ballot promised, long lsn, long nowNanos) {
        retries.onLeaderContact(nowNanos);
        acceptor.join(promised, lsn);
    }

    /**
     * Lets a new group elect its leader without a timeout. Call it once, when the replica is
     * created. The member whose turn it is sends its pre-vote at once. Members that are created
     * later have missed it, so each sends an unsolicited answer.
     */
    public void begin(long nowNanos) {
        broadcast(new GroupMessage.PreVoteAnswer(acceptor.promised(), reachesLeader(nowNanos)));
        onTick(nowNanos, true);
    }

    private void broadcast(GroupMessage message) {
        for (Member member : members()) {
            if (!member.node().equals(leases.self())) {
                port.send(member.node(), message);
            }
        }
    }

    // ---- Queries

    public GroupId id() {
        return id;
    }

    /**
     * Returns the members that this replica knows, including those of both sides of a joint
     * configuration.
     */
    public List<Member> members() {
        return configuration().all();
    }

    /** Returns this replica's latest configuration, committed or not. */
    public Configuration configuration() {
        return acceptor.log().configuration();
    }

    /** Returns the members at the base of the log, which are stored with a checkpoint. */
    public List<Member> baseMembers() {
        return acceptor.log().configurationAt(baseLsn()).all();
    }

    private boolean mayLead() {
        return configuration().mayLead(leases.self());
    }

    public boolean leads() {
        return leadership != null;
    }

    /** The ballot in which this replica leads, or else follows; NONE where it knows no leader. */
    public Ballot leaderBallot() {
        return acceptor.leaderBallot();
    }

    public long committedLsn() {
        return acceptor.committedLsn();
    }

    public long lastLsn() {
        return acceptor.log().lastLsn();
    }

    public long baseLsn() {
        return acceptor.log().baseLsn();
    }

    /** How many entries of the log each other member lacks, where this replica leads. */
    public SequencedMap<NodeId, Long> missingEntries() {
        return leadership == null ? new TreeMap<>() : leadership.missingEntries();
    }

    /** The bytes of the log that is kept in memory. */
    public long logSizeBytes() {
        return acceptor.log().sizeBytes();
    }

    /** An entry that the log holds. */
    public LogEntry entry(long lsn) {
        return acceptor.log().entry(lsn);
    }

    /** Returns the ballot of an entry in the log, or of its base. */
    public Ballot ballotAt(long lsn) {
        return acceptor.log().ballotAt(lsn);
    }

    /** Returns whether this replica leads, and no other can be elected now. */
    public boolean holdsLease(long nowNanos) {
        return leadership != null && leadership.holdsLease(nowNanos);
    }

    /**
     * Returns whether this replica holds the lease, or has had contact with its leader within one
     * lease duration.
     */
    public boolean reachesLeader(long nowNanos) {
        return leadership != null
                ? leadership.holdsLease(nowNanos)
                : acceptor.reachesLeader(nowNanos);
    }

    /**
     * Returns whether this replica follows a leader, and messages have gone in both directions for
     * a while. A leader resends entries only to reachable members. So a follower that only
     * receives, or was just disconnected, may be arbitrarily stale.
     */
    public boolean isConnectedToLeader(long nowNanos) {
        return leadership == null && acceptor.isConnectedToLeader(nowNanos);
    }

    // ---- Proposals

    /**
     * Proposes a command, which the next {@link #flush} sends. Returns its LSN, or empty if it is
     * refused.
     */
    public OptionalLong propose(byte[] payload) {
        long lsn = leadership == null ? 0 : leadership.propose(payload);
        return lsn == 0 ? OptionalLong.empty() : OptionalLong.of(lsn);
    }

    /**
     * Persists and sends new proposals, and sends commit updates that no entry carries. Call it
     * once after each batch of proposals and messages.
     */
    public void flush(long nowNanos) {
        if (leadership != null) {
            leadership.flush(nowNanos);
        }
    }

    /**
     * Advances a change to these members, if this replica leads. The caller retries until it is
     * done.
     *
     * @return whether the change is committed
     */
    public boolean changeMembers(List<Member> wanted, long nowNanos) {
        boolean done = leadership != null && leadership.changeMembers(wanted, nowNanos);
        stepDownIfDue(nowNanos);
        return done;
    }

    /** Returns whether this replica leads although the preferred leader could. */
    public boolean isPreferredLeaderReady(long nowNanos) {
        return leadership != null && leadership.isPreferredLeaderReady(nowNanos);
    }

    /** Whether this replica leads, and reaches another member that could. */
    public boolean hasSuccessor(long nowNanos) {
        return leadership != null
                && leadership.successors(electionTimer.inTurn(members()), nowNanos).size() > 1;
    }

    /** Whether this replica leads, and reaches another member that could and is not slow. */
    public boolean hasFastSuccessor(long nowNanos) {
        return leadership != null
                && leadership.successors(electionTimer.inTurn(members()), nowNanos).stream()
                        .anyMatch(node -> !node.equals(leases.self()) && !leases.isSlow(node));
    }

    /** Takes no more proposals, and resigns once those in flight are committed. */
    public void transferLeadership(long nowNanos) {
        if (leadership != null) {
            leadership.transferLeadership();
            stepDownIfDue(nowNanos);
        }
    }

    private void stepDownIfDue(long nowNanos) {
        if (leadership != null && leadership.mustStepDown()) {
            resign(nowNanos);
            if (!isMember()) {
                acceptor.removedAt(configuration().lsn());
            }
        }
    }

    private void onRemoved(GroupMessage.Removed removed, long nowNanos) {
        Configuration own = configuration();
        boolean isLate = own.isAfter(removed.lsn(), removed.ballot());
        if (!isLate && !(own.lsn() == removed.lsn() && isMember())) {
            endLeadership(nowNanos);
            election = null;
            acceptor.removedAt(removed.lsn());
        }
    }

    private boolean isMember() {
        return configuration().has(leases.self());
    }

    // ---- The replica's own disk and store

    /** Handles that this many of the group's WAL records are durable, counted from the first. */
    public void onPersisted(long records, long nowNanos) {
        acceptor.onPersisted(records);
        GroupMessage toSelf = acceptor.nextDurableToSelf();
        while (toSelf != null) {
            onMessage(leases.self(), toSelf, nowNanos);
            toSelf = acceptor.nextDurableToSelf();
        }
        checkLeadership();
    }

    /** The store holds the effects up to this LSN on disk. Returns whether the LSN has advanced. */
    public boolean onFlushed(long lsn) {
        if (lsn <= acceptor.flushedLsn() || acceptor.storeLost()) {
            return false;
        }
        acceptor.onFlushed(lsn);
        if (leadership == null) {
            acceptor.confirmToLeader();
        }
        checkLeadership();
        return true;
    }

    /**
     * Writes the replica's durable state as one record, so that the WAL can drop the older ones.
     *
     * @return false, with nothing done, while the log is too large. It shrinks as stores flush
     */
    public boolean checkpoint() {
        if (acceptor.logLost()) {
            return true; // There is nothing yet that must outlast a crash.
        }
        boolean fits = acceptor.log().sizeBytes() <= CHECKPOINT_BYTES_MAX;
        if (fits) {
            acceptor.checkpoint();
        }
        return fits;
    }

    /**
     * There are no items until a snapshot is installed. This replica goes on as a log replica: it
     * votes and takes entries, and never leads.
     */
    public void loseStore() {
        Invariants.check(leadership == null, "a leader's store is intact");
        election = null;
        acceptor.loseStore();
        acceptor.reportStoreLost();
        checkLeadership();
    }

    /**
     * Starts as a member that has lost its disk, which takes no part until a leader readmits it.
     * Call it first, instead of {@link #startFrom}.
     */
    public void loseLog() {
        acceptor.loseLog();
    }

    /** Returns whether a snapshot at this LSN is recent enough to rebuild the replica. */
    public boolean isRebuiltBy(long lsn) {
        return acceptor.isRebuiltBy(lsn);
    }

    /** Returns the lowest LSN that a snapshot for a follower must reach. */
    public long snapshotNotBelow(NodeId follower) {
        return leadership == null ? 0 : leadership.snapshotNotBelow(follower);
    }

    /**
     * A snapshot up to this entry is in the store, durably. The replica notifies the leader, which
     * continues with the log.
     *
     * @param configuration in force at that entry
     */
    public void onSnapshotInstalled(long lsn, Ballot ballot, Configuration configuration) {
        acceptor.installed(lsn, ballot, configuration);
        acceptor.confirmToLeader();
        checkLeadership();
    }

    /** Whether this replica leads, and as far as it knows only a snapshot helps that follower. */
    public boolean needsSnapshot(NodeId follower) {
        return leadership != null && leadership.needsSnapshot(follower);
    }

    /** Retains the log above a snapshot's LSN until the follower has caught up from it. */
    public void snapshotBegins(NodeId follower, long lsn) {
        if (leadership != null) {
            leadership.snapshotBegins(follower, lsn);
        }
    }

    /** Records that the follower's snapshot has completed or failed. */
    public void snapshotEnds(NodeId follower) {
        if (leadership != null) {
            leadership.snapshotEnds(follower);
        }
    }

    /**
     * Returns the LSN above which a member may need entries. A follower estimates it, in case it
     * becomes leader.
     */
    public long neededAboveLsn(long nowNanos) {
        if (leadership != null) {
            return leadership.backlogs().neededAboveLsn();
        }
        return acceptor.hasUnreachableMember(nowNanos) ? 0 : Long.MAX_VALUE;
    }

    /** Returns empty unless this replica leads. */
    public Optional<BacklogSender> backlogs() {
        return Optional.ofNullable(leadership).map(Leadership::backlogs);
    }

    public RetainedLog retainedLog() {
        return leadership == null ? RetainedLog.NONE : leadership.retainedLog();
    }

    /**
     * Truncates a leader's log as far as is safe. Lagging members are ignored unless they are
     * catching up from a snapshot.
     */
    public void forceTruncation(long nowNanos) {
        if (leadership != null) {
            leadership.forceTruncation(nowNanos);
        }
    }

    // ---- Messages

    public void onMessage(NodeId from, GroupMessage message, long nowNanos) {
        if (acceptor.logLost() && message.isForVoters()) {
            return;
        }
        switch (message) {
            case GroupMessage.PreVote preVote -> onPreVote(from, nowNanos);
            case GroupMessage.PreVoteAnswer answer -> {
                if (election != null) {
                    election.onPreVoteAnswer(
                            from, answer, electionTimer.isTransferred(answer.ballot()), nowNanos);
                }
            }
            case GroupMessage.Prepare prepare -> onPrepare(from, prepare, nowNanos);
            case GroupMessage.Promise promise -> {
                if (election != null) {
                    election.onPromise(from, promise, nowNanos);
                }
            }
            case GroupMessage.Refusal refusal -> onRefusal(from, refusal, nowNanos);
            case GroupMessage.Fetch fetch -> acceptor.onFetch(from, fetch);
            case GroupMessage.Fetched fetched -> {
                if (election != null) {
                    election.onFetched(from, fetched, nowNanos);
                }
            }
            case GroupMessage.Accept accept -> onAccept(from, accept, nowNanos);
            case GroupMessage.Accepted accepted -> onAccepted(from, accepted, nowNanos);
            case GroupMessage.Behind behind -> {
                if (leadsIn(behind.ballot())) {
                    leadership().onBehind(from, behind, nowNanos);
                } else {
                    notifyResigned(from, behind.ballot());
                }
            }
            case GroupMessage.LogLost lost -> {
                if (leadsIn(lost.ballot())) {
                    leadership().onLogLost(from, lost, nowNanos);
                } else {
                    notifyResigned(from, lost.ballot());
                }
            }
            case GroupMessage.StoreEmpty storeEmpty -> {
                if (leadsIn(storeEmpty.ballot())) {
                    leadership().onStoreEmpty(from, nowNanos);
                } else {
                    notifyResigned(from, storeEmpty.ballot());
                }
            }
            case GroupMessage.LogStart start -> onLogStart(start);
            case GroupMessage.Readmission readmission -> acceptor.onReadmission(readmission);
            case GroupMessage.Resigned resigned -> onSteppedDown(resigned.ballot(), nowNanos);
            case GroupMessage.LeadershipTransfer transfer ->
                    onLeadershipTransfer(transfer, nowNanos);
            case GroupMessage.Removed removed -> onRemoved(removed, nowNanos);
            case GroupMessage.Left left -> {
                if (leadership != null) {
                    leadership.onLeft(from);
                }
            }
        }
        concludeElection(nowNanos);
        stepDownIfDue(nowNanos);
        checkLeadership();
    }

    private void onLogStart(GroupMessage.LogStart start) {
        if (start.ballot().equals(acceptor.leaderBallot())
                && acceptor.isRebuiltBy(start.lsn())
                && (acceptor.logLost() || start.lsn() > acceptor.committedLsn())) {
            election = null;
            acceptor.startLog(start);
            port.logStarted();
            acceptor.confirmToLeader();
        }
    }

    /**
     * Checks the invariants after every event. An election or a leadership that outlived its
     * promise or its store would allow two leaders, or a leader without items.
     */
    private void checkLeadership() {
        if (leadership == null && election == null) {
            return;
        }
        Invariants.check(leadership == null || election == null, "a leader is no candidate");
        Invariants.check(
                !acceptor.storeLost(), "only a member with a store is leader or candidate");
        Ballot own = election != null ? election.ballot() : leadership().ballot();
        Invariants.check(
                own.equals(Ballot.NONE) || own.equals(acceptor.promised()),
                "a leader or candidate has promised exactly its own ballot",
                own,
                acceptor.promised());
    }

    private Leadership leadership() {
        Leadership current = leadership;
        if (current == null) {
            throw new IllegalStateException("this replica does not lead");
        }
        return current;
    }

    private boolean leadsIn(Ballot ballot) {
        return leadership != null && leadership.ballot().equals(ballot);
    }

    /**
     * Answers a pre-vote. A follower also acknowledges its leader again, so that a leader whose
     * resignation was lost resends it. A pre-vote from the leader itself shows that it no longer
     * leads.
     */
    private void onPreVote(NodeId from, long nowNanos) {
        boolean senderLed = acceptor.leaderBallot().owner().equals(from);
        boolean reachesOther = !senderLed && acceptor.reachesLeader(nowNanos);
        boolean isHealthy = leadership == null ? reachesOther : leadership.isHealthy(nowNanos);
        port.send(from, new GroupMessage.PreVoteAnswer(acceptor.promised(), isHealthy));
        if (leadership == null) {
            acceptor.confirmToLeader();
        }
        notifyRemoved(from);
    }

    /**
     * Notifies a node of its removal, if the committed configuration excludes it. A replica without
     * a store sends nothing, because it may not know the members.
     */
    public void notifyRemoved(NodeId node) {
        Configuration own = configuration();
        if (leadership != null) {
            leadership.notifyRemoved(node);
        } else if (!acceptor.storeLost()
                && own.lsn() <= acceptor.committedLsn()
                && !own.has(node)) {
            port.send(node, acceptor.removal());
        }
    }

    private void onPrepare(NodeId from, GroupMessage.Prepare prepare, long nowNanos) {
        Ballot ballot = prepare.ballot();
        if (ballot.equals(acceptor.promised()) && acceptor.leaderBallot().equals(Ballot.NONE)) {
            // The Prepare is a duplicate.
            acceptor.sendWhenDurable(from, acceptor.promiseMessage());
            return;
        }
        boolean bound = acceptor.boundByLease(from, nowNanos) || holdsLease(nowNanos);
        if (bound || !ballot.isAbove(acceptor.promised())) {
            port.send(from, new GroupMessage.Refusal(ballot, acceptor.promised(), bound));
            return;
        }
        endLeadership(nowNanos);
        election = null;
        acceptor.promise(ballot);
        acceptor.sendWhenDurable(from, acceptor.promiseMessage());
        electionTimer.set(nowNanos + leases.timing().leaseNanos());
    }

    private void onRefusal(NodeId from, GroupMessage.Refusal refusal, long nowNanos) {
        if (election != null) {
            election.onRefusal(from, refusal);
        } else if (leadsIn(refusal.ballot()) && refusal.promised().isAbove(refusal.ballot())) {
            boolean heldLease = holdsLease(nowNanos);
            endLeadership(nowNanos);
            election = new Election(acceptor, leases, port);
            election.outbid(refusal.promised(), heldLease, nowNanos);
        }
    }

    private void onAccept(NodeId from, GroupMessage.Accept accept, long nowNanos) {
        if (acceptor.promised().isAbove(accept.ballot())) {
            port.send(from, new GroupMessage.Refusal(accept.ballot(), acceptor.promised(), false));
            return;
        }
        if (electionTimer.isTransferred(accept.ballot())) {
            return; // The message is outdated, and would abort a successor's election.
        }
        Invariants.check(!leadsIn(accept.ballot()), "only its owner proposes in a ballot");
        endLeadership(nowNanos);
        election = null;
        electionTimer.cancel();
        electionTimer.onElected(from);
        retries.onLeaderContact(nowNanos);
        acceptor.onAccept(from, accept, nowNanos);
    }

    private void onAccepted(NodeId from, GroupMessage.Accepted accepted, long nowNanos) {
        if (leadsIn(accepted.ballot())) {
            leadership().onAccepted(from, accepted, nowNanos);
        } else {
            notifyResigned(from, accepted.ballot());
        }
    }

    /** Notifies a member that still follows a former ballot of this replica. */
    private void notifyResigned(NodeId member, Ballot ballot) {
        if (ballot.owner().equals(leases.self()) && !member.equals(leases.self())) {
            port.send(member, new GroupMessage.Resigned(ballot));
        }
    }

    /** Handles that the ballot's leader has stepped down. */
    public void onSteppedDown(Ballot ballot, long nowNanos) {
        if (acceptor.leaderBallot().equals(ballot) && leadership == null) {
            electionTimer.setLastLeader(ballot.owner());
            acceptor.onSteppedDown(ballot);
            electionTimer.cancel();
            electionTimer.setIfUnset(members(), nowNanos);
        } else {
            acceptor.onSteppedDown(ballot);
        }
    }

    private void onLeadershipTransfer(GroupMessage.LeadershipTransfer transfer, long nowNanos) {
        onSteppedDown(transfer.ballot(), nowNanos);
        electionTimer.onTransfer(transfer.ballot());
        if (isPending(transfer)) {
            electionTimer.setAmong(transfer.successors(), nowNanos);
        }
    }

    /** Returns whether no member is known to have acted on the transfer yet. */
    private boolean isPending(GroupMessage.LeadershipTransfer transfer) {
        return transfer.ballot().equals(acceptor.promised())
                && leadership == null
                && election == null;
    }

    /**
     * Accepts or declines a received transfer that names this member first. It forwards the
     * transfer, because its pre-vote could otherwise overtake the leader's message and be refused.
     *
     * @param wantsToLead if false, the next successor's turn comes at once
     * @return whether its election starts with the next {@link #onTick}
     */
    public boolean takeOver(
            GroupMessage.LeadershipTransfer transfer, boolean wantsToLead, long nowNanos) {
        if (!isPending(transfer)) {
            return false;
        }
        boolean takesOver = wantsToLead && mayLead() && !acceptor.storeLost();
        broadcast(takesOver ? transfer : transfer.toNextSuccessor());
        if (!takesOver) {
            electionTimer.setAmong(transfer.toNextSuccessor().successors(), nowNanos);
        }
        return takesOver;
    }

    /** A follower's promise for this replica's ballot stands no more. */
    public void onWithdrawn(NodeId follower, Ballot ballot) {
        if (leadership != null && leadership.ballot().equals(ballot)) {
            leadership.onWithdrawn(follower);
        }
    }

    // ---- Time and leadership

    public boolean isCandidate() {
        return election != null;
    }

    /**
     * Lets time pass.
     *
     * @param mayStartElection whether an election may start now. A shard bounds its concurrent
     *     elections, because their requests would otherwise arrive faster than they are answered
     * @return the nanoseconds until the next tick is needed, {@link #IDLE} or {@link #AWAITS_TURN}.
     *     Zero means that work is in progress, and asks for a tick every tenth of a heartbeat. A
     *     message or a change of a node's reachability ends the wait
     */
    public long onTick(long nowNanos, boolean mayStartElection) {
        acceptor.truncateTo(0); // Retries a truncation that the port has deferred.
        if (acceptor.isPaced()) {
            acceptor.deliver();
        }
        long idleNanos = tick(nowNanos, mayStartElection);
        checkLeadership();
        return acceptor.isPaced() ? 0 : idleNanos;
    }

    private long tick(long nowNanos, boolean mayStartElection) {
        if (leadership != null) {
            if (leadership.holdsLease(nowNanos) && leadership.stalled(nowNanos)) {
                resign(nowNanos);
                return 0;
            }
            return leadership.onTick(nowNanos);
        }
        if (election != null) {
            election.onTick(nowNanos);
            concludeElection(nowNanos);
            return 0;
        }
        if (!isMember() || acceptor.logLost()) {
            retries.checkMembership(nowNanos);
        }
        if (acceptor.storeLost()) {
            electionTimer.cancel();
            if (!acceptor.logLost() && configuration().has(leases.self(), Member.Role.LOG)) {
                return IDLE; // A log replica needs no items.
            }
            return retries.reportStoreLost(nowNanos);
        }
        if (!isMember()) {
            return leases.timing().leaseNanos();
        }
        if (!mayLead()
                || acceptor.reachesLeader(nowNanos)
                || !leases.reachesQuorum(configuration(), nowNanos)) {
            electionTimer.cancel();
            return retries.requestCommitUpdate(nowNanos);
        }
        electionTimer.setIfUnset(members(), nowNanos);
        if (electionTimer.leftNanos(nowNanos) > 0) {
            return electionTimer.leftNanos(nowNanos);
        }
        if (!mayStartElection) {
            return AWAITS_TURN;
        }
        electionTimer.cancel();
        election = new Election(acceptor, leases, port);
        election.preVote(nowNanos);
        concludeElection(nowNanos);
        return 0;
    }

    private void concludeElection(long nowNanos) {
        Election current = election;
        if (current == null) {
            return;
        }
        switch (current.stage()) {
            case WON -> {
                election = null;
                electionTimer.onElected(leases.self());
                leadership = new Leadership(acceptor, current.ballot(), port, nowNanos);
                port.leadershipGained(leadership.ballot(), leadership.ballotStartLsn());
                leadership.flush(nowNanos);
            }
            case LOST -> {
                election = null;
                electionTimer.onLost(current.promisedByQuorum(), members(), nowNanos);
            }
            case PRE_VOTING, PREPARING, ADOPTING -> {}
        }
    }

    private void endLeadership(long nowNanos) {
        Leadership left = leadership;
        if (left != null) {
            leadership = null;
            left.persistProposed();
            left.forgetMessages();
            leases.stepDown(id, left.ballot());
            acceptor.onSteppedDown(left.ballot());
            port.leadershipLost(left.ballot());
            electionTimer.set(nowNanos + leases.timing().leaseNanos());
        }
    }

    /**
     * Gives up the leadership, so that another member can take it without waiting for the lease to
     * end (ATC'22, 6.4).
     */
    public void resign(long nowNanos) {
        Leadership left = leadership;
        if (left != null) {
            List<NodeId> successors = left.successors(electionTimer.inTurn(members()), nowNanos);
            endLeadership(nowNanos);
            for (NodeId follower : left.followers()) {
                port.send(follower, new GroupMessage.LeadershipTransfer(left.ballot(), successors));
                // Nodes at older feature levels only know this message.

                port.send(follower, new GroupMessage.Resigned(left.ballot()));
            }
        }
    }
}
