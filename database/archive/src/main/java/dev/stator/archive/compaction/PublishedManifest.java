package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Section;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.ConfirmedUploads;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.archive.RestorableSpans.TableProgress;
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

/** The summary of the latest manifest that the archiver reports to auto-admin. */
final class PublishedManifest {
    /** The reports that {@link #isAheadOf} has passed. The map is never iterated. */
    private final Map<NodeId, ConfirmedUploads> notAhead = new HashMap<>();

    /** The manifest without its tables, which would take much of the heap. */
    private final Manifest manifest;

    private final ArchiveStatus.Manifest summary;

    /** The sections by their first tables. */
    private final NavigableMap<TableId, PublishedTables> sections = new TreeMap<>();

    /**
     * The LSN that each group's archived log has reached. Later manifests of the term update the
     * map while auto-admin reads it.
     */
    private final Map<GroupId, Long> compactedLsns;

    private final RestorableSpans spans;
    private @Nullable Set<TableId> stalled;
    private List<Window> shown = List.of();

    /**
     * Summarizes a manifest.
     *
     * @param progress how far each table is archived, from the manifest's draft
     * @param before supplies the sections whose tables the manifest lacks; null if it has all
     */
    PublishedManifest(
            Manifest manifest,
            Map<TableId, TableProgress> progress,
            @Nullable PublishedManifest before) {
        this.manifest = manifest.with(List.of(), List.of());
        compactedLsns = before == null ? new ConcurrentHashMap<>() : before.compactedLsns;
        Manifest.Head head = manifest.head();
        summary =
                new ArchiveStatus.Manifest(
                        head.number(),
                        millis(head.publishedMicros()),
                        manifest.sortedRuns().size(),
                        manifest.sortedRuns().stream().mapToLong(SortedRun::sizeBytes).sum(),
                        manifest.compacted());
        Map<TableId, PublishedTables> replaced =
                before == null ? new TreeMap<>() : new TreeMap<>(before.sections);
        Map<GroupId, Long> lsns = new HashMap<>();
        if (manifest.sections().isEmpty()) {
            sections.put(
                    TableId.NONE, new PublishedTables(manifest, manifest.tables(), progress, lsns));
        }
        for (Section section : manifest.sections()) {
            sections.put(
                    section.first(),
                    before == null || section.number() == head.number()
                            ? new PublishedTables(
                                    manifest, manifest.tablesOf(section), progress, lsns)
                            : Objects.requireNonNull(replaced.remove(section.first())));
        }
        compactedLsns.putAll(lsns);
        replaced.values().stream()
                .flatMap(tables -> tables.groups.stream())
                .filter(group -> !lsns.containsKey(group))
                .forEach(compactedLsns::remove);
        spans = joinSections();
    }

    private RestorableSpans joinSections() {
        Set<Pin> intactPins = new HashSet<>();
        Set<TableId> oversized = new HashSet<>();
        List<RestorableSpans.Loss> losses = new ArrayList<>();
        Map<Pin, String> lostPins = new HashMap<>();
        Map<TableId, List<Gap>> clockGaps = new HashMap<>();
        long writesDigest = 0;
        for (PublishedTables tables : sections.values()) {
            intactPins.addAll(tables.intactPins);
            oversized.addAll(tables.oversized);
            losses.addAll(tables.losses);
            lostPins.putAll(tables.lostPins);
            clockGaps.putAll(tables.clockGaps);
            writesDigest += tables.writesDigest;
        }
        return new RestorableSpans(
                intactPins,
                this::progressOf,
                oversized,
                false,
                losses,
                lostPins,
                manifest.head().retentionMicros(),
                clockGaps,
                compactedLsns,
                writesDigest,
                0);
    }

    private @Nullable TableProgress progressOf(TableId table) {
        var section = sections.floorEntry(table);
        return section == null ? null : section.getValue().progress.get(table);
    }

    private static long millis(long micros) {
        return TimeUnit.MICROSECONDS.toMillis(micros);
    }

    Manifest.Head head() {
        return manifest.head();
    }

    RestorableSpans spans() {
        return spans;
    }

    ArchiveStatus.Manifest summary() {
        return summary;
    }

    /**
     * Returns whether the manifest has objects that a node's directory has not written. Within the
     * node's present incarnation, that shows only that its report is old.
     */
    boolean isAheadOf(List<ConfirmedUploads> nodes) {
        for (ConfirmedUploads node : nodes) {
            if (node.equals(notAhead.get(node.node()))) {
                continue;
            }
            List<Uploaded> incarnations = new ArrayList<>(node.incarnations());
            if (!incarnations.isEmpty()) {
                incarnations.add(
                        new Uploaded(incarnations.removeLast().incarnation(), Long.MAX_VALUE));
            }
            if (summary.isAheadOf(node.node(), incarnations)) {
                return true;
            }
            notAhead.put(node.node(), node);
        }
        return false;
    }

    /**
     * Returns the recovery windows. That of a table that waits for a full copy ends in an open gap.
     */
    List<Window> windows(Set<TableId> waitForFullCopies) {
        if (!waitForFullCopies.equals(stalled)) {
            List<Window> all = new ArrayList<>();
            sections.values().forEach(tables -> all.addAll(tables.windows));
            if (!waitForFullCopies.isEmpty()) {
                all.replaceAll(window ->
                        waitForFullCopies.contains(window.table()) ? withOpenGap(window) : window);
            }
            shown = List.copyOf(all);
        }
        stalled = waitForFullCopies;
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

    /** Returns the lowest {@link SortedRun#checkedMicros}. */
    long checkedMillis() {
        return millis(
                manifest.sortedRuns().stream()
                        .mapToLong(SortedRun::checkedMicros)
                        .min()
                        .orElse(manifest.head().publishedMicros()));
    }
}
