package dev.stator.storageengine.wal;

import dev.stator.replication.Invariants;
import dev.stator.storageengine.disk.Disk;
import java.io.IOException;
import java.util.SortedSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log that all replication groups of a node share. Their records, opaque here, are
 * appended to one sequence of segments, and one sync makes them all durable. The WAL's event loop
 * owns it; it is not thread-safe.
 *
 * <h2>Format</h2>
 *
 * A segment is a header ({@link Segment}) and consecutive frames ({@link FrameFormat}), followed by
 * preallocated zeros. A <em>sync point</em> follows every successful sync. This frame states that
 * everything before it was durable when it was written. It is written and synced with the next
 * batch, or written by {@link #writeSyncPoint} if none follows soon. A full segment ends with a
 * <em>seal</em>: a sync point that names the next segment, which exists already.
 *
 * <p>Writes bypass the page cache if the file system allows it ({@link Disk#openForPages}). The
 * following holds either way.
 *
 * <h2>A torn tail, or damage?</h2>
 *
 * After a crash, any subset of the pages that were written since the last sync may be present.
 * Zeros lie between them, or old blocks on a poor file system. Let E be the offset of the first
 * invalid frame. If E is in an unsynced write, recovery truncates the log there. If a synced record
 * is damaged, the node must not start, since a replica may have forgotten a vote. A damaged frame's
 * length cannot be trusted, so recovery uses this rule:
 *
 * <ol>
 *   <li>A valid sync point or seal at any byte after E means damage, since E was durable when it
 *       was written. So does a later segment that is not empty, since a segment is used only after
 *       the previous seal was synced.
 *   <li>Otherwise E begins a torn tail. Every synced batch except the last is followed by a sync
 *       point that the next sync made durable. If E were in such a batch, all sync points after E
 *       would have to be lost too.
 * </ol>
 *
 * <p>The rule misses damage to the last batch if its sync point is lost as well: the power failed
 * right after the sync, or the process was killed before it wrote the sync point. The sync point is
 * present after an orderly {@link #close}, after a crash of the process while the log was idle, and
 * once the system has written the page back. Every flipped bit of a record is then detected. The
 * replication protocol must detect a directory that has lost its newest segments, or is an older
 * copy.
 *
 * <p>Old bytes are never mistaken for frames: a frame's checksum covers the node, the segment
 * number and the offset. A torn write may still have left a frame at its own offset. So recovery
 * truncates the tail durably before anything is appended at E.
 *
 * <p>Frames between the last sync point and E are valid, but may be only in the page cache. The
 * process may have been killed before its sync, or the sync failed and the system now treats
 * unwritten pages as clean. These frames are replayed, so recovery rewrites and syncs them. For the
 * same reason a failed write or sync is permanent: only a new process that has read the log again
 * may continue.
 *
 * <h2>Deletion</h2>
 *
 * A segment can be deleted once every group with records in it has a reset record in a later one,
 * or was forgotten. Deletion begins at the oldest segment and is logged first, so recovery can
 * distinguish a missing segment from a deleted one. A few files are kept for reuse ({@link
 * SpareFiles}), and their old content then follows the end of the log.
 *
 * <h2>Preallocation</h2>
 *
 * A sync of allocated blocks within the file's size needs no commit of the file system's journal.
 * These rates of write and fdatasync were measured on ext4 (2 cores, virtio disk, 1,500 writes
 * each, three rounds):
 *
 * <ul>
 *   <li>512 B: 2.6–4.3 k/s when appended (median 0.23–0.33 ms), 4.7–6.6 k/s with zeros written 1
 *       MiB ahead (0.14–0.20 ms), and 4.3–6.0 k/s with the whole file written before.
 *   <li>4 KiB: 2.6–3.3 k/s against 5.0–6.0 k/s.
 *   <li>64 KiB, where the zeros double what is written: 1.0–2.5 k/s against 3.2–4.0 k/s.
 * </ul>
 *
 * <p>Filling a segment at once would stall the log for 0.1–0.3 s. One MiB at a time costs about a
 * millisecond.
 */
public final class SharedWal implements AutoCloseable {
    public static final int PAYLOAD_BYTES_MAX = 32 << 20;

    private static final byte[] NO_PAYLOAD = {};

    private final Disk disk;
    private final UUID node;
    private final WalOptions options;
    private final SegmentWriter.WriteBuffer writeBuffer;
    private final GroupSegments groups;
    private final SpareFiles spares;
    private final WalRecovery recovery;
    private SegmentWriter active;
    private long oldest;
    // Where the last successful sync and its sync point ended.
    private long syncedEnd;
    private boolean hasUnsyncedSyncPoint;
    private @Nullable IOException failure;

    private SharedWal(Disk disk, UUID node, WalOptions options, WalReplay.Result recovered)
            throws IOException {
        this.disk = disk;
        this.node = node;
        this.options = options;
        this.groups = recovered.groups();
        this.spares = new SpareFiles(disk);
        this.recovery = recovered.report();
        this.oldest = recovered.firstSegment();
        this.writeBuffer = SegmentWriter.WriteBuffer.of(options);
        WalReplay.ActiveSegment last = recovered.active();
        this.active = writer(last.number(), last.end());
        this.syncedEnd = last.end();
        if (last.end() > last.syncPointEnd()) {
            addSyncPoint();
            active.write();
        }
    }

    /**
     * Creates the WAL of a node that starts for the first time, in its own directory. It reuses the
     * files of an earlier attempt that wrote no record.
     */
    public static SharedWal create(Disk disk, UUID node, WalOptions options) throws IOException {
        checkUnused(disk, node);
        Segment.deleteUnfinished(disk);
        if (Segment.numbers(disk).isEmpty()) {
            Segment.create(disk, node, Segment.FIRST, null);
        }
        return open(disk, node, options, new IgnoringVisitor());
    }

    /** Fails as {@link #create} does, and changes nothing. */
    public static void checkUnused(Disk disk, UUID node) throws IOException {
        if (!Segment.numbers(disk).isEmpty()
                && new WalReplay(disk, node, new IgnoringVisitor()).read() > 0) {
            throw new IOException("the log of a node that never started holds records");
        }
    }

    /**
     * Opens an existing log and replays it. Everything the visitor was given is durable when this
     * returns; if it fails, the caller must discard those records.
     *
     * @throws CorruptWalException if the log has lost or changed something durable
     */
    public static SharedWal open(Disk disk, UUID node, WalOptions options, WalVisitor visitor)
            throws IOException {
        return new SharedWal(disk, node, options, new WalReplay(disk, node, visitor).run());
    }

    /**
     * Reads the log and fails as {@link #open} does, but changes nothing. The visitor's records
     * need not be durable.
     */
    public static void check(Disk disk, UUID node, WalVisitor visitor) throws IOException {
        new WalReplay(disk, node, visitor).read();
    }

    /** Returns what opening the log found. */
    public WalRecovery recovery() {
        return recovery;
    }

    /**
     * Appends a record, durable after the next successful {@link #sync}. A batch is not atomic: a
     * crash before the sync may keep its first records and lose the rest.
     *
     * @param reset whether it supersedes every earlier record of the group
     * @param payload at most {@link #PAYLOAD_BYTES_MAX}; copied
     * @throws WalFailedException if the log had failed before
     */
    public void append(long groupId, boolean reset, byte[] payload) throws IOException {
        append(groupId, reset, payload, payload.length);
    }

    /** Appends the first bytes of an array as a record. */
    public void append(long groupId, boolean reset, byte[] payload, int length) throws IOException {
        if (length > PAYLOAD_BYTES_MAX) {
            throw new IllegalArgumentException("a record of " + length + " bytes");
        }
        append(reset ? FrameKind.RESET : FrameKind.RECORD, groupId, payload, length);
        groups.record(groupId, reset, active.number());
    }

    /**
     * Gives the next {@link #sync} something to write that means nothing, so that the disk can be
     * timed while no group writes. A sync point would not do: the last one may not be durable yet.
     */
    public void appendNothing() throws IOException {
        append(FrameKind.TRUNCATE, oldest, NO_PAYLOAD, 0);
    }

    /** Voids every earlier record of a group that leaves this node; durable as a record is. */
    public void forget(long groupId) throws IOException {
        append(FrameKind.FORGET, groupId, NO_PAYLOAD, 0);
        groups.forget(groupId);
    }

    private void append(FrameKind kind, long groupId, byte[] payload, int length)
            throws IOException {
        checkNotFailed();
        try {
            active.append(kind, groupId, payload, length);
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /** Returns the offset of the next record in its segment. */
    long end() {
        return active.end();
    }

    /** Returns the bytes appended since the last sync, so that the caller can bound its batches. */
    public long unsyncedBytes() {
        return active.end() - syncedEnd;
    }

    /**
     * Makes durable everything appended so far; returns at once if that is nothing.
     *
     * @throws WalFailedException if the log had failed before
     */
    public void sync() throws IOException {
        checkNotFailed();
        if (unsyncedBytes() == 0) {
            return;
        }
        try {
            active.sync();
            if (active.end() < options.segmentBytes()) {
                addSyncPoint();
            } else {
                startNextSegment();
            }
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /**
     * Writes the last sync's sync point to the file. The owner calls it when it has nothing more to
     * append for now.
     *
     * @throws WalFailedException if the log has failed before
     */
    public void writeSyncPoint() throws IOException {
        checkNotFailed();
        try {
            active.write();
        } catch (IOException e) {
            throw fail(e);
        }
    }

    private void addSyncPoint() throws IOException {
        active.append(FrameKind.SYNC_POINT, 0);
        syncedEnd = active.end();
        hasUnsyncedSyncPoint = true;
    }

    private void startNextSegment() throws IOException {
        long next = active.number() + 1;
        Segment.create(disk, node, next, spares.next());
        active.seal();
        active = writer(next, Segment.HEADER_BYTES);
        syncedEnd = active.end();
        hasUnsyncedSyncPoint = false;
    }

    private SegmentWriter writer(long number, long end) throws IOException {
        return SegmentWriter.open(disk, node, number, end, writeBuffer);
    }

    /** Returns the size at which a segment is sealed. */
    public int segmentBytes() {
        return options.segmentBytes();
    }

    /** Returns how many segments the log has. */
    public int segmentCount() {
        return (int) (active.number() - oldest + 1);
    }

    /**
     * Returns the groups that keep the oldest segment from being deleted; none if it is the only
     * one. The caller asks them for a reset record when there are too many segments.
     */
    public SortedSet<Long> groupsPinningOldest() {
        return groups.needing(Math.min(oldest, active.number() - 1));
    }

    /**
     * Deletes the oldest segments as far as no group needs them, and returns how many those were.
     * Where there are any, everything appended so far is synced on the way.
     */
    public int deleteReleasedSegments() throws IOException {
        checkNotFailed();
        long needed = groups.oldestNeeded(active.number());
        if (needed == oldest) {
            return 0;
        }
        Invariants.check(
                needed > oldest
                        && needed <= active.number()
                        && groups.needing(needed - 1).isEmpty(),
                "no segment is deleted that is written to, or that a group needs",
                oldest,
                needed);
        append(FrameKind.TRUNCATE, needed, NO_PAYLOAD, 0);
        sync();
        Invariants.check(
                unsyncedBytes() == 0,
                "segments are deleted only once the records that replace them are durable",
                syncedEnd,
                active.end());
        try {
            spares.takeSegments(oldest, needed);
        } catch (IOException e) {
            throw fail(e);
        }
        int deleted = (int) (needed - oldest);
        oldest = needed;
        return deleted;
    }

    /** Deletes the files that are kept for reuse, to free their space. */
    public void deleteSpareFiles() throws IOException {
        spares.deleteAll();
    }

    /** Ends the use of the log. What was appended since the last sync may be lost. */
    @Override
    public void close() throws IOException {
        try {
            if (failure == null && hasUnsyncedSyncPoint) {
                active.sync();
            }
        } finally {
            active.close();
        }
    }

    private void checkNotFailed() throws WalFailedException {
        if (failure != null) {
            throw new WalFailedException(failure);
        }
    }

    private IOException fail(IOException cause) {
        failure = cause;
        return cause;
    }

    private static final class IgnoringVisitor implements WalVisitor {
        @Override
        public void record(long groupId, boolean reset, byte[] payload) {}

        @Override
        public void forgotten(long groupId) {}
    }
}
