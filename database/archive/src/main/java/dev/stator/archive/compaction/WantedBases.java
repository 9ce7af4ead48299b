package dev.stator.archive.compaction;

import dev.stator.archive.manifest.KeySlices;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Partition;
import dev.stator.protocol.archive.ArchiveAssignment.Vouched;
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
 * Decides which groups need a base. A hole is given time for another replica's upload. That time
 * runs only as far as the fold has come, so a backlog of log objects causes no base.
 */
final class WantedBases {
    private final Draft draft;
    private final LogObjects logs;
    private final long holeWaitMicros;

    private List<Vouched> awaited = List.of();
    private long awaitedMicros;

    /** All that was vouched for at this time is folded. */
    private long foldedMicros;

    private List<GroupId> groups = List.of();
    private Set<TableId> stalledTables = Set.of();

    WantedBases(Draft draft, LogObjects logs, long holeWaitMicros) {
        this.draft = draft;
        this.logs = logs;
        this.holeWaitMicros = holeWaitMicros;
    }

    List<GroupId> groups() {
        return groups;
    }

    /** Returns the tables whose windows cannot grow before a base has come. */
    Set<TableId> stalledTables() {
        return stalledTables;
    }

    void update(ArchiveAssignment assignment) {
        if (logs.areFolded(awaited)) {
            foldedMicros = logs.areFolded(assignment.vouched()) ? draft.nowMicros() : awaitedMicros;
            awaited = assignment.vouched();
            awaitedMicros = draft.nowMicros();
        }
        Set<GroupId> wanted = new TreeSet<>();
        Set<TableId> stalled = new HashSet<>();
        AssignedTables assigned = AssignedTables.of(assignment.tables());
        for (TableId id : List.copyOf(draft.unexamined())) {
            ArchiveAssignment.Table named = assigned.find(id);
            DraftTable table = draft.find(id);
            if (table == null || isWhole(table, named)) {
                draft.unexamined().remove(id);
            } else if (named != null && !table.isGivenUp()) {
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

    /** Such a table needs no base until it changes. */
    private static boolean isWhole(DraftTable table, ArchiveAssignment.@Nullable Table named) {
        return table.chains().stream().noneMatch(DraftChain::hasHole)
                && (named == null
                        || (table.chains().stream().allMatch(DraftChain::hasSpan)
                                && named.partitions().stream()
                                        .allMatch(each -> table.find(each.group()) != null)));
    }

    private void addWanted(DraftTable table, List<Partition> partitions, Set<GroupId> wanted) {
        for (DraftChain chain : table.chains()) {
            if (chain.isBroken() || (chain.hasSpan() && chain.hasHole() && isLost(table, chain))) {
                wanted.add(chain.group());
            }
        }
        List<Partition> lacking = new ArrayList<>();
        for (Partition partition : partitions) {
            DraftChain chain = table.find(partition.group());
            // A log from the first entry on lacks only a mark, which tells its range.
            if (chain == null
                    || (!chain.hasSpan() && (chain.reachedLsn() == 0 || hasWaited(chain)))) {
                lacking.add(partition);
            }
        }
        if (!lacking.isEmpty()) {
            // A parent that still has the keys gives them to its child when it reaches the split.
            var spanned =
                    KeySlices.of(
                            table.chains().stream().filter(DraftChain::hasSpan).toList(),
                            DraftChain::range);
            for (Partition partition : lacking) {
                if (KeySlices.within(spanned, partition.range()).values().stream()
                        .limit(1)
                        .allMatch(List::isEmpty)) {
                    wanted.add(partition.group());
                }
            }
        }
    }

    private boolean isLost(DraftTable table, DraftChain chain) {
        if (table.excusesHole(chain)) {
            return true;
        }
        if (!hasWaited(chain)) {
            return false;
        }
        long lsn = chain.reachedLsn() + 1;
        if (chain.noteHole()) {
            draft.found(Kind.HOLE, chain, lsn, "no replica has uploaded the entry with LSN " + lsn);
        }
        return true;
    }

    private boolean hasWaited(DraftChain chain) {
        return foldedMicros - chain.waitsSince(draft.nowMicros()) >= holeWaitMicros;
    }
}
