package dev.stator.archive.spool;

import dev.stator.archive.log.ArchiveRecordCodec;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storagenode.shard.port.SpoolSink;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Holds what a node has for the archive until it is uploaded. Shards put references into a queue,
 * and take no lock. {@link #write} and {@link #flush} encode them into files, on other threads.
 *
 * <p>An applied entry is durable in the spool of one node at least before its last copy in a log is
 * deleted, because a node flushes its spool
 *
 * <ul>
 *   <li>with its store, and a log is truncated only below what its own store has flushed;
 *   <li>at its start, after it was given what the store has and the log still holds;
 *   <li>before it drops a replica;
 *   <li>before it ends a snapshot, whose receiver never applies the entries.
 * </ul>
 *
 * <p>A spool that is full or cannot be written loses records, counts them, and throws nothing. The
 * other replicas have the same entries, and the archiver finds what none of them has.
 */
public final class Spool implements SpoolSink, AutoCloseable {
    /** The heap that a queued record or a version takes besides its bytes. */
    private static final long OVERHEAD_BYTES = 128;

    /** How long a file that cannot be read holds up the later ones. */
    static final long UNREADABLE_MILLIS_MAX = 5 * 60_000;

    private sealed interface Queued {}

    /** Ends the write that has this number. A write that has failed leaves its end behind. */
    private record WriteEnd(long write) implements Queued {}

    private sealed interface QueuedData extends Queued {
        long bytes();
    }

    private record QueuedEntry(GroupId group, long tableId, LogEntry entry, boolean leads)
            implements QueuedData {
        @Override
        public long bytes() {
            return OVERHEAD_BYTES + entry.payload().length;
        }
    }

    private record QueuedRecord(ArchiveRecord record, long bytes) implements QueuedData {}

    private final SpoolHost host;
    private final SpoolOptions options;
    private final SpoolFiles files;
    private final ConcurrentLinkedQueue<Queued> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong lostBytes = new AtomicLong();
    private final AtomicBoolean isWriteWanted = new AtomicBoolean();

    /** Whether a loss has been logged since the last upload. Only the first one is. */
    private final AtomicBoolean isLossReported = new AtomicBoolean();

    /** The tables of the last orders, or null before the first. The files may lag behind. */
    private volatile SpoolState.@Nullable Tables ordered;

    /** The led groups of the block that is being written; see {@link SpoolFile#ledGroups}. */
    private final Set<GroupId> ledGroups = new HashSet<>();

    private long writes;
    private boolean isClosed;

    private Spool(SpoolHost host, SpoolOptions options) {
        this.host = host;
        this.options = options;
        this.files = new SpoolFiles(host, options, this::lose);
    }

    /**
     * Opens the spool with what earlier incarnations have left. It creates no file before it needs
     * one.
     */
    public static Spool open(SpoolHost host, SpoolOptions options) {
        Spool spool = new Spool(host, options);
        spool.files.recover();
        return spool;
    }

    // ---- Calls that do not block, from any thread

    @Override
    public boolean isArchived(long tableId) {
        return (options.spoolsAll() || tables().contains(tableId)) && host.isAllowed();
    }

    private SpoolState.Tables tables() {
        SpoolState.Tables present = ordered;
        return present != null ? present : files.state().tables();
    }

    /** Returns whether any table is archived. */
    public boolean isInUse() {
        return (options.spoolsAll() || !tables().equals(SpoolState.EMPTY.tables()))
                && host.isAllowed();
    }

    /** Takes the choice of tables from the orders. The next write makes it durable. */
    void apply(ArchiveOrders orders) {
        ordered = SpoolState.Tables.of(orders);
        if (hasUnwrittenTables()) {
            wantWrite();
        }
    }

    private boolean hasUnwrittenTables() {
        return !options.spoolsAll() && !tables().equals(files.state().tables()) && host.isAllowed();
    }

    @Override
    public void submit(GroupId group, long tableId, LogEntry entry, boolean leads) {
        offer(new QueuedEntry(group, tableId, entry, leads));
    }

    @Override
    public void resubmit(GroupId group, TableId table, List<LogEntry> entries) {
        entries.forEach(entry -> add(new QueuedEntry(group, table.value(), entry, false)));
    }

    @Override
    public void submit(ArchiveRecord record) {

        long bytes = OVERHEAD_BYTES;
        if (record instanceof ArchiveRecord.FullCopyPage page) {
            for (ArchiveRecord.ItemVersion version : page.versions()) {
                bytes += OVERHEAD_BYTES + version.key().bytes().size();
                bytes += version.item() == null ? 0 : version.item().size();
            }
        }
        offer(new QueuedRecord(record, bytes));
    }

    private void offer(QueuedData queued) {
        if (queuedBytes.get() >= options.queuedBytesMax()) {
            lose(queued.bytes(), "its disk does not keep up");
        } else {
            add(queued);
        }
    }

    private void add(QueuedData queued) {
        queue.add(queued);
        if (queuedBytes.addAndGet(queued.bytes()) >= options.blockBytes()) {
            wantWrite();
        }
    }

    private void wantWrite() {
        if (!isWriteWanted.get() && isWriteWanted.compareAndSet(false, true)) {
            host.wantsWrite();
        }
    }

    private void lose(long bytes, String reason) {
        lostBytes.addAndGet(bytes);
        if (isLossReported.compareAndSet(false, true)) {
            host.lost("the upload queue drops changes for the archive, because " + reason);
        }
    }

    @Override
    public boolean hasSpaceForFullCopy() {
        long takenBytes = files.status().bytes();
        return queuedBytes.get() < Math.max(options.blockBytes(), options.fileBytes() / 2)
                && takenBytes <= options.bytesBeforeFullCopy(takenBytes, host.spareBytes());
    }

    @Override
    public long lostBytes() {
        return lostBytes.get();
    }

    SpoolFiles.Status status() {
        return files.status();
    }

    /** Returns the uploads that the directory has recorded durably. */
    List<Uploaded> uploads() {
        return files.state().uploads();
    }

    // ---- Calls that use the disk, from any thread

    /** Writes the queued records. If the disk has become full, it first deletes files. */
    public synchronized void write() {
        isWriteWanted.set(false);
        if (isClosed) {
            return;
        }
        files.freeSpace();
        writeTables();
        if (!queue.isEmpty()) {
            writeQueued();
        }
    }

    private void writeTables() {
        if (hasUnwrittenTables()) {
            try {
                files.changeState(state -> state.with(tables()));
            } catch (IOException e) {
                lose(0, "it cannot record the archived tables: " + e.getMessage());
            }
        }
    }

    /** Writes what is queued now and no more, so that busy shards do not prolong a flush. */
    private void writeQueued() {
        WriteEnd end = new WriteEnd(++writes);
        queue.add(end);
        BinaryWriter block = new BinaryWriter(options.blockBytes());
        long takenBytes = 0;
        try {
            for (Queued next = queue.remove(); !end.equals(next); next = queue.remove()) {
                if (next instanceof QueuedData data) {
                    takenBytes += data.bytes();
                    encode(data, block);
                }
                if (block.size() >= options.blockBytes()) {
                    append(block, takenBytes);
                    takenBytes = 0;
                }
            }
            append(block, takenBytes);
        } catch (RuntimeException e) {
            queuedBytes.addAndGet(-takenBytes);
            lose(takenBytes, "it has failed: " + e);
            throw e;
        }
    }

    private void encode(QueuedData queued, BinaryWriter block) {
        ArchiveRecord record;
        try {
            record =
                    switch (queued) {
                        case QueuedEntry(GroupId group, long tableId, LogEntry entry, _) ->
                                EntryRecords.of(group, new TableId(tableId), entry);
                        case QueuedRecord ready -> ready.record();
                    };
        } catch (MalformedEncodingException e) {
            lose(queued.bytes(), "an entry cannot be decoded: " + e.getMessage());
            return;
        }
        if (block.size() == 0) {
            block.writeRaw(new byte[SpoolFile.HEAD_BYTES]);
        }
        ArchiveRecordCodec.write(block, record);
        if (needsEntriesBefore(queued, record)) {
            ledGroups.add(record.group());
        }
    }

    /**
     * Returns whether the node must upload the group's earlier entries itself. A watermark, a split
     * or a full copy must not reach the archiver before the entries below it.
     */
    private static boolean needsEntriesBefore(QueuedData queued, ArchiveRecord record) {
        return record instanceof ArchiveRecord.Entry
                ? queued instanceof QueuedEntry entry && entry.leads()
                : !(record instanceof ArchiveRecord.EntriesDigest);
    }

    private void append(BinaryWriter block, long takenBytes) {
        if (block.size() > 0) {
            files.append(block.unsafeArray(), block.size(), ledGroups);
            block.reset();
            ledGroups.clear();
        }
        queuedBytes.addAndGet(-takenBytes);
    }

    /** Makes all records so far durable, or counts them as lost. */
    public synchronized void flush() {
        write();
        files.sync();
    }

    /** Writes the queued records, seals the open file, and returns the highest file number. */
    synchronized long seal() {
        write();
        return files.seal();
    }

    synchronized Optional<SpoolFile> oldestSealed() {
        return isClosed ? Optional.empty() : files.oldestSealed();
    }

    /**
     * Returns the records of a sealed file's block, or null if no more of the file is readable.
     *
     * @throws IOException if the read has failed, and a later one may succeed
     */
    synchronized byte @Nullable [] read(SpoolFile file, long offset) throws IOException {
        checkOpen();
        if (offset >= file.sizeBytes()) {
            file.wasRead();
            return null;
        }
        if (file.isDeleted()) {
            file.skipFrom(offset); // The file was deleted to free space, and was counted as lost.
            return null;
        }
        try {
            return file.read(offset);
        } catch (IOException e) {
            boolean isDamaged = e instanceof DamagedFileException;
            if (!isDamaged && file.failsFor(host.wallClockMillis()) < UNREADABLE_MILLIS_MAX) {
                throw e;
            }
            if (isDamaged && file.isRecovered()) {
                host.lost(
                        "the upload queue skips what a crash or damage has torn: "
                                + e.getMessage());
            } else {
                lose(file.sizeBytes() - offset, "it cannot be read: " + e.getMessage());
            }
            file.skipFrom(offset);
            return null;
        }
    }

    /** Records durably that a log object exists. */
    synchronized void uploaded(Uploaded object) throws IOException {
        checkOpen();
        files.changeState(state -> state.with(object));
        isLossReported.set(false);
    }

    /** Deletes a file whose first bytes are in a log object. */
    synchronized void delete(SpoolFile file, long uploadedBytes) throws IOException {
        checkOpen();
        Invariants.check(
                !file.isOpen() && uploadedBytes + file.skippedBytes() == file.sizeBytes(),
                "a file is deleted only once it is sealed, and uploaded or reported as lost",
                uploadedBytes,
                file.sizeBytes());
        files.delete(file);
    }

    /** Keeps a file that is uploaded except for its copies of other leaders' entries. */
    synchronized void hold(SpoolFile file) throws IOException {
        checkOpen();
        files.hold(file);
    }

    synchronized boolean holdsTooMuch() {
        return files.holdsTooMuch();
    }

    /** Deletes a held file. */
    synchronized void release(SpoolFile file, long neededEntries) throws IOException {
        checkOpen();
        Invariants.check(
                file.isHeld() && neededEntries == 0,
                "a held file is deleted only once each copy is uploaded, or in a published manifest",
                file.number(),
                neededEntries);
        files.delete(file);
    }

    private void checkOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the spool is closed");
        }
    }

    /** Flushes the spool and closes its files. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            write();
            files.close();
            isClosed = true;
        }
    }
}
