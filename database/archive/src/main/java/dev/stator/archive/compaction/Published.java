package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Section;
import dev.stator.archive.sortedrun.Layer;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveAssignment.Vouched;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.ArchivedMoments;
import dev.stator.protocol.archive.ArchivedMoments.Reach;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What auto-admin is told of the latest manifest. */
final class Published {
    /** The reports that {@link #isAheadOf} has passed. The map is never iterated. */
    private final Map<NodeId, Vouched> notAhead = new HashMap<>();

    /** Has no tables, which would take much of the heap. */
    private final Manifest manifest;

    private final ArchiveStatus.Manifest summary;

    /** By their first tables. */
    private final NavigableMap<TableId, PublishedTables> sections = new TreeMap<>();

    /** The later manifests of the tenure change it, while auto-admin reads it. */
    private final Map<GroupId, Long> reachedLsns;

    private final ArchivedMoments moments;
    private @Nullable Set<TableId> stalled;
    private List<Window> shown = List.of();

    /**
     * @param reaches those of the draft from which the manifest was made
     * @param before has the sections whose tables the manifest lacks; null if it has all
     */
    Published(Manifest manifest, Map<TableId, Reach> reaches, @Nullable Published before) {
        this.manifest = manifest.with(List.of(), List.of());
        reachedLsns = before == null ? new ConcurrentHashMap<>() : before.reachedLsns;
        Manifest.Head head = manifest.head();
        summary =
                new ArchiveStatus.Manifest(
                        head.number(),
                        millis(head.publishedMicros()),
                        manifest.layers().size(),
                        manifest.layers().stream().mapToLong(Layer::sizeBytes).sum(),
                        manifest.folded());
        Map<TableId, PublishedTables> replaced =
                before == null ? new TreeMap<>() : new TreeMap<>(before.sections);
        Map<GroupId, Long> lsns = new HashMap<>();
        if (manifest.sections().isEmpty()) {
            sections.put(
                    TableId.NONE, new PublishedTables(manifest, manifest.tables(), reaches, lsns));
        }
        for (Section section : manifest.sections()) {
            sections.put(
                    section.first(),
                    before == null || section.number() == head.number()
                            ? new PublishedTables(
                                    manifest, manifest.tablesOf(section), reaches, lsns)
                            : Objects.requireNonNull(replaced.remove(section.first())));
        }
        reachedLsns.putAll(lsns);
        replaced.values().stream()
                .flatMap(tables -> tables.groups.stream())
                .filter(group -> !lsns.containsKey(group))
                .forEach(reachedLsns::remove);
        moments = joinSections();
    }

    private ArchivedMoments joinSections() {
        Set<Pin> wholePins = new HashSet<>();
        Set<TableId> givenUp = new HashSet<>();
        List<ArchivedMoments.Loss> losses = new ArrayList<>();
        Map<Pin, String> lostPins = new HashMap<>();
        Map<TableId, List<Gap>> clockGaps = new HashMap<>();
        long writesDigest = 0;
        for (PublishedTables tables : sections.values()) {
            wholePins.addAll(tables.wholePins);
            givenUp.addAll(tables.givenUp);
            losses.addAll(tables.losses);
            lostPins.putAll(tables.lostPins);
            clockGaps.putAll(tables.clockGaps);
            writesDigest += tables.writesDigest;
        }
        return new ArchivedMoments(
                wholePins,
                this::reachOf,
                givenUp,
                false,
                losses,
                lostPins,
                manifest.head().retentionMicros(),
                clockGaps,
                reachedLsns,
                writesDigest,
                0);
    }

    private @Nullable Reach reachOf(TableId table) {
        var section = sections.floorEntry(table);
        return section == null ? null : section.getValue().reaches.get(table);
    }

    private static long millis(long micros) {
        return TimeUnit.MICROSECONDS.toMillis(micros);
    }

    Manifest.Head head() {
        return manifest.head();
    }

    ArchivedMoments moments() {
        return moments;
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
            List<Window> all = new ArrayList<>();
            sections.values().forEach(tables -> all.addAll(tables.windows));
            if (!waitForBases.isEmpty()) {
                all.replaceAll(window ->
                        waitForBases.contains(window.table()) ? withOpenGap(window) : window);
            }
            shown = List.copyOf(all);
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

    /** Returns the lowest {@link Layer#checkedMicros}. */
    long checkedMillis() {
        return millis(
                manifest.layers().stream()
                        .mapToLong(Layer::checkedMicros)
                        .min()
                        .orElse(manifest.head().publishedMicros()));
    }
}
