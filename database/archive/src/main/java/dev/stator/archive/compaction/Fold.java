package dev.stator.archive.compaction;

import dev.stator.archive.log.Digests;
import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.log.LogObjectReader;
import dev.stator.archive.manifest.Chain;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.Layer;
import dev.stator.archive.sortedrun.LayerWriter;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.NodeId;
import java.io.IOException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** Reads log objects, notes their records in the chains, and sorts the new versions into layers. */
final class Fold {
    private static final int OBJECTS_PER_STEP_MAX = 64;

    /** A step reads at most so many times the buffer's size, since it may be mostly copies. */
    private static final int READ_FACTOR = 4;

    private static final int OUTAGE_HOLE_WAITS = 30;
    private static final long AGAIN_MICROS = 30_000_000;

    private final Epoch epoch;
    private final ArchivistOptions options;
    private final Draft draft;
    private final LogObjects logs;
    private final Trash trash;
    private final EntryDigests digests;
    private final VersionBuffer buffer = new VersionBuffer();
    private final ArrayDeque<LogObjectName> again = new ArrayDeque<>();
    private long againMicros;

    /** The last manifest at which no chain had a hole. */
    private long wholeAtManifest = -1;

    /** The object that the last step has left half read. A successor reads it again. */
    private @Nullable Reading reading;

    /** The layer that the store has not confirmed yet. */
    private Layer.@Nullable Id writing;

    private record Reading(LogObjectName name, LogObjectReader records) {}

    Fold(Epoch epoch, ArchivistOptions options, Draft draft, LogObjects logs, Trash trash) {
        this.epoch = epoch;
        this.options = options;
        this.draft = draft;
        this.logs = logs;
        this.trash = trash;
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
                if (!logs.isFolded(name)
                        && logs.givesUp(name, draft.holds().runMicros(), waitMicros(name))) {
                    skip(name, bad);
                }
            }
        }
        return objects > 0;
    }

    /** An object that stayed bad is still in the store, and may fill a hole when it reads well. */
    private @Nullable LogObjectName next() throws IOException {
        long runMicros = draft.holds().runMicros();
        LogObjectName name = logs.next(runMicros);
        if (name == null
                && runMicros >= againMicros
                && again.isEmpty()
                && draft.keepsLogs()
                && hasHole()) {
            String prefix = LogObjectName.prefix(epoch.cluster());
            for (var object : epoch.store().list(prefix, "", ObjectStore.LIST_MAX)) {
                LogObjectName.parse(object.name()).filter(logs::isFolded).ifPresent(again::add);
            }
            againMicros = runMicros + AGAIN_MICROS * Math.max(1, again.size());
        }
        return name != null ? name : again.poll();
    }

    private boolean hasHole() {
        // The last fold of a lost cluster keeps one number throughout.
        boolean hasHole =
                (draft.isLast() || wholeAtManifest != draft.number())
                        && draft.unexaminedTables()
                                .anyMatch(table ->
                                        table.chains().stream().anyMatch(DraftChain::hasHole));
        wholeAtManifest = hasHole ? -1 : draft.number();
        return hasHole;
    }

    /** An object that the store lists, while no node's objects read well, points to an outage. */
    private long waitMicros(LogObjectName bad) throws IOException {
        String name = bad.toString();
        boolean mayBeOutage =
                !draft.isLast()
                        && !logs.hasReadWellSince(bad.node())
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
            reading = new Reading(name, new LogObjectReader(name, bytes, epoch.seal()));
        }
        LogObjectReader records = reading.records();
        while (!isFull()) {
            ArchiveRecord record = records.next();
            if (record == null) {
                reading = null;

                done(name);
                break;
            }
            if (record instanceof ArchiveRecord.Mark mark && logs.isFolded(name)) {
                draft.clocks().takeLate(mark);
            } else {
                take(name.node(), record);
                draft.changed();
            }
        }
        return sizeBytes;
    }

    private void done(LogObjectName name) {
        if (logs.isFolded(name)) {
            return;
        }
        logs.readWell(name, draft.holds().runMicros());
        logs.done(name);
        if (!logs.isShared(name)) {
            trash.add(name.toString());
        }
        draft.changed();
    }

    /** Other replicas upload the entries too, so the chains tell whether this leaves a hole. */
    private void skip(LogObjectName name, BadObject bad) throws IOException {
        LogObjectName last = bad.kind() == Kind.OBJECT_MISSING ? lastMissingFrom(name) : name;
        if (bad.kind() != Kind.OBJECT_MISSING || !logs.mayBeDeleted(last)) {

            long more = last.sequence() - name.sequence();
            draft.found(
                    bad.kind(),
                    bad.detail() + (more == 0 ? "" : ", and the next " + more + " too"),
                    false);
        }
        logs.done(last);
        draft.changed();
    }

    private LogObjectName lastMissingFrom(LogObjectName first) throws IOException {
        String name = first.toString();
        long last = logs.vouchedOf(first);
        for (ObjectStore.Listed next :
                epoch.store().list(name.substring(0, name.lastIndexOf('/') + 1), name, 1)) {
            long present = LogObjectName.parse(next.name()).map(LogObjectName::sequence).orElse(0L);
            last = Math.min(last, present - 1);
        }
        return new LogObjectName(
                first.cluster(), first.node(), first.run(), Math.max(first.sequence(), last));
    }

    private void take(NodeId node, ArchiveRecord record) {
        DraftTable table = draft.table(record.table());
        if (table == null) {
            return;
        }
        DraftChain chain = table.chain(record.group());
        if (record instanceof ArchiveRecord.Mark mark && draft.clocks().isRoutine(chain, mark)) {
            draft.marked(table);
        } else {
            draft.changed(table);
        }
        switch (record) {
            case ArchiveRecord.Entry entry -> {
                if (isNew(table, chain, entry)) {
                    buffer.add(
                            table.id(),
                            Rank.ofEntry(entry.lsn()),
                            draft.clocks().take(table, chain, entry));
                }
            }
            case ArchiveRecord.Split split -> {
                if (isNew(table, chain, split)) {
                    chain.add(new Chain.Split(split.lsn(), split.child(), split.childRange()));
                }
            }
            case ArchiveRecord.Mark mark -> {
                beginIfWhole(table, chain, mark.range(), mark.lsn());
                draft.clocks().take(table, chain, mark);
                chain.noteDemand(mark);
            }
            case ArchiveRecord.BasePage page -> {
                if (chain.addPage(node, page)) {
                    buffer.add(table.id(), Rank.ofBase(page.lsn()), page.versions());
                }
            }
            case ArchiveRecord.BaseEnd end -> {
                beginIfWhole(table, chain, end.range(), end.lsn());
                if (chain.addEnd(node, end)) {
                    draft.clocks().take(table, chain, end);
                    table.beginAt(chain, end);
                }
            }
            case ArchiveRecord.Digest copies -> compare(table, chain, copies);
        }
        table.handOver(chain);
    }

    /** Gives a span to a chain that has its log from the first entry up to an LSN. */
    private void beginIfWhole(DraftTable table, DraftChain chain, KeyRange range, long lsn) {
        if (chain.isWholeFromFirst(lsn)) {

            chain.begin(new Span(range, 0, 0, 0), 0);
            table.handOver(chain);
        }
    }

    /** Notes the first copy of an entry, and compares every other with it. */
    private boolean isNew(DraftTable table, DraftChain chain, ArchiveRecord entry) {
        if (chain.addEntry(entry.lsn())) {
            digests.remember(entry, chain.range());
            return true;
        }
        compare(table, chain, Digests.recordOf(entry));
        return false;
    }

    private void compare(DraftTable table, DraftChain chain, ArchiveRecord.Digest copies) {
        EntryDigests.Difference difference = digests.compare(copies);
        if (difference != null) {
            table.distrust(
                    range -> range.intersect(difference.range()).isPresent(),
                    difference.fromMicros());
            draft.found(
                    Kind.COPIES_DIFFER,
                    chain,
                    copies.lsn(),
                    "two replicas have uploaded different entries for LSN "
                            + copies.lsn()
                            + (copies.entries() == 1
                                    ? ""
                                    : " or the " + (copies.entries() - 1) + " before"));
        }
    }

    /** Writes the buffer as a layer of the draft. The draft is not whole before that. */
    void store() throws IOException {
        if (buffer.sizeBytes() == 0) {
            return;
        }
        Layer.Id id = writing != null ? writing : draft.newLayerId();
        writing = id;
        try {
            draft.put(
                    buffer.writeTo(
                            new LayerWriter(epoch.quick(), id, options.partBytes(), draft.level()),
                            draft.nowMicros()));
            writing = null;
        } catch (DamagedObjectException e) {
            trash.add(id);
            writing = null;
            throw e;
        }
    }
}
