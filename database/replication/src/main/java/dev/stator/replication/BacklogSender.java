package dev.stator.replication;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends members the entries that the leader has truncated from its log, and keeps in files. They
 * are committed, so they are the same in every log and travel in ordinary Accept messages. A member
 * gets a snapshot instead if the files lack its next entry, or if its lag does not shrink.
 */
public final class BacklogSender {
    /** A member's lag must shrink within this many stall timeouts. */
    private static final int STALLS_WITHOUT_GAIN = 6;

    private final Leadership leadership;
    private final Acceptor acceptor;
    private final Map<NodeId, Progress> followers;
    private final GroupPort port;

    BacklogSender(
            Leadership leadership,
            Acceptor acceptor,
            Map<NodeId, Progress> followers,
            GroupPort port) {
        this.leadership = leadership;
        this.acceptor = acceptor;
        this.followers = followers;
        this.port = port;
    }

    /**
     * Returns the LSN above which a member may need entries, or {@code Long.MAX_VALUE} if none
     * does.
     */
    long neededAboveLsn() {
        long lsn = Long.MAX_VALUE;
        for (Progress follower : followers.values()) {
            if (follower.needsOnlyLog()) {
                lsn = Math.min(lsn, follower.matchLsn);
            }
        }
        return lsn;
    }

    /** Requests the member's next entries, once it has acknowledged the previous ones. */
    void readNext(Progress follower, long nowNanos) {
        if (follower.backlog.awaitsRead() || !follower.hasConfirmedAll()) {
            return;
        }
        long missing = acceptor.log().lastLsn() - follower.nextLsn;
        long periodNanos = STALLS_WITHOUT_GAIN * acceptor.leases().timing().stallNanos();
        if (follower.backlog.fallsBehind(missing, periodNanos, nowNanos)) {
            leadership.needSnapshot(follower, nowNanos);
        } else {
            follower.backlog.readBegins();
            port.backlogNeeded(follower.node);
        }
    }

    /** Returns the range to read for a member, or empty if it no longer waits. */
    public Optional<BacklogRange> wantedBy(NodeId node) {
        return waiting(node)
                .map(follower ->
                        new BacklogRange(
                                follower.nextLsn - 1,
                                acceptor.log().baseLsn(),
                                follower.messageBytes(acceptor.limits())));
    }

    private Optional<Progress> waiting(NodeId node) {
        return Optional.ofNullable(followers.get(node)).filter(found -> found.backlog.awaitsRead());
    }

    /**
     * Sends a member the entries that were read from the files.
     *
     * @param read the first consecutive entries of the range, or empty if there are none. They are
     *     preceded by one more entry, of which only LSN and ballot are used
     */
    public void onRead(NodeId node, BacklogRange range, List<LogEntry> read, long nowNanos) {
        waiting(node).ifPresent(follower -> onRead(follower, range, read, nowNanos));
    }

    private void onRead(Progress follower, BacklogRange range, List<LogEntry> read, long nowNanos) {
        follower.backlog.readEnds();
        if (follower.nextLsn != range.afterLsn() + 1 || !follower.needsOnlyLog()) {
            leadership.sendEntries(follower, nowNanos); // The member's state has changed meanwhile.
            return;
        }
        if (read.isEmpty()
                || (read.getFirst().lsn() != range.afterLsn()
                        && !follower.backlog.tryOnce(read.getFirst().lsn()))) {
            leadership.needSnapshot(follower, nowNanos);
            return;
        }
        List<LogEntry> entries = List.copyOf(read.subList(1, read.size()));
        Invariants.check(
                entries.getLast().lsn() == read.getFirst().lsn() + entries.size()
                        && entries.getLast().lsn() <= acceptor.committedLsn(),
                "a backlog is a range of the committed log",
                read.getFirst(),
                entries.getLast());
        follower.rewindTo(entries.getFirst().lsn());
        leadership.send(follower, read.getFirst().ballot(), entries, nowNanos);
        follower.sent(entries);
    }
}
