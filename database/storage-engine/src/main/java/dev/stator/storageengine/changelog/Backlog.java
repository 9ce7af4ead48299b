package dev.stator.storageengine.changelog;

import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.Limits;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storagenode.shard.port.ShardPort;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The entries that members of a node's groups and global indexes lack, and that the logs in memory
 * have no room for: files like those of the streams' {@link ChangeLog}, under the same budget. They
 * are files apart since they go after an hour, and before any of a stream does.
 *
 * <p>A member that finds a gap gets a snapshot, and an index is repaired. So all files go where one
 * cannot be written, or the disk is full, and the node goes on.
 *
 * <p>Entries are kept and read by any thread; {@link #cleanUp} and {@link #close} have one owner.
 */
public final class Backlog implements AutoCloseable {
    /**
     * Of entries that wait in memory for the next {@link #cleanUp}. They come out of the logs, all
     * of which may be cut at once; and these are cut no further than the store has flushed.
     */
    static final long UNFLUSHED_BYTES_MAX = 2 * Limits.DEFAULT.allLogsBytes();

    private static final String DELETED_MESSAGE = "the backlog for lagging replicas is deleted: ";

    private final ChangeLog files;
    private final ChangeLog streams;
    private final Consumer<String> onLoss;
    private final AtomicLong unflushedBytes = new AtomicLong();

    /** What the budget had left at the last {@link #cleanUp}. */
    private volatile long availableBytes;

    private Backlog(ChangeLog files, ChangeLog streams, Consumer<String> onLoss) {
        this.files = files;
        this.streams = streams;
        this.onLoss = onLoss;
        this.availableBytes = streams.availableBytes() - files.sizeBytes();
    }

    /**
     * Opens it in a directory of its own, which may be empty.
     *
     * @param streams the node's other files, which have the first claim to the budget
     * @param onLoss told in words what is damaged or cannot be written; from any thread
     */
    public static Backlog open(Disk disk, ChangeLog streams, Consumer<String> onLoss)
            throws IOException {
        long keptMillis = ShardPort.BACKLOG_KEPT.toMillis();
        ChangeLogOptions options =
                new ChangeLogOptions(
                        streams.options().fileBytes(),
                        Math.min(streams.options().fileMillis(), keptMillis / 2),
                        keptMillis,
                        Long.MAX_VALUE);
        UUID node = streams.node();
        // No record of one series has the checksum of a record of the other.
        UUID series = new UUID(~node.getMostSignificantBits(), node.getLeastSignificantBits());
        for (String name : disk.list()) {
            // Whatever cannot be read as a backlog is deleted below. Only its own entries are
            // expendable.
            Invariants.check(
                    !ChangeFile.isOf(node, disk, name),
                    "the backlog's directory has no file of the node's streams or log",
                    name,
                    node);
        }
        ChangeLog files;
        try {
            files = ChangeLog.open(disk, series, options, onLoss);
        } catch (IOException e) {
            onLoss.accept(DELETED_MESSAGE + e.getMessage());
            new ChangeFiles(disk).deleteAll();
            files = ChangeLog.open(disk, series, options, onLoss);
        }
        if (!files.isComplete()) {
            files.discard();
        }
        return new Backlog(files, streams, onLoss);
    }

    /** Takes entries of a group, in their order; false, and none is taken, without room. */
    public boolean keep(GroupId group, List<LogEntry> entries, long nowMillis) {
        long bytes = LogEntry.sizeBytes(entries);
        if (unflushedBytes.get() + bytes > Math.min(availableBytes, UNFLUSHED_BYTES_MAX)) {
            return false;
        }
        entries.forEach(entry -> files.add(group, entry, nowMillis));
        unflushedBytes.addAndGet(bytes);
        return true;
    }

    public boolean has(GroupId group) {
        return files.buffer().knows(group.value());
    }

    /** Reads what there is of a group behind one LSN and up to another. */
    public void read(GroupId group, long afterLsn, long toLsn, ChangeVisitor visitor) {
        try {
            files.read(group, afterLsn, toLsn, visitor);
        } catch (IOException e) {
            onLoss.accept(
                    "the backlog of partition "
                            + group.value()
                            + " cannot be read: "
                            + e.getMessage());
        }
    }

    /**
     * Writes what was taken, and deletes what is old or beyond the budget.
     *
     * @param spareBytes what the disk has free beyond the room that it keeps for log and store;
     *     below zero where it is full
     * @throws IOException where files cannot even be deleted
     */
    public void cleanUp(long nowMillis, long spareBytes) throws IOException {
        write(spareBytes, OptionalLong.of(nowMillis));
    }

    /** Writes what was taken, as {@link #cleanUp} does, and needs no room for sealing a file. */
    public void flush(long spareBytes) throws IOException {
        if (!files.isFlushed()) {
            write(spareBytes, OptionalLong.empty());
        }
    }

    private void write(long spareBytes, OptionalLong cleanUpAtMillis) throws IOException {
        long flushedBytes = unflushedBytes.get();
        boolean diskIsFull = spareBytes < 2 * flushedBytes; // A file is sealed by a copy.
        if (diskIsFull) {
            files.discard();
        } else {
            try {
                files.flush();
                if (cleanUpAtMillis.isPresent()) {
                    files.cleanUp(cleanUpAtMillis.getAsLong(), _ -> false);
                }
                files.shrinkTo(streams.availableBytes());
            } catch (IOException e) {
                onLoss.accept(DELETED_MESSAGE + e.getMessage());
                files.discard();
            }
        }
        availableBytes = diskIsFull ? 0 : streams.availableBytes() - files.sizeBytes();
        unflushedBytes.addAndGet(-flushedBytes);
    }

    /** On disk. */
    public long sizeBytes() {
        return files.sizeBytes();
    }

    /** Writes what was taken, where it can; nobody may read any more. */
    @Override
    public void close() {
        try {
            files.close();
        } catch (IOException e) {
            onLoss.accept("the end of the backlog for lagging replicas is lost: " + e.getMessage());
        }
    }
}
