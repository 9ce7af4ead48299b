package dev.stator.archive.compaction;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.log.LogObjectReader;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.format.ArchiveRecord;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Restores to a new draft the watermarks that were compacted, but that no section has stored yet;
 * see {@link DraftSections}. It reads them from their log objects, which the {@link DeletionQueue}
 * has kept.
 */
final class PendingWatermarks {
    private final Epoch epoch;
    private final Manifest manifest;
    private final DraftManifest draft;
    private final Deque<LogObjectName> unread = new ArrayDeque<>();

    /** The name up to which the log objects are listed; null once all are. */
    private @Nullable String listedUpTo;

    PendingWatermarks(Epoch epoch, Manifest manifest, DraftManifest draft) {
        this.epoch = epoch;
        this.manifest = manifest.with(List.of(), manifest.sections());
        this.draft = draft;
        listedUpTo = manifest.sections().isEmpty() ? null : "";
    }

    boolean areTaken() {
        return listedUpTo == null && unread.isEmpty();
    }

    /** Lists a page or reads an object. It can be retried. */
    void step() throws IOException {
        if (!unread.isEmpty()) {
            readOrSkip(unread.element());
            unread.remove();
        } else if (listedUpTo != null) {
            String prefix = LogObjectName.prefix(epoch.cluster());
            var page = epoch.store().list(prefix, listedUpTo, ObjectStore.LIST_MAX);
            page.forEach(object ->
                    LogObjectName.parse(object.name()).filter(this::waits).ifPresent(unread::add));
            listedUpTo = page.size() < ObjectStore.LIST_MAX ? null : page.getLast().name();
        }
    }

    private boolean waits(LogObjectName name) {
        return has(manifest.compacted(), name)
                && manifest.sections().stream()
                        .anyMatch(section -> !has(section.compacted(), name));
    }

    private static boolean has(List<CompactedUploads> compacted, LogObjectName name) {
        return compacted.stream()
                .filter(node -> node.node().equals(name.node()))
                .flatMap(node -> node.incarnations().stream())
                .anyMatch(incarnation ->
                        incarnation.incarnation() == name.incarnation()
                                && incarnation.sequence() >= name.sequence());
    }

    /**
     * Reads an object, or skips it if it stays bad, since nothing else runs meanwhile. Without its
     * watermarks, the recovery windows of idle tables only end a little earlier.
     */
    private void readOrSkip(LogObjectName name) throws IOException {
        for (int reads = 1; ; reads++) {
            try {
                read(name);
                return;
            } catch (IOException e) {
                if (reads == Epoch.READS) {
                    // The listing fails while the store is down.
                    if (!epoch.store().list(name.toString(), "", 1).isEmpty()) {
                        draft.addFinding(
                                Kind.OBJECT_ALTERED,
                                "the watermarks of %s cannot be read: %s"
                                        .formatted(name, e.getMessage()),
                                false);
                    }
                    return;
                }
            }
        }
    }

    private void read(LogObjectName name) throws IOException {
        Map<Long, Boolean> isInManifest = new HashMap<>();
        LogObjectReader records =
                new LogObjectReader(name, epoch.store().read(name.toString()), epoch.seal());
        for (ArchiveRecord record = records.next(); record != null; record = records.next()) {
            var section = manifest.sectionOf(record.table());
            if (record instanceof ArchiveRecord.Watermark watermark
                    && !isInManifest.computeIfAbsent(
                            section.number(), _ -> has(section.compacted(), name))) {
                take(watermark);
            }
        }
    }

    private void take(ArchiveRecord.Watermark watermark) {
        DraftTable table = draft.find(watermark.table());
        DraftLog log = table == null ? null : table.find(watermark.group());
        if (table != null && log != null && draft.clocks().isRoutine(log, watermark)) {
            draft.clocks().take(table, log, watermark);
        }
    }
}
