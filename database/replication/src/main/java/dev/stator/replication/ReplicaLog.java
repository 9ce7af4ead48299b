package dev.stator.replication;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a group's log that a replica holds in memory. Its entries are also in the WAL, or on
 * their way there. They are consecutive, and begin above a <em>base</em> LSN, up to which all
 * entries are committed and in the stores.
 *
 * <p>An entry stays until the stores have flushed it, which outlasts several young collections. So
 * older committed entries are {@linkplain #moveToPages moved to pages}, and only the rest are
 * objects.
 */
final class ReplicaLog {
    /** Entries move to pages once they would fill this many, so that a short log wastes none. */
    private static final int PAGES_AT_ONCE_MIN = 4;

    private long baseLsn;
    private Ballot baseBallot;
    private long sizeBytes;

    /** The oldest entries, or null if none is in pages. */
    private @Nullable PagedEntries paged;

    /** The entries above the paged ones. */
    private final ArrayList<LogEntry> entries = new ArrayList<>();

    /** The sum of their sizes. */
    private long unpagedBytes;

    /** The configuration in force at the base. */
    private Configuration baseConfiguration = Configuration.first(List.of());

    /** The configurations in the entries, in log order. */
    private final ArrayDeque<Configuration> configurations = new ArrayDeque<>();

    ReplicaLog(long baseLsn, Ballot baseBallot, List<LogEntry> entries) {
        this.baseLsn = baseLsn;
        this.baseBallot = baseBallot;
        entries.forEach(this::append);
    }

    /** Returns the last truncated LSN. The log holds the entries above it. */
    long baseLsn() {
        return baseLsn;
    }

    Ballot baseBallot() {
        return baseBallot;
    }

    long lastLsn() {
        return pagedLsn() + entries.size();
    }

    private long pagedLsn() {
        return paged == null ? baseLsn : paged.lastLsn();
    }

    Ballot lastBallot() {
        return entries.isEmpty() ? ballotAt(lastLsn()) : entries.getLast().ballot();
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the log's last configuration, committed or not. */
    Configuration configuration() {
        return configurations.isEmpty() ? baseConfiguration : configurations.getLast();
    }

    /** Returns the configuration in force at an entry that is held, or at the base. */
    Configuration configurationAt(long lsn) {
        Configuration found = baseConfiguration;
        for (Configuration each : configurations) {
            found = each.lsn() <= lsn ? each : found;
        }
        return found;
    }

    /**
     * Sets the configuration in force at the base. One from a later entry of this log is allowed
     * too.
     */
    void setBaseConfiguration(Configuration configuration) {
        baseConfiguration = configuration;
    }

    boolean holds(long lsn) {
        return lsn > baseLsn && lsn <= lastLsn();
    }

    LogEntry entry(long lsn) {
        Invariants.check(holds(lsn), "no such entry in the log", lsn, baseLsn);
        return paged != null && lsn <= paged.lastLsn()
                ? paged.get(lsn)
                : entries.get((int) (lsn - pagedLsn() - 1));
    }

    /** The ballot of an entry that is held, or of the base. */
    Ballot ballotAt(long lsn) {
        if (paged != null && lsn > baseLsn && lsn <= paged.lastLsn()) {
            return paged.ballotAt(lsn);
        }
        return lsn == baseLsn ? baseBallot : entry(lsn).ballot();
    }

    void append(LogEntry entry) {
        Invariants.check(
                entry.lsn() == lastLsn() + 1, "a log has no holes", entry.lsn(), lastLsn());
        Invariants.check(
                !lastBallot().isAbove(entry.ballot()),
                "ballots never fall along a log",
                entry,
                lastBallot());
        entries.add(entry);
        sizeBytes += entry.sizeBytes();
        unpagedBytes += entry.sizeBytes();
        if (entry.kind() == LogEntry.Kind.CONFIGURATION) {
            configurations.add(Configuration.of(entry));
        }
    }

    /**
     * Moves the entries up to an LSN to pages, if there are enough. They can never be replaced
     * afterwards.
     */
    void moveToPages(long toLsn, LogPages pages) {
        if (unpagedBytes < (long) PAGES_AT_ONCE_MIN * pages.pageBytes() || toLsn <= pagedLsn()) {
            return;
        }
        if (paged == null) {
            paged = new PagedEntries(pages, baseLsn + 1);
        }
        List<LogEntry> moved = entries.subList(0, (int) (toLsn - pagedLsn()));
        moved.forEach(paged::add);
        unpagedBytes -= LogEntry.sizeBytes(moved);
        moved.clear();
    }

    /** Removes the entries from {@code lsn} on. */
    void truncateFrom(long lsn) {
        Invariants.check(
                lsn > pagedLsn(),
                "a log is truncated only above its base and its paged entries",
                lsn,
                pagedLsn());
        while (lastLsn() >= lsn) {
            int bytes = entries.removeLast().sizeBytes();
            sizeBytes -= bytes;
            unpagedBytes -= bytes;
        }
        while (!configurations.isEmpty() && configurations.getLast().lsn() >= lsn) {
            configurations.removeLast();
        }
    }

    /** Removes the entries up to and including {@code lsn}. */
    void truncateTo(long lsn) {
        if (lsn <= baseLsn) {
            return;
        }
        Ballot ballot = ballotAt(lsn);
        List<LogEntry> dropped = entries.subList(0, (int) Math.max(0, lsn - pagedLsn()));
        long bytes = LogEntry.sizeBytes(dropped);
        dropped.clear();
        unpagedBytes -= bytes;
        sizeBytes -= bytes + truncatePaged(lsn);
        baseLsn = lsn;
        baseBallot = ballot;
        while (!configurations.isEmpty() && configurations.getFirst().lsn() <= lsn) {
            baseConfiguration = configurations.removeFirst();
        }
    }

    /** Returns the size of the paged entries up to an LSN, and removes them. */
    private long truncatePaged(long lsn) {
        if (paged == null) {
            return 0;
        }
        long lastLsn = paged.lastLsn();
        long bytes = paged.truncateTo(Math.min(lsn, lastLsn));
        if (lsn >= lastLsn) {
            paged = null;
        }
        return bytes;
    }

    /**
     * Drops all entries, and continues above the given one, which did not arrive through this log.
     */
    void restartAt(long lsn, Ballot ballot) {
        truncatePaged(lastLsn());
        entries.clear();
        configurations.clear();
        unpagedBytes = 0;
        sizeBytes = 0;
        baseLsn = lsn;
        baseBallot = ballot;
    }

    /**
     * A copy of entries from {@code fromLsn} on: at least one if there is one, and not much more
     * than the bound.
     */
    List<LogEntry> from(long fromLsn, long toLsn, int maxBytes) {
        long endLsn = Math.min(toLsn, lastLsn());
        List<LogEntry> found = new ArrayList<>();
        long bytes = 0;
        for (long lsn = fromLsn; lsn <= endLsn && (lsn == fromLsn || bytes < maxBytes); lsn++) {
            found.add(entry(lsn));
            bytes += found.getLast().sizeBytes();
        }
        return Collections.unmodifiableList(found);
    }

    List<LogEntry> all() {
        return from(baseLsn + 1, lastLsn(), Integer.MAX_VALUE);
    }
}
