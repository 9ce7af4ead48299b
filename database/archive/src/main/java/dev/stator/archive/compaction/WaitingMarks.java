package dev.stator.archive.compaction;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.log.LogObjectReader;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.Folded;
import dev.stator.protocol.format.ArchiveRecord;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Gives a new draft the marks that its manifest has folded, and that still waited for their
 * sections' turns; see {@link DraftSections}. The {@link Trash} has kept their log objects.
 */
final class WaitingMarks {
    private final Epoch epoch;
    private final Manifest manifest;
    private final Draft draft;
    private final Deque<LogObjectName> unread = new ArrayDeque<>();

    /** The name up to which the log objects are listed; null once all are. */
    private @Nullable String listedUpTo;

    WaitingMarks(Epoch epoch, Manifest manifest, Draft draft) {
        this.epoch = epoch;
        this.manifest = manifest.with(List.of(), manifest.sections());
        this.draft = draft;
        listedUpTo = manifest.sections().isEmpty() ? null : "";
    }

    boolean areTaken() {
        return listedUpTo == null && unread.isEmpty();
    }

    /** Lists a page or reads an object. It can be repeated. */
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
        return has(manifest.folded(), name)
                && manifest.sections().stream().anyMatch(section -> !has(section.folded(), name));
    }

    private static boolean has(List<Folded> folded, LogObjectName name) {
        return folded.stream()
                .filter(node -> node.node().equals(name.node()))
                .flatMap(node -> node.runs().stream())
                .anyMatch(run -> run.run() == name.run() && run.sequence() >= name.sequence());
    }

    /**
     * Nothing else runs meanwhile, so an object that stays bad is left out. Without its marks, the
     * windows of idle tables only end a little earlier.
     */
    private void readOrSkip(LogObjectName name) throws IOException {
        for (int reads = 1; ; reads++) {
            try {
                read(name);
                return;
            } catch (IOException e) {
                if (reads == Epoch.READS) {
                    // The listing fails while the store is away.
                    if (!epoch.store().list(name.toString(), "", 1).isEmpty()) {
                        draft.found(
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
            if (record instanceof ArchiveRecord.Mark mark
                    && !isInManifest.computeIfAbsent(
                            section.number(), _ -> has(section.folded(), name))) {
                take(mark);
            }
        }
    }

    private void take(ArchiveRecord.Mark mark) {
        DraftTable table = draft.find(mark.table());
        DraftChain chain = table == null ? null : table.find(mark.group());
        if (table != null && chain != null && draft.clocks().isRoutine(chain, mark)) {
            draft.clocks().take(table, chain, mark);
        }
    }
}
