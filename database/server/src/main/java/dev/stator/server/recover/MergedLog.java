package dev.stator.server.recover;

import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reconstructs a group's log from the log ranges in all directories, which may overlap, conflict or
 * leave gaps.
 *
 * <p>The log ends where a new leader's would: at the last entry with the highest ballot, then the
 * highest LSN. So it has every acknowledged write that any range has. It may also have writes whose
 * outcome no client has learned.
 *
 * <p>The log is built backwards from that end, by the log matching property: a range that has an
 * entry also has the right entries before it. If no range has the wanted entry, the log has a gap.
 * Below the gap it continues with the range of the highest ballot.
 */
final class MergedLog {
    private static final Comparator<EntryId> LATER =
            Comparator.comparing(EntryId::ballot).thenComparingLong(EntryId::lsn);

    private final Deque<RangePrefix> prefixes = new ArrayDeque<>();
    private final long lastLsn;

    /** An LSN and a ballot, which identify an entry uniquely. */
    record EntryId(long lsn, Ballot ballot) {}

    /** A log range up to one of its entries. */
    private record RangePrefix(LogRange range, long lastLsn) {
        EntryId end() {
            return new EntryId(lastLsn, range.ballotAt(lastLsn));
        }
    }

    /**
     * Merges the ranges.
     *
     * @param applied the last entry that each store has applied
     */
    MergedLog(List<LogRange> ranges, List<EntryId> applied) {
        EntryId wanted = end(ranges, applied);
        lastLsn = wanted.lsn();
        Optional<RangePrefix> prefix = prefixUpTo(ranges, wanted, true);
        while (prefix.isPresent()) {
            prefixes.addFirst(prefix.get());
            LogRange range = prefix.get().range();
            long base = range.baseLsn();
            wanted = new EntryId(base, range.baseBallot().orElse(range.ballotAt(base + 1)));
            prefix = prefixUpTo(ranges, wanted, range.baseBallot().isPresent());
        }
    }

    /**
     * Chooses the log's last entry. A range that contradicts a committed entry was abandoned,
     * whatever its ballot.
     */
    private static EntryId end(List<LogRange> ranges, List<EntryId> applied) {
        List<EntryId> known = new ArrayList<>(applied);
        for (LogRange range : ranges) {
            range.baseBallot().ifPresent(it -> known.add(new EntryId(range.baseLsn(), it)));
        }
        EntryId committed =
                known.stream()
                        .max(Comparator.comparingLong(EntryId::lsn))
                        .orElse(new EntryId(0, Ballot.NONE));
        long lsn = committed.lsn();
        return ranges.stream()
                .filter(it -> it.lastLsn() > Math.max(lsn, it.baseLsn()))
                .filter(it -> !it.has(lsn) || it.ballotAt(lsn).equals(committed.ballot()))
                .map(it -> new RangePrefix(it, it.lastLsn()).end())
                .filter(end -> !committed.ballot().isAbove(end.ballot()))
                .max(LATER)
                .orElse(committed);
    }

    /**
     * Returns the latest prefix that can end at or before the wanted entry.
     *
     * @param isExact false if the wanted entry may also have a lower ballot
     */
    private static Optional<RangePrefix> prefixUpTo(
            List<LogRange> ranges, EntryId wanted, boolean isExact) {
        return ranges.stream()
                .map(range -> new RangePrefix(range, Math.min(wanted.lsn(), range.lastLsn())))
                .filter(prefix -> prefix.range().has(prefix.lastLsn()))
                .filter(prefix ->
                        (isExact && prefix.lastLsn() == wanted.lsn())
                                ? prefix.end().equals(wanted)
                                : !prefix.end().ballot().isAbove(wanted.ballot()))
                .max(Comparator.comparing(RangePrefix::end, LATER));
    }

    /** Returns the highest LSN that the group is known to have reached. */
    long lastLsn() {
        return lastLsn;
    }

    /** Returns whether it has every entry above one LSN and up to another. */
    boolean hasAll(long afterLsn, long toLsn) {
        long reached = afterLsn;
        for (RangePrefix prefix : prefixes) {
            if (prefix.range().baseLsn() <= reached) {
                reached = Math.max(reached, prefix.lastLsn());
            }
        }
        return reached >= toLsn;
    }

    /** Returns the splits and configurations, in their order. */
    List<LogEntry> controlEntries() {
        return prefixes.stream()
                .flatMap(prefix -> prefix.range().controlEntriesUpTo(prefix.lastLsn()).stream())
                .toList();
    }

    /** Reads the entries that it has above one LSN and up to another. */
    void read(long afterLsn, long toLsn, Consumer<LogEntry> each) throws IOException {
        for (RangePrefix prefix : prefixes) {
            if (prefix.lastLsn() > afterLsn) {
                prefix.range().read(afterLsn, Math.min(toLsn, prefix.lastLsn()), each);
            }
        }
    }
}
