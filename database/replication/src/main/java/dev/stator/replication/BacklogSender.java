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
    long lackedAboveLsn() {
        long lsn = Long.MAX_VALUE;
        for (Progress follower : followers.values()) {
            if (follower.livesOnLog()) {
                lsn = Math.min(lsn, follower.matchLsn);
            }
        }
        return lsn;
    }

    /** Asks for the member's next entries, once it has the last ones. */
    void readOn(Progress follower, long nowNanos) {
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
    public Optional<Stretch> wantedBy(NodeId node) {
        return waiting(node)
                .map(follower ->
                        new Stretch(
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
     * @param run the first entries of the stretch that follow each other, behind the one that
     *     precedes them, of which LSN and ballot count; empty where there are none
     */
    public void onRead(NodeId node, Stretch stretch, List<LogEntry> run, long nowNanos) {
        waiting(node).ifPresent(follower -> onRead(follower, stretch, run, nowNanos));
    }

    private void onRead(Progress follower, Stretch stretch, List<LogEntry> run, long nowNanos) {
        follower.backlog.readEnds();
        if (follower.nextLsn != stretch.afterLsn() + 1 || !follower.livesOnLog()) {
            leadership.sendEntries(follower, nowNanos); // It has said something new meanwhile.
            return;
        }
        if (run.isEmpty()
                || (run.getFirst().lsn() != stretch.afterLsn()
                        && !follower.backlog.tries(run.getFirst().lsn()))) {
            leadership.needSnapshot(follower, nowNanos);
            return;
        }
        List<LogEntry> entries = List.copyOf(run.subList(1, run.size()));
        Invariants.check(
                entries.getLast().lsn() == run.getFirst().lsn() + entries.size()
                        && entries.getLast().lsn() <= acceptor.committedLsn(),
                "a backlog is a stretch of the committed log",
                run.getFirst(),
                entries.getLast());
        follower.rewindTo(entries.getFirst().lsn());
        leadership.send(follower, run.getFirst().ballot(), entries, nowNanos);
        follower.sent(entries);
    }
}
