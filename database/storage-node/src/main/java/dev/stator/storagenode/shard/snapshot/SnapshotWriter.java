package dev.stator.storagenode.shard.snapshot;

import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotChunk;
import dev.stator.protocol.messages.SnapshotMessage.Span;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Invariants;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.IncomingFile;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.split.KeyOwnership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes the chunks of a snapshot to the store, one at a time. Most rows go into files that the
 * store ingests. The first rows and all changes go as batches.
 *
 * <p>Until the last chunk the group has a no-store position, so a crash leaves no mixture that
 * looks intact. That position holds the cursor of what the store has. An ingested file is durable
 * before the batches that precede it, so these are flushed first. It may also be durable without
 * the position that follows it, so a writer begins by deleting everything above its cursor.
 */
final class SnapshotWriter {
    /**
     * The size of this many chunks goes as batches, so that small snapshots leave no small files.
     */
    static final int BATCHED_CHUNKS = 16;

    /** A file ends at the size of this many chunks. */
    static final int FILE_CHUNKS = 128;

    private final ShardPort port;
    private final ReplicaDescriptor descriptor;
    private final List<StoreRange> ranges;
    private final long chunkBytes;
    private final Runnable failed;

    /** The cursor of what the store was given. */
    private SnapshotCursor stored;

    /** The cursor that also includes the open file and the chunk being written. */
    private SnapshotCursor accepted;

    private long acceptedBytes;
    private boolean needsFlush = true;
    private @Nullable OpenFile open;
    private boolean ended;

    /**
     * A file being written. Its rows are of one range, because other groups' rows lie between two
     * ranges.
     */
    private static final class OpenFile {
        private final IncomingFile file;
        private final StoreRange range;
        private SnapshotCursor end = SnapshotCursor.START;
        private long bytes;

        OpenFile(IncomingFile file, StoreRange range) {
            this.file = file;
            this.range = range;
        }
    }

    /**
     * @param from the cursor of what the store has
     * @param failed runs if a file cannot be written; the caller must then end this writer
     */
    SnapshotWriter(
            ShardContext shard,
            KeyOwnership ownership,
            ReplicaDescriptor descriptor,
            SnapshotCursor from,
            Runnable failed) {
        this.port = shard.port();
        this.descriptor = descriptor;
        this.ranges = ownership.vacate(descriptor);
        this.chunkBytes = shard.limits().snapshotChunkBytes();
        this.failed = failed;
        this.stored = from;
        this.accepted = from;
        List<RangeDelete> above = new ArrayList<>();
        for (StoreRange range : ranges) {
            range.notBelow(from.key()).map(RangeDelete::new).ifPresent(above::add);
        }
        store(from, above, List.of());
    }

    SnapshotCursor accepted() {
        return accepted;
    }

    /**
     * Writes a chunk.
     *
     * @param then runs, perhaps at once, when the next chunk may come; after the last chunk, when
     *     the snapshot is on disk. It does not run after {@link #end}
     */
    void write(SnapshotChunk chunk, Runnable then) {
        Invariants.check(
                staysInRanges(chunk),
                "a snapshot changes only the keys that its replica has vacated",
                descriptor.group().value(),
                chunk.lsn());
        Optional<StoreRange> ofFile = rangeOfFile(chunk);
        accepted = chunk.to();
        acceptedBytes += StoreWrite.sizeBytes(chunk.writes());
        Runnable next =
                ofFile.isPresent()
                        ? () -> afterFlush(() -> append(chunk, ofFile.get(), then))
                        : () -> writeBatch(chunk, then);
        if (open != null && !ofFile.equals(Optional.of(open.range))) {
            ingest(open, next);
        } else {
            next.run();
        }
    }

    private boolean staysInRanges(SnapshotChunk chunk) {
        StoreRanges own = StoreRanges.of(ranges);
        return chunk.writes().stream().allMatch(write -> own.contains(write.key()))
                && chunk.span().map(Span::rangeDeletes).orElse(List.of()).stream()
                        .allMatch(delete -> StoreRanges.of(delete.range()).without(own).isEmpty());
    }

    /**
     * Returns the range of the file that takes the chunk, or empty if the chunk goes as a batch.
     */
    private Optional<StoreRange> rangeOfFile(SnapshotChunk chunk) {
        List<StoreWrite> rows = chunk.writes();
        if (chunk.last()
                // Without cursors, a wait for the file would restart the snapshot.
                || chunk.span().isEmpty()
                || !chunk.hasRows()
                || rows.isEmpty()
                || acceptedBytes < BATCHED_CHUNKS * chunkBytes) {
            return Optional.empty();
        }
        return ranges.stream()
                .filter(range -> range.contains(rows.getFirst().key()))
                .filter(range -> range.contains(rows.getLast().key()))
                .findFirst();
    }

    private void writeBatch(SnapshotChunk chunk, Runnable then) {
        if (chunk.last()) {
            complete(chunk, then);
            return;
        }
        store(chunk.to(), chunk.span().map(Span::rangeDeletes).orElse(List.of()), chunk.writes());
        // The leader keeps the log for these changes only until later rows are acknowledged.
        needsFlush |= !chunk.hasRows();
        then.run();
    }

    /**
     * Writes the last chunk. If the table may have a stream, the change log's gap is durable before
     * the store has the snapshot. A start cannot find that gap if the replica's own log reaches the
     * snapshot, as a log replica's does.
     */
    private void complete(SnapshotChunk last, Runnable then) {
        Runnable write =
                () -> {
                    apply(new StorePosition(last.lsn(), last.state()), List.of(), last.writes());
                    port.flushStore(unlessEnded(then));
                };
        port.recordChangeLogGap(descriptor.group(), last.lsn());
        if (PartitionState.decode(last.state()).records().ownRows()) {
            port.flushChangeLog(unlessEnded(write));
        } else {
            write.run();
        }
    }

    private void afterFlush(Runnable then) {
        if (needsFlush) {
            needsFlush = false;
            port.flushStore(unlessEnded(then));
        } else {
            then.run();
        }
    }

    private void append(SnapshotChunk chunk, StoreRange range, Runnable then) {
        OpenFile target = open != null ? open : new OpenFile(port.newStoreFile(this::fail), range);
        open = target;
        target.end = chunk.to();
        target.bytes += StoreWrite.sizeBytes(chunk.writes());
        boolean isFull = target.bytes >= FILE_CHUNKS * chunkBytes;
        target.file.append(chunk.writes(), unlessEnded(isFull ? () -> ingest(target, then) : then));
    }

    private void ingest(OpenFile full, Runnable then) {
        full.file.finish(
                unlessEnded(() -> {
                    open = null;
                    full.file.ingest();
                    store(full.end, List.of(), List.of());
                    then.run();
                }));
    }

    private void store(SnapshotCursor to, List<RangeDelete> deletes, List<StoreWrite> writes) {
        stored = to;
        apply(to.asPosition(), deletes, writes);
    }

    private void apply(StorePosition at, List<RangeDelete> deletes, List<StoreWrite> writes) {
        long group = descriptor.group().value();
        List<StoreWrite> own = writes.stream().map(SnapshotWriter::withOwnArray).toList();
        port.applyToStore(new StoreBatch(group, at.appliedLsn(), at.state(), own, deletes));
    }

    /**
     * Copies a value out of its message. The store counts, and may keep, the whole array behind a
     * value.
     */
    static StoreWrite withOwnArray(StoreWrite write) {
        return write instanceof StoreWrite.Put put
                ? new StoreWrite.Put(put.key(), put.value().toArray())
                : write;
    }

    private Runnable unlessEnded(Runnable then) {
        return () -> {
            if (!ended) {
                then.run();
            }
        };
    }

    private void fail() {
        unlessEnded(failed).run();
    }

    /**
     * Ends the writer, and discards its open file.
     *
     * @return the cursor of what the store has
     */
    SnapshotCursor end() {
        ended = true;
        if (open != null) {
            open.file.discard();
            open = null;
        }
        return stored;
    }
}
