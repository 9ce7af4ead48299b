package dev.stator.core.node.snapshot;

import dev.stator.core.node.context.ShardContext;
import dev.stator.core.node.port.IncomingFile;
import dev.stator.core.node.port.ShardPort;
import dev.stator.core.node.split.KeyOwnership;
import dev.stator.core.store.RangeDelete;
import dev.stator.core.store.StoreBatch;
import dev.stator.core.store.StorePosition;
import dev.stator.core.store.StoreRange;
import dev.stator.core.store.StoreWrite;
import dev.stator.core.wire.ReplicaDescriptor;
import dev.stator.core.wire.SnapshotCursor;
import dev.stator.core.wire.SnapshotMessage.SnapshotChunk;
import dev.stator.core.wire.SnapshotMessage.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Puts the chunks of a snapshot into the store, one at a time: rows as files that the store
 * ingests, the first rows and all changes as batches.
 *
 * <p>Until the last chunk the group's position in the store is void, so a crash leaves no mixture
 * that looks whole. The void position holds the cursor of what the store has. An ingested file is
 * durable before batches that precede it, so these are flushed first; and it may be durable without
 * the position that follows it, so a writer begins by deleting all above its cursor.
 */
final class SnapshotWriter {
    /** So many chunks' bytes go as batches: a store is not to be cluttered with small files. */
    static final int BATCHED_CHUNKS = 16;

    /** A file ends after the bytes of so many chunks. */
    static final int FILE_CHUNKS = 128;

    private final ShardPort port;
    private final ReplicaDescriptor descriptor;
    private final List<StoreRange> ranges;
    private final long chunkBytes;
    private final Runnable failed;

    /** Of what the store was given. */
    private SnapshotCursor stored;

    /** The same, with the open file and the chunk that is being written. */
    private SnapshotCursor taken;

    private long takenBytes;
    private boolean needsFlush = true;
    private @Nullable OpenFile open;
    private boolean ended;

    /** Its rows are of one range: between two lie those of other groups. */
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
     * @param from what the store has of the snapshot
     * @param failed called where a file cannot be written; this writer is to be ended then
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
        this.taken = from;
        List<RangeDelete> above = new ArrayList<>();
        for (StoreRange range : ranges) {
            range.notBelow(from.key()).map(RangeDelete::new).ifPresent(above::add);
        }
        store(from, above, List.of());
    }

    SnapshotCursor taken() {
        return taken;
    }

    /**
     * @param then called, perhaps at once, when the next chunk may come; after the last one, when
     *     the snapshot is on disk. Not once this writer has ended
     */
    void write(SnapshotChunk chunk, Runnable then) {
        Optional<StoreRange> ofFile = rangeOfFile(chunk);
        taken = chunk.to();
        takenBytes += StoreWrite.sizeBytes(chunk.writes());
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

    /** Empty where the chunk goes as a batch. */
    private Optional<StoreRange> rangeOfFile(SnapshotChunk chunk) {
        List<StoreWrite> rows = chunk.writes();
        if (chunk.last()
                || chunk.span().isEmpty() // A wait for the store would make it begin anew.
                || !chunk.hasRows()
                || rows.isEmpty()
                || takenBytes < BATCHED_CHUNKS * chunkBytes) {
            return Optional.empty();
        }
        return ranges.stream()
                .filter(range -> range.contains(rows.getFirst().key()))
                .filter(range -> range.contains(rows.getLast().key()))
                .findFirst();
    }

    private void writeBatch(SnapshotChunk chunk, Runnable then) {
        if (chunk.last()) {
            apply(new StorePosition(chunk.lsn(), chunk.state()), List.of(), chunk.writes());
            port.logBegins(descriptor.group(), chunk.lsn());
            port.flushStore(unlessEnded(then));
            return;
        }
        store(chunk.to(), chunk.span().map(Span::rangeDeletes).orElse(List.of()), chunk.writes());
        // The leader keeps its log for a cursor until rows behind the next one are taken.
        needsFlush |= !chunk.hasRows();
        then.run();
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

    /** A store counts, and may keep, the whole array of a value: that would be its message. */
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
     * Gives nothing to the store any more.
     *
     * @return what the store has of the snapshot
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
