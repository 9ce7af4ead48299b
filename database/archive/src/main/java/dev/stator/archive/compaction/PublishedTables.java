package dev.stator.archive.compaction;

import dev.stator.archive.manifest.ArchivedLog;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.manifest.TableLosses;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveOrders.CompactedLsn;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.archive.RestorableSpans.TableProgress;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the archiver reports to auto-admin about the tables of one section, or of a manifest without
 * sections. {@link RestorableSpans} describes the fields, which do not change after construction.
 */
final class PublishedTables {
    final List<Window> windows = new ArrayList<>();
    final Map<TableId, TableProgress> progress = new HashMap<>();
    final Set<Pin> intactPins = new HashSet<>();
    final Map<TableId, List<Gap>> clockGaps = new HashMap<>();
    final Set<TableId> oversized = new HashSet<>();
    final List<RestorableSpans.Loss> losses = new ArrayList<>();
    final Map<Pin, String> lostPins = new HashMap<>();
    final List<GroupId> groups = new ArrayList<>();
    final long writesDigest;

    /**
     * Summarizes some tables of a manifest.
     *
     * @param allProgress how far each table is archived, from the manifest's draft
     * @param compactedLsns receives the LSNs of the tables' groups
     */
    PublishedTables(
            Manifest manifest,
            List<TableHistory> tables,
            Map<TableId, TableProgress> allProgress,
            Map<GroupId, Long> compactedLsns) {
        long digest = 0;
        for (TableHistory table : tables) {
            TableProgress tableProgress = allProgress.get(table.id());
            if (tableProgress != null) {
                progress.put(table.id(), tableProgress);
                digest += table.id().equals(TableId.NONE) ? 0 : tableProgress.highestMicros();
            }
            for (ArchivedLog log : table.logs()) {
                groups.add(log.group());
                compactedLsns.put(
                        log.group(), log.stopsAtHole() ? CompactedLsn.HOLE : log.reachedLsn());
            }
            add(manifest, table);
        }
        writesDigest = digest;
    }

    private void add(Manifest manifest, TableHistory table) {
        Manifest.Head head = manifest.head();
        long earliestMicros =
                Math.min(head.publishedMicros(), head.retentionMicros())
                        - table.retention().periodMicros();
        // A system backup needs a point in time, even if an outage has outlasted the table's
        // period.
        boolean isKept = table.retention().endedMicros() != 0 && !table.pins().isEmpty();
        if (isKept && table.window(earliestMicros).isEmpty()) {
            earliestMicros = 0;
        }
        table.window(earliestMicros).ifPresent(windows::add);
        List<Gap> gaps = table.clocks().gaps();
        if (!gaps.isEmpty()) {
            clockGaps.put(table.id(), gaps);
        }
        TableLosses lost = new TableLosses(manifest, table);
        losses.addAll(lost.ofWindow(earliestMicros));
        lost.ofPins().forEach((micros, cause) -> lostPins.put(new Pin(table.id(), micros), cause));
        long unreadMicros = table.pins().isEmpty() ? 0 : unreadFrom(manifest, table.id());
        for (long micros : table.intactPins()) {
            Pin pin = new Pin(table.id(), micros);
            if (micros < unreadMicros) {
                intactPins.add(pin);
            } else {
                lostPins.put(pin, "a file that was damaged at its last check is being read again");
            }
        }
        if (table.retention().exceededBytes() > 0 && table.retention().endedMicros() == 0) {
            oversized.add(table.id());
        }
    }

    /** Returns the first time that may need a sorted run which version 1 has marked as damaged. */
    private static long unreadFrom(Manifest manifest, TableId table) {
        return manifest.sortedRuns().stream()
                .filter(sortedRun -> sortedRun.checkedMicros() == 0)
                .flatMap(sortedRun -> sortedRun.files().stream())
                .mapToLong(file -> file.oldestMicrosOf(table).orElse(Long.MAX_VALUE))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
