package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Section;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides which tables the next manifest stores. A small manifest, and the first of a term, store
 * all. Any other stores its oldest section, and those that have changed; it shares the others with
 * the manifest before.
 *
 * <p>A watermark that only extends an idle group's span is no change. It waits for its section's
 * turn, or for the first manifest after a minute.
 */
final class DraftSections {
    private static final long WATERMARK_WAIT_MICROS = TimeUnit.MINUTES.toMicros(1);

    private static final class StoredSection {
        final Section section;
        final int tables;
        final long groups;
        final long micros;
        boolean isChanged;
        boolean lacksWatermarks;
        long lacksWatermarksSinceMicros;

        StoredSection(Section section, int tables, long groups, long micros) {
            this.section = section;
            this.tables = tables;
            this.groups = groups;
            this.micros = micros;
        }
    }

    private final int sectionGroups;

    /** The sections by their first tables. The first section also takes all lower ids. */
    private final NavigableMap<TableId, StoredSection> sections = new TreeMap<>();

    DraftSections(int sectionGroups) {
        this.sectionGroups = sectionGroups;
    }

    private Optional<StoredSection> of(TableId table) {
        return Optional.ofNullable(sections.floorEntry(table))
                .or(() -> Optional.ofNullable(sections.firstEntry()))
                .map(Map.Entry::getValue);
    }

    void changed(TableId table) {
        of(table).ifPresent(stored -> stored.isChanged = true);
    }

    void changedAll() {
        sections.values().forEach(stored -> stored.isChanged = true);
    }

    void watermarkAdvanced(TableId table, long nowMicros) {
        of(table)
                .filter(stored -> !stored.lacksWatermarks)
                .ifPresent(stored -> {
                    stored.lacksWatermarks = true;
                    stored.lacksWatermarksSinceMicros = nowMicros;
                });
    }

    /** Returns whether a section lacks watermarks, or was stored too long ago. */
    boolean areStale(long nowMicros, long ageMicrosMax) {
        return sections.values().stream()
                .anyMatch(stored ->
                        stored.lacksWatermarks
                                || Math.abs(nowMicros - stored.micros) > ageMicrosMax);
    }

    /** Returns the number of the last manifest whose watermarks are stored in all sections. */
    long watermarksStoredUpTo() {
        return sections.values().stream()
                .filter(stored -> stored.lacksWatermarks)
                .mapToLong(stored -> stored.section.number())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the tables that the next manifest stores, in order. */
    List<DraftTable> choose(NavigableMap<TableId, DraftTable> tables, long nowMicros) {
        if (sections.isEmpty()) {
            return List.copyOf(tables.values());
        }
        sections.values().stream()
                .min(Comparator.comparingLong(stored -> stored.section.number()))
                .ifPresent(oldest -> oldest.isChanged = true);
        List<DraftTable> chosen = new ArrayList<>();
        long groups = 0;
        for (StoredSection stored : sections.values()) {
            stored.isChanged |=
                    stored.lacksWatermarks
                            && Math.abs(nowMicros - stored.lacksWatermarksSinceMicros)
                                    > WATERMARK_WAIT_MICROS;
            // A section that has shrunk joins the next.
            stored.isChanged |= groups > 0 && 2 * groups < sectionGroups;
            groups = stored.isChanged ? groups + stored.groups : 0;
            if (stored.isChanged) {
                TableId first = stored.section.first();
                TableId next = sections.higherKey(first);
                var from = first.equals(sections.firstKey()) ? tables : tables.tailMap(first, true);
                chosen.addAll((next == null ? from : from.headMap(next, false)).values());
            }
        }
        return chosen;
    }

    /**
     * Puts what is left of the chosen tables into new sections, and returns all sections. A small
     * manifest has none.
     *
     * @param tableCount the number of tables in the draft
     */
    List<Section> renew(
            Manifest.Head head,
            List<CompactedUploads> compacted,
            List<TableHistory> chosen,
            int tableCount) {
        sections.values().removeIf(stored -> stored.isChanged);
        int kept = sections.values().stream().mapToInt(stored -> stored.tables).sum();
        Invariants.check(
                kept + chosen.size() == tableCount,
                "a manifest has each table of its draft",
                kept + chosen.size(),
                tableCount);
        if (head.version() < 2 || (sections.isEmpty() && groupsOf(chosen) <= sectionGroups)) {
            return List.of();
        }
        for (int end = 0; end < chosen.size(); ) {
            int first = end;
            TableId next = sections.higherKey(chosen.get(first).id());
            while (end < chosen.size()
                    && Objects.equals(next, sections.higherKey(chosen.get(end).id()))) {
                end++;
            }
            divide(head, compacted, chosen.subList(first, end));
        }
        return sections.values().stream().map(stored -> stored.section).toList();
    }

    /** Cuts consecutive tables into sections of about equal size, and below twice the usual one. */
    private void divide(
            Manifest.Head head, List<CompactedUploads> compacted, List<TableHistory> tables) {
        long all = groupsOf(tables);
        long each = Math.ceilDiv(all, Math.max(1, all / sectionGroups));
        for (int end = 0; end < tables.size(); ) {
            int first = end;
            long groups = 0;
            while (end < tables.size() && groups < each) {
                groups += groupsOf(tables.get(end++));
            }
            TableId id = tables.get(first).id();
            Section section = new Section(id, head.number(), head.serial(), compacted);
            sections.put(
                    id, new StoredSection(section, end - first, groups, head.publishedMicros()));
        }
    }

    private static long groupsOf(List<TableHistory> tables) {
        return tables.stream().mapToLong(DraftSections::groupsOf).sum();
    }

    private static long groupsOf(TableHistory table) {
        return Math.max(1, table.logs().size());
    }
}
