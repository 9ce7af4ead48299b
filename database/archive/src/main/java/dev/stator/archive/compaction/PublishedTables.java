package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Chain;
import dev.stator.archive.manifest.Losses;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveOrders.Reached;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.ArchivedMoments;
import dev.stator.protocol.archive.ArchivedMoments.Reach;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What auto-admin is told of the tables of one section, or of a manifest without sections. See
 * {@link ArchivedMoments} for the fields, which do not change once it is made.
 */
final class PublishedTables {
    final List<Window> windows = new ArrayList<>();
    final Map<TableId, Reach> reaches = new HashMap<>();
    final Set<Pin> wholePins = new HashSet<>();
    final Map<TableId, List<Gap>> clockGaps = new HashMap<>();
    final Set<TableId> givenUp = new HashSet<>();
    final List<ArchivedMoments.Loss> losses = new ArrayList<>();
    final Map<Pin, String> lostPins = new HashMap<>();
    final List<GroupId> groups = new ArrayList<>();
    final long writesDigest;

    /**
     * @param allReaches those of the draft from which the manifest was made
     * @param reachedLsns gets those of the tables' groups
     */
    PublishedTables(
            Manifest manifest,
            List<TableHistory> tables,
            Map<TableId, Reach> allReaches,
            Map<GroupId, Long> reachedLsns) {
        long digest = 0;
        for (TableHistory table : tables) {
            Reach reach = allReaches.get(table.id());
            if (reach != null) {
                reaches.put(table.id(), reach);
                digest += table.id().equals(TableId.NONE) ? 0 : reach.highestMicros();
            }
            for (Chain chain : table.chains()) {
                groups.add(chain.group());
                reachedLsns.put(
                        chain.group(), chain.stopsAtHole() ? Reached.HOLE : chain.reachedLsn());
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
        // A system backup needs a moment, even if an outage has outlasted the table's period.
        boolean isKept = table.retention().endedMicros() != 0 && !table.pins().isEmpty();
        if (isKept && table.window(earliestMicros).isEmpty()) {
            earliestMicros = 0;
        }
        table.window(earliestMicros).ifPresent(windows::add);
        List<Gap> gaps = table.clocks().gaps();
        if (!gaps.isEmpty()) {
            clockGaps.put(table.id(), gaps);
        }
        Losses lost = new Losses(manifest, table);
        losses.addAll(lost.ofWindow(earliestMicros));
        lost.ofPins().forEach((micros, cause) -> lostPins.put(new Pin(table.id(), micros), cause));
        long unreadMicros = table.pins().isEmpty() ? 0 : unreadFrom(manifest, table.id());
        for (long micros : table.wholePins()) {
            Pin pin = new Pin(table.id(), micros);
            if (micros < unreadMicros) {
                wholePins.add(pin);
            } else {
                lostPins.put(pin, "a file that was damaged at its last check is being read again");
            }
        }
        if (table.retention().exceededBytes() > 0 && table.retention().endedMicros() == 0) {
            givenUp.add(table.id());
        }
    }

    /** Returns the first moment that may need a layer which version 1 has marked as damaged. */
    private static long unreadFrom(Manifest manifest, TableId table) {
        return manifest.layers().stream()
                .filter(layer -> layer.checkedMicros() == 0)
                .flatMap(layer -> layer.parts().stream())
                .mapToLong(part -> part.oldestMicrosOf(table).orElse(Long.MAX_VALUE))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
