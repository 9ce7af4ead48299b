package dev.stator.archive.compaction;

import dev.stator.archive.log.Digests;
import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.log.LogObjectReader;
import dev.stator.archive.manifest.ArchivedLog;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.archive.sortedrun.SortedRunWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.background.BackgroundWork;
import java.io.IOException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Compacts log objects into sorted runs.
 *
 * <p>A log object has the records of many groups in the order of one node's spool, and several
 * nodes may upload the same entry. A step notes each record in its group's {@link DraftLog}. It
 * buffers the versions of an entry's first copy, and compares later copies by their digests. An
 * object that stays missing or damaged is skipped.
 *
 * <p>After a step, the draft counts entries that are only in the buffer. So {@link #store} must
 * succeed before the draft is published.
 */
final class LogCompaction {
    private static final int OBJECTS_PER_STEP_MAX = 64;

    /**
     * A step reads at most this multiple of the buffer's size. Duplicate entries do not fill the
     * buffer.
     */
    private static final int READ_FACTOR = 4;

    private static final int OUTAGE_HOLE_WAITS = 30;
    private static final long RETRY_MICROS = 30_000_000;

    private final Epoch epoch;
    private final ArchiverOptions options;
    private final DraftManifest draft;
    private final LogObjects logObjects;
    private final DeletionQueue deletions;
    private final EntryDigests digests;
    private final VersionBuffer buffer = new VersionBuffer();
    private final ArrayDeque<LogObjectName> retries = new ArrayDeque<>();
    private long retryAtMicros;

    /** The last manifest at which no archived log had a hole. */
    private long completeAtManifest = -1;

    /** The object that the last step has left half read. A successor reads it again. */
    private @Nullable OpenObject reading;

    /** The sorted run that the store has not confirmed yet. */
    private SortedRun.@Nullable Id writing;

    private record OpenObject(LogObjectName name, LogObjectReader records) {}

    LogCompaction(
            Epoch epoch,
            ArchiverOptions options,
            DraftManifest draft,
            LogObjects logObjects,
            DeletionQueue deletions) {
        this.epoch = epoch;
        this.options = options;
        this.draft = draft;
        this.logObjects = logObjects;
        this.deletions = deletions;
        this.digests = new EntryDigests(options.digestBytes());
    }

    /** Fills the buffer, and returns whether there was something to read. */
    boolean step() throws IOException {
        int objects = 0;
        long readBytes = 0;
        while (objects < OBJECTS_PER_STEP_MAX
                && readBytes < READ_FACTOR * options.bufferBytes()
                && !isFull()) {
            LogObjectName name = reading != null ? reading.name() : next();
            if (name == null) {
                break;
            }
            objects++;
            try {
                readBytes += read(name);
            } catch (IOException e) {
                reading = null;
                BadObject bad = BadObject.of(e);
                if (!logObjects.isCompacted(name)
                        && logObjects.givesUp(name, draft.holds().runMicros(), waitMicros(name))) {
                    skip(name, bad);
                }
            }
        }
        return objects > 0;
    }

    /**
     * Returns the next object to read, or null. Skipped objects are retried while there is a hole,
     * since they may have become readable.
     */
    private @Nullable LogObjectName next() throws IOException {
        long runMicros = draft.holds().runMicros();
        LogObjectName name = logObjects.next(runMicros);
        if (name == null
                && runMicros >= retryAtMicros
                && retries.isEmpty()
                && draft.keepsLogObjects()
                && hasHole()) {
            String prefix = LogObjectName.prefix(epoch.cluster());
            for (var object : epoch.store().list(prefix, "", ObjectStore.LIST_MAX)) {
                LogObjectName.parse(object.name())
                        .filter(logObjects::isCompacted)
                        .ifPresent(retries::add);
            }
            retryAtMicros = runMicros + RETRY_MICROS * Math.max(1, retries.size());
        }
        return name != null ? name : retries.poll();
    }

    private boolean hasHole() {
        // The final compaction of a lost cluster never changes the draft's number.
        boolean hasHole =
                (draft.isLast() || completeAtManifest != draft.number())
                        && draft.unexaminedTables()
                                .anyMatch(
                                        table -> table.logs().stream().anyMatch(DraftLog::hasHole));
        completeAtManifest = hasHole ? -1 : draft.number();
        return hasHole;
    }

    /**
     * Returns how long a bad object is retried. If the store lists it while no node's objects are
     * readable, an outage is likely, and the wait is longer.
     */
    private long waitMicros(LogObjectName bad) throws IOException {
        String name = bad.toString();
        boolean mayBeOutage =
                !draft.isLast()
                        && !logObjects.hasGoodReadSince(bad.node())
                        && !epoch.store().list(name, "", 1).isEmpty();
        return mayBeOutage
                ? OUTAGE_HOLE_WAITS * options.holeWaitMicros()
                : options.holeWaitMicros() / 2;
    }

    private boolean isFull() {
        return buffer.sizeBytes() >= options.bufferBytes();
    }

    private int read(LogObjectName name) throws IOException {
        int sizeBytes = 0;
        if (reading == null) {
            byte[] bytes = epoch.store().read(name.toString());
            sizeBytes = bytes.length;
            reading = new OpenObject(name, new LogObjectReader(name, bytes, epoch.seal()));
        }
        LogObjectReader records = reading.records();
        while (!isFull()) {
            BackgroundWork.yieldIfDue();
            ArchiveRecord record = records.next();
            if (record == null) {
                reading = null;

                done(name);
                break;
            }
            if (record instanceof ArchiveRecord.Watermark watermark
                    && logObjects.isCompacted(name)) {
                draft.clocks().takeLate(watermark);
            } else {
                take(name.node(), record);
                draft.changed();
            }
        }
        return sizeBytes;
    }

    private void done(LogObjectName name) {
        if (logObjects.isCompacted(name)) {
            return;
        }
        logObjects.noteGoodRead(name, draft.holds().runMicros());
        logObjects.done(name);
        if (!logObjects.isShared(name)) {
            deletions.add(name.toString());
        }
        draft.changed();
    }

    /**
     * Skips a bad object. Other replicas upload its entries too, so only the archived logs show
     * whether this leaves a hole.
     */
    private void skip(LogObjectName name, BadObject bad) throws IOException {
        LogObjectName last = bad.kind() == Kind.OBJECT_MISSING ? lastMissingFrom(name) : name;
        if (bad.kind() != Kind.OBJECT_MISSING || !logObjects.mayBeDeleted(last)) {

            long more = last.sequence() - name.sequence();
            draft.addFinding(
                    bad.kind(),
                    bad.detail() + (more == 0 ? "" : ", and the next " + more + " too"),
                    false);
        }
        logObjects.done(last);
        draft.changed();
    }

    private LogObjectName lastMissingFrom(LogObjectName first) throws IOException {
        String name = first.toString();
        long last = logObjects.confirmedOf(first);
        for (ObjectStore.Listed next :
                epoch.store().list(name.substring(0, name.lastIndexOf('/') + 1), name, 1)) {
            long present = LogObjectName.parse(next.name()).map(LogObjectName::sequence).orElse(0L);
            last = Math.min(last, present - 1);
        }
        return new LogObjectName(
                first.cluster(),
                first.node(),
                first.incarnation(),
                Math.max(first.sequence(), last));
    }

    private void take(NodeId node, ArchiveRecord record) {
        DraftTable table = draft.table(record.table());
        if (table == null) {
            return;
        }
        DraftLog log = table.log(record.group());
        if (record instanceof ArchiveRecord.Watermark watermark
                && draft.clocks().isRoutine(log, watermark)) {
            draft.watermarkAdvanced(table);
        } else {
            draft.changed(table);
        }
        switch (record) {
            case ArchiveRecord.Entry entry -> {
                if (isNew(table, log, entry)) {
                    buffer.add(
                            table.id(),
                            Rank.ofEntry(entry.lsn()),
                            draft.clocks().take(table, log, entry));
                }
            }
            case ArchiveRecord.Split split -> {
                if (isNew(table, log, split)) {
                    log.add(new ArchivedLog.Split(split.lsn(), split.child(), split.childRange()));
                }
            }
            case ArchiveRecord.Watermark watermark -> {
                beginIfComplete(table, log, watermark.range(), watermark.lsn());
                draft.clocks().take(table, log, watermark);
                log.noteRequest(watermark);
            }
            case ArchiveRecord.FullCopyPage page -> {
                if (log.addPage(node, page)) {
                    buffer.add(table.id(), Rank.ofFullCopy(page.lsn()), page.versions());
                }
            }
            case ArchiveRecord.FullCopyEnd end -> {
                beginIfComplete(table, log, end.range(), end.lsn());
                if (log.addEnd(node, end)) {
                    draft.clocks().take(table, log, end);
                    table.beginAt(log, end);
                }
            }
            case ArchiveRecord.EntriesDigest copies -> compare(table, log, copies);
        }
        table.passSpanToChildren(log);
    }

    /** Begins a span for a new log that has all entries from the first up to an LSN. */
    private void beginIfComplete(DraftTable table, DraftLog log, KeyRange range, long lsn) {
        if (log.isCompleteFromStart(lsn)) {

            log.begin(new Span(range, 0, 0, 0), 0);
            table.passSpanToChildren(log);
        }
    }

    /** Notes the first copy of an entry, and compares every other with it. */
    private boolean isNew(DraftTable table, DraftLog log, ArchiveRecord entry) {
        if (log.addEntry(entry.lsn())) {
            digests.remember(entry, log.range());
            return true;
        }
        compare(table, log, Digests.recordOf(entry));
        return false;
    }

    private void compare(DraftTable table, DraftLog log, ArchiveRecord.EntriesDigest copies) {
        EntryDigests.Difference difference = digests.compare(copies);
        if (difference != null) {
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

    /**
     * Writes the buffer as a sorted run of the draft. The draft must not be published before that.
     */
    void store() throws IOException {
        if (buffer.sizeBytes() == 0) {
            return;
        }
        SortedRun.Id id = writing != null ? writing : draft.newSortedRunId();
        writing = id;
        try {
            draft.put(
                    buffer.writeTo(
                            new SortedRunWriter(
                                    epoch.quick(), id, options.fileBytes(), draft.level()),
                            draft.nowMicros()));
            writing = null;
        } catch (DamagedObjectException e) {
            deletions.add(id);
            writing = null;
            throw e;
        }
    }
}
