package dev.stator.archive.compaction;

import dev.stator.archive.manifest.KeySlices;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.ConfirmedUploads;
import dev.stator.protocol.archive.ArchiveAssignment.Partition;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.AssignedTables;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which groups need a full copy. A hole first gets time to be filled by another replica's
 * upload. That time advances only as far as compaction has come, so a backlog of log objects causes
 * no full copy.
 */
final class WantedFullCopies {
    private final DraftManifest draft;
    private final LogObjects logObjects;
    private final long holeWaitMicros;

    private List<ConfirmedUploads> awaited = List.of();
    private long awaitedMicros;

    /** All log objects that were confirmed at this time are compacted. */
    private long compactedMicros;

    private List<GroupId> groups = List.of();
    private Set<TableId> stalledTables = Set.of();

    WantedFullCopies(DraftManifest draft, LogObjects logObjects, long holeWaitMicros) {
        this.draft = draft;
        this.logObjects = logObjects;
        this.holeWaitMicros = holeWaitMicros;
    }

    List<GroupId> groups() {
        return groups;
    }

    /** Returns the tables whose recovery windows cannot grow before a full copy has come. */
    Set<TableId> stalledTables() {
        return stalledTables;
    }

    void update(ArchiveAssignment assignment) {
        if (logObjects.areCompacted(awaited)) {
            compactedMicros =
                    logObjects.areCompacted(assignment.confirmedUploads())
                            ? draft.nowMicros()
                            : awaitedMicros;
            awaited = assignment.confirmedUploads();
            awaitedMicros = draft.nowMicros();
        }
        Set<GroupId> wanted = new TreeSet<>();
        Set<TableId> stalled = new HashSet<>();
        AssignedTables assigned = AssignedTables.of(assignment.tables());
        for (TableId id : List.copyOf(draft.unexamined())) {
            ArchiveAssignment.Table named = assigned.find(id);
            DraftTable table = draft.find(id);
            if (table == null || isComplete(table, named)) {
                draft.unexamined().remove(id);
            } else if (named != null && !table.isOversized()) {
                int before = wanted.size();
                addWanted(table, named.partitions(), wanted);
                if (wanted.size() > before) {
                    stalled.add(id);
                }
            }
        }
        groups = List.copyOf(wanted);
        stalledTables = stalled;
    }

    /** Returns whether a table needs no full copy until it changes. */
    private static boolean isComplete(DraftTable table, ArchiveAssignment.@Nullable Table named) {
        return table.logs().stream().noneMatch(DraftLog::hasHole)
                && (named == null
                        || (table.logs().stream().allMatch(DraftLog::hasSpan)
                                && named.partitions().stream()
                                        .allMatch(each -> table.find(each.group()) != null)));
    }

    private void addWanted(DraftTable table, List<Partition> partitions, Set<GroupId> wanted) {
        for (DraftLog log : table.logs()) {
            if (log.isBroken() || (log.hasSpan() && log.hasHole() && isLost(table, log))) {
                wanted.add(log.group());
            }
        }
        List<Partition> lacking = new ArrayList<>();
        for (Partition partition : partitions) {
            DraftLog log = table.find(partition.group());
            // A log from the first entry on lacks only a watermark, which supplies its key range.
            if (log == null || (!log.hasSpan() && (log.reachedLsn() == 0 || hasWaited(log)))) {
                lacking.add(partition);
            }
        }
        if (!lacking.isEmpty()) {
            // A parent that still has the keys gives them to its child when it reaches the split.
            var spanned =
                    KeySlices.of(
                            table.logs().stream().filter(DraftLog::hasSpan).toList(),
                            DraftLog::range);
            for (Partition partition : lacking) {
                if (KeySlices.within(spanned, partition.range()).values().stream()
                        .limit(1)
                        .allMatch(List::isEmpty)) {
                    wanted.add(partition.group());
                }
            }
        }
    }

    private boolean isLost(DraftTable table, DraftLog log) {
        if (table.expectsHole(log)) {
            return true;
        }
        if (!hasWaited(log)) {
            return false;
        }
        long lsn = log.reachedLsn() + 1;
        if (log.noteHole()) {
            draft.addFinding(
                    Kind.HOLE, log, lsn, "no replica has uploaded the entry with LSN " + lsn);
        }
        return true;
    }

    private boolean hasWaited(DraftLog log) {
        return compactedMicros - log.waitsSince(draft.nowMicros()) >= holeWaitMicros;
    }
}
