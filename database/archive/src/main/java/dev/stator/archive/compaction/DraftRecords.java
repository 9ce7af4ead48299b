package dev.stator.archive.compaction;

import dev.stator.archive.log.Digests;
import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.manifest.ArchivedLog;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.parts.ArchivePart.Cut;
import dev.stator.archive.parts.ArchivePart.Edit;
import dev.stator.archive.parts.Outline;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.EntriesDigest;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Notes the outlines of log objects in the draft's {@link DraftLog}s, and decides which of their
 * versions the sorted runs get.
 *
 * <p>Several nodes may upload the same entry. The sorted runs get only its first copy, since a
 * later one could bring back an item whose delete a merge has dropped. Later copies are compared by
 * their digests.
 */
final class DraftRecords {
    /**
     * What the sorted runs need of some outlines.
     *
     * @param edits where that differs from the log objects
     */
    record Needed(boolean hasVersions, List<Edit> edits) {}

    private static final OptionalLong AS_THEY_ARE = OptionalLong.empty();
    private static final OptionalLong DROPPED = OptionalLong.of(Edit.DROP);

    private final DraftManifest draft;
    private final EntryDigests digests;

    DraftRecords(DraftManifest draft, long digestBytes) {
        this.draft = draft;
        this.digests = new EntryDigests(digestBytes);
    }

    /** Returns the cuts without which some lines have entries that need different treatment. */
    List<Cut> missingCuts(List<Outline> outlines) {
        List<Cut> cuts = new ArrayList<>();
        for (Outline outline : outlines) {
            for (Outline.Line line : outline.lines()) {
                if (line instanceof Outline.Entries(EntriesDigest entries, _, _, _)) {
                    DraftTable table = draft.find(entries.table());
                    DraftLog log = table == null ? null : table.find(entries.group());
                    if (log != null) {
                        log.cutsWithin(entries.firstLsn(), entries.lsn())
                                .forEach(lsn -> cuts.add(new Cut(entries.group(), lsn)));
                    }
                }
            }
        }
        return cuts;
    }

    /**
     * Takes outlines that lack no cut. The draft must not be published before it has the needed
     * versions.
     *
     * @param isLate tells whether a log object is read again, after later ones of its node
     */
    Needed take(List<Outline> outlines, Predicate<LogObjectName> isLate) {
        List<Edit> edits = new ArrayList<>();
        boolean hasVersions = false;
        int index = -1;
        for (Outline outline : outlines) {
            LogObjectName name = outline.read().name();
            boolean isOutOfOrder = isLate.test(name);
            for (Outline.Line line : outline.lines()) {
                index++;
                if (isOutOfOrder && line.record() instanceof ArchiveRecord.Watermark watermark) {
                    draft.clocks().takeLate(watermark);
                    continue;
                }
                OptionalLong edit = take(name.node(), line);
                draft.changed();
                if (line.hasVersions() && edit.isPresent()) {
                    edits.add(new Edit(index, edit.getAsLong()));
                }
                hasVersions |= line.hasVersions() && !edit.equals(DROPPED);
            }
        }
        return new Needed(hasVersions, edits);
    }

    /** Returns the {@link Edit#fromMicros} of the line's versions, if they need an edit. */
    private OptionalLong take(NodeId node, Outline.Line line) {
        ArchiveRecord record = line.record();
        DraftTable table = draft.table(record.table());
        if (table == null) {
            return DROPPED;
        }
        DraftLog log = table.log(record.group());
        if (record instanceof ArchiveRecord.Watermark watermark
                && draft.clocks().isRoutine(log, watermark)) {
            draft.watermarkAdvanced(table);
        } else {
            draft.changed(table);
        }
        OptionalLong edit =
                switch (line) {
                    case Outline.Entries entries ->
                            areNew(table, log, node, entries.record())
                                    ? draft.clocks().take(table, log, entries)
                                    : DROPPED;
                    case Outline.Other _ -> take(table, log, node, record) ? AS_THEY_ARE : DROPPED;
                };
        table.passSpanToChildren(log, draft.level());
        return edit;
    }

    /** Takes a record that is no entry, and returns whether it has versions that are needed. */
    private boolean take(DraftTable table, DraftLog log, NodeId node, ArchiveRecord record) {
        switch (record) {
            case ArchiveRecord.Split split -> {
                if (areNew(table, log, node, Digests.recordOf(split))) {
                    log.add(new ArchivedLog.Split(split.lsn(), split.child(), split.childRange()));
                }
            }
            case ArchiveRecord.Watermark watermark -> {
                beginIfComplete(table, log, watermark.range(), watermark.lsn());
                draft.clocks().take(table, log, watermark);
                log.noteRequest(watermark);
            }
            case ArchiveRecord.FullCopyPage page -> {
                return log.addPage(node, page);
            }
            case ArchiveRecord.FullCopyEnd end -> {
                beginIfComplete(table, log, end.range(), end.lsn());
                if (log.addEnd(node, end)) {
                    draft.clocks().take(table, log, end);
                    table.beginAt(
                            log, end, draft.trustedFromMicros(table, end.lsn()), draft.level());
                }
            }
            case EntriesDigest copies -> compare(table, log, node, copies);
            case ArchiveRecord.Entry entry ->
                    throw new IllegalArgumentException("an outline has the entry " + entry.lsn());
        }
        return false;
    }

    /** Begins a span for a new log that has all entries from the first up to an LSN. */
    private void beginIfComplete(DraftTable table, DraftLog log, KeyRange range, long lsn) {
        if (log.isCompleteFromStart(lsn)) {
            log.begin(new Span(range, 0, draft.trustedFromMicros(table, 0), 0), 0);
            table.passSpanToChildren(log, draft.level());
        }
    }

    /** Notes the first copy of some entries, and compares every other with it. */
    private boolean areNew(DraftTable table, DraftLog log, NodeId node, EntriesDigest entries) {
        if (log.addEntries(entries.firstLsn(), entries.lsn())) {
            digests.remember(node, entries, log.range());
            return true;
        }
        compare(table, log, node, entries);
        return false;
    }

    private void compare(DraftTable table, DraftLog log, NodeId node, EntriesDigest more) {
        EntryDigests.Difference difference = digests.compare(node, more);
        if (difference != null) {
            EntriesDigest copies = difference.copies();
            table.invalidate(
                    range -> range.intersect(difference.range()).isPresent(),
                    difference.fromMicros());
            draft.addFinding(
                    Kind.COPIES_DIFFER,
                    log,
                    copies.lsn(),
                    "two replicas have uploaded different entries for LSN "
                            + copies.lsn()
                            + (copies.entries() == 1
                                    ? ""
                                    : " or the " + (copies.entries() - 1) + " before"));
        }
    }
}
