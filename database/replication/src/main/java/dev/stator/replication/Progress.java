package dev.stator.replication;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a leader knows of one other member. */
final class Progress {
    private static final long NONE = -1;

    final NodeId node;

    private final PeerLink link;
    final BacklogCursor backlog = new BacklogCursor();

    boolean storesItems;

    /** The next LSN to send. */
    long nextLsn;

    /** Up to where the member has the leader's log on disk. */
    long matchLsn;

    /** Up to where the member knows the log to be committed. */
    long committedLsn;

    /** Up to where the member's store is on disk. */
    long flushedLsn;

    /** The highest LSN above which the member was told to start its log. */
    private long logStartLsn;

    /** The run of the member that counts this group into its grant; zero where none does. */
    long leaseIncarnation;

    /**
     * The latest run of the member that has withdrawn its grant for this ballot, or zero: that run
     * has promised a higher one and will not come back. A later run may have forgotten the promise,
     * if a crash kept it from the disk.
     */
    long withdrawnIncarnation;

    /**
     * Set until the member confirms where its log and the leader's meet: then one message at a time
     * is sent.
     */
    boolean probing;

    /**
     * From where the log was sent again because the member refused something; or NONE. All that was
     * on its way behind a lost message is refused in the same words.
     */
    private long resentFromLsn = NONE;

    /** Nothing of the log helps the member, in memory or in files. */
    boolean needsSnapshot;

    /** The member takes the log, and has no items. */
    boolean lacksItems;

    /** Whether the member's need of a snapshot was ever reported, and when it was last. */
    boolean snapshotOffered;

    long snapshotOfferedNanos;

    /** The member's log was lost, and it is to be taken back; null where it has one. */
    private @Nullable ReadmissionRequest readmission;

    /** A snapshot is being sent to the member. */
    boolean snapshotUnderWay;

    /** What the last snapshot ends with, until the member has caught up from there; or NONE. */
    private long snapshotLsn = NONE;

    /** Where the last snapshot had come to, whole or not; or NONE. */
    private long resumeLsn = NONE;

    /** When a snapshot was last seen under way; before that, when this leader first looked. */
    private long resumableSinceNanos;

    private boolean wasChecked;

    /**
     * What a member that catches up had when that was last looked at, and since when. The LSN is
     * NONE from the start of a snapshot to the next look, because the snapshot may end before that.
     */
    private long caughtUpLsn;

    private long caughtUpAtNanos;

    /** Up to where the log was cut, as far as this leader did it. */
    private long truncatedLsn;

    long sentCommittedLsn;
    long sentTruncateLsn;

    /** Entries on their way to the member's disk. */
    private record InFlight(long lastLsn, long bytes) {}

    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();

    long lastSentNanos;

    /** How often the member was asked since it last said something new. */
    int unansweredProbes;

    /**
     * A member that comes back without its log.
     *
     * @param incarnation of the member
     * @param requestedNanos when it first asked
     * @param lsn that its snapshot must reach; zero while nobody has confirmed this leader since
     */
    record ReadmissionRequest(long incarnation, long requestedNanos, long lsn) {}

    /**
     * From here on a confirmation is of a member that knows itself to be one: only such a one
     * brings a grant that counts. Another one may yet hear that it was removed, and forget what it
     * granted.
     */
    long leaseFromLsn;

    /** What a member to be is to have before it is one; zero before it was looked at. */
    private long goalLsn;

    Progress(NodeId node, PeerLink link, long nextLsn, long leaseFromLsn) {
        this.node = node;
        this.link = link;
        this.nextLsn = nextLsn;
        this.leaseFromLsn = leaseFromLsn;
        this.probing = true;
    }

    /** Whether the member counts this group into a grant that still runs. */
    boolean holdsLease(long nowNanos) {
        return link.holdsLease(leaseIncarnation, nowNanos);
    }

    /** Whether the member has items, and flushes what follows. */
    boolean hasStore() {
        return storesItems && !lacksItems && !needsSnapshot && readmission == null;
    }

    /** Whether the log is all that the member needs, from where it is. */
    boolean needsOnlyLog() {
        return hasStore() && !snapshotUnderWay;
    }

    /** The member is told to go on as a log replica, and gives up items that end below an LSN. */
    void startsLogAbove(long lsn) {
        rewindTo(lsn + 1);
        needsSnapshot = false;
        flushedLsn = 0;
        logStartLsn = Math.max(logStartLsn, lsn);
    }

    /**
     * Returns the LSN of a flush that the member reports, or zero if it may give up these items.
     * Its report may have crossed the start of its log.
     */
    long validFlushedLsn(long reportedLsn) {
        return reportedLsn < logStartLsn ? 0 : reportedLsn;
    }

    /**
     * A report of no items cancels the earlier ones, since the member's Unfilled may be lost. Only
     * the last report of a log replica counts, since it does not ask for items it loses.
     */
    void onFlushReport(long lsn) {
        long validLsn = validFlushedLsn(lsn);
        flushedLsn = storesItems && validLsn > 0 ? Math.max(flushedLsn, validLsn) : validLsn;
    }

    /** Whether the member says more than it has said before. */
    boolean showsProgress(GroupMessage.Accepted accepted) {
        return accepted.lsn() > matchLsn
                || accepted.committedLsn() > committedLsn
                || validFlushedLsn(accepted.flushedLsn()) > flushedLsn
                || accepted.leaseIncarnation() != leaseIncarnation;
    }

    /**
     * Whether what was sent last may have come before the member heard this node: then the member
     * does not count on it, and takes nothing for news of the present.
     */
    boolean needsFreshUpdate(long nowNanos) {
        return holdsLease(nowNanos) && link.leaseBeganAfter(lastSentNanos);
    }

    /** Whether messages go both ways again, and the member was not asked since. */
    boolean hasReconnected() {
        return link.leaseBeganAfter(lastSentNanos);
    }

    /**
     * Whether a member to be has all that the log had when this was last asked. It never has
     * everything while entries are added.
     *
     * @param needsItems whether it is to have them, too
     */
    boolean catchesUpWith(long lastLsn, boolean needsItems) {
        boolean caughtUp =
                readmission == null
                        && goalLsn != 0
                        && matchLsn >= goalLsn
                        && (!needsItems || flushedLsn > 0);
        goalLsn = lastLsn;
        return caughtUp;
    }

    /**
     * From now on it is counted. What it may have granted before does not count: it was perhaps a
     * replica that is no more, as this one was no member then.
     */
    void becomesMember(long lsn) {
        leaseFromLsn = lsn;
        leaseIncarnation = 0;
        goalLsn = 0;
    }

    @Nullable ReadmissionRequest readmission() {
        return readmission;
    }

    /** Nothing of what the member had counts any more, nor does what is still on its way. */
    void loseLog(long incarnation, long nowNanos) {
        readmission = new ReadmissionRequest(incarnation, nowNanos, 0);
        matchLsn = 0;
        committedLsn = 0;
        flushedLsn = 0;
        leaseIncarnation = 0;
        needsSnapshot = false;
        snapshotLsn = NONE;
    }

    /** Whether the member has asked to be taken back so long ago, and is not. */
    boolean awaitsAdmission(long forNanos, long nowNanos) {
        return readmission != null
                && readmission.lsn() == 0
                && nowNanos - readmission.requestedNanos() >= forNanos;
    }

    void readmitFrom(ReadmissionRequest request, long lsn) {
        readmission = new ReadmissionRequest(request.incarnation(), request.requestedNanos(), lsn);
    }

    /**
     * Whether an answer is of the log that the member has now: one that was lost is back with the
     * first grant of the run that asked.
     */
    boolean isFromCurrentLog(GroupMessage.Accepted accepted) {
        if (readmission != null && accepted.leaseIncarnation() >= readmission.incarnation()) {
            readmission = null;
        }
        return readmission == null;
    }

    /**
     * Whether the member has confirmed, since then, that it follows this leader and nobody else.
     */
    boolean hasGrantedSince(long sinceNanos, long leaderLeaseNanos) {
        return leaseIncarnation != 0
                && link.hasGrantedSince(sinceNanos, leaseIncarnation, leaderLeaseNanos);
    }

    /** Whether the member, on its way back, says that it has the snapshot that it needed. */
    boolean isRebuilt(GroupMessage.Accepted accepted) {
        return readmission != null && readmission.lsn() != 0 && accepted.lsn() >= readmission.lsn();
    }

    void snapshotBegins(long lsn) {
        snapshotUnderWay = true;
        snapshotLsn = Math.max(lsn, truncatedLsn);
        resumeLsn = snapshotLsn;
        caughtUpLsn = NONE;
    }

    /**
     * Whether the member gets a snapshot, or what has happened since: one that has taken nothing
     * for a while does not.
     */
    boolean catchesUp(long timeoutNanos, long nowNanos) {
        if (snapshotUnderWay || matchLsn > caughtUpLsn) {
            caughtUpLsn = matchLsn;
            caughtUpAtNanos = nowNanos;
        }
        return snapshotLsn != NONE
                && neededAboveLsn() != Long.MAX_VALUE
                && nowNanos - caughtUpAtNanos < timeoutNanos;
    }

    /** Above which LSN the member needs the log; of no use to it is one that was cut past that. */
    long neededAboveLsn() {
        // While it takes a snapshot the member has the log above that, and no items below.
        long needed = snapshotUnderWay ? snapshotLsn : Math.max(snapshotLsn, matchLsn);
        return needed < truncatedLsn ? Long.MAX_VALUE : needed;
    }

    /**
     * Above which LSN the log lets a snapshot go on that was broken off a while ago at most. Of one
     * that an earlier leader has sent nothing is known, so all of the log may be needed.
     */
    long resumedAboveLsn(long timeoutNanos, long nowNanos) {
        if (snapshotUnderWay || !wasChecked) {
            wasChecked = true;
            resumableSinceNanos = nowNanos;
        }
        long needed = resumeLsn == NONE ? truncatedLsn : resumeLsn;
        boolean waits = storesItems && !hasStore() && nowNanos - resumableSinceNanos < timeoutNanos;
        return waits && needed >= truncatedLsn ? needed : Long.MAX_VALUE;
    }

    /** Once it has all that the log would be cut to without it, the member is like any other. */
    void endCatchUp(long lsn) {
        if (!snapshotUnderWay && matchLsn >= lsn) {
            snapshotLsn = NONE;
        }
    }

    void onTruncated(long lsn) {
        truncatedLsn = lsn;
    }

    void rewindTo(long lsn) {
        nextLsn = lsn;
        probing = true;
        forgetMessages();
    }

    /** The same for a refusal, of which more may come. */
    void resendFrom(long lsn) {
        rewindTo(lsn);
        resentFromLsn = lsn;
    }

    /** Whether what a refusal asks for is on its way. */
    boolean isResentFrom(long lsn) {
        return resentFromLsn == lsn && !inFlight.isEmpty();
    }

    /** The member is asked what it holds: a refusal from now on may be of what was sent again. */
    void onProbe() {
        unansweredProbes++;
        resentFromLsn = NONE;
    }

    /**
     * Whether another message with entries may leave. While the window to the member's node is
     * full, a group has one short message on its way: so none waits for another one.
     */
    boolean maySend(Limits limits) {
        return inFlight.size() < (probing || isWindowFull(limits) ? 1 : limits.messagesInFlight());
    }

    boolean hasConfirmedAll() {
        return inFlight.isEmpty();
    }

    int messageBytes(Limits limits) {
        return isWindowFull(limits) ? limits.shortMessageBytes() : limits.messageBytes();
    }

    private boolean isWindowFull(Limits limits) {
        return link.inFlightBytes >= limits.windowBytes();
    }

    void sent(List<LogEntry> entries) {
        InFlight message = new InFlight(entries.getLast().lsn(), LogEntry.sizeBytes(entries));
        nextLsn = message.lastLsn() + 1;
        inFlight.add(message);
        link.inFlightBytes += message.bytes();
    }

    /** No answer is expected to what is on its way. */
    void forgetMessages() {
        resentFromLsn = NONE;
        forgetMessagesUpTo(Long.MAX_VALUE);
    }

    private void forgetMessagesUpTo(long lsn) {
        while (!inFlight.isEmpty() && inFlight.peek().lastLsn() <= lsn) {
            link.inFlightBytes -= inFlight.remove().bytes();
        }
    }

    void confirm(long lsn) {
        matchLsn = Math.max(matchLsn, lsn);
        nextLsn = Math.max(nextLsn, matchLsn + 1);
        probing = false;
        resentFromLsn = NONE;
        needsSnapshot = false;
        forgetMessagesUpTo(matchLsn);
    }
}
