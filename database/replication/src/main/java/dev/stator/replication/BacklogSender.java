package dev.stator.replication;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends members what a leader's log has cut, from the files of its node. These entries are
 * committed, so they are the same in every log, and go as any others do. A member gets a snapshot
 * instead where the files lack its next entry, and where it does not gain on the log.
 */
public final class BacklogSender {
    /** For so many stalls' time a member may lack as much as before. */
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

    /** Above which LSN a member may need entries; {@code Long.MAX_VALUE} where none does. */
    long neededAboveLsn() {
        long lsn = Long.MAX_VALUE;
        for (Progress follower : followers.values()) {
            if (follower.needsOnlyLog()) {
                lsn = Math.min(lsn, follower.matchLsn);
            }
        }
        return lsn;
    }

    /** Asks for the member's next entries, once it has the last ones. */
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

    /** What is to be read for a member now; empty where it waits no more. */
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
     * The files were read.
     *
     * @param read the first entries of the stretch that follow each other, behind the one that
     *     precedes them, of which LSN and ballot count; empty where there are none
     */
    public void onRead(NodeId node, BacklogRange range, List<LogEntry> read, long nowNanos) {
        waiting(node).ifPresent(follower -> onRead(follower, range, read, nowNanos));
    }

    private void onRead(Progress follower, BacklogRange range, List<LogEntry> read, long nowNanos) {
        follower.backlog.readEnds();
        if (follower.nextLsn != range.afterLsn() + 1 || !follower.needsOnlyLog()) {
            leadership.sendEntries(follower, nowNanos); // It has said something new meanwhile.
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
                "a backlog is a stretch of the committed log",
                read.getFirst(),
                entries.getLast());
        follower.rewindTo(entries.getFirst().lsn());
        leadership.send(follower, read.getFirst().ballot(), entries, nowNanos);
        follower.sent(entries);
    }
}
