package dev.stator.replication;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a group's log that a replica holds, in memory; what it says is on disk as well, or on
 * its way there. It begins above a base, below which everything is committed and in the stores, and
 * has no holes.
 *
 * <p>An entry stays until the stores have flushed, which takes several young collections. So the
 * older committed entries are {@linkplain #moveToPages packed}, and only the rest are objects.
 */
final class ReplicaLog {
    /** A log packs once its objects would fill so many pages: a short one would waste its pages. */
    private static final int PAGES_AT_ONCE_MIN = 4;

    private long baseLsn;
    private Ballot baseBallot;
    private long sizeBytes;

    /** The entries from the base on, or null if none is packed. */
    private @Nullable PagedEntries paged;

    /** The entries above the packed ones. */
    private final ArrayList<LogEntry> entries = new ArrayList<>();

    /** The sum of their sizes. */
    private long unpagedBytes;

    /** In force at the base. */
    private Configuration baseConfiguration = Configuration.first(List.of());

    /** Those of the entries, in their order. */
    private final ArrayDeque<Configuration> configurations = new ArrayDeque<>();

    ReplicaLog(long baseLsn, Ballot baseBallot, List<LogEntry> entries) {
        this.baseLsn = baseLsn;
        this.baseBallot = baseBallot;
        entries.forEach(this::append);
    }

    /** The last LSN that has been cut off; entries are held above it. */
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

    /** What is in force for who holds this log. */
    Configuration configuration() {
        return configurations.isEmpty() ? baseConfiguration : configurations.getLast();
    }

    /** What was in force at an entry that is held, or at the base. */
    Configuration configurationAt(long lsn) {
        Configuration found = baseConfiguration;
        for (Configuration each : configurations) {
            found = each.lsn() <= lsn ? each : found;
        }
        return found;
    }

    /** What was in force at the base, or at a later entry of this log. */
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

    /** Packs the entries up to an LSN, which are never truncated, if that is worth it. */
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
                "a log is truncated only above its base and what is packed",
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

    /** Returns the size of the packed entries up to an LSN, and removes them. */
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
     * Forgets all entries: the log now begins above the given entry, whose effects came otherwise.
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
