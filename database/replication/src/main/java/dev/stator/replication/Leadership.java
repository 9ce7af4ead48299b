package dev.stator.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * One leadership: from the moment when this replica, with the promises of a quorum and the best of
 * their logs, may propose in its ballot, until it learns of a higher one.
 *
 * <p>It begins with an entry of its own ballot. Entries of earlier ballots are committed only
 * together with that entry: counting copies of an old entry proves nothing, since a log with a
 * higher last ballot may still replace it.
 *
 * <p>New entries collect until {@link #flush}, which writes them in one record and sends them in
 * one message to each follower; the leader's own fsync runs meanwhile, and it counts itself when
 * that is done.
 */
final class Leadership {
    /**
     * A member that is asked in vain is given twice as long for each answer, up to 32 times: where
     * thousands of groups ask, the answers may come later than the next questions, which would make
     * them later still.
     */
    private static final int BACKOFF_DOUBLINGS_MAX = 5;

    private final Ballot ballot;
    private final long ballotStartLsn;
    private final Acceptor acceptor;
    private final Limits limits;
    private final Leases leases;
    private final GroupPort port;
    private final LogRetention retention;
    private final BacklogSender backlogs;

    /** All other members, and those that are about to become some. */
    private final SequencedMap<NodeId, Progress> followers = new TreeMap<>();

    private QuorumTracker quorums;
    private final MemberChange change;
    private long removalSentNanos;
    private boolean isTransferring;

    /** What was committed when the hand-over began. */
    private long transferLsn = Long.MAX_VALUE;

    private final long beganNanos;

    private long selfMatchLsn;
    private long persistedToLsn;
    private long uncommittedBytes;

    private long progressAtNanos;

    /**
     * @param ballot in which this replica has won its campaign
     */
    Leadership(Acceptor acceptor, Ballot ballot, GroupPort port, long nowNanos) {
        this.limits = acceptor.limits();
        this.acceptor = acceptor;
        this.ballot = ballot;
        this.leases = acceptor.leases();
        this.port = port;
        this.progressAtNanos = nowNanos;
        this.removalSentNanos = nowNanos;
        this.beganNanos = nowNanos;
        Invariants.check(
                acceptor.log().configuration().mayLead(leases.self()),
                "only a member with items leads");
        long lastLsn = acceptor.log().lastLsn();
        this.ballotStartLsn = lastLsn + 1;
        this.change = new MemberChange(acceptor.log().configuration());
        this.quorums = quorums();
        this.retention = new LogRetention(acceptor, followers.values());
        this.backlogs = new BacklogSender(this, acceptor, followers, port);
        this.persistedToLsn = lastLsn;
        acceptor.lead(ballot);
        append(LogEntry.Kind.BALLOT_START, new byte[0]);
    }

    Ballot ballot() {
        return ballot;
    }

    long ballotStartLsn() {
        return ballotStartLsn;
    }

    // ---- Members

    /** Counts by the configuration in force, and follows whom it names. */
    private QuorumTracker quorums() {
        Configuration configuration = acceptor.log().configuration();
        configuration.all().forEach(this::track);
        change.wanted().forEach(member -> trackFutureMember(member, configuration));
        change.removeFormerMembers(followers, configuration);
        return new QuorumTracker(configuration, leases.self(), followers);
    }

    /** A member to be is given what it is to have; a log replica does not ask for items. */
    private void trackFutureMember(Member wanted, Configuration present) {
        if (present.mayLead(wanted.node())) {
            return; // It has its items, or asks for them itself.
        }
        track(wanted);
        Progress follower = followers.get(wanted.node());
        if (follower != null
                && follower.storesItems
                && present.has(wanted.node(), Member.Role.LOG)) {
            follower.lacksItems |= follower.flushedLsn == 0;
        }
    }

    /** A storage member keeps its items while it may lead: the change may be given up. */
    private void track(Member member) {
        NodeId node = member.node();
        if (!node.equals(leases.self())) {
            followers.computeIfAbsent(
                                    node,
                                    added ->
                                            new Progress(
                                                    added,
                                                    leases.link(added),
                                                    acceptor.log().lastLsn() + 1,
                                                    ballotStartLsn))
                            .storesItems =
                    member.role() != Member.Role.LOG
                            || acceptor.log().configuration().mayLead(node);
        }
    }

    Configuration configuration() {
        return quorums.configuration();
    }

    /**
     * Makes these the members, step by step; to be called again until it is done. The new ones are
     * given the log, or a snapshot, before they are members. Members of whom none could lead are
     * refused.
     *
     * @return whether they are, and that is committed
     */
    boolean changeMembers(List<Member> wanted, long nowNanos) {
        if (wanted.stream().noneMatch(member -> member.role() == Member.Role.STORAGE)) {
            return false;
        }
        change.want(wanted);
        List<NodeId> before = List.copyOf(followers.keySet());
        quorums = quorums();
        followers.forEach((node, added) -> {
            if (!before.contains(node)) {
                port.unanswered(node); // It knows nothing of the group yet.
                sendNext(added, nowNanos);
            }
        });
        advanceChange(nowNanos);
        return change.isDone(configuration()) && isConfigurationStable();
    }

    /** Whether the configuration in force is committed, in this ballot, and no joint one. */
    private boolean isConfigurationStable() {
        return acceptor.committedLsn() >= Math.max(ballotStartLsn, configuration().lsn())
                && !configuration().isJoint();
    }

    /** Whether this leader may not lead any more, which is committed, or has handed over. */
    boolean mustStepDown() {
        return quorums.includesLeader()
                ? isTransferring && acceptor.committedLsn() == acceptor.log().lastLsn()
                : isConfigurationStable();
    }

    /**
     * Whether the first member is another one, has the items and the log, and has been there for a
     * while; not soon after the last change of leader, which it may have asked for, nor while
     * somebody is sent a snapshot, which would begin anew.
     */
    boolean isPreferredLeaderReady(long nowNanos) {
        NodeId node = configuration().all().getFirst().node();
        Progress follower = followers.get(node);
        long sinceNanos = leases.connectedSinceNanos(node);
        return follower != null
                && sinceNanos != 0
                && Math.min(nowNanos - sinceNanos, nowNanos - beganNanos)
                        >= 2 * leases.timing().stallNanos()
                && !leases.isFlapping(node, nowNanos)
                && isConfigurationStable()
                && followers.values().stream().noneMatch(other -> other.snapshotUnderWay)
                && follower.hasStore()
                && follower.holdsLease(nowNanos)
                && follower.matchLsn >= acceptor.committedLsn();
    }

    /** Another member is to lead as soon as nothing is under way. */
    void transferLeadership() {
        isTransferring = true;
        transferLsn = Math.min(transferLsn, acceptor.committedLsn());
    }

    /**
     * Who could lead next: followers with items that are heard, those that keep up before those
     * that lag or whose links flicker, and last this replica itself.
     */
    List<NodeId> successors(List<NodeId> inTurn, long nowNanos) {
        long wantedLsn = Math.min(transferLsn, acceptor.committedLsn());
        List<NodeId> successors = new ArrayList<>();
        List<NodeId> lagging = new ArrayList<>();
        for (NodeId node : inTurn) {
            Progress follower = followers.get(node);
            if (follower != null && follower.hasStore() && leases.isReachable(node, nowNanos)) {
                boolean keepsUp =
                        follower.matchLsn >= wantedLsn && !leases.isFlapping(node, nowNanos);
                (keepsUp ? successors : lagging).add(node);
            }
        }
        successors.addAll(lagging);
        successors.add(leases.self());
        successors.removeIf(node -> !configuration().mayLead(node));
        return successors;
    }

    /** Proposes the next configuration where the last one is committed. */
    private void advanceChange(long nowNanos) {
        Configuration present = configuration();
        if (acceptor.committedLsn() < Math.max(ballotStartLsn, present.lsn())) {
            return;
        }
        if (present.isJoint() && !hasNextLeader()) {
            return;
        }
        byte[] next =
                present.isJoint()
                        ? present.encodeFinal()
                        : change.next(present, followers, acceptor.log().lastLsn(), nowNanos);
        if (next == null) {
            next =
                    change.withoutUnresponsiveVoter(
                            present, followers, leases.timing().leaseNanos(), nowNanos);
        }
        if (next != null) {
            long lsn = append(LogEntry.Kind.CONFIGURATION, next);
            quorums = quorums();
            for (Member member : configuration().all()) {
                Progress added = followers.get(member.node());
                if (added != null && !present.hasVoter(member.node())) {
                    added.becomesMember(lsn);
                }
            }
            flush(nowNanos);
        }
    }

    private boolean hasNextLeader() {
        long lsn = Math.max(retention.truncateLsn(), ballotStartLsn);
        return MemberChange.hasNextLeader(configuration(), followers, selfMatchLsn, lsn);
    }

    /** Former members forget their replicas once the last configuration is committed. */
    private boolean mayCommit() {
        Configuration present = configuration();
        return acceptor.committedLsn() >= present.lsn() || present.isJoint() || hasNextLeader();
    }

    /**
     * @return until it is to be done again
     */
    private long notifyRemovedMembers(long nowNanos) {
        long everyNanos = leases.timing().retransmitNanos();
        List<NodeId> reachable =
                change.removed().stream()
                        .filter(node -> leases.isReachable(node, nowNanos))
                        .toList();
        if (reachable.isEmpty()) {
            return ReplicationGroup.IDLE;
        }
        if (nowNanos - removalSentNanos >= everyNanos) {
            removalSentNanos = nowNanos;
            reachable.forEach(this::notifyRemoved);
        }
        return removalSentNanos + everyNanos - nowNanos;
    }

    /** A node says that it has no replica, or none any more. */
    void onLeft(NodeId node) {
        change.removed().remove(node);
    }

    /** Tells a node that is no member that it is none, where that is committed. */
    void notifyRemoved(NodeId node) {
        if (!followers.containsKey(node)
                && !node.equals(leases.self())
                && isConfigurationStable()) {
            port.send(node, acceptor.removal());
        }
    }

    // ---- Proposals

    /**
     * @return the LSN, or zero where too much is under way
     */
    long propose(byte[] payload) {
        ReplicaLog log = acceptor.log();
        if (log.lastLsn() - acceptor.committedLsn() >= limits.uncommittedEntries()
                || uncommittedBytes >= limits.uncommittedBytes()
                || isTransferring
                || !quorums.includesLeader() // Who is leaving leaves nothing open.
                || !retention.mayGrow()) {
            return 0;
        }
        return append(LogEntry.Kind.COMMAND, payload);
    }

    private long append(LogEntry.Kind kind, byte[] payload) {
        ReplicaLog log = acceptor.log();
        LogEntry entry = new LogEntry(log.lastLsn() + 1, ballot, kind, payload);
        log.append(entry);
        uncommittedBytes += entry.sizeBytes();
        retention.onAppended(entry.sizeBytes());
        return entry.lsn();
    }

    /** Writes and sends what was proposed since the last call, or else tells what is committed. */
    void flush(long nowNanos) {
        if (acceptor.log().lastLsn() > persistedToLsn) {
            if (acceptor.committedLsn() == persistedToLsn) {
                progressAtNanos =
                        nowNanos; // Nothing was under way: the clock of progress starts now.
            }
            persistProposed();
            acceptor.sendWhenDurable(leases.self(), acceptor.accepted(persistedToLsn));
        }
        for (Progress follower : followers.values()) {
            sendEntries(follower, nowNanos);
        }
        sendCommitUpdates(nowNanos);
    }

    /**
     * Writes what was proposed since the last call. Also to be called at the end of the leadership:
     * what stands in the log is promised to candidates and built upon, so it must reach the disk.
     */
    void persistProposed() {
        ReplicaLog log = acceptor.log();
        if (log.lastLsn() > persistedToLsn) {
            acceptor.persist(
                    new GroupRecord.Appended(
                            log.from(persistedToLsn + 1, log.lastLsn(), Integer.MAX_VALUE)));
            persistedToLsn = log.lastLsn();
        }
    }

    void sendEntries(Progress follower, long nowNanos) {
        ReplicaLog log = acceptor.log();
        if (follower.nextLsn <= log.baseLsn()) {
            if (follower.backlog.isUsed() && follower.needsOnlyLog()) {
                backlogs.readNext(follower, nowNanos);
                return;
            }
            follower.rewindTo(log.baseLsn() + 1); // If it lacks what was cut it says so.
        }
        follower.backlog.end();
        if (follower.matchLsn >= log.baseLsn()) {
            follower.backlog.caughtUp();
        }
        while (follower.nextLsn <= log.lastLsn()
                && !follower.needsSnapshot
                && follower.maySend(limits)) {
            List<LogEntry> entries =
                    log.from(follower.nextLsn, log.lastLsn(), follower.messageBytes(limits));
            send(follower, entries, nowNanos);
            follower.sent(entries);
        }
    }

    private void send(Progress follower, List<LogEntry> entries, long nowNanos) {
        if (follower.nextLsn <= acceptor.log().baseLsn()) {
            follower.rewindTo(acceptor.log().baseLsn() + 1);
        }
        send(follower, acceptor.log().ballotAt(follower.nextLsn - 1), entries, nowNanos);
    }

    /**
     * @param previous the ballot of the entry below the follower's next one
     */
    void send(Progress follower, Ballot previous, List<LogEntry> entries, long nowNanos) {
        port.send(
                follower.node,
                new GroupMessage.Accept(
                        ballot,
                        follower.nextLsn - 1,
                        previous,
                        entries,
                        acceptor.committedLsn(),
                        retention.truncateLsn(),
                        leases.incarnation()));
        follower.lastSentNanos = nowNanos;
        follower.sentCommittedLsn = acceptor.committedLsn();
        follower.sentTruncateLsn = retention.truncateLsn();
    }

    // ---- Answers

    void onAccepted(NodeId from, GroupMessage.Accepted accepted, long nowNanos) {
        Invariants.check(
                accepted.lsn() <= acceptor.log().lastLsn(),
                "nobody holds more of a leader's log than the leader",
                accepted.lsn(),
                acceptor.log().lastLsn());
        Progress follower = followers.get(from);
        if (from.equals(leases.self())) {
            selfMatchLsn = Math.max(selfMatchLsn, accepted.lsn());
        } else if (follower != null && !follower.isFromCurrentLog(accepted)) {
            if (follower.isRebuilt(accepted)) {
                follower.needsSnapshot = false; // It grants something with its next answer.
                follower.unansweredProbes = 0;
            }
            return;
        } else if (follower != null) { // A node that is not a member has no voice.
            if (follower.showsProgress(accepted)) {
                follower.unansweredProbes = 0;
            }
            if (accepted.lsn() < follower.matchLsn) { // It speaks by itself, and may miss news.
                follower.sentCommittedLsn =
                        Math.min(follower.sentCommittedLsn, accepted.committedLsn());
            }
            follower.confirm(accepted.lsn());
            follower.onFlushReport(accepted.flushedLsn());
            follower.lacksItems &= follower.validFlushedLsn(accepted.flushedLsn()) == 0;
            follower.committedLsn = Math.max(follower.committedLsn, accepted.committedLsn());
            long granting = accepted.leaseIncarnation();
            boolean mayCount =
                    accepted.lsn() >= follower.leaseFromLsn
                            && granting > follower.withdrawnIncarnation;
            if (granting == 0 || mayCount) {
                follower.leaseIncarnation = granting;
            }
        }
        advanceCommit(nowNanos);
        if (follower != null) {
            sendEntries(follower, nowNanos); // What the window held back.
        }
    }

    /**
     * A follower applies, and so shows to eventual reads, what it knows to be committed. Where no
     * entry is under way that would tell it, it is told with the next flush and not with the next
     * tick: whoever reads after a write was answered expects to find it.
     */
    private void sendCommitUpdates(long nowNanos) {
        long committedLsn = acceptor.committedLsn();
        if (committedLsn < acceptor.log().lastLsn()) {
            return;
        }
        for (Progress follower : followers.values()) {
            if (follower.matchLsn == committedLsn && follower.sentCommittedLsn < committedLsn) {
                send(follower, List.of(), nowNanos);
            }
        }
    }

    void onBehind(NodeId from, GroupMessage.Behind behind, long nowNanos) {
        Progress follower = followers.get(from);
        boolean hasNoLog = behind.tryFromLsn() == GroupMessage.Behind.NO_LOG;
        if (follower == null || (!hasNoLog && behind.tryFromLsn() <= follower.matchLsn)) {
            return; // An answer to a message that was overtaken.
        }
        boolean isTruncated = hasNoLog || behind.tryFromLsn() <= acceptor.log().baseLsn();
        if (isTruncated && !follower.storesItems) {
            startLog(follower, hasNoLog ? behind.flushedLsn() : 0);
            return;
        }
        if (follower.readmission() == null) {
            long flushedLsn = follower.validFlushedLsn(behind.flushedLsn());
            follower.flushedLsn = hasNoLog ? 0 : Math.max(follower.flushedLsn, flushedLsn);
        }
        if (!hasNoLog && follower.isResentFrom(behind.tryFromLsn())) {
            return;
        }
        if (isTruncated) {
            if (hasNoLog || !follower.needsOnlyLog() || !port.hasBacklog()) {
                needSnapshot(follower, nowNanos);
                return;
            }
            follower.backlog.begin();
        }
        follower.unansweredProbes = 0;
        follower.resendFrom(Math.min(behind.tryFromLsn(), acceptor.log().lastLsn() + 1));
        follower.needsSnapshot = false;
        sendNext(follower, nowNanos);
    }

    void needSnapshot(Progress follower, long nowNanos) {
        follower.backlog.end();
        if (!follower.needsSnapshot) {
            follower.needsSnapshot = true;
            follower.forgetMessages();
            follower.lastSentNanos = nowNanos;
            offerSnapshot(follower, nowNanos);
        }
    }

    /**
     * A log replica needs no items, only a place from where its log goes on: the earliest that
     * there is, so that whoever lags finds there what it lacks.
     *
     * @param neededLsn up to where the member must know the log to be committed
     */
    private void startLog(Progress follower, long neededLsn) {
        ReplicaLog log = acceptor.log();
        long lsn = Math.max(log.baseLsn(), neededLsn);
        if (lsn <= acceptor.committedLsn()) {
            follower.startsLogAbove(lsn);
            port.send(
                    follower.node,
                    new GroupMessage.LogStart(
                            ballot, lsn, log.ballotAt(lsn), log.configurationAt(lsn)));
        }
    }

    /** The member goes on as a log replica until it has a snapshot. */
    void onStoreEmpty(NodeId from, long nowNanos) {
        Progress follower = followers.get(from);
        if (follower != null && follower.storesItems && !follower.lacksItems) {
            follower.lacksItems = true;
            follower.flushedLsn = 0;
            offerSnapshot(follower, nowNanos);
        }
    }

    /**
     * A member has lost its log, and perhaps promises to others that are still on their way. It is
     * taken back once all others have confirmed, after the question, that they follow this leader:
     * so none of them is a candidate that relies on such a promise. One that is awaited is elected
     * by nobody who has the configuration, and need not confirm. What this leader has counted on
     * may be lost with the log, so the member needs all that the leader has by then.
     */
    void onLogLost(NodeId from, GroupMessage.LogLost lost, long nowNanos) {
        Progress member = followers.get(from);
        if (member == null) {
            return;
        }
        Progress.ReadmissionRequest request = member.readmission();
        if (request == null || request.incarnation() < lost.incarnation()) {
            member.loseLog(lost.incarnation(), nowNanos);
        } else if (request.incarnation() == lost.incarnation()) {
            readmit(member, request);
        }
    }

    private void readmit(Progress member, Progress.ReadmissionRequest request) {
        long leaseNanos = leases.timing().leaderLeaseNanos();
        for (Member each : configuration().all()) {
            Progress other = followers.get(each.node());
            boolean confirmed =
                    other == null // This leader itself.
                            || other == member
                            || !configuration().hasVoter(each.node())
                            || (other.hasGrantedSince(request.requestedNanos(), leaseNanos)
                                    && other.matchLsn >= configuration().lsn());
            if (!confirmed) {
                return;
            }
        }
        long lsn = request.lsn() == 0 ? acceptor.log().lastLsn() : request.lsn();
        member.readmitFrom(request, lsn);
        port.send(member.node, new GroupMessage.Readmission(ballot, request.incarnation(), lsn));
    }

    /** Which LSN a snapshot for a follower must reach. */
    long snapshotNotBelow(NodeId to) {
        Progress follower = followers.get(to);
        if (follower == null) {
            return 0;
        }
        Progress.ReadmissionRequest request = follower.readmission();
        // One that goes on with the log cuts it where it is told to.
        return Math.max(
                request == null ? 0 : request.lsn(),
                follower.lacksItems ? retention.truncateLsn() : 0);
    }

    boolean needsSnapshot(NodeId follower) {
        Progress progress = followers.get(follower);
        return progress != null && (progress.needsSnapshot || progress.lacksItems);
    }

    void onWithdrawn(NodeId from) {
        Progress follower = followers.get(from);
        if (follower != null) {
            follower.withdrawnIncarnation = leases.latestIncarnation(from);
            follower.leaseIncarnation = 0;
        }
    }

    private void advanceCommit(long nowNanos) {
        long lsn = quorums.quorumLsn(selfMatchLsn);
        long before = acceptor.committedLsn();
        if (lsn < ballotStartLsn || lsn <= before || !mayCommit()) {
            return;
        }
        for (long committed = before + 1; committed <= lsn; committed++) {
            LogEntry entry = acceptor.log().entry(committed);
            if (entry.ballot().equals(ballot)) {
                uncommittedBytes -= entry.sizeBytes();
            }
        }
        Invariants.check(
                uncommittedBytes >= 0 && (lsn < acceptor.log().lastLsn() || uncommittedBytes == 0),
                "as many bytes are committed as were proposed",
                uncommittedBytes,
                lsn);
        progressAtNanos = nowNanos;
        acceptor.commitTo(lsn);
        if (before < configuration().lsn()) {
            configurationCommitted(nowNanos);
        }
    }

    private void configurationCommitted(long nowNanos) {
        if (configuration().isJoint()) {
            advanceChange(nowNanos);
        } else if (isConfigurationStable()) {
            notifyRemovedMembers(nowNanos);
            port.membersChanged();
        }
    }

    // ---- Lease

    boolean holdsLease(long nowNanos) {
        return quorums.grantsLease(nowNanos);
    }

    /** New members grant a lease only once they hold the joint configuration, which takes time. */
    boolean isHealthy(long nowNanos) {
        boolean progresses = nowNanos - progressAtNanos < leases.timing().leaseNanos();
        return holdsLease(nowNanos) || (configuration().isJoint() && progresses);
    }

    // ---- Time

    /**
     * Whether a quorum could answer and yet nothing has been committed for too long. How the store
     * fares is a matter of the whole node, which resigns for all groups at once.
     */
    boolean stalled(long nowNanos) {
        boolean leavesUnstableQuorum =
                isTransferring && !leases.hasStableQuorum(configuration(), nowNanos);
        long timeoutNanos =
                leavesUnstableQuorum ? leases.timing().leaseNanos() : leases.timing().stallNanos();
        return acceptor.committedLsn() < persistedToLsn // The time counts from the flush.
                && nowNanos - progressAtNanos >= timeoutNanos
                && !MemberChange.isLastWithItems(configuration(), followers);
    }

    /**
     * Finds out what was lost, and tells followers what they should know.
     *
     * @return for how long there is nothing more to do, as {@link ReplicationGroup#onTick} says
     */
    long onTick(long nowNanos) {
        retention.update(nowNanos);
        advanceChange(nowNanos);
        boolean busy =
                !change.isDone(configuration())
                        || acceptor.committedLsn() < acceptor.log().lastLsn();
        long idleNanos = busy ? 0 : Math.min(retention.idleNanos(), notifyRemovedMembers(nowNanos));
        for (Progress follower : followers.values()) {
            idleNanos = Math.min(idleNanos, tickFollower(follower, nowNanos));
        }
        return idleNanos;
    }

    private long tickFollower(Progress follower, long nowNanos) {
        boolean upToDate = follower.matchLsn == acceptor.log().lastLsn();
        // One that has withdrawn will not come back to this ballot. It is asked all the same: its
        // refusal brings about a higher one, and had better not meet a write that is under way.
        boolean hasLease = follower.holdsLease(nowNanos);
        boolean isInformed =
                follower.sentCommittedLsn == acceptor.committedLsn()
                        && follower.sentTruncateLsn == retention.truncateLsn()
                        && !follower.needsFreshUpdate(nowNanos);
        boolean isInSync =
                upToDate
                        && hasLease
                        && isInformed
                        && !follower.needsSnapshot
                        && !follower.lacksItems;
        if (isInSync
                && follower.committedLsn == acceptor.committedLsn()
                && (!follower.storesItems || follower.flushedLsn >= acceptor.committedLsn())) {
            return ReplicationGroup.IDLE;
        }
        if (follower.hasReconnected()) {
            follower.unansweredProbes = 0; // It counts on being told soon what it has missed.
        }
        // A member says by itself what it has flushed, and that it misses news of a commit; only
        // if that was lost it has to be asked.
        long timeoutNanos =
                (isInSync ? leases.timing().stallNanos() : leases.timing().retransmitNanos())
                        << Math.min(follower.unansweredProbes, BACKOFF_DOUBLINGS_MAX);
        if (upToDate && !isInformed) {
            send(follower, List.of(), nowNanos);
        }
        if (!leases.isReachable(follower.node, nowNanos)) {
            follower.unansweredProbes = 0;
            return ReplicationGroup.IDLE; // Once it is heard again, it is asked.
        }
        if (nowNanos - follower.lastSentNanos >= timeoutNanos) {
            probe(follower, nowNanos);
        }
        long untilProbeNanos = follower.lastSentNanos + timeoutNanos - nowNanos;
        return follower.needsSnapshot || follower.lacksItems
                ? Math.min(untilProbeNanos, retrySnapshotOffer(follower, nowNanos))
                : untilProbeNanos;
    }

    /**
     * Few snapshots are sent at a time, and who was not among them has to come again. That costs no
     * message, so it is done however patiently the member itself is asked.
     *
     * @return until the next time
     */
    private long retrySnapshotOffer(Progress follower, long nowNanos) {
        long everyNanos = leases.timing().retransmitNanos();
        if (!follower.snapshotOffered || nowNanos - follower.snapshotOfferedNanos >= everyNanos) {
            offerSnapshot(follower, nowNanos);
        }
        return follower.snapshotOfferedNanos + everyNanos - nowNanos;
    }

    private void offerSnapshot(Progress follower, long nowNanos) {
        follower.snapshotOffered = true;
        follower.snapshotOfferedNanos = nowNanos;
        port.snapshotNeeded(follower.node);
    }

    /**
     * Asks what the follower holds of what was sent, without sending it once more: that may still
     * wait in a queue, which copies would make longer. Where something was lost it says so.
     */
    private void probe(Progress follower, long nowNanos) {
        if (follower.backlog.awaitsRead()) {
            follower.lastSentNanos = nowNanos; // It is the member who waits.
            return;
        }
        follower.backlog.end();
        follower.onProbe();
        if (follower.unansweredProbes > 1) {
            port.unanswered(follower.node);
        }
        send(follower, List.of(), nowNanos);
    }

    private void sendNext(Progress follower, long nowNanos) {
        if (follower.nextLsn <= acceptor.log().lastLsn()) {
            sendEntries(follower, nowNanos);
        } else {
            send(follower, List.of(), nowNanos);
        }
    }

    /** A snapshot up to an LSN is on its way to a follower. */
    void snapshotBegins(NodeId to, long lsn) {
        Progress follower = followers.get(to);
        if (follower != null) {
            follower.snapshotBegins(lsn);
        }
    }

    /** The follower has taken the snapshot, or will not. */
    void snapshotEnds(NodeId to) {
        Progress follower = followers.get(to);
        if (follower != null) {
            follower.snapshotUnderWay = false;
        }
    }

    BacklogSender backlogs() {
        return backlogs;
    }

    RetainedLog retainedLog() {
        return retention.retainedLog();
    }

    /** Cuts all of the log that may go, whoever lags. */
    void forceTruncation(long nowNanos) {
        retention.forceTruncation(nowNanos);
    }

    /** How many entries of the log each other member lacks. */
    SequencedMap<NodeId, Long> missingEntries() {
        SequencedMap<NodeId, Long> missing = new TreeMap<>();
        followers.forEach((node, follower) ->
                missing.put(node, acceptor.log().lastLsn() - follower.matchLsn));
        return missing;
    }

    /** The leadership ends: its messages hold up no other group's. */
    void forgetMessages() {
        followers.values().forEach(Progress::forgetMessages);
    }

    Collection<NodeId> followers() {
        return followers.keySet();
    }
}
