package dev.stator.archive.parts;

import dev.stator.archive.log.Digests;
import dev.stator.archive.manifest.Clocks;
import dev.stator.archive.parts.ArchivePart.Cut;
import dev.stator.archive.parts.Outline.Entries;
import dev.stator.archive.parts.Outline.Line;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Turns the records of one sort into the lines of its {@link Outline}s.
 *
 * <p>The archiver treats all entries of a line alike. So a line ends at each LSN at which that
 * treatment can change: at the given cuts, and at the LSNs that the sort's earlier records name.
 */
final class Outliner {
    /** About the encoded size of a line without its keys. */
    private static final int LINE_BYTES = 64;

    /** The line to which a group's next entry may be added, up to an LSN. */
    private record OpenLine(int index, long lsnMax) {}

    private final NavigableSet<Cut> cuts = new TreeSet<>(Cut.ORDER);
    private final List<Line> lines = new ArrayList<>();

    /** The order of its iteration has no effect. */
    private final Map<GroupId, OpenLine> open = new HashMap<>();

    private int takenLines;
    private long sizeBytes;

    Outliner(List<Cut> given) {
        cuts.addAll(given);
    }

    /** Returns about the encoded size of all lines. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** Adds the next record, and returns the index of its line. */
    int add(ArchiveRecord record) {
        if (record instanceof ArchiveRecord.Entry entry) {
            return add(entriesOf(entry));
        }
        close(open.remove(record.group()));
        cuts.add(new Cut(record.group(), record.lsn()));
        sizeBytes +=
                switch (record) {
                    case ArchiveRecord.Watermark watermark -> sizeOf(watermark.range());
                    case ArchiveRecord.FullCopyEnd end -> sizeOf(end.range());
                    case ArchiveRecord.Split split -> sizeOf(split.childRange());
                    case ArchiveRecord.Entry _,
                            ArchiveRecord.FullCopyPage _,
                            ArchiveRecord.EntriesDigest _ ->
                            0;
                };
        return append(
                new Outline.Other(
                        record instanceof ArchiveRecord.FullCopyPage page
                                ? new ArchiveRecord.FullCopyPage(
                                        page.group(),
                                        page.table(),
                                        page.lsn(),
                                        page.copyId(),
                                        page.page(),
                                        List.of())
                                : record));
    }

    private static int sizeOf(KeyRange range) {
        PlacementKey to = range.to();
        return range.from().bytes().size() + (to == null ? 0 : to.bytes().size());
    }

    private static Entries entriesOf(ArchiveRecord.Entry entry) {
        long oldestMicros = Long.MAX_VALUE;
        long highestMicros = Long.MIN_VALUE;
        for (ArchiveRecord.ItemVersion version : entry.versions()) {
            oldestMicros = Math.min(oldestMicros, version.timestampMicros());
            highestMicros = Math.max(highestMicros, version.timestampMicros());
        }
        return new Entries(
                Digests.recordOf(entry),
                oldestMicros,
                new Clocks.Reading(entry.versions().isEmpty() ? 0 : entry.lsn(), highestMicros),
                entry.timeRecord().uncertainty());
    }

    private int add(Entries next) {
        GroupId group = next.record().group();
        OpenLine line = open.get(group);
        if (line != null && next.record().lsn() <= line.lsnMax()) {
            Entries before = (Entries) lines.get(line.index());
            if (before.uncertainty().isEmpty()
                    && next.uncertainty().isEmpty()
                    && Digests.continues(before.record(), next.record())) {
                lines.set(line.index(), joined(before, next));
                return line.index();
            }
        }
        close(line);
        Cut cut = cuts.ceiling(new Cut(group, next.record().lsn()));
        open.put(
                group,
                new OpenLine(
                        lines.size(),
                        cut != null && cut.group().equals(group) ? cut.lsn() : Long.MAX_VALUE));
        return append(next);
    }

    private static Entries joined(Entries before, Entries next) {
        return new Entries(
                Digests.join(before.record(), next.record()),
                Math.min(before.oldestMicros(), next.oldestMicros()),
                next.highest().micros() >= before.highest().micros()
                        ? next.highest()
                        : before.highest(),
                before.uncertainty());
    }

    private int append(Line line) {
        sizeBytes += LINE_BYTES;
        lines.add(line);
        return lines.size() - 1;
    }

    private void close(@Nullable OpenLine line) {
        if (line != null) {
            ArchiveRecord.EntriesDigest entries = ((Entries) lines.get(line.index())).record();
            cuts.add(new Cut(entries.group(), entries.firstLsn() - 1));
            cuts.add(new Cut(entries.group(), entries.lsn()));
        }
    }

    /** Ends a log object, and returns its lines. */
    List<Line> take() {
        open.values().forEach(this::close);
        open.clear();
        List<Line> taken = List.copyOf(lines.subList(takenLines, lines.size()));
        takenLines = lines.size();
        return taken;
    }
}
