package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lists the contents of an epoch: its sorted runs, and the times of each table that they make
 * restorable. A manifest that was read is complete. One that a draft returns lacks the tables of
 * the sections that earlier manifests have stored.
 *
 * @param compacted the log objects that are compacted
 * @param tables in the order of their ids
 * @param findings the most recent ones, the oldest first
 * @param sections in the order of their tables; empty unless the manifest is large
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
     * A manifest's identity and times.
     *
     * @param version the format's version. Version 1 stores nothing that version 2 has added
     * @param number counts the epoch's manifests from 1
     * @param token the fencing token of the term that has published it
     * @param fullMergeMicros when the last merge of all sorted runs began
     * @param retentionMicros the time by which data expires; in version 1, the time of publication
     */
    public record Head(
            int version,
            long number,
            long token,
            long publishedMicros,
            long fullMergeMicros,
            long retentionMicros) {
        /**
         * Returns a value that distinguishes archivers that have tried to publish the same number.
         */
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

    /** Returns when the epoch began to archive the first of its tables. */
    public long beganMicros() {
        return tables.stream()
                .mapToLong(table -> table.retention().beganMicros())
                .min()
                .orElse(head.publishedMicros());
    }

    /**
     * Returns whether this manifest is older than another epoch. A running cluster notices a new
     * epoch within seconds.
     */
    public boolean precedes(long epoch, long beganMicros) {
        return head.version() >= 2
                && sharing.seen(epoch).isEmpty()
                && head.publishedMicros() < beganMicros;
    }
}
