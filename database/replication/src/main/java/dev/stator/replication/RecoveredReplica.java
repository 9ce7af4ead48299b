package dev.stator.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Rebuilds a replica's promise and log by replaying its WAL records. One thread owns it. */
public final class RecoveredReplica {
    private Ballot promised = Ballot.NONE;
    private ReplicaLog log = new ReplicaLog(0, Ballot.NONE, List.of());
    private boolean hadLogReplica;

    /**
     * The ballots of the entries that {@link #truncateToSize} has dropped, each by its first LSN.
     */
    private final NavigableMap<Long, Ballot> truncatedBallots = new TreeMap<>();

    /** A replica that has never promised or accepted anything. */
    public RecoveredReplica() {}

    public void replay(GroupRecord record) {
        switch (record) {
            case GroupRecord.Promised(Ballot ballot) -> promised = higher(promised, ballot);
            case GroupRecord.Appended(List<LogEntry> entries) -> {
                if (!entries.isEmpty()) {
                    truncateFrom(entries.getFirst().lsn());
                    entries.forEach(this::append);
                }
            }
            case GroupRecord.Checkpoint(
                            Ballot ballot,
                            long baseLsn,
                            Ballot baseBallot,
                            List<LogEntry> entries) -> {
                promised = ballot;
                log = new ReplicaLog(baseLsn, baseBallot, List.of());
                truncatedBallots.clear();
                entries.forEach(this::append);
            }
        }
    }

    private void append(LogEntry entry) {
        log.append(entry);
        if (entry.kind() == LogEntry.Kind.CONFIGURATION) {
            hadLogReplica |=
                    Configuration.of(entry).all().stream()
                            .anyMatch(member -> member.role() == Member.Role.LOG);
        }
    }

    /** A later record may replace entries that were truncated before it was read. */
    private void truncateFrom(long lsn) {
        var before = lsn > log.baseLsn() ? null : truncatedBallots.floorEntry(lsn - 1);
        if (before == null) {
            log.truncateFrom(lsn);
        } else {
            log.restartAt(lsn - 1, before.getValue());
            truncatedBallots.tailMap(lsn, true).clear();
        }
    }

    /** Drops the oldest entries until this many bytes are left, or until one must stay. */
    public void truncateToSize(long keptBytes, Predicate<LogEntry> mayDrop) {
        long lsn = log.baseLsn();
        Ballot ballot = log.baseBallot();
        truncatedBallots.putIfAbsent(lsn, ballot);
        for (long left = log.sizeBytes(); left > keptBytes && mayDrop.test(log.entry(lsn + 1)); ) {
            LogEntry entry = log.entry(++lsn);
            left -= entry.sizeBytes();
            if (!entry.ballot().equals(ballot)) {
                ballot = entry.ballot();
                truncatedBallots.put(lsn, ballot);
            }
        }
        log.truncateTo(lsn);
    }

    public long sizeBytes() {
        return log.sizeBytes();
    }

    /** Whether one of its entries has given the group a log replica. */
    public boolean hadLogReplica() {
        return hadLogReplica;
    }

    private static Ballot higher(Ballot a, Ballot b) {
        return a.isAbove(b) ? a : b;
    }

    /** Returns the LSN up to which the log is truncated. The store must have applied it. */
    public long baseLsn() {
        return log.baseLsn();
    }

    public long lastLsn() {
        return log.lastLsn();
    }

    /** Returns whether the log holds this entry, or is truncated at or beyond it. */
    public boolean reaches(long lsn, Ballot ballot) {
        return lsn <= log.baseLsn() || (lsn <= log.lastLsn() && log.ballotAt(lsn).equals(ballot));
    }

    /** The entries above an LSN and up to another one, as far as they are left. */
    public List<LogEntry> entries(long afterLsn, long toLsn) {
        List<LogEntry> entries = new ArrayList<>();
        long last = Math.min(toLsn, log.lastLsn());
        for (long lsn = Math.max(afterLsn, log.baseLsn()) + 1; lsn <= last; lsn++) {
            entries.add(log.entry(lsn));
        }
        return entries;
    }

    public Ballot promised() {
        return promised;
    }

    ReplicaLog log() {
        return log;
    }
}
