package dev.stator.archive.spool;

import dev.stator.archive.log.Digests;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.EntriesDigest;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The copies of entries that a node has not uploaded, because another node led their group. They
 * stay in their files until one of these happens:
 *
 * <ul>
 *   <li>A published manifest has the entries. Only their digest is uploaded.
 *   <li>The node is about to upload a record of the group. The copies go first, so a new leader's
 *       watermark never waits for what the old one has failed to upload.
 *   <li>A published manifest has a hole in the group's log. The copies are uploaded, since recovery
 *       windows and backups wait for them.
 *   <li>The file has been held for too long, the spool needs its space, or the orders forbid
 *       holding. The copies are uploaded.
 * </ul>
 *
 * The uploader's thread owns it, except for {@link #apply} and {@link #groups}.
 */
final class HeldCopies {
    /** The copies in one file. */
    static final class HeldFile {
        private final SpoolFile file;
        private final long dueNanos;

        /** The ranges of consecutive entries that the archive may still need. */
        private final NavigableMap<GroupId, List<EntriesDigest>> ranges = new TreeMap<>();

        private long neededEntries;

        HeldFile(SpoolFile file, long dueNanos) {
            this.file = file;
            this.dueNanos = dueNanos;
        }

        void add(ArchiveRecord entry) {
            List<EntriesDigest> known =
                    ranges.computeIfAbsent(entry.group(), _ -> new ArrayList<>());
            EntriesDigest next = Digests.recordOf(entry);
            if (!known.isEmpty() && Digests.continues(known.getLast(), next)) {
                next = Digests.join(known.removeLast(), next);
            }
            known.add(next);
            neededEntries++;
        }

        boolean isEmpty() {
            return ranges.isEmpty();
        }

        SpoolFile file() {
            return file;
        }

        /** Returns the groups that have no entry here above their given LSN. */
        private List<GroupId> groupsWithin(Map<GroupId, Long> lsns) {
            List<GroupId> within = new ArrayList<>();
            ranges.forEach((group, known) -> {
                Long lsn = lsns.get(group);
                if (lsn != null && known.stream().allMatch(range -> range.lsn() <= lsn)) {
                    within.add(group);
                }
            });
            return within;
        }

        private List<EntriesDigest> release(GroupId group) {
            List<EntriesDigest> released = ranges.getOrDefault(group, List.of());
            ranges.remove(group);
            released.forEach(range -> neededEntries -= range.entries());
            return released;
        }
    }

    /** The copies of some groups in one file, which are to be uploaded now. */
    record DueCopies(HeldFile held, Set<GroupId> groups) {}

    private final Spool spool;
    private final ArrayDeque<HeldFile> files = new ArrayDeque<>();
    private volatile Optional<ArchiveOrders.CompactedLogs> compacted = Optional.empty();
    private volatile List<GroupId> groups = List.of();
    private final AtomicInteger turn = new AtomicInteger();

    HeldCopies(Spool spool) {
        this.spool = spool;
    }

    /** Applies the orders, and returns whether their compacted LSNs have changed. */
    boolean apply(ArchiveOrders orders) {
        boolean isNew = !orders.compacted().equals(compacted);
        compacted = orders.compacted();
        turn.incrementAndGet();
        return isNew;
    }

    boolean areAllowed() {
        return compacted.isPresent();
    }

    /** Returns the groups that the next report asks about. */
    List<GroupId> groups() {
        List<GroupId> all = groups;
        int pages = Math.max(1, Math.ceilDiv(all.size(), ArchiveReport.HELD_MAX));
        int first = Math.floorMod(turn.get(), pages) * ArchiveReport.HELD_MAX;
        return all.subList(first, Math.min(all.size(), first + ArchiveReport.HELD_MAX));
    }

    void add(HeldFile held) throws IOException {
        // This comes first, so that every report accounts for the file.
        groups = groupsWith(held.ranges.keySet());
        spool.hold(held.file);
        files.add(held);
    }

    private List<GroupId> groupsWith(Set<GroupId> more) {
        Set<GroupId> all = new TreeSet<>(more);
        files.forEach(held -> all.addAll(held.ranges.keySet()));
        return List.copyOf(all);
    }

    private Map<GroupId, Long> reached() {
        Map<GroupId, Long> reached = new HashMap<>();
        compacted.ifPresent(compactedLsns ->
                compactedLsns.groups().forEach(it -> reached.put(it.group(), it.lsn())));
        return reached;
    }

    /** Replaces the copies that the archiver would discard by their digests. */
    void dropCompacted() throws IOException {
        Map<GroupId, Long> reached = reached();
        for (HeldFile held : files) {
            for (GroupId group : held.groupsWithin(reached)) {
                held.release(group).forEach(spool::submit);
            }
        }
        for (HeldFile held : List.copyOf(files)) {
            if (held.isEmpty()) {
                spool.release(held.file, held.neededEntries);
                files.remove(held);
            }
        }
        groups = groupsWith(Set.of());
    }

    /**
     * Returns the oldest copies that are to be uploaded.
     *
     * @param ledGroups the led groups of the file that is uploaded next
     */
    Optional<DueCopies> due(long nowNanos, Set<GroupId> ledGroups) {
        boolean mayHold = areAllowed() && !spool.holdsTooMuch();
        Map<GroupId, Long> reached = reached();
        for (HeldFile held : files) {
            Set<GroupId> due = new TreeSet<>(held.ranges.keySet());
            if (mayHold && nowNanos - held.dueNanos < 0) {
                due.removeIf(group ->
                        !ledGroups.contains(group)
                                && reached.getOrDefault(group, 0L)
                                        != ArchiveOrders.CompactedLsn.HOLE);
            }
            if (!due.isEmpty()) {
                return Optional.of(new DueCopies(held, due));
            }
        }
        return Optional.empty();
    }

    void uploaded(DueCopies due) {
        due.groups().forEach(due.held()::release);
    }

    long nanosUntilDue(long nowNanos) {
        return files.stream()
                .mapToLong(held -> held.dueNanos - nowNanos)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
