package dev.stator.storageengine.changelog;

import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.port.StreamRepairPort.Gap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Buffers a change log's unflushed entries, and tracks each group's last and last flushed LSN. Any
 * thread may call, and none holds the lock for long.
 */
final class EntryBuffer {
    /** How many entries a reader takes at a time. */
    private static final int READ_ENTRIES_MAX = 256;

    private final SortedMap<Long, Group> groups = new TreeMap<>();

    /** The groups that have unflushed entries. */
    private final SortedMap<Long, Group> unflushed = new TreeMap<>();

    private static final class Group {
        private long lastLsn;
        private long flushedLsn;
        private boolean isReleased;
        private final List<ChangeLogEntry> unflushed = new ArrayList<>();
    }

    /** Where a reader continues. */
    sealed interface Next {
        /** Nothing is known of the group. */
        record Unknown() implements Next {}

        /** The reader continues in the files, which have all entries up to an LSN. */
        record InFiles(long flushedLsn) implements Next {}

        /** The reader continues with these entries; the list is empty at the end. */
        record InMemory(List<ChangeLogEntry> entries) implements Next {}
    }

    /** Records that the files have a group's entries up to an LSN. */
    synchronized void restore(long group, long lsn) {
        Group known = groups.computeIfAbsent(group, _ -> new Group());
        known.lastLsn = Math.max(known.lastLsn, lsn);
        known.flushedLsn = known.lastLsn;
    }

    /** Adds an entry, unless it was added before. */
    synchronized void add(long group, LogEntry entry, long writtenMillis) {
        Group known = groups.computeIfAbsent(group, _ -> new Group());
        if (entry.lsn() > known.lastLsn) {
            append(
                    group,
                    known,
                    new ChangeLogEntry(known.lastLsn, entry.lsn(), entry, writtenMillis));
        }
    }

    /** Adds a gap marker, unless the group has reached that LSN. */
    synchronized void beginAt(long group, long lsn, long writtenMillis) {
        Group known = groups.get(group);
        if (known == null || lsn > known.lastLsn) {
            addGapMarker(group, lsn, writtenMillis);
        }
    }

    /**
     * Adds a gap marker at the group's last LSN, so that the LSN survives the deletion of its
     * files.
     */
    synchronized void keepLast(long group, long writtenMillis) {
        Group known = groups.get(group);
        if (known != null && known.unflushed.isEmpty()) {
            addGapMarker(group, known.lastLsn, writtenMillis);
        }
    }

    private void addGapMarker(long group, long lsn, long writtenMillis) {
        Group known = groups.computeIfAbsent(group, _ -> new Group());
        append(group, known, ChangeLogEntry.gapMarker(lsn, writtenMillis));
    }

    private void append(long group, Group known, ChangeLogEntry entry) {
        known.unflushed.add(entry);
        known.lastLsn = entry.lsn();
        unflushed.put(group, known);
    }

    synchronized void release(long group) {
        Group known = groups.get(group);
        if (known != null) {
            known.isReleased = true;
        }
    }

    /** Returns the groups whose entries nobody reads any more. */
    synchronized Set<Long> released() {
        Set<Long> released = new TreeSet<>();
        groups.forEach((group, known) -> {
            if (known.isReleased) {
                released.add(group);
            }
        });
        return released;
    }

    /** Forgets a group that has nothing left. */
    synchronized void forget(long group) {
        if (!unflushed.containsKey(group)) {
            groups.remove(group);
        }
    }

    synchronized void clear() {
        groups.clear();
        unflushed.clear();
    }

    /**
     * What a group has beyond its files.
     *
     * @param gaps those above the flushed LSN
     */
    record Tail(long flushedLsn, List<Gap> gaps) {}

    synchronized Tail tail(long group) {
        Group known = groups.getOrDefault(group, new Group());
        List<Gap> gaps = new ArrayList<>();
        long before = known.flushedLsn;
        for (ChangeLogEntry kept : known.unflushed) {
            if (kept.afterLsn() > before) {
                gaps.add(new Gap(before, kept.afterLsn()));
            }
            before = kept.lsn();
        }
        return new Tail(known.flushedLsn, gaps);
    }

    synchronized long flushedLsn(long group) {
        Group known = groups.get(group);
        return known == null ? 0 : known.flushedLsn;
    }

    synchronized boolean knows(long group) {
        return groups.containsKey(group);
    }

    synchronized Next next(long group, long afterLsn) {
        Group known = groups.get(group);
        if (known == null) {
            return new Next.Unknown();
        }
        if (afterLsn < known.flushedLsn) {
            return new Next.InFiles(known.flushedLsn);
        }
        List<ChangeLogEntry> entries = known.unflushed;
        int from = firstBeyond(entries, afterLsn);
        int to = Math.min(entries.size(), from + READ_ENTRIES_MAX);
        return new Next.InMemory(List.copyOf(entries.subList(from, to)));
    }

    private static int firstBeyond(List<ChangeLogEntry> entries, long lsn) {
        int low = 0;
        int high = entries.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entries.get(middle).lsn() <= lsn) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    synchronized boolean isFlushed() {
        return unflushed.isEmpty();
    }

    /** Returns when the newest unflushed entry was added; empty if there is none. */
    synchronized OptionalLong newestMillis() {
        return unflushed.values().stream()
                .flatMap(known -> known.unflushed.stream())
                .filter(kept -> kept.entry() != null)
                .mapToLong(ChangeLogEntry::writtenMillis)
                .max();
    }

    /** Returns the unflushed entries by group. */
    synchronized SortedMap<Long, List<ChangeLogEntry>> unflushed() {
        SortedMap<Long, List<ChangeLogEntry>> entries = new TreeMap<>();
        unflushed.forEach((group, known) -> entries.put(group, List.copyOf(known.unflushed)));
        return entries;
    }

    /** Drops entries that have been flushed. */
    synchronized void flushed(SortedMap<Long, List<ChangeLogEntry>> written) {
        written.forEach((group, entries) -> {
            Group known = groups.get(group);
            if (known == null) {
                throw new IllegalStateException("group " + group + " was forgotten in a flush");
            }
            known.unflushed.subList(0, entries.size()).clear();
            known.flushedLsn = entries.getLast().lsn();
            if (known.unflushed.isEmpty()) {
                unflushed.remove(group);
            }
        });
    }

    /** Returns the given positions, lowered to what the files have. */
    synchronized Map<Long, Long> covered(Map<Long, Long> lsns) {
        Map<Long, Long> lowered = new TreeMap<>();
        unflushed.forEach((group, known) -> {
            Long lsn = lsns.get(group);
            long lacking = known.unflushed.getFirst().lsn();
            if (lsn != null && lsn >= lacking) {
                lowered.put(group, Math.max(0, lacking - 1));
            }
        });
        if (lowered.isEmpty()) {
            return lsns;
        }
        Map<Long, Long> covered = new TreeMap<>(lsns);
        covered.putAll(lowered);
        return covered;
    }

    synchronized SortedMap<Long, Long> lastLsns() {
        SortedMap<Long, Long> lsns = new TreeMap<>();
        groups.forEach((group, known) -> lsns.put(group, known.lastLsn));
        return lsns;
    }
}
