package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One state of an epoch. As it is read, it is complete. A draft gives it without the tables of the
 * sections that earlier manifests have stored.
 *
 * @param compacted the log objects whose records the layers and chains have
 * @param tables in the order of their ids
 * @param findings the most recent, the oldest first
 * @param sections in the order of their tables; none unless it is large
 */
public record Manifest(
        Head head,
        List<CompactedUploads> compacted,
        List<SortedRun> sortedRuns,
        List<TableHistory> tables,
        List<Finding> findings,
        Sharing sharing,
        List<Section> sections) {

    /** The highest version of the format. */
    public static final int VERSION = 2;

    /** Stands for the manifest of an epoch that has none. */
    public static final Manifest NONE =
            new Manifest(
                    new Head(1, 0, 0, 0, 0, 0),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    Sharing.NONE);

    public Manifest {
        compacted = List.copyOf(compacted);
        sortedRuns = List.copyOf(sortedRuns);
        tables = List.copyOf(tables);
        findings = List.copyOf(findings);
        sections = List.copyOf(sections);
    }

    public Manifest(
            Head head,
            List<CompactedUploads> compacted,
            List<SortedRun> sortedRuns,
            List<TableHistory> tables,
            List<Finding> findings,
            Sharing sharing) {
        this(head, compacted, sortedRuns, tables, findings, sharing, List.of());
    }

    /**
     * @param version of the format. Version 1 stores nothing that version 2 has added
     * @param number counts the epoch's manifests from 1
     * @param token of the tenure that has published it
     * @param fullMergeMicros when the last merge of all layers began
     * @param retentionMicros the time by which things expire; in version 1 that of the publication
     */
    public record Head(
            int version,
            long number,
            long token,
            long publishedMicros,
            long fullMergeMicros,
            long retentionMicros) {
        /** Tells apart the archivists that have tried to publish one number. */
        public long serial() {
            return token + publishedMicros;
        }
    }

    public Optional<TableHistory> table(TableId id) {
        return tables.stream().filter(table -> table.id().equals(id)).findFirst();
    }

    public long groupCount() {
        return tables.stream().mapToLong(table -> table.logs().size()).sum();
    }

    public Manifest with(List<TableHistory> otherTables, List<Section> otherSections) {
        return new Manifest(
                head, compacted, sortedRuns, otherTables, findings, sharing, otherSections);
    }

    public List<TableHistory> tablesOf(Section section) {
        int next = countBelow(sections, Section::first, section.first()) + 1;
        return tables.subList(
                countBelow(tables, TableHistory::id, section.first()),
                next == sections.size()
                        ? tables.size()
                        : countBelow(tables, TableHistory::id, sections.get(next).first()));
    }

    /** Returns the section in which a table of a large manifest would be. */
    public Section sectionOf(TableId table) {
        int next = countBelow(sections, Section::first, new TableId(table.value() + 1));
        return sections.get(Math.max(0, next - 1));
    }

    private static <T> int countBelow(List<T> sorted, Function<T, TableId> idOf, TableId id) {
        int low = 0;
        for (int high = sorted.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (idOf.apply(sorted.get(middle)).compareTo(id) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns when the epoch took in the first of its tables. */
    public long beganMicros() {
        return tables.stream()
                .mapToLong(table -> table.retention().beganMicros())
                .min()
                .orElse(head.publishedMicros());
    }

    /**
     * Returns whether it is older than another epoch, which a running cluster notes within seconds.
     */
    public boolean precedes(long epoch, long beganMicros) {
        return head.version() >= 2
                && sharing.seen(epoch).isEmpty()
                && head.publishedMicros() < beganMicros;
    }
}
