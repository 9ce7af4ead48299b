package dev.stator.storage.archive.fold;

import dev.stator.core.wire.ArchiveAssignment.Pin;
import dev.stator.core.wire.ArchiveAssignment.Vouched;
import dev.stator.core.wire.ArchiveOrders.Reached;
import dev.stator.core.wire.ArchiveReport.Uploaded;
import dev.stator.core.wire.ArchiveStatus;
import dev.stator.core.wire.ArchiveStatus.Gap;
import dev.stator.core.wire.ArchiveStatus.Window;
import dev.stator.core.wire.ArchivedMoments;
import dev.stator.core.wire.ArchivedMoments.Reach;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.storage.archive.layer.Layer;
import dev.stator.storage.archive.manifest.Chain;
import dev.stator.storage.archive.manifest.Losses;
import dev.stator.storage.archive.manifest.Manifest;
import dev.stator.storage.archive.manifest.TableHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What auto-admin is told of a manifest. */
final class Published {
    /** The reports that {@link #isAheadOf} has passed. The map is never iterated. */
    private final Map<NodeId, Vouched> notAhead = new HashMap<>();

    /** Has no tables, which would take much of the heap. */
    private final Manifest manifest;

    private final ArchiveStatus.Manifest summary;
    private final List<Window> windows = new ArrayList<>();
    private final Map<TableId, Reach> reaches;
    private final Set<Pin> wholePins = new HashSet<>();
    private final Map<TableId, List<Gap>> clockGaps = new HashMap<>();
    private final Map<GroupId, Long> reachedLsns = new HashMap<>();
    private final Set<TableId> givenUp = new HashSet<>();
    private final List<ArchivedMoments.Loss> losses = new ArrayList<>();
    private final Map<Pin, String> lostPins = new HashMap<>();
    private final long writesDigest;
    private @Nullable Set<TableId> stalled;
    private List<Window> shown = List.of();

    /**
     * @param reaches those of the draft from which the manifest was made
     */
    Published(Manifest manifest, Map<TableId, Reach> reaches) {
        this.reaches = reaches;
        this.manifest = manifest.with(List.of());
        writesDigest =
                reaches.entrySet().stream()
                        .filter(each -> !each.getKey().equals(TableId.NONE))
                        .mapToLong(each -> each.getValue().highestMicros())
                        .sum();
        Manifest.Head head = manifest.head();
        summary =
                new ArchiveStatus.Manifest(
                        head.number(),
                        millis(head.publishedMicros()),
                        manifest.layers().size(),
                        manifest.layers().stream().mapToLong(Layer::sizeBytes).sum(),
                        manifest.folded());
        for (TableHistory table : manifest.tables()) {
            table.window(retentionMicros() - table.retention().periodMicros())
                    .ifPresent(windows::add);
            List<Gap> gaps = table.clocks().gaps();
            if (!gaps.isEmpty()) {
                clockGaps.put(table.id(), gaps);
            }
            for (Chain chain : table.chains()) {
                reachedLsns.put(
                        chain.group(), chain.stopsAtHole() ? Reached.HOLE : chain.reachedLsn());
            }
            Losses lost = new Losses(manifest, table);
            losses.addAll(lost.ofWindow(retentionMicros() - table.retention().periodMicros()));
            lost.ofPins()
                    .forEach((micros, cause) -> lostPins.put(new Pin(table.id(), micros), cause));
            long unreadMicros = table.pins().isEmpty() ? 0 : unreadFrom(table.id());
            for (long micros : table.wholePins()) {
                Pin pin = new Pin(table.id(), micros);
                if (micros < unreadMicros) {
                    wholePins.add(pin);
                } else {
                    lostPins.put(
                            pin, "a file that was damaged at its last check is being read again");
                }
            }
            if (table.retention().exceededBytes() > 0 && table.retention().endedMicros() == 0) {
                givenUp.add(table.id());
            }
        }
    }

    /** Returns the first moment that may need a layer which version 1 has marked as damaged. */
    private long unreadFrom(TableId table) {
        return manifest.layers().stream()
                .filter(layer -> layer.checkedMicros() == 0)
                .flatMap(layer -> layer.parts().stream())
                .mapToLong(part -> part.oldestMicrosOf(table).orElse(Long.MAX_VALUE))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static long millis(long micros) {
        return TimeUnit.MICROSECONDS.toMillis(micros);
    }

    private long retentionMicros() {
        return Math.min(manifest.head().publishedMicros(), manifest.head().retentionMicros());
    }

    Manifest.Head head() {
        return manifest.head();
    }

    ArchivedMoments moments(boolean isFull) {
        return new ArchivedMoments(
                wholePins,
                reaches,
                givenUp,
                isFull,
                losses,
                lostPins,
                manifest.head().retentionMicros(),
                clockGaps,
                reachedLsns,
                writesDigest);
    }

    ArchiveStatus.Manifest summary() {
        return summary;
    }

    /**
     * Returns whether the manifest has objects that a node's directory has not written. Within the
     * node's present run that shows only that its report is old.
     */
    boolean isAheadOf(List<Vouched> nodes) {
        for (Vouched node : nodes) {
            if (node.equals(notAhead.get(node.node()))) {
                continue;
            }
            List<Uploaded> runs = new ArrayList<>(node.runs());
            if (!runs.isEmpty()) {
                runs.add(new Uploaded(runs.removeLast().run(), Long.MAX_VALUE));
            }
            if (summary.isAheadOf(node.node(), runs)) {
                return true;
            }
            notAhead.put(node.node(), node);
        }
        return false;
    }

    /** The window of a table that waits for a base ends in an open gap. */
    List<Window> windows(Set<TableId> waitForBases) {
        if (!waitForBases.equals(stalled)) {
            shown =
                    List.copyOf(
                            windows.stream()
                                    .map(window ->
                                            waitForBases.contains(window.table())
                                                    ? withOpenGap(window)
                                                    : window)
                                    .toList());
        }
        stalled = waitForBases;
        return shown;
    }

    private static Window withOpenGap(Window window) {
        List<Gap> gaps = new ArrayList<>(window.gaps());
        gaps.add(new Gap(window.latestMicros() + 1, Gap.OPEN));
        return new Window(window.table(), window.earliestMicros(), window.latestMicros(), gaps);
    }

    List<ArchiveStatus.Finding> findings() {
        return manifest.findings().stream()
                .map(each ->
                        new ArchiveStatus.Finding(
                                each.kind(),
                                millis(each.foundMicros()),
                                each.group(),
                                each.detail(),
                                each.isOpen()))
                .toList();
    }

    /** Returns a time since which every layer has been written or read. */
    long checkedMillis() {
        return millis(
                manifest.layers().stream()
                        .mapToLong(Layer::checkedMicros)
                        .min()
                        .orElse(manifest.head().publishedMicros()));
    }
}
