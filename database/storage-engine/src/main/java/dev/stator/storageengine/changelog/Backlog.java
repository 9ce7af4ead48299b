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
 * Stores truncated log entries that a lagging member or a global index still lacks. It uses files
 * like those of the streams' {@link ChangeLog}, under the same budget. Its files are separate
 * because they are deleted after an hour, and before any file of a stream.
 *
 * <p>The backlog is expendable: a member that finds a gap gets a snapshot, and an index is
 * repaired. So if a write fails or the disk is full, all files are deleted and the node continues.
 *
 * <p>Any thread may add and read entries. One thread calls {@link #cleanUp} and {@link #close}.
 */
public final class Backlog implements AutoCloseable {
    /**
     * The most bytes of entries that wait in memory for the next {@link #cleanUp}. All logs may be
     * truncated at once, but no further than the store has flushed.
     */
    static final long UNFLUSHED_BYTES_MAX = 2 * Limits.DEFAULT.allLogsBytes();

    private static final String DELETED_MESSAGE = "the backlog for lagging replicas is deleted: ";

    private final ChangeLog files;
    private final ChangeLog streams;
    private final Consumer<String> onLoss;
    private final AtomicLong unflushedBytes = new AtomicLong();

    /** The unused budget at the last {@link #cleanUp}. */
    private volatile long availableBytes;

    private Backlog(ChangeLog files, ChangeLog streams, Consumer<String> onLoss) {
        this.files = files;
        this.streams = streams;
        this.onLoss = onLoss;
        this.availableBytes = streams.availableBytes() - files.sizeBytes();
    }

    /**
     * Opens the backlog in its own directory, which may be empty.
     *
     * @param streams the node's change log, which has priority for the budget
     * @param onLoss receives a message about damage or a failed write, on any thread
     */
    public static Backlog open(Disk disk, ChangeLog streams, Consumer<String> onLoss)
            throws IOException {
        long keptMillis = ShardPort.BACKLOG_RETENTION.toMillis();
        ChangeLogOptions options =
                new ChangeLogOptions(
                        streams.options().fileBytes(),
                        Math.min(streams.options().fileMillis(), keptMillis / 2),
                        keptMillis,
                        Long.MAX_VALUE);
        UUID node = streams.node();
        // The checksums cover another id, so no record of the backlog is valid in the change log,
        // or the reverse.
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

    /** Adds a group's entries in order. Returns false, and adds none, if they do not fit. */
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

    /** Reads a group's entries after one LSN and up to another. */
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
     * Writes the added entries, and deletes files that are old or beyond the budget.
     *
     * @param spareBytes the disk's free space beyond what it keeps for the WAL and the store;
     *     negative if it is full
     * @throws IOException if files cannot even be deleted
     */
    public void cleanUp(long nowMillis, long spareBytes) throws IOException {
        write(spareBytes, OptionalLong.of(nowMillis));
    }

    /** Writes the added entries as {@link #cleanUp} does, but needs no space for sealing a file. */
    public void flush(long spareBytes) throws IOException {
        if (!files.isFlushed()) {
            write(spareBytes, OptionalLong.empty());
        }
    }

    private void write(long spareBytes, OptionalLong cleanUpAtMillis) throws IOException {
        long flushedBytes = unflushedBytes.get();
        boolean diskIsFull = spareBytes < 2 * flushedBytes; // Sealing a file copies it.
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

    /** Returns the size on disk. */
    public long sizeBytes() {
        return files.sizeBytes();
    }

    /** Writes the added entries if it can. No reads may follow. */
    @Override
    public void close() {
        try {
            files.close();
        } catch (IOException e) {
            onLoss.accept("the end of the backlog for lagging replicas is lost: " + e.getMessage());
        }
    }
}
