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
 *            no leader is heard, and it is this member's turn
 *  FOLLOWING ───────────────────────────────────────────────► CAMPAIGNING ──won──► LEADING
 *      ▲                                                        │ lost                │ a higher ballot is seen,
 *      └────────────────────────────────────────────────────────┴─────────────────────┘ or it resigns
 * </pre>
 *
 * <p>The acceptor's state ({@link Acceptor}) is the same in all three. What must hold, whatever is
 * lost, delayed, or powered off:
 *
 * <ul>
 *   <li><b>Agreement</b>: no two entries are committed at one LSN.
 *   <li><b>Prefix evaluation</b>: the log below an entry, at whoever holds it, is the log on which
 *       its proposer evaluated it. An acceptor takes an entry only on top of the entry that
 *       precedes it at the leader, and a new leader goes on from one acceptor's whole log.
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
     * Of {@link #onTick}: nothing will happen before the next message, or the next news of nodes.
     */
    public static final long IDLE = Long.MAX_VALUE;

    /** Of {@link #onTick}: the same, until a campaign may begin. */
    public static final long AWAITS_TURN = IDLE - 1;

    /** The log that one checkpoint may hold. */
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
     * @param recovered whether this replica existed before this run of the node, and so may have
     *     granted a lease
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
     * To be called once, before anything else, with what the store holds; zero and NONE where it
     * holds nothing.
     *
     * @param configuration in force at the entry that was applied last
     */
    public void startFrom(long appliedLsn, Ballot appliedBallot, Configuration configuration) {
        acceptor.startFrom(appliedLsn, appliedBallot, configuration);
    }

    /**
     * The replica comes to a group that is there already: it takes no part until it has a snapshot.
     * To be called before anything else, in the place of {@link #startFrom}.
     *
     * @param promised by a replica that was here before; else NONE
     * @param lsn of the configuration that removed that one; else zero. With a shorter log this
     *     replica could help a member to lead that was removed as well
     */
    public void join(Ballot promised, long lsn, long nowNanos) {
        retries.onLeaderContact(nowNanos);
        acceptor.join(promised, lsn);
    }

    /**
     * To be called once where this member has just come into being: a new group gets its leader
     * without waiting for anybody's clock. The member whose turn it is asks the others at once;
     * where they come into being after it, and so missed the question, they answer unasked.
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

    // ---- What others ask

    public GroupId id() {
        return id;
    }

    /** The members, as far as this replica knows; with those that are about to come and go. */
    public List<Member> members() {
        return configuration().all();
    }

    /** What is in force here, committed or not. */
    public Configuration configuration() {
        return acceptor.log().configuration();
    }

    /** The members at the base of the log: with that they belong to what a checkpoint holds. */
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

    /** Of such an entry, or of the one below the first. */
    public Ballot ballotAt(long lsn) {
        return acceptor.log().ballotAt(lsn);
    }

    /** Whether this replica leads, and nobody else can at this moment. */
    public boolean holdsLease(long nowNanos) {
        return leadership != null && leadership.holdsLease(nowNanos);
    }

    /** Whether a leader, this replica included, is known and was heard within a lease. */
    public boolean reachesLeader(long nowNanos) {
        return leadership != null
                ? leadership.holdsLease(nowNanos)
                : acceptor.reachesLeader(nowNanos);
    }

    /**
     * Whether this replica follows a leader with which messages have gone both ways for a while. A
     * leader sends again what a member lacks only while it hears the member; so one that merely
     * hears its leader, or has just been cut off, may miss everything.
     */
    public boolean isConnectedToLeader(long nowNanos) {
        return leadership == null && acceptor.isConnectedToLeader(nowNanos);
    }

    // ---- Proposals

    /** Proposes a command; it leaves with the next {@link #flush}. Empty where it was not taken. */
    public OptionalLong propose(byte[] payload) {
        long lsn = leadership == null ? 0 : leadership.propose(payload);
        return lsn == 0 ? OptionalLong.empty() : OptionalLong.of(lsn);
    }

    /**
     * Writes and sends what was proposed since the last call, and tells followers what is committed
     * where nothing else does. To be called after proposals and after messages, once for many.
     */
    public void flush(long nowNanos) {
        if (leadership != null) {
            leadership.flush(nowNanos);
        }
    }

    /**
     * Makes these the members of the group, where this replica leads; to be called again until it
     * is done.
     *
     * @return whether they are, and that is committed
     */
    public boolean changeMembers(List<Member> wanted, long nowNanos) {
        boolean done = leadership != null && leadership.changeMembers(wanted, nowNanos);
        stepDownIfDue(nowNanos);
        return done;
    }

    /** Whether this replica leads in place of the first member, which could do so as well. */
    public boolean isPreferredLeaderReady(long nowNanos) {
        return leadership != null && leadership.isPreferredLeaderReady(nowNanos);
    }

    /** Whether this replica leads, and hears another member that could. */
    public boolean hasSuccessor(long nowNanos) {
        return leadership != null
                && leadership.successors(electionTimer.inTurn(members()), nowNanos).size() > 1;
    }

    /** Takes no more proposals, and resigns once those under way are committed. */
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

    /** The first so many records of this group are durable. */
    public void onPersisted(long records, long nowNanos) {
        acceptor.onPersisted(records);
        GroupMessage toSelf = acceptor.nextDurableToSelf();
        while (toSelf != null) {
            onMessage(leases.self(), toSelf, nowNanos);
            toSelf = acceptor.nextDurableToSelf();
        }
        checkLeadership();
    }

    /** The store holds the effects up to this LSN on disk. Returns whether that is news. */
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
     * Writes all that must outlast a crash once more, in one record, so that older ones of the WAL
     * can go.
     *
     * @return false, with nothing done, while the log is too large for that; it shrinks as stores
     *     flush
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
        Invariants.check(leadership == null, "a leader's store is whole");
        election = null;
        acceptor.loseStore();
        acceptor.reportStoreLost();
        checkLeadership();
    }

    /**
     * The log of this replica is lost with all else: it takes no part until a leader has taken it
     * back. To be called before anything else, in the place of {@link #startFrom}.
     */
    public void loseLog() {
        acceptor.loseLog();
    }

    /** Whether a snapshot up to this entry makes this replica whole; else it needs another one. */
    public boolean isRebuiltBy(long lsn) {
        return acceptor.isRebuiltBy(lsn);
    }

    /** Which LSN a snapshot for a follower must reach to be of use. */
    public long snapshotNotBelow(NodeId follower) {
        return leadership == null ? 0 : leadership.snapshotNotBelow(follower);
    }

    /**
     * A snapshot up to this entry is in the store, durably. The leader is told, which then goes on
     * with the log.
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

    /**
     * A snapshot up to an LSN is on its way to a follower: until that has caught up from there, the
     * log above it stays.
     */
    public void snapshotBegins(NodeId follower, long lsn) {
        if (leadership != null) {
            leadership.snapshotBegins(follower, lsn);
        }
    }

    /** The follower has taken the snapshot, or will not. */
    public void snapshotEnds(NodeId follower) {
        if (leadership != null) {
            leadership.snapshotEnds(follower);
        }
    }

    /** Above which LSN a member may lack entries: a follower guesses, for when it will lead. */
    public long neededAboveLsn(long nowNanos) {
        if (leadership != null) {
            return leadership.backlogs().neededAboveLsn();
        }
        return acceptor.hasUnreachableMember(nowNanos) ? 0 : Long.MAX_VALUE;
    }

    /** Of the present leadership. */
    public Optional<BacklogSender> backlogs() {
        return Optional.ofNullable(leadership).map(Leadership::backlogs);
    }

    public RetainedLog retainedLog() {
        return leadership == null ? RetainedLog.NONE : leadership.retainedLog();
    }

    /**
     * Where this replica leads: cuts all of the log that may go, even if a member lacks it that
     * does not get a snapshot yet.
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
     * What holds after every event. A campaign or a leadership that outlives what it rests on lets
     * two members lead, or one that has no items.
     */
    private void checkLeadership() {
        if (leadership == null && election == null) {
            return;
        }
        Invariants.check(leadership == null || election == null, "a leader does not campaign");
        Invariants.check(!acceptor.storeLost(), "only a member with a store leads or campaigns");
        Ballot own = election != null ? election.ballot() : leadership().ballot();
        Invariants.check(
                own.equals(Ballot.NONE) || own.equals(acceptor.promised()),
                "who leads or asks for promises has promised exactly its own ballot",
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
     * Somebody doubts the leader. Where this member follows one it tells it so once more: one that
     * leads no more answers that, and its word for it may have been lost before. Where the leader
     * that it follows is the one who asks, that one leads no more.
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
     * Tells a node that has a replica, and may have been a member once, that it is none any more;
     * if that is so. A replica without a store perhaps does not know the members.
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
            acceptor.sendWhenDurable(from, acceptor.promiseMessage()); // A repeated question.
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
            return; // It was overtaken, and would end the campaign of a successor.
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

    /** A member follows a ballot of this replica in which it leads no more. */
    private void notifyResigned(NodeId member, Ballot ballot) {
        if (ballot.owner().equals(leases.self()) && !member.equals(leases.self())) {
            port.send(member, new GroupMessage.Resigned(ballot));
        }
    }

    /** The leader of the ballot leads no more. */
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

    /** Whether nobody is known to have acted on it. */
    private boolean isPending(GroupMessage.LeadershipTransfer transfer) {
        return transfer.ballot().equals(acceptor.promised())
                && leadership == null
                && election == null;
    }

    /**
     * To be called after a hand-over was taken that is for this member. The others hear of it from
     * here too: else its question could overtake the leader's word, and be refused.
     *
     * @param wantsToLead if not, the next successor's turn comes at once
     * @return whether its campaign begins with the next {@link #onTick}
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

    /** Whether this replica tries to become leader at this moment. */
    public boolean isCandidate() {
        return election != null;
    }

    /**
     * Lets time pass.
     *
     * @param mayStartElection whether a campaign may begin now; who has many groups bounds how many
     *     campaign at once, or what they ask each other comes faster than it is answered
     * @return for how many nanoseconds this replica may be left alone: zero while it has something
     *     under way, and then it is to be called often (a tenth of a heartbeat); {@link #IDLE}
     *     where time alone changes nothing, and {@link #AWAITS_TURN} where only a campaign is to
     *     begin, which may not. A message ends that, and so does another node that is heard no
     *     more, or again.
     */
    public long onTick(long nowNanos, boolean mayStartElection) {
        acceptor.truncateTo(0); // What the port has held back.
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
                return IDLE; // It is to have no items.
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
                // For nodes of feature levels that do not know the former.

                port.send(follower, new GroupMessage.Resigned(left.ballot()));
            }
        }
    }
}
